package baseline

import (
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// This file chooses the trials for a release. Each scenario runs once, and again only if it has not passed.

// releaseTime is the default limit for all trials of a release. It has room for a soak that goes on, and for repeats.
const releaseTime = 14 * time.Minute

// checksRelease reports whether the check is that of a release, which needs no repeated trials to learn its noise.
func (g Goal) checksRelease() bool { return g.Release != nil && !g.hasStoredBaseline() }

// stepsOfRelease returns a step for each scenario, the soak first.
func (g Goal) stepsOfRelease() []trial.Step {
	all := []trial.Step{g.soakStep(), g.shortStep()}
	for _, scenario := range g.Further() {
		all = append(all, g.furtherStep(scenario.Name))
	}
	return all
}

// nextOfRelease returns the next scenario to run. It returns false if all have run, or if the answer is known.
func (g Goal) nextOfRelease(trials []trial.Trial, elapsed time.Duration) (trial.Step, bool) {
	for _, step := range g.stepsOfRelease() {
		ran := slices.DeleteFunc(slices.Clone(trials), func(t trial.Trial) bool {
			return t.Step.Purpose != step.Purpose || t.Step.Scenario != step.Scenario
		})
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

// needsAnother reports whether the trials of one scenario leave its outcome open. Two of three decide, because a
// neighbour on the node can spoil one trial.
func (g Goal) needsAnother(ran []trial.Trial) bool {
	passed := judgedAs(trial.Pass, ran)
	failed := judgedAs(trial.Fail, ran)
	switch {
	case len(passed) > len(failed), len(failed) > 1, len(ran)-len(passed)-len(failed) > trial.BusyRepeats:
		return false
	case len(failed) == 0:
		return true
	case g.isShared(failed[0]):
		t := failed[0]
		endedEarly := !t.Observation.Complete || (t.Step.Settle != nil && !t.Observation.Settled && !g.leaks(t))
		return endedEarly && !ServedNothing(t) && len(passed) == 0
	}
	_, isCompared := g.counterpart(failed[0])
	return !(isCompared && ServedNothing(failed[0]))
}

// isAnswered reports whether no further trial can change the verdict or its cause. Memory above its request may still
// turn out to be a leak, and a version before that is measured later may still have the same risk.
func (g Goal) isAnswered(trials []trial.Trial) bool {
	if settled(trials) {
		return true
	}
	c := Conclude(g, trials, nil)
	isNoLeak := func(m policy.Misfit) bool { return m.Why == c.Why && (m.OfLimit || m.Resource == trial.CPU) }
	isTooSmall := c.FailsBy(TooSmall) && slices.ContainsFunc(policy.Misfits(g.Goal, trials), isNoLeak)
	isBroken := slices.ContainsFunc(judgedAs(trial.Fail, trials), ServedNothing) &&
		len(judgedAs(trial.Pass, trials)) == 0
	return isBroken || (!g.BaselineFollows && (c.FailsBy(Growth) || c.FailsBy(Failed) || isTooSmall))
}

// forShortTrial completes the step of the short scenario, which follows the trials. Replicas that have had the soak are
// warm already.
func (g Goal) forShortTrial(step trial.Step, trials []trial.Trial) trial.Step {
	const openingConnections = 3 * time.Second
	if g.fillsHeapsInShortTrial(trials) {
		step = g.withFullHeaps(step)
	}
	if !step.Fresh && step.Lengths != nil {
		step.Lengths.Warmup = min(step.Lengths.Warmup, max(openingConnections, g.LeastWarmup))
	}
	return step
}

// fillsHeapsInShortTrial reports whether the short scenario has to show that a full heap fits. It need not if the soak
// has read the processes, and a later soak fills the heap of each JVM among them.
func (g Goal) fillsHeapsInShortTrial(trials []trial.Trial) bool {
	isRead := slices.ContainsFunc(trials, func(t trial.Trial) bool { return len(t.Observation.Programs) > 0 })
	return !isRead || !g.readsLiveData()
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
