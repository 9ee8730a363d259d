package baseline

import (
	"cmp"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// This file fits the leak test into a check, and turns its result into findings. trial/leak_judge.go says what a leak
// is, and trial/leak_follow_up.go chooses the trials.

// fillsSoon is the time within which a leak keeps a check from passing, even if that check judges no change.
const fillsSoon = time.Hour

// failsForLeaks reports whether a leak is an error. Otherwise the check can't tell whether the leak is new.
func (g Goal) failsForLeaks() bool { return g.judgesChange() || isKind[Stored](g) }

// trialsBefore returns the trials of the version before, or else those of a stored baseline.
func (g Goal) trialsBefore() []trial.Trial {
	if stored, isStored := g.Kind.(Stored); isStored && len(g.Versus.Trials) == 0 {
		return slices.Concat(stored.Trials, stored.LeakTrials)
	}
	return g.Versus.Trials
}

// nextForLeaks returns the next trial of the leak test, or false if none is due. A first answer follows up only what
// would run out soon. So does a check that has failed already, because such a leak may be the cause of the failure.
func (g Goal) nextForLeaks(trials []trial.Trial, elapsed time.Duration) (trial.Step, bool) {
	others, tested := SplitOffLeakTest(trials)
	test := g.JudgeLeaks(trials, g.trialsBefore(), false)
	_, leaks := test.Leak()
	if test == nil || (!leaks && settled(others)) {
		return trial.Step{}, false
	}
	needsUrgency := isKind[Quick](g) || (!leaks && g.isAnswered(others))
	isUrgent := func(l trial.Leak) bool { return l.Steady && runsOutSoon(l) }
	if needsUrgency && len(tested) == 0 && !slices.ContainsFunc(test.Growth, isUrgent) {
		return trial.Step{}, false
	}
	const aroundTrial = 30 * time.Second
	step, more := g.NextLeakTrial(trials, g.trialsBefore())
	return step, more && elapsed+step.For+aroundTrial <= g.MaxTime
}

func runsOutSoon(l trial.Leak) bool { return l.RunsOut != "" && l.TimeToLimit < fillsSoon }

// SplitOffLeakTest returns the trials of the leak test apart from all others.
func SplitOffLeakTest(trials []trial.Trial) (others, leakTest []trial.Trial) {
	for _, t := range trials {
		if t.Step.Purpose == trial.LiveData {
			leakTest = append(leakTest, t)
		} else {
			others = append(others, t)
		}
	}
	return others, leakTest
}

// ranOutOfMemory reports whether t has failed by a memory limit or by a full heap.
func ranOutOfMemory(t trial.Trial) bool {
	return isFinal(t) && t.Verdict.Culprit != nil && t.Verdict.Culprit.Resource == trial.Memory
}

// These are the reasons why a leak test that was due has not run.
const (
	noTimeForLeakTest    = "there was no time for the leak test"
	failedBeforeLeakTest = "the check had already failed"
)

// findLeaks adds the result of the leak test to the check. Any other failure than a lack of memory may come from the
// collections in that test, which production does not have. doubt is set if a leak that fails no check is urgent.
func (c *Check) findLeaks(g Goal, all []trial.Trial) (doubt string) {
	_, tested := SplitOffLeakTest(all)
	mayFollowUp := g.MayGoOn(g.Tuning.Confirm)
	test := g.JudgeLeaks(all, g.trialsBefore(), len(tested) > 0 || !mayFollowUp)
	_, leaks := test.Leak()
	if t, found := lists.Find(tested, ranOutOfMemory); found && !leaks {
		c.addFailure(g.isExcused(t), t)
	}
	if test == nil || (!leaks && (!mayFollowUp || (isKind[Quick](g) && len(tested) == 0))) {
		return "" // the soak's own verdict says what it could not rule out
	}
	if _, isDue := g.NextLeakTrial(all, g.trialsBefore()); isDue && len(tested) == 0 {
		test.Untested = noTimeForLeakTest
	} else if n := len(tested); n > 0 && len(judgedAs(trial.Pass, tested)) == 0 && !leaks {
		test.Untested = "the leak test failed: " + tested[n-1].Verdict.Why
	}
	c.LeakTest = test
	for _, l := range test.Growth {
		isOpen := l.Trend == trial.Unclear && l.PerHour >= l.Smallest && (l.Steady || len(tested) > 0)
		if l.Trend != trial.Grows && (leaks || settled(all) || (!isOpen && l.Trend != trial.Slow)) {
			continue
		}
		f := Finding{Rule: Growth, Container: l.Container, Text: l.String(), Trials: l.Trials}
		f.Error = l.Trend == trial.Grows && g.failsForLeaks()
		f.Shared = l.Trend == trial.Slow
		c.Findings = append(c.Findings, f)
		if !f.Error && !f.Shared && l.Steady && runsOutSoon(l) {
			c.Filling = true
			doubt = cmp.Or(doubt, l.String()+". No SLO is missed yet")
		}
	}
	return doubt
}

// memoryGrowth returns the growth of each container's heap, or of its memory if it has no heap that was read.
func memoryGrowth(test *trial.LeakTest, g Goal) (all []MemoryGrowth) {
	hitsPerHour := g.Scenario(g.Tuning.Confirm).PeakRate() * time.Hour.Seconds()
	for _, l := range test.Growth {
		if l.Kind == trial.HeapLeak || l.Kind == trial.MemoryLeak {
			noise := l.Smallest * float64(max(g.ReplicasOf(l.Container), 1)) / hitsPerHour
			all = append(all, MemoryGrowth{Container: l.Container, Before: l.Before, After: l.After, Noise: noise})
		}
	}
	return all
}

// hasLeakOf reports whether the findings name growth of that container.
func (c *Check) hasLeakOf(container string) bool {
	return slices.ContainsFunc(c.Findings, func(f Finding) bool { return f.Rule == Growth && f.Container == container })
}
