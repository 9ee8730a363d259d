package tuner

import (
	"context"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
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
	values := soak.Step.Settings
	if recommended := testable(goal, r.Settings); r.Settings != nil && !recommended.SameLimits(values) {
		values = recommended // the soak may have had generous memory
	}
	withCore := withOneCore(goal, values)
	known := []trial.Trial{underCPUOf(withCore, soak)}
	step, more := goal.NextLeakTrial(known, nil)
	step.Fresh = step.Fresh || soak.Number < len(trials)
	for more && ctx.Err() == nil && step.For <= left {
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
	tested := known[1:]
	test := goal.JudgeLeaks(known, nil)
	_, leaks := test.Leak()
	if test == nil || (!leaks && !more && len(tested) == 0 && !goal.MayGoOn(soak.Step.Scenario)) {
		return r, nil // the verdict of a soak with a fixed length says what that soak could not rule out
	}
	if !leaks {
		test.NoteEnd(tested, more)
	}
	return withFailedTrial(withLeakTest(goal, trials, r, test), tested), nil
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
	grows := endedForGrowth(r)
	if goal.Job != nil || (!grows && (!r.Verified || goal.FollowsCheck)) {
		return soak, false
	}
	for _, t := range trials {
		counts := grows || (t.Verdict.Judgement == trial.Pass && t.Step.PlateauIn == 0)
		if t.Step.Soak() && counts {
			soak = t
			found = true
		}
	}
	return soak, found
}

// endedForGrowth reports whether the search has ended because something that can run out grew steadily.
func endedForGrowth(r trial.Result) bool {
	grows := func(u trial.Unsettled) bool { return u.Steady && u.Metric == metric.MemoryUse }
	return !r.Verified && slices.ContainsFunc(r.Unsettled, grows)
}

// withLeakTest returns the result with the verdict of the leak test. A leak, or growth that the test has not explained,
// takes back the confirmation. If the test has seen the growth stop, a search that has ended for that growth only
// lacked time.
func withLeakTest(goal trial.Goal, trials []trial.Trial, r trial.Result, test *trial.LeakTest) trial.Result {
	switch leak, leaks := test.Leak(); {
	case leaks:
		r = unconfirmed(goal, trials, r, "container "+leak.String()+". No limit fixes a leak")
		r.Leak = new(leak.AsUnsettled())
		r.Unsettled = []trial.Unsettled{*r.Leak}
	case r.Verified && test.Doubt() != "":
		r = unconfirmed(goal, trials, r, test.Doubt())
	case !r.Verified && test.Doubt() == "":
		r.Why = fmt.Sprintf("%s in the soak, but the growth stopped within %d requests, as that of a cache does%s",
			r.Unsettled[0], test.Hits, nothingLowered)
	}
	r.LeakTest = test
	return r
}

// unconfirmed returns the result without its confirmation. A single workload also keeps today's memory.
func unconfirmed(goal trial.Goal, trials []trial.Trial, r trial.Result, why string) trial.Result {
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
	return r
}
