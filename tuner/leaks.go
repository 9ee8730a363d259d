package tuner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// This file joins a search with the leak test that follows it. That test is the one of a check.

const nothingLowered = ". No memory request or limit is lowered"

// RunExtra runs and records a trial that is no part of the search.
type RunExtra func(trial.Step) (trial.Trial, error)

// FollowUp runs the leak test of a check after a search that has confirmed its values, or has ended for steady growth,
// and returns the result with the verdict of that test. The test finds a leak that is too slow for the soak or hides in
// a heap, tells a leak from a cache, and finds the place.
func FollowUp(ctx context.Context, goal trial.Goal, trials []trial.Trial, r trial.Result, run RunExtra,
) (trial.Result, error) {
	for _, part := range r.Parts {
		r.Leak = cmp.Or(r.Leak, part.Leak)
	}
	soak, found := soakToFollowUp(goal, trials, r)
	if !found {
		return r, nil
	}
	left := goal.Tuning.MaxTime
	for _, t := range trials {
		left -= t.Elapsed
	}
	values := soak.Step.Settings
	if recommended := testable(goal, r.Settings); r.Settings != nil && !recommended.SameLimits(values) {
		values = recommended // the soak may have had generous memory
	}
	withCore := withOneCore(goal, values)
	known := []trial.Trial{underCPUOf(withCore, soak)}
	step, more := goal.NextLeakTrial(known, nil)
	step.Fresh = step.Fresh || soak.Number < len(trials)
	for more && ctx.Err() == nil && (r.Leak != nil || step.For <= left) {
		step.Settings = values
		if step.Rate > goal.Scenario(step.Scenario).PeakRate() {
			step.Settings = withCore
		}
		t, err := run(step)
		if err != nil {
			return r, err
		}
		known = append(known, t)
		left -= t.Elapsed
		step, more = goal.NextLeakTrial(known, nil)
	}
	isOver := !more && (len(known) > 1 || r.Leak != nil || soak.Step.Settle == nil)
	test := goal.JudgeLeaks(known, nil, isOver)
	if _, leaks := test.Leak(); !leaks && !goal.MayGoOn(soak.Step.Scenario) {
		return r, nil // the verdict of a soak with a fixed length says what that soak could not rule out
	}
	if test != nil && more {
		test.Untested = "the leak test was interrupted, or ran out of time"
	}
	tested := known[1:]
	r = withLeakTest(goal, trials, r, soak, noteFailure(test, tested))
	return withFailedTrial(r, tested), nil
}

// noteFailure returns the test, which counts as untested if it has had trials and none of them has passed.
func noteFailure(test *trial.LeakTest, tested []trial.Trial) *trial.LeakTest {
	hasPassed := slices.ContainsFunc(tested, func(t trial.Trial) bool { return t.Verdict.Judgement == trial.Pass })
	if test != nil && len(tested) > 0 && !hasPassed {
		test.Untested = "the leak test failed: " + tested[len(tested)-1].Verdict.Why
	}
	return test
}

// withFailedTrial takes back the confirmation if the values have run out of memory in the leak test. A kill at a higher
// rate than that of the soak is no failure.
func withFailedTrial(r trial.Result, tested []trial.Trial) trial.Result {
	for _, t := range tested {
		v := t.Verdict
		if r.Verified && v.Judgement == trial.Fail && v.Culprit != nil && v.Culprit.Resource == trial.Memory {
			r.Verified = false
			r.Outcome = trial.NotConfirmed
			r.Why = "the soak passed, but in the leak test " + v.Why
		}
	}
	return r
}

// withOneCore returns the settings with each searched CPU limit raised to one core, as far as that is allowed. A limit
// that just suffices for the soak would leave no room for a faster leak test.
func withOneCore(goal trial.Goal, settings trial.Settings) trial.Settings {
	const oneCore = 1000
	for _, l := range goal.Limits {
		if limit := settings.Limit(l.Limit); l.Resource == trial.CPU && limit > 0 {
			settings = settings.With(l.Limit, max(limit, min(oneCore, l.Max)))
		}
	}
	return goal.Allowed(settings)
}

