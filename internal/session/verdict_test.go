package session

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/trial"
)

// Every end of a search is judged as the table of exit codes says.
func TestJudgeSearch(t *testing.T) {
	for _, c := range []struct {
		result trial.Result
		want   trial.Judgement
	}{
		{trial.Result{Outcome: trial.Derived, Verified: true}, trial.Pass},
		{trial.Result{Outcome: trial.BudgetSpent, Verified: true}, trial.Pass},
		{trial.Result{Outcome: trial.Infeasible}, trial.Fail},
		{trial.Result{Outcome: trial.Unexplained}, trial.Fail},
		{trial.Result{Outcome: trial.NotConfirmed}, trial.Inconclusive},
		{trial.Result{Outcome: trial.BudgetSpent}, trial.Inconclusive},
		{trial.Result{Outcome: trial.NotMeasured}, trial.Inconclusive},
		{trial.Result{Outcome: trial.Interrupted}, trial.Inconclusive},
		{trial.Result{}, trial.Inconclusive},
	} {
		if got := judgeSearch(c.result); got != c.want {
			t.Errorf("%+v: %s, want %s", c.result, got, c.want)
		}
	}
}

func TestEachDoubtTakesBackAConfirmation(t *testing.T) {
	cases := map[string]review{
		"the live Pods use more":   {live: live.Review{Doubt: "the live Pods use more"}, addedPods: 2},
		"be read: it timed out":    {historyFailure: "it timed out"},
		"be judged: it is busy":    {unjudgedAbovePeak: "it is busy"},
		"GET /export fails":        {rareFailure: "GET /export fails"},
		"because of the routes":    {cost: &trial.Production{Cause: "routes"}},
		"up to 2 Pods more":        {addedPods: 2},
		"a setting of the runtime": {lacksAdviceSoak: true},
		"application as a whole":   {application: &trial.Result{}},
	}
	if len(cases) != len(doubts()) {
		t.Errorf("%d cases for %d rows", len(cases), len(doubts()))
	}
	for why, v := range cases {
		values := trial.Result{Outcome: trial.Derived, Verified: true, Covered: "2m"}
		v.decideValues(&values)
		if judgeSearch(values) != trial.Inconclusive || values.Covered != "" || !strings.Contains(values.Why, why) {
			t.Errorf("%s: got %+v", why, values)
		}
		failed := trial.Result{Outcome: trial.Infeasible, Why: "too slow"}
		if v.decideValues(&failed); failed.Outcome != trial.Infeasible || failed.Why != "too slow" {
			t.Errorf("%s: the doubt hides a failure: %+v", why, failed)
		}
	}
	harmless := review{cost: &trial.Production{}, application: &trial.Result{Verified: true}}
	if why := harmless.doubt(); why != "" {
		t.Errorf("a harmless review has the doubt %q", why)
	}
}
