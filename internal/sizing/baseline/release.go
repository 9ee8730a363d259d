package baseline

import (
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// Release is the check of a version that is not deployed. Each scenario runs once, and again only if it has not passed.
// The noise comes from within the soaks of the two versions.
type Release struct{}

func (Release) steps(g Goal) []trial.Step { return g.everyScenario() }

func (Release) next(g Goal, trials []trial.Trial, elapsed time.Duration) (trial.Step, bool) {
	step, more := g.nextLoad(trials, elapsed, Goal.nextOfRelease)
	if step.Purpose == trial.Validate {
		step = g.forShortTrial(step, trials)
	}
	return step, more
}

func (Release) assess(g Goal, c *Check, all []trial.Trial) (doubt string) {
	return c.assessLoads(g, all, func(g Goal, trials []trial.Trial) string {
		if len(g.Versus.Trials) == 0 {
			return ""
		}
		return c.addComparison(g, g.Versus.Trials, trials, Comparison{Differences: g.compareSoaks(trials)})
	})
}

// nextOfRelease returns the next scenario to run. It returns false if all have run, or if the answer is known.
func (g Goal) nextOfRelease(trials []trial.Trial, elapsed time.Duration) (trial.Step, bool) {
	for _, step := range g.everyScenario() {
		if g.wouldRepeatSoak(step, trials) {
			continue
		}
		ran := trialsOf(step, trials)
		switch needed := g.needsAnother(ran); {
		case !needed && len(judgedAs(trial.Inconclusive, ran)) < len(ran):
			continue
		case !needed, len(ran) == 0 && len(trials) > 0 && g.isAnswered(trials):
			return trial.Step{}, false
		}
		if len(ran) > 0 {
			step.Reason += ", once more, to be sure"
			step.Fresh = true
			step.ToTheEnd = true
		}
		return step, !settled(trials) && elapsed+g.Scenario(step.Scenario).Duration() <= g.MaxTime
	}
	return trial.Step{}, false
}

// wouldRepeatSoak reports whether a step of a release can be left out, because it would only run the soak again. That
// is so for the short trial of a scenario file that has nothing but a soak, unless that trial has to fill the heaps.
func (g Goal) wouldRepeatSoak(step trial.Step, trials []trial.Trial) bool {
	if !isKind[Release](g) || step.Purpose != trial.Validate || len(trialsOf(step, trials)) > 0 {
		return false
	}
	return step.Scenario == g.Tuning.Confirm && !g.fillsHeapsInShortTrial(trials)
}

// needsAnother reports whether the trials of one scenario leave its outcome open. Two of three decide, because a
// neighbour on the node can spoil one trial. A failure that noise may explain needs all three.
func (g Goal) needsAnother(ran []trial.Trial) bool {
	passed := judgedAs(trial.Pass, ran)
	failed := judgedAs(trial.Fail, ran)
	switch {
	case len(ran) == 2 && len(failed) == 2 && g.isExcusedWithin(mostNoise, failed[1]):
		return true
	case len(passed) > len(failed), len(failed) > 1, len(ran)-len(passed)-len(failed) > trial.BusyRepeats:
		return false
	case len(failed) == 0:
		return true
	}
	_, isCompared := g.counterpart(failed[0])
	return !(isCompared && servedNothing(failed[0]))
}

// isAnswered reports whether no further scenario can change the verdict or its cause. Memory above its request may
// still turn out to be a leak, and a version before that is measured later may still have the same risk.
func (g Goal) isAnswered(trials []trial.Trial) bool {
	if settled(trials) {
		return true
	}
	c, _ := g.assess(trials, nil)
	isTooSmall := c.FailsBy(TooSmall) && (c.Findings[0].OfLimit || c.Findings[0].Resource == trial.CPU)
	isBroken := slices.ContainsFunc(judgedAs(trial.Fail, trials), servedNothing) &&
		len(judgedAs(trial.Pass, trials)) == 0
	return isBroken || (g.Versus.Stage != Afterwards && (c.FailsBy(Growth) || c.FailsBy(Failed) || isTooSmall))
}

// forShortTrial completes the step of the short scenario, which follows the trials. Replicas that have had the soak are
// warm already.
func (g Goal) forShortTrial(step trial.Step, trials []trial.Trial) trial.Step {
	if g.fillsHeapsInShortTrial(trials) {
		step = g.withFullHeaps(step)
	}
	if !step.Fresh {
		return g.OnWarmReplicas(step)
	}
	return step
}

// fillsHeapsInShortTrial reports whether the short scenario has to show that a full heap fits. It need not if the soak
// has read the processes, and the leak test fills the heap of each JVM among them.
func (g Goal) fillsHeapsInShortTrial(trials []trial.Trial) bool {
	isRead := slices.ContainsFunc(trials, func(t trial.Trial) bool { return len(t.Observation.Programs) > 0 })
	return !isRead || !g.MayGoOn(g.Tuning.Confirm)
}

// withFullHeaps makes each JVM touch its whole heap at the start of step, because a heap fills sooner or later.
func (g Goal) withFullHeaps(step trial.Step) trial.Step {
	for _, l := range g.Limits {
		if l.Resource == trial.Memory && g.FillsHeaps {
			step.FullHeaps = append(step.FullHeaps, l.Container)
			step.Fresh = true
		}
	}
	return step
}