// underCPUOf returns the soak with the CPU limits of the settings, from which the leak test takes its rate.
func underCPUOf(settings trial.Settings, soak trial.Trial) trial.Trial {
	soak.Observation.Containers = lists.Map(soak.Observation.Containers, func(c trial.ContainerUse) trial.ContainerUse {
		raised, _ := settings.Of(c.Container)
		c.CPULimit = max(c.CPULimit, raised.CPULimit)
		return c
	})
	return soak
}

// soakToFollowUp returns the soak that has waited for the memory to settle, or else the last one. It returns false if
// the search needs no leak test. A search for the diff of a check needs none, because that check has had its own.
func soakToFollowUp(goal trial.Goal, trials []trial.Trial, r trial.Result) (soak trial.Trial, found bool) {
	if goal.Job != nil || (r.Leak == nil && (!r.Verified || goal.FollowsCheck)) {
		return soak, false
	}
	for _, t := range trials {
		counts := r.Leak != nil || (t.Verdict.Judgement == trial.Pass && t.Step.PlateauIn == 0)
		if t.Step.Soak() && counts {
			soak = t
			found = true
		}
	}
	return soak, found
}

// withLeakTest returns the result with the verdict of the leak test, which may be nil. A leak takes back the
// confirmation. If the test has seen the growth stop, a search that has ended for that growth only lacked time.
func withLeakTest(goal trial.Goal, trials []trial.Trial, r trial.Result, soak trial.Trial, test *trial.LeakTest,
) trial.Result {
	if test == nil {
		return r
	}
	r.LeakTest = test
	for _, l := range test.Growth {
		switch {
		case l.Trend == trial.Grows && (!r.Verified || !changesNoValue(goal, soak, r.Settings, l)):
			r = endForLeak(goal, trials, r, l)
			r.LeakTest = test
			return r
		case l.Trend == trial.Grows:
			r.Warnings = append(r.Warnings, "container "+l.String()+". No limit fixes a leak")
		case r.Verified && l.Trend == trial.Unclear && l.PerHour >= l.Smallest:
			r.Warnings = append(r.Warnings, l.String())
		}
	}
	isOpen := func(l trial.Leak) bool { return l.Trend != trial.Flat }
	if test.Untested != "" {
		r.Warnings = append(r.Warnings, "leaks were not tested, because "+test.Untested)
	} else if r.Leak != nil && !slices.ContainsFunc(test.Growth, isOpen) {
		r.Why = fmt.Sprintf("%s in the soak, but the growth stopped within %d requests, as that of a cache does%s",
			r.Leak, test.Hits, nothingLowered)
		r.Leak = nil
	}
	return r
}

// changesNoValue reports whether the values are no worse than today's despite the leak: the deployed version lasts for
// an hour or more, and its memory falls no further than the live Pods allow. A check that judges no change passes
// beside such a leak too.
func changesNoValue(goal trial.Goal, soak trial.Trial, values trial.Settings, leak trial.Leak) bool {
	memory := trial.Limit{Container: leak.Container, Resource: trial.Memory}
	limit, today := values.Limit(memory), goal.Before.Limit(memory)
	keepsLimit := limit == 0 || (today > 0 && limit >= today)
	keepsRequest := values.Request(memory) >= goal.Before.Request(memory)
	isUrgent := leak.RunsOut != "" && leak.TimeToLimit < time.Hour
	isKnown := slices.Contains(soak.Step.KnownLevels, leak.Container)
	return goal.Release == nil && keepsLimit && (keepsRequest || isKnown) && !isUrgent
}

// endForLeak returns a result that is not confirmed. A single workload also keeps today's memory.
func endForLeak(goal trial.Goal, trials []trial.Trial, r trial.Result, leak trial.Leak) trial.Result {
	why := "container " + leak.String() + ". No limit fixes a leak"
	if goal.Application == nil {
		why += nothingLowered
	}
	if r.Verified && goal.Application == nil {
		s := newSearch(goal.HeldTo(r.Standard), trials)
		s.soaks.growing = true
		r = *s.end(trial.NotConfirmed, why).HeldTo(r.Standard).Result
		r.Settings = s.goal.Allowed(r.Settings)
	}
	r.Verified = false
	r.Outcome = trial.NotConfirmed
	r.Why = why
	if r.Leak == nil {
		r.Leak = new(leak.AsUnsettled())
		r.Unsettled = []trial.Unsettled{*r.Leak}
	}
	return r
}
