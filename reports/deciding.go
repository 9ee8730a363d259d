package reports

import (
	"slices"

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

// restsOn are the trials behind the headline of a check: those of its first error, else all that did not pass, else
// all.
func restsOn(r Run) []int {
	for _, f := range r.Check.Findings {
		if f.Error {
			return f.Trials
		}
	}
	var all, open []int
	for _, t := range r.Trials {
		all = append(all, t.Number)
		if t.Verdict.Judgement != trial.Pass {
			open = append(open, t.Number)
		}
	}
	if len(open) > 0 {
		return open
	}
	return all
}

// confirmingSoak is the last soak that passed; without one, the last trial.
func confirmingSoak(r Run) trial.Trial {
	soak, _ := lastOf(r.Trials, func(t trial.Trial) bool { return t.Step.Soak() && passed(t) })
	return soak
}
