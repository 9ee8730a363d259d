package compose

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
)

func TestVariablesChooseTheFiles(t *testing.T) {
	for _, c := range []struct {
		dotEnv, variable, named string
		want                    scenarios.Bytes // 0: COMPOSE_FILE does not apply
	}{
		{"COMPOSE_FILE=compose.yaml:prod.yaml", "", "compose.yaml", 256},
		{"COMPOSE_FILE=./compose.yaml;prod.yaml\r\nCOMPOSE_PATH_SEPARATOR=;", "", "prod.yaml", 256},
		{"COMPOSE_FILE=prod.yaml\nLIMIT=64", "", "compose.yaml", 64},
		{"COMPOSE_FILE=compose.yaml", "COMPOSE_FILE=compose.yaml:prod.yaml", "compose.yaml", 256},
		{"COMPOSE_FILE=deploy/base.yaml:prod.yaml\nLIMIT=32", "", "deploy/base.yaml", 32},
		{"LIMIT=64", "COMPOSE_ENV_FILES=first.env,second.env", "compose.yaml", 512},
		{"COMPOSE_FILE=compose.yaml", "", "prod.yaml", 0},
		{"", "", "compose.yaml", 0},
	} {
		t.Run(c.dotEnv+c.variable, func(t *testing.T) {
			const base = "services: {web: {image: web}}"
			t.Chdir(filepath.Dir(written(t, "compose.yaml", base, "deploy/base.yaml", base, "compose.override.yaml", "services: {web: {command: dev}}",
				"prod.yaml", "services: {web: {image: web, mem_limit: '${LIMIT:-256}m'}}", ".env", strings.ReplaceAll(c.dotEnv, ":", string(os.PathListSeparator)),
				"first.env", "LIMIT=128\nCOMPOSE_FILE=prod.yaml", "second.env", "LIMIT=512")))
			if name, value, is := strings.Cut(c.variable, "="); is {
				t.Setenv(name, strings.ReplaceAll(value, ":", string(os.PathListSeparator)))
			}
			files := Listed(c.named)
			if len(files) == 0 || c.want == 0 {
				if len(files) > 0 || c.want > 0 {
					t.Errorf("the files are %v", files)
				}
			} else if web := read(t, needsOf("web", files...)).Services["web"]; Resources(web).MemoryLimit != c.want*scenarios.MiB || web.Command != nil {
				t.Errorf("%v give %v, %v", files, Resources(web).MemoryLimit, web.Command)
			}
		})
	}
}
