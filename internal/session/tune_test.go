package session

import (
	"testing"

	"github.com/plimsoll/plimsoll/trial"
)

// Every end of a search is judged as the table of exit codes says.
func TestJudgeSearch(t *testing.T) {
	for _, c := range []struct {
		result trial.Result
		want   trial.Judgement
	}{
		{trial.Result{Outcome: trial.Derived, Verified: true}, trial.Pass}, {trial.Result{Outcome: trial.BudgetSpent, Verified: true}, trial.Pass},
		{trial.Result{Outcome: trial.Infeasible}, trial.Fail}, {trial.Result{Outcome: trial.Unexplained}, trial.Fail},
		{trial.Result{Outcome: trial.NotConfirmed}, trial.Inconclusive}, {trial.Result{Outcome: trial.BudgetSpent}, trial.Inconclusive},
		{trial.Result{Outcome: trial.NotMeasured}, trial.Inconclusive}, {trial.Result{Outcome: trial.Interrupted}, trial.Inconclusive}, {trial.Result{}, trial.Inconclusive},
	} {
		if got := judgeSearch(c.result); got != c.want {
			t.Errorf("%+v: %s, want %s", c.result, got, c.want)
		}
	}
}
