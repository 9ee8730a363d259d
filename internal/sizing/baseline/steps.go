package baseline

import (
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// chooser returns the next scenario of a check, as Kind.next does, but leaves its lengths open.
type chooser func(g Goal, trials []trial.Trial, elapsed time.Duration) (trial.Step, bool)

// nextLoad returns the trial that choose asks for, with its lengths. The leak test comes last.
func (g Goal) nextLoad(all []trial.Trial, elapsed time.Duration, choose chooser) (trial.Step, bool) {
	trials, leakTest := SplitOffLeakTest(all)
	g.Goal = g.fitted(trials)
	cold := g.beganCold(trials) && (repeatedLonger(trials) || (len(trials) == 1 && elapsed+LeastTime(g) <= g.MaxTime))
	if cold {
		trials = trials[1:]
	}
	step, ok := choose(g, trials, elapsed)
	if !ok || len(leakTest) > 0 {
		return g.nextForLeaks(slices.Concat(trials, leakTest), elapsed)
	}
	if cold && len(trials) == 0 {
		step.Reason += ", after a longer warm-up"
	}
	return g.watchedForLeaks(g.Timed(step)), true
}

// everyScenario returns a step for each scenario, the soak first.
func (g Goal) everyScenario() []trial.Step {
	all := []trial.Step{g.soakStep(), g.shortStep()}
	for _, scenario := range g.Further() {
		all = append(all, g.furtherStep(scenario.Name))
	}
	return all
}

// soakStep returns the soak at the current limits.
func (g Goal) soakStep() trial.Step {
	return trial.Step{Purpose: trial.Confirm, Settings: g.Before, Scenario: g.Tuning.Confirm, Fresh: true, Whole: true,
		Reason: "a soak on fresh replicas at the current limits"}
}

// shortStep returns the short scenario at the current limits.
func (g Goal) shortStep() trial.Step {
	return trial.Step{Purpose: trial.Validate, Settings: g.Before, Scenario: g.Tuning.Probe, Whole: true,
		Fresh: g.startsFresh(), Reason: "the short scenario at the current limits"}
}

// furtherStep returns a scenario that is neither the soak nor the short one, at the current limits.
func (g Goal) furtherStep(scenario string) trial.Step {
	return trial.Step{Purpose: trial.Shape, Settings: g.Before, Scenario: scenario, Fresh: true, Whole: true,
		Reason: "scenario " + scenario + " at the current limits"}
}

// watchedForLeaks marks a soak, or the one trial of a first answer, as the start of the leak test, if the scenario file
// leaves its length open.
func (g Goal) watchedForLeaks(step trial.Step) trial.Step {
	if (step.Purpose == trial.Confirm || isKind[Quick](g)) && g.MayGoOn(step.Scenario) && g.MayGoOn(g.Tuning.Confirm) {
		step.Settle = &trial.Settle{Most: step.Lengths.Window, Leaks: true}
	}
	return step
}

// fitted returns the goal with the lengths that the trials ask for. What is compared has to be alike, so a scenario
// keeps the lengths that it had in the baseline, or when it passed.
func (g Goal) fitted(trials []trial.Trial) trial.Goal {
	return g.Fitted(trials).AsRun(g.storedTrials()).AsRun(judgedAs(trial.Pass, trials))
}

// beganCold reports whether the first trial failed, maybe only because the service had not warmed up.
func (g Goal) beganCold(trials []trial.Trial) bool {
	return !isKind[Stored](g) && len(trials) > 0 && g.Cold(trials[0])
}

// repeatedLonger reports whether the second trial has repeated the first with a longer warm-up.
func repeatedLonger(trials []trial.Trial) bool {
	return len(trials) > 1 && trials[1].Step.Scenario == trials[0].Step.Scenario &&
		trials[1].Observation.Warmup > trials[0].Observation.Warmup
}

// excusesFirst reports whether the first trial does not count, because its repeat shows that the service was cold then.
func (g Goal) excusesFirst(trials []trial.Trial) bool {
	return g.beganCold(trials) && repeatedLonger(trials) && g.Outlasts(trials[1], trials[0].Observation.Warmup)
}

// settled reports whether more trials would not change the answer.
func settled(trials []trial.Trial) bool {
	n := len(trials)
	return (n > 0 && trials[n-1].Verdict.Fix != "") || slices.ContainsFunc(trials, isFinal)
}

// isFinal reports whether t has failed in a way that no repeat can undo.
func isFinal(t trial.Trial) bool {
	return slices.Contains([]trial.Mode{trial.OOM, trial.OOMStart, trial.ChildOOM, trial.Crashed,
		trial.NotReady, trial.NotReadyCPU, trial.Liveness}, t.Verdict.Mode)
}
