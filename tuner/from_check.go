package tuner

import (
	"slices"

	"github.com/plimsoll/plimsoll/trial"
)

// FromCheck returns the trials with which a search begins after a check of the same workload under the same load. The
// last soak of the check becomes the first trial. It is judged anew, because a search asks more of a soak: that memory
// has settled. The result is empty if no soak of the check could be judged.
func FromCheck(goal trial.Goal, checked []trial.Trial) []trial.Trial {
	for _, t := range slices.Backward(checked) {
		if t.Step.Purpose != trial.Confirm || t.Verdict.Judgement == trial.Inconclusive {
			continue
		}
		t.Number = 1
		t.Step.Purpose = trial.Begin
		t.Step.Reason = "the soak of the check, at today's values"
		t.Step.ToTheEnd = false
		if t.Step.Settle != nil {
			t.Step.Settle = &trial.Settle{Most: t.Step.Settle.Most, Sizing: true}
			t.Observation.Settled = false
			newSearch(goal, nil).addKeptLimits(&t.Step)
		}
		t.Verdict = trial.Judge(goal, t.Step, t.Observation)
		return []trial.Trial{t}
	}
	return nil
}
