package reports

import (
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/trial"
)

// deciding is the last soak; without one the last trial that passed, or the last of all.
func deciding(r Run) (trial.Trial, bool) {
	return lastOf(r.Trials, func(t trial.Trial) bool { return t.Step.Soak() }, passed)
}

func passed(t trial.Trial) bool { return t.Verdict.Judgement == trial.Pass }

// lastOf is the last trial that answers the first question with yes, else the second, and so on; else the last of all.
// ok is false without trials.
func lastOf(trials []trial.Trial, questions ...func(trial.Trial) bool) (t trial.Trial, ok bool) {
	for _, is := range questions {
		for _, t := range slices.Backward(trials) {
			if is(t) {
				return t, true
			}
		}
	}
	if len(trials) == 0 {
		return t, false
	}
	return trials[len(trials)-1], true
}

func firstError(c baseline.Check) (_ baseline.Finding, found bool) {
	return lists.Find(c.Findings, func(f baseline.Finding) bool { return f.Error })
}

// restsOn are the trials behind the headline of a check: those of its first error, else all that did not pass, else
// all.
func restsOn(r Run) []int {
	if f, found := firstError(*r.Check); found {
		return f.Trials
	}
	if open := slices.DeleteFunc(slices.Clone(r.Trials), passed); len(open) > 0 {
		return numbersOf(open)
	}
	return numbersOf(r.Trials)
}

// confirmingSoak is the last soak that passed; without one, the last trial.
func confirmingSoak(r Run) trial.Trial {
	soak, _ := lastOf(r.Trials, func(t trial.Trial) bool { return t.Step.Soak() && passed(t) })
	return soak
}
