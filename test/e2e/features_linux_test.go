package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/features"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

const localPicky = `kind: local, name: web, containers: [{name: app, command: [%q, %s],
  env: {ADDRESS: 127.0.0.1, REDIS_URL: "%s/1", QUEUE: plimsoll-work},
  resources: {limits: {cpu: 500m, memory: 128Mi}}}, %s]`

const localHelper = `{name: helper, command: [%q, %s], resources: {limits: {cpu: 100m, memory: 64Mi}}}`

func TestFeaturesOfALocalProcess(t *testing.T) {
	tier.E2E(t)
	picky, hitter := built.Program(t, "test/features/picky"), built.Program(t, "test/kube/hitter")
	features.Try(t, features.Local, func(t *testing.T, f features.Feature) features.Outcome {
		dir, site := newFolder(t, "check.yaml"), features.Site{Tool: fmt.Sprintf("command: [%q]", hitter)}
		if f.IsWorker() {
			site.Broker = features.StartRedis(t, "127.0.0.1")
		}
		helper := ""
		if f.SecondContainer {
			helper = fmt.Sprintf(localHelper, picky, features.IdleFlag)
		}
		site.Workload = fmt.Sprintf(localPicky, picky, strings.Join(f.PickyArgs(), ", "), site.Broker, helper)
		for name, text := range f.Files(site) {
			if err := os.WriteFile(filepath.Join(string(dir), name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		o := f.Run(t, func(args ...string) *exec.Cmd {
			run := exec.CommandContext(t.Context(), filepath.Join(string(dir), "plimsoll"), args...)
			run.Dir = string(dir)
			return run
		})
		if _, err := os.Stat(filepath.Join(string(dir), features.ReportDir)); err == nil {
			o.Created = features.ReportDir
		}
		return o
	})
}
