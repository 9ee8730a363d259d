package scan

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/test/support/past"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// TestLongWeeklyPipeline in test/e2e/kube has the rounds that need real Pods.
func TestWeeklyPipeline(t *testing.T) {
	tier.Integration(t)
	killed := usual("killed")
	killed.killed = true
	all := []workload{usual("web"), killed}
	s := newSite(t, past.StartPrometheus(t), time.Minute, all)
	archive := filepath.Join(t.TempDir(), "plimsoll.tar.gz")
	s.run("tar", "-I", "gzip -1", "-chf", archive, "-C", filepath.Dir(s.program), "plimsoll")
	kubeconfig, err := os.ReadFile(s.kubeconfig)
	must(t, err)
	for name, kind := range map[string]forge.Kind{"github": forge.GitHub, "gitlab": forge.GitLab} {
		s.dir = t.TempDir()
		host := s.cloneOf(kind, "", all)
		run := func(code int, secret []byte, metrics string, says ...string) {
			t.Helper()
			file := s.plimsoll(0, "init", "--ci", name, "--weekly", "--install-from", archive, "--prometheus-url", metrics)
			got, printed := host.RunWeekly(t, []byte(file.out), string(secret))
			if s.expect(printed, says...); got != code {
				t.Fatalf("%s: exit code %d, want %d:\n%s", name, got, code, printed)
			}
		}
		run(0, kubeconfig, s.metrics, "Nothing to verify", "shorter than a week", "Opened the pull request")
		run(0, kubeconfig, s.metrics, "The pull request stays as it is")
		run(1, kubeconfig, s.metrics+"/gone", "the last scan failed", "Read the output of: scan apply")
		run(2, nil, s.metrics, "needs the secret PLIMSOLL_KUBECONFIG")
		if pulls := host.Pulls(); len(pulls) != 1 || pulls[0].Updates > 0 {
			t.Errorf("%s: %+v", name, pulls)
		}
	}
	s.plimsoll(0, "scan", "-A", "--prometheus-url", s.metrics)
	s.expect(s.plimsoll(3, "verify", "--prometheus-url", s.metrics).printed, "none of the new values is rolled out")
}
