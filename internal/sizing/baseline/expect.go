package baseline

import (
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

const (
	// defaultTime is the least default for the time of all trials. It has room for the leak test, and for repeats.
	defaultTime = 25 * time.Minute
	// aroundTrials is kept for starts and last counters.
	aroundTrials = 2 * time.Minute
)

// Expect guesses how many trials a check needs, and the time of their loads.
func Expect(g Goal) (trials int, load time.Duration) {
	g.Goal = g.fitted(nil)
	steps := g.Kind.steps(g)
	if isKind[Repeated](g) || isKind[Stored](g) {
		steps = append(steps, g.soakStep(), g.shortStep())
	}
	if isKind[Release](g) && g.MayGoOn(g.Tuning.Confirm) { // as wouldRepeatSoak says once the soak has read the heaps
		steps = slices.DeleteFunc(steps, func(s trial.Step) bool {
			return s.Purpose == trial.Validate && s.Scenario == g.Tuning.Confirm
		})
	}
	for _, step := range steps {
		load += g.Scenario(step.Scenario).Duration()
	}
	if g.MayGoOn(g.Tuning.Confirm) && !isKind[Quick](g) && !isKind[Job](g) { // the first trial of the leak test
		return len(steps) + 1, load + time.Minute
	}
	return len(steps), load
}

// LeastTime is the load time of the trials without which a check can't pass.
func LeastTime(g Goal) (least time.Duration) {
	for _, step := range g.Kind.steps(g) {
		least += g.Scenario(step.Scenario).Duration()
	}
	return least
}

// DefaultTime is the time limit of a check if the user gives none, in whole minutes. Each scenario may have to run twice.
func DefaultTime(g Goal) time.Duration {
	if isKind[Job](g) {
		return g.Tuning.MaxTime
	}
	g.Goal = g.fitted(nil)
	starts := aroundTrials + time.Duration(len(g.Scenarios))*time.Minute
	return max(defaultTime, (2*LeastTime(g) + starts).Round(time.Minute))
}
