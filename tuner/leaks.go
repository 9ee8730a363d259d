package tuner

import (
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
	soak, found := soakToFollowUp(goal, trials, r)
	if !found {
		return r, nil
	}
	left := goal.Tuning.MaxTime
	for _, t := range trials {
		left -= t.Elapsed
	}
	known := []trial.Trial{soak}
	step, more := goal.NextLeakTrial(known, nil)
	step.Fresh = step.Fresh || soak.Number < len(trials)
	for more && ctx.Err() == nil && (r.Leak != nil || step.For <= left) {
		if r.Settings != nil && r.Tested == nil && !r.Settings.SameLimits(soak.Step.Settings) {
			step.Settings = r.Settings // the soak may have had generous memory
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
	if test != nil && more {
		test.Untested = "the leak test has had no time to finish"
	}
	return withLeakTest(goal, trials, r, soak, test), nil
}

// soakToFollowUp returns the soak that has waited for the memory to settle, or else the last one. It returns false if
// the search needs no leak test. A search for the diff of a check needs none, because that check has had its own.
func soakToFollowUp(goal trial.Goal, trials []trial.Trial, r trial.Result) (soak trial.Trial, found bool) {
	if r.Leak == nil && (!r.Verified || goal.FollowsCheck) {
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
	leak, leaks := test.Leak()
	isOpen := func(l trial.Leak) bool { return l.Trend != trial.Flat }
	rising, isRising := lists.Find(test.Growth, func(l trial.Leak) bool {
		return l.Trend == trial.Unclear && l.PerHour >= l.Smallest
	})
	switch {
	case leaks && r.Verified && changesNoValue(goal, soak, leak):
		r.Warnings = append(r.Warnings, "container "+leak.String()+". No limit fixes a leak")
	case leaks:
		r = endForLeak(goal, trials, r, leak)
	case test.Untested != "":
		r.Warnings = append(r.Warnings, "leaks were not tested, because "+test.Untested)
	case r.Verified && isRising:
		r.Warnings = append(r.Warnings, rising.String())
	case r.Leak != nil && !slices.ContainsFunc(test.Growth, isOpen):
		r.Why = fmt.Sprintf("%s in the soak, but the growth stopped within %d requests, as that of a cache does%s",
			r.Leak, test.Hits, nothingLowered)
		r.Leak = nil
	}
	r.LeakTest = test
	return r
}

// changesNoValue reports whether the values are no worse than today's despite the leak: the deployed version keeps its
// memory limit, and lasts for an hour or more. A check that judges no change passes beside such a leak too.
func changesNoValue(goal trial.Goal, soak trial.Trial, leak trial.Leak) bool {
	isUrgent := leak.RunsOut != "" && leak.TimeToLimit < time.Hour
	return goal.Release == nil && slices.Contains(soak.Step.KeptLimits, leak.Container) && !isUrgent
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
