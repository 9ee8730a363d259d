package tuner

import (
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// Expect guesses how many trials a search needs within its budget, and the time of their loads: one with ample limits, four for each
// CPU limit that is searched, one for each memory limit that is, and those that confirm.
// Only the first is not fitted to the service.
func Expect(g trial.Goal) (trials int, load time.Duration) { return searcherOf(g, nil).expect() }

func (s *search) expect() (int, time.Duration) { return expectWith(s.given, expectedProbes(s.goal)) }

func (s *jobSearch) expect() (int, time.Duration) {
	return min(1+expectedProbes(s.goal)+confirmingRuns(s.goal), s.goal.Tuning.MaxTrials), 0
}

// expect counts twice the probes of the slowest workload: a failure of one costs the others a trial.
func (a application) expect() (int, time.Duration) {
	probes := 0
	for _, w := range a.Workloads {
		probes = max(probes, 2*expectedProbes(w.Goal))
	}
	return expectWith(a.goal, probes)
}

func expectWith(g trial.Goal, probes int) (trials int, load time.Duration) {
	confirming := confirmingOf(g)
	for _, step := range confirming {
		load += lengthOf(g, step)
	}
	probes = min(probes, max(g.Tuning.MaxTrials-2, 0))
	return 1 + probes + len(confirming), load + g.Fitted(nil).Scenario(g.Tuning.Probe).Duration() + time.Duration(probes)*g.Scenario(g.Tuning.Probe).Duration()
}

func expectedProbes(g trial.Goal) (n int) {
	for _, l := range g.Limits {
		switch {
		case policy.IsWarm(g, l.Limit), policy.LimitStays(g, policy.Evidence{Searched: l}):
		case policy.MemoryLimitCostsNothing(g, policy.Evidence{Searched: l}):
		case l.Resource == trial.Memory:
			n++
		default:
			n += 4
		}
	}
	return n
}

// confirmingOf a goal are the trials that it needs at least after the search, without their settings.
func confirmingOf(g trial.Goal) []trial.Step {
	before, after := proofsOf(g)
	if g.StallLength() > 0 {
		before = append(before, stallStep(g))
	}
	return append(append(before, trial.Step{Purpose: trial.Confirm, Scenario: g.Tuning.Confirm}), after...)
}

func lengthOf(g trial.Goal, step trial.Step) time.Duration {
	if step.Purpose == trial.Stalled { // it ends when the backlog is gone
		return g.Scenario(step.Scenario).Warmup + trial.StallLead + step.For + usualRecovery
	}
	return g.Timed(step).Load(g.Scenario(step.Scenario)).Duration()
}
