package container

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
)

func TestFindEndpoint(t *testing.T) {
	folder := t.TempDir()
	files := map[string]string{"config.json": `{"currentContext": "colima"}`}
	for _, name := range []string{"colima", "orbstack"} {
		files[fmt.Sprintf("contexts/meta/%x/meta.json", sha256.Sum256([]byte(name)))] =
			fmt.Sprintf(`{"Name":%q,"Metadata":{},"Endpoints":{"docker":{"Host":"unix:///%[1]s","SkipTLSVerify":false}}}`, name)
	}
	for name, text := range files {
		path := filepath.Join(folder, name)
		if os.MkdirAll(filepath.Dir(path), 0o755) != nil || os.WriteFile(path, []byte(text), 0o644) != nil {
			t.Fatal("can't write", path)
		}
	}
	t.Setenv("DOCKER_CONFIG", folder)
	for _, x := range []struct{ host, context, want string }{
		{"", "", "unix:///colima"}, {"", "orbstack", "unix:///orbstack"}, {"unix:///given", "orbstack", "unix:///given"}, {"", "missing", ""},
	} {
		t.Setenv("DOCKER_HOST", x.host)
		t.Setenv("DOCKER_CONTEXT", x.context)
		if got, err := findEndpoint(); got.Host != x.want || (err != nil) != (x.want == "") {
			t.Errorf("%+v: %q, %v", x, got.Host, err)
		}
	}
}

func TestIgnoredLimitsAreRefused(t *testing.T) {
	asked := scenarios.Resources{CPULimit: 2000, MemoryLimit: scenarios.GiB}
	if err := enforced(asked, observer.Sample{CPULimit: &asked.CPULimit, MemoryLimit: &asked.MemoryLimit}); err != nil {
		t.Error(err)
	}
	for i, got := range []observer.Sample{{}, {CPULimit: new(scenarios.MilliCPU), MemoryLimit: &asked.MemoryLimit}, {CPULimit: &asked.CPULimit, MemoryLimit: new(scenarios.Bytes)}} {
		if err := enforced(asked, got); err == nil || !strings.Contains(err.Error(), "cgroup v2") {
			t.Errorf("%d: %v", i, err)
		}
	}
}

func TestOnlyDeadRunsAreRemoved(t *testing.T) {
	const old = "1-abcdef"
	if isDead(newRunID(), &holdings{}) || isDead(old, &holdings{keeper: "running"}) {
		t.Error("a run that is starting, or alive, is taken for dead")
	}
	if !isDead(newRunID(), &holdings{keeper: "exited"}) || !isDead(old, &holdings{}) {
		t.Error("a dead run is taken for alive")
	}
}
