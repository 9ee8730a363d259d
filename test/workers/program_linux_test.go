package workers

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/workload/local"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

const localWorker = `
workload:
  kind: local
  name: worker
  startup: 50s
  stop_grace: 0s
  containers:
    - name: worker
      command: [/usr/bin/sidekiq, -r, ./jobs.rb, -q, plimsoll]
      env: {RUBYOPT: -r./hook.rb, REDIS_URL: "redis://:open-sesame@ADDRESS/1", FAIL: "yes"}
      resources: {limits: {cpu: 1, memory: 512Mi}}
traffic:
  queue:
    broker: redis-list
    url: redis://ADDRESS/1
    password: {env: PASSWORD}
    name: plimsoll
    framework: sidekiq
    messages: [{name: digest, body: '{"class": "DigestJob", "args": [1, "a"]}'}]
scenarios: [{name: steady, kind: soak, rate: 40/s, for: 4s}]
slos: [p50 < 10s, errors < 1%]
`

func TestCheckOfALocalWorker(t *testing.T) {
	need(t, "/usr/bin/sidekiq")
	w, err := local.New(scenarios.File{Workload: scenarios.Workload{Kind: scenarios.Local, Name: "probe", Replicas: 1}}, local.Options{})
	if errors.Is(err, local.ErrNoCgroup) {
		t.Skip(err)
	}
	must(t, err)
	must(t, w.Close(t.Context()))
	program := built.Program(t, "cmd/plimsoll")
	for name, c := range map[string]struct {
		old, new, password, says string
		code                     int
	}{
		"fails every message": {"", "", "open-sesame", "out of order", 1},
		"reads elsewhere":     {`/1"`, `/2"`, "open-sesame", "nobody reads the test queue", 3},
		"wrong password":      {"", "", "closed-sesame", "WRONGPASS", 3},
	} {
		t.Run(name, func(t *testing.T) {
			if c.code == 1 {
				tier.E2E(t) // a failure counts only on a calm machine, for which the check waits
			}
			dir := t.TempDir()
			must(t, os.CopyFS(dir, os.DirFS("apps")))
			text := strings.ReplaceAll(strings.Replace(localWorker, c.old, c.new, 1), "ADDRESS", startRedis(t, "--requirepass", "open-sesame"))
			must(t, os.WriteFile(filepath.Join(dir, "scenarios.yaml"), []byte(text), 0o644))
			must(t, os.WriteFile(filepath.Join(dir, "hook.rb"), []byte(scenarios.SidekiqHook), 0o644))
			cmd := exec.CommandContext(t.Context(), program, "check")
			cmd.Dir, cmd.Env = dir, append(os.Environ(), "PASSWORD="+c.password)
			printed, _ := cmd.CombinedOutput()
			t.Logf("%s", printed)
			code := cmd.ProcessState.ExitCode()
			if code != c.code && tier.Busy(string(printed)) {
				tier.SkipBusy(t, "the check says so")
			}
			if code != c.code || !strings.Contains(strings.Join(strings.Fields(string(printed)), " "), c.says) {
				t.Errorf("code %d, want %d and %q", code, c.code, c.says)
			}
			saved, _ := os.ReadFile(filepath.Join(dir, "plimsoll-report", "latest", "report.json"))
			if strings.Contains(string(printed)+string(saved), "sesame") {
				t.Error("the password shows")
			}
		})
	}
}
