package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// The command takes 60Mi in its last instant, and counts its runs in a file.
func TestCommandThatEnds(t *testing.T) {
	tier.Integration(t)
	t.Parallel() // no duration matters
	f := newFolder(t, "job.yaml")
	if err := os.Symlink(built.Program(t, "test/kube/victim"), filepath.Join(string(f), "victim")); err != nil {
		t.Fatal(err)
	}
	run := func(want int, says string, args ...string) {
		t.Helper()
		if code, printed := finish(t, f.plimsoll(t.Context(), "reports", args...)); code != want || !strings.Contains(printed, says) {
			t.Fatalf("%v: exit code %d, want %d and %q:\n%s", args, code, want, says, printed)
		}
	}
	run(2, "--allow repeat", "tune", "--yes")
	run(2, "this command is for a service", "capacity")
	run(2, "takes no load", "tune", "--rate", "5/s")
	run(3, "1 at most", "tune", "--yes", "--allow", "repeat", "--max-trials", "1")
	run(0, "2 runs in a row passed", "tune", "--yes", "--allow", "repeat", "--resume", "--max-trials", "12")
	r := f.report(t, "reports")
	if runs, _ := os.ReadFile(filepath.Join(string(f), "runs")); len(runs) != len(r.Trials) {
		t.Errorf("%d runs for %d trials", len(runs), len(r.Trials))
	}
	peak, limit := *r.Trials[0].Observation.Containers[0].WorkingSet, r.Result.Settings[0].MemoryLimit
	if peak < 59*scenarios.MiB || limit < 72*scenarios.MiB || limit > 110*scenarios.MiB {
		t.Errorf("peak %v, limit %v", peak, limit)
	}
	run(1, "OOM-killed", "check", "--yes", "--allow", "repeat")
}
