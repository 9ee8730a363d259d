package baseline

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
)

// Repeated is the check of a scenario file. It repeats the soak and the short scenario to learn their noise, so that
// its trials can become a baseline, or be compared with those of a version before.
type Repeated struct{}

// Stored is a Repeated check that compares with a stored baseline, whose trials decide how long its own are.
type Stored struct {
	Repeated
	// Goal and Trials are those of the baseline.
	Goal   trial.Goal
	Trials []trial.Trial
	// LeakTrials are those of the baseline's leak test.
	LeakTrials []trial.Trial
}

// Two trials, a soak and the short scenario, are enough if both pass and nothing seems worse.
const (
	mostTrials = 4
	seemsWorse = 0.1 // one-sided p-value of a figure
)

// storedTrials returns the trials of the stored baseline, or none for another kind of check.
func (g Goal) storedTrials() []trial.Trial {
	stored, _ := g.Kind.(Stored)
	return stored.Trials
}

func (Repeated) steps(g Goal) []trial.Step { return g.everyScenario() }

func (Repeated) next(g Goal, trials []trial.Trial, elapsed time.Duration) (trial.Step, bool) {
	return g.nextLoad(trials, elapsed, Goal.nextOfRepeated)
}

func (Repeated) assess(g Goal, c *Check, all []trial.Trial) (doubt string) {
	return c.assessLoads(g, all, func(g Goal, trials []trial.Trial) string {
		if before, _ := SplitOffLeakTest(g.Versus.Trials); len(before) > 0 {
			return c.addComparison(g, before, trials, Compare(before, trials))
		}
		if len(trials) < mostTrials && !settled(trials) {
			c.note("with only %s, this run will show only larger changes as a baseline",
				units.Count(len(trials), "trial"))
		}
		return g.lackOfRepeats(trials)
	})
}

func (s Stored) assess(g Goal, c *Check, all []trial.Trial) (doubt string) {
	return c.assessLoads(g, all, func(g Goal, trials []trial.Trial) string {
		return cmp.Or(g.lackOfRepeats(trials), c.addComparison(g, s.Trials, trials, Compare(s.Trials, trials)))
	})
}

// lackOfRepeats returns a doubt if the time has run out before the trials that would have decided the check.
func (g Goal) lackOfRepeats(trials []trial.Trial) string {
	why := undecided(g, trials)
	if why == "" || len(trials) >= mostTrials || settled(trials) {
		return ""
	}
	return "there was no time left for the trials that would decide: " + why
}

// nextOfRepeated returns the soak or the short scenario, or a further scenario if one is due.
func (g Goal) nextOfRepeated(trials []trial.Trial, elapsed time.Duration) (trial.Step, bool) {
	own := ownTrials(trials)
	if len(own) >= 2 && !settled(trials) {
		// Each further scenario runs once before the two are repeated, and again unless it passed.
		for _, scenario := range g.Further() {
			step := g.furtherStep(scenario.Name)
			ran := trialsOf(step, trials)
			isDue := len(ran) == 0 || (len(ran) == 1 && ran[0].Verdict.Judgement != trial.Pass)
			if isDue && elapsed+scenario.Duration() <= g.MaxTime {
				return step, true
			}
		}
	}
	return nextOfTwo(g, own, elapsed)
}

// ownTrials returns the trials of the soak and of the short scenario.
func ownTrials(trials []trial.Trial) []trial.Trial {
	return slices.DeleteFunc(slices.Clone(trials), func(t trial.Trial) bool {
		return t.Step.Purpose == trial.Shape || t.Step.Purpose == trial.LiveData
	})
}

// nextOfTwo takes turns with the soak and the short scenario.
func nextOfTwo(g Goal, trials []trial.Trial, elapsed time.Duration) (step trial.Step, ok bool) {
	n := len(trials)
	compared := n >= 2 && isKind[Stored](g) && !singleRepeat(g.storedTrials(), trials) && undecided(g, trials) == ""
	growing := n >= 2 && g.fillsSoon(trials)
	enough := settled(trials) || growing || ((n >= mostTrials || compared) && !g.wantsMore(trials))
	if enough || (n >= 2 && elapsed+trials[n-2].Elapsed > g.MaxTime) {
		return trial.Step{}, false
	}
	step = g.soakStep()
	if n%2 == 1 {
		step = g.shortStep()
	}
	if n >= 2 {
		step.Reason += ", again, to learn how noisy the service is"
		step.ToTheEnd = g.Versus.Stage == Afterwards // a trial that ends early is hard to compare
	}
	return step, true
}

// singleRepeat is true if the noise would be measured from one pair of trials, which hides almost any regression.
func singleRepeat(before, after []trial.Trial) bool {
	was, is, repeats := map[string]int{}, map[string]int{}, 0
	for _, t := range Comparable(before) {
		was[t.Step.Scenario]++
	}
	for _, t := range Comparable(after) {
		is[t.Step.Scenario]++
	}
	for scenario, n := range is {
		if was[scenario] > 0 {
			repeats += was[scenario] + n - 2
		}
	}
	return repeats == 1
}

// startsFresh reports whether the baseline's short trials all had fresh replicas, which may do worse than warm ones.
func (g Goal) startsFresh() bool {
	short := slices.DeleteFunc(slices.Clone(g.storedTrials()), func(t trial.Trial) bool {
		return t.Step.Scenario != g.Tuning.Probe
	})
	return len(short) > 0 && !slices.ContainsFunc(short, func(t trial.Trial) bool { return !t.Observation.Fresh })
}

// undecided says why two trials are not enough; empty if they are.
func undecided(g Goal, trials []trial.Trial) string {
	for _, t := range trials {
		if t.Verdict.Judgement != trial.Pass {
			return fmt.Sprintf("trial %d did not pass (%s)", t.Number, t.Verdict.Why)
		}
	}
	for _, d := range Compare(g.storedTrials(), trials).Differences {
		if d.P/2 < seemsWorse && (d.Change > 0) != d.lessIsWorse() {
			return "it may be worse: " + d.String()
		}
	}
	return ""
}
