// Package expect has the assertions that tests of whole runs share, on this machine and on a cluster.
package expect

import (
	"testing"

	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// ShortSearch ends the test unless a search with a budget of a few trials ran as it should. Whether so few are enough for a result
// depends on the machine, so the result decides which exit code is right: 0 if a soak confirmed it, else 3.
func ShortSearch(t testing.TB, budget, code int, result trial.Result, trials []trial.Trial) {
	t.Helper()
	switch result.Outcome {
	case trial.Derived, trial.BudgetSpent, trial.NotConfirmed, trial.NotMeasured:
	default:
		t.Fatalf("the search ended as %q: %s", result.Outcome, result.Why)
	}
	want := 3
	if result.Verified {
		want = 0
	}
	if code != want {
		t.Fatalf("exit code %d, want %d for a search that ended as %q: %s", code, want, result.Outcome, result.Why)
	}
	if len(trials) == 0 || tuner.Counted(trials) > budget {
		t.Fatalf("%d trials, want 1 to %d: %s", len(trials), budget, result.Why)
	}
	for _, one := range trials {
		if o := one.Observation; o.Load != nil && o.Load.Hits > 0 || len(o.Kills) > 0 {
			return
		}
	}
	t.Fatalf("no trial sent a request or saw a kill: %s", result.Why)
}
