package baseline

import (
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// This file fits the leak test into a check, and turns its result into findings. trial/leak_judge.go says what a leak
// is, and trial/leak_follow_up.go chooses the trials.

// trialsBefore returns the trials of the version before, or else those of a stored baseline.
func (g Goal) trialsBefore() []trial.Trial {
	if stored, isStored := g.Kind.(Stored); isStored && len(g.Versus.Trials) == 0 {
		return slices.Concat(stored.Trials, stored.LeakTrials)
	}
	return g.Versus.Trials
}

// nextForLeaks returns the next trial of the leak test, or false if none is due or there is no time for that trial.
func (g Goal) nextForLeaks(trials []trial.Trial, elapsed time.Duration) (trial.Step, bool) {
	const aroundTrial = 30 * time.Second
	others, _ := SplitOffLeakTest(trials)
	step, isDue := g.dueLeakTrial(trials, g.isAnswered(others))
	return step, isDue && elapsed+step.For+aroundTrial <= g.MaxTime
}

// dueLeakTrial returns the next trial of the leak test, or false if none is due. With onlyIfUrgent, the test begins
// only for growth that would run out soon. That is enough for a check that has failed already, where such a leak may be
// the cause of the failure. For a first answer, the test begins only for growth that is not explained.
func (g Goal) dueLeakTrial(trials []trial.Trial, onlyIfUrgent bool) (trial.Step, bool) {
	others, tested := SplitOffLeakTest(trials)
	test := g.JudgeLeaks(trials, g.trialsBefore())
	_, leaks := test.Leak()
	if test == nil || (!leaks && settled(others)) {
		return trial.Step{}, false
	}
	beginsTest := func(l trial.Leak) bool {
		return (l.Steady && l.RunsOutSoon()) || (!onlyIfUrgent && l.Trend == trial.Unclear)
	}
	isOptional := onlyIfUrgent || isKind[Quick](g)
	if isOptional && !leaks && len(tested) == 0 && !slices.ContainsFunc(test.Growth, beginsTest) {
		return trial.Step{}, false
	}
	return g.NextLeakTrial(trials, g.trialsBefore())
}

// fillsSoon reports whether the leak test is due for growth that would run out soon, and so matters more than repeats.
func (g Goal) fillsSoon(trials []trial.Trial) bool {
	_, isDue := g.dueLeakTrial(trials, true)
	return isDue
}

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

// findLeaks adds the result of the leak test to the check, and returns a doubt if that test has left a leak open. Any
// other failure than a lack of memory may come from the collections in that test, which production does not have.
func (c *Check) findLeaks(g Goal, all []trial.Trial) (doubt string) {
	others, tested := SplitOffLeakTest(all)
	test := g.JudgeLeaks(all, g.trialsBefore())
	_, leaks := test.Leak()
	_, isDue := g.dueLeakTrial(all, false)
	if t, found := lists.Find(tested, ranOutOfMemory); found && !leaks {
		c.addFailure(g.isExcused(t), t)
	}
	isOptional := isKind[Quick](g) || !g.MayGoOn(g.Tuning.Confirm)
	if test == nil || (isOptional && !leaks && !isDue && len(tested) == 0) {
		return "" // the soak's own verdict says what it could not rule out
	}
	if !leaks {
		test.NoteEnd(tested, isDue)
	}
	c.LeakTest = test
	for _, l := range test.Growth {
		if l.Trend == trial.Grows || (l.Trend == trial.Slow && !leaks && !settled(all)) {
			c.Findings = append(c.Findings, Finding{Rule: Growth, Container: l.Container, Text: l.String(),
				Trials: l.Trials, Error: l.Trend == trial.Grows, Shared: l.Trend == trial.Slow})
		}
	}
	if settled(others) { // a kill has failed the check, unless the version before was killed too
		return ""
	}
	l, isOpen := test.Unexplained()
	c.Filling = isOpen && l.Steady && l.RunsOutSoon()
	return test.Doubt()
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
