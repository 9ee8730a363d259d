// Package expect has the assertions that tests of whole runs share, on this machine and on a cluster.
package expect

import (
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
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

// KeptLimit is for a search of one container's memory, which had this request and limit. The request must fall, the
// limit must stay, and the result must name the lowest safe one.
func KeptLimit(t testing.TB, result trial.Result, request, limit scenarios.Bytes) trial.Evidence {
	t.Helper()
	if len(result.Evidence) != 1 {
		t.Fatalf("want the evidence of one limit: %+v", result)
	}
	e := result.Evidence[0]
	if e.Recommended != int64(limit) || e.Request <= 0 || e.Request >= int64(request) {
		t.Errorf("want a request below %v, and a limit of %v as before: %+v", request, limit, e)
	}
	if e.Safe == nil || e.Safe.Least == 0 {
		t.Fatalf("no lowest safe limit: %+v", e)
	}
	return e
}
