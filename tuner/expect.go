package tuner

import (
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// Expect guesses how many trials a search needs within its budget, and the time of their loads: one with ample limits, four for each
// limit that is searched, and those that confirm. Only the first is not fitted to the service.
func Expect(g trial.Goal) (trials int, load time.Duration) {
	if g.Job != nil {
		return min(1+4*len(g.Limits)+confirmingRuns(g), g.Tuning.MaxTrials), 0
	}
	confirming := confirmingOf(g)
	for _, step := range confirming {
		load += lengthOf(g, step)
	}
	probes := min(1+expectedProbes(g), max(g.Tuning.MaxTrials-1, 1))
	return probes + len(confirming), load + g.Fitted(nil).Scenario(g.Tuning.Probe).Duration() + time.Duration(probes-1)*g.Scenario(g.Tuning.Probe).Duration()
}

// expectedProbes of an application are twice those of its slowest workload: a failure of one costs the others a trial.
func expectedProbes(g trial.Goal) (n int) {
	if a := g.Application; a != nil {
		for _, w := range a.Workloads {
			n = max(n, 2*expectedProbes(w.Goal))
		}
		return n
	}
	for _, l := range g.Limits {
		if l.Resource == trial.Memory || !isWarm(g, l.Container) {
			n += 4
		}
	}
	return n
}

// confirmingOf a goal are the trials that it needs at least after the search, without their settings.
func confirmingOf(g trial.Goal) []trial.Step {
	before, after := proofsOf(g)
	return append(append(before, trial.Step{Purpose: trial.Confirm, Scenario: g.Tuning.Confirm}), after...)
}

func lengthOf(g trial.Goal, step trial.Step) time.Duration {
	return g.Timed(step).Load(g.Scenario(step.Scenario)).Duration()
}
