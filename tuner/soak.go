package tuner

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/trial"
)

const maxFailedSoaks = 6

// soaks is what the soaks have shown.
type soaks struct {
	// last is the newest, and unsettled what had not settled at its end. passed is the same if it passed and settled; else nil.
	last, passed *trial.Trial
	unsettled    []trial.Unsettled
	// plateau is the last one that went on until the service had settled.
	plateau *trial.Trial
	// shown: such a soak, or one of the length that the file gives, passed without memory that is about to reach its limit.
	shown bool
	// filling is a limit that was too small late in a soak. A soak with ample memory finds the plateau.
	filling *limit
	// growing: the last one had not settled, and no more memory is worth a soak.
	growing bool
	// outlasted is true if the last one has given up waiting for steady growth, which the leak test has to explain.
	outlasted bool

	failed      int
	unexplained int  // in a row, with no limit near
	ampleFailed bool // a soak fails with ample limits too
}

func (s *search) readSoak(t *trial.Trial) {
	k, before, passed := &s.soaks, s.soaks.last, t.Verdict.Judgement == trial.Pass
	k.last, k.passed, k.filling, k.growing = t, nil, nil, false
	k.unsettled = slices.DeleteFunc(trial.UnsettledIn(s.goal, t.Step, t.Observation), func(u trial.Unsettled) bool { return !u.Risk() })
	s.readUncollected(t)
	if t.Step.Change != nil {
		s.limitOf(t.Step.Change.Limit).hadAmple = true
	}
	k.outlasted = s.goal.OutlastsSoak(t.Step, t.Observation) && len(k.unsettled) > 0
	switch {
	case k.outlasted:
		k.growing = true
	case t.Step.Purpose == trial.Room && k.unexplained > 1:
		if k.unexplained, k.ampleFailed = 0, !passed; passed {
			s.raiseAll(before)
		}
	case passed:
		if k.unexplained = 0; s.readSettling(t) && t.Step.Purpose != trial.Room {
			k.passed = t
		}
	default:
		k.failed++
		s.readFailedSoak(t)
	}
}

func (s *search) readFailedSoak(t *trial.Trial) {
	k := &s.soaks
	l, lacked := s.toRaise(t), s.lackedMemory(t)
	switch atMax := lacked != nil && t.Step.Settings.Limit(lacked.Limit) >= lacked.Max; {
	case atMax && len(t.Observation.Kills) > 0:
		k.growing = true
	case lacked != nil && !atMax && !lacked.hadAmple:
		k.filling = lacked
		lacked.raise(t, 1)
	case l != nil:
		l.raise(t, 1)
	case lacked != nil && !atMax:
		lacked.raise(t, 1)
	default:
		k.unexplained++
		return
	}
	k.unexplained = 0
}

// raiseAll follows a failure that no limit explains, but that more resources cure.
func (s *search) raiseAll(t *trial.Trial) {
	for i := range s.limits {
		s.limits[i].raise(t, 1)
	}
}

// soak returns the next soak, or the end of a search that none can confirm. open is false once one has passed at the recommended values.
func (s *search) soak() (step trial.Step, open bool) {
	k, settings := &s.soaks, s.printed()
	step = s.step(trial.Confirm, s.goal.Tuning.Confirm, "a soak on fresh replicas at exactly "+s.textOf(settings))
	step.Settings, step.Whole = settings, true
	switch fits := s.fitsBudget(step, false); {
	case k.growing && !k.outlasted && fits && s.hasMoreTime(k.last):
		if s.goal.FollowsCheck && k.last == s.firstPass { // the check has found that soak's values too low
			return s.afterLastSoak(step), true
		}
		step = k.last.Step
		step.Times, step.Reason = 0, "the last soak ended before the service had settled: once more, with more time"
		return step, true
	case k.growing, k.filling != nil && len(k.unsettled) > 0 && !fits:
		return s.notSettled(), true
	case k.passed != nil && s.sameLimits(k.passed.Step.Settings, settings):
		return step, false
	case k.ampleFailed && k.last.Verdict.Culprit != nil:
		return s.end(trial.NotConfirmed, "short trials pass, the soak fails even with the largest limits allowed: "+k.last.Verdict.Why), true
	case k.ampleFailed:
		_, why := k.last.Blocked()
		return s.end(trial.NotConfirmed, fmt.Sprintf("short trials pass, the soak fails with generous limits too, and no limit explains it (%s): %s", why, k.last.Verdict.Why)), true
	case k.failed >= maxFailedSoaks:
		return s.end(trial.NotConfirmed, fmt.Sprintf("%d soaks failed; the last: %s", k.failed, k.last.Verdict.Why)), true
	case !fits:
		return s.end(trial.BudgetSpent, s.budgetText()+" before a soak could confirm the values"), true
	}
	return s.afterLastSoak(step), true
}

// afterLastSoak changes a confirming soak into one that answers what the last soak has left open.
func (s *search) afterLastSoak(step trial.Step) trial.Step {
	switch k := &s.soaks; {
	case k.filling != nil:
		step.Purpose, step.Reason = trial.Room, k.last.Verdict.Why+": how much does it need in the end? The soak with generous memory"
		if k.filling.hidesGrowth(k.last) {
			step.Reason = k.filling.Container + " has used all of its heap, which hides whether its data grows: the soak with generous memory"
		}
		return s.withChange(step, k.filling.Limit, k.filling.Max)
	case k.unexplained > 1:
		step.Purpose, step.Settings = trial.Room, ampleSettings(s.goal)
		step.Reason = k.last.Verdict.Why + ": is it a limit at all? The soak with generous limits"
	case s.awaitsLiveData():
		step.Purpose = trial.Room
		step.Reason = "how much live data does its heap keep? A soak with full collections, at " + s.textOf(step.Settings)
	case k.unexplained == 1:
		step.Reason = k.last.Verdict.Why + ": the same soak once more, to be sure"
	case k.last != nil && k.last.Verdict.Judgement == trial.Fail:
		step.Reason = k.last.Verdict.Why + ": now with " + s.textOf(step.Settings)
	}
	return step
}

// hasMoreTime is true if a soak that ran out of time could now last half as long again, because a resume brought a larger budget.
func (s *search) hasMoreTime(t *trial.Trial) bool {
	return s.goal.MayGoOn(t.Step.Scenario) && len(t.Observation.Kills) == 0 && s.timeToSettle(t.Step) > t.Observation.Window*3/2
}

func (s *search) sameLimits(a, b trial.Settings) bool {
	return !slices.ContainsFunc(s.goal.Limits, func(l trial.Searched) bool { return a.Limit(l.Limit) != b.Limit(l.Limit) })
}
