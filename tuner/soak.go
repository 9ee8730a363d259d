package tuner

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/trial"
)

const maxFailedSoaks = 6

type soaks struct {
	passed      *trial.Trial // the newest that passed and settled, unless one did not since
	failed      int
	unexplained int  // in a row, with no limit near
	ampleFailed bool // a soak fails with ample limits too
}

func (s *search) readSoak(t *trial.Trial) {
	k, m := &s.soaks, &s.memory
	var ample *bracket
	if t.Step.Change != nil {
		ample = s.bracketOf(t.Step.Change.Limit)
	}
	m.filling, m.growing, m.last = nil, false, t
	m.unsettled = slices.DeleteFunc(trial.UnsettledIn(s.goal, t.Step, t.Observation), func(u trial.Unsettled) bool { return !u.Risk() })
	switch {
	case t.Step.Purpose == trial.Room && ample != nil:
		s.readAmpleMemory(t, ample)
	case t.Step.Purpose == trial.Room:
		s.readAmpleSoak(t)
	case t.Verdict.Judgement == trial.Pass:
		k.passed, k.unexplained = nil, 0
		if s.readMemory(t) && len(t.Step.TightHeaps) == 0 { // only a soak that runs as production does confirms
			k.passed = t
		}
	default:
		k.passed, k.failed = nil, k.failed+1
		s.readFailedSoak(t)
	}
}

func (s *search) readFailedSoak(t *trial.Trial) {
	k, m := &s.soaks, &s.memory
	b, lacked := s.toRaise(t), s.lackedMemory(t)
	if b != nil || lacked != nil {
		k.unexplained = 0
	}
	switch {
	case lacked != nil && t.Step.Settings.Limit(lacked.Limit) >= lacked.Max && len(t.Observation.Kills) > 0:
		m.growing = true
	case lacked != nil && lacked.soakNeed == 0 && lacked.recommended() < lacked.Max && (t.Step.Settle != nil || !s.takesAllMemory(lacked)):
		m.filling = lacked
	case lacked != nil && t.Step.Settle != nil && m.plateau != nil && lacked.recommended() < m.plateau.Step.Settings.Limit(lacked.Limit):
		lacked.soakNeed = m.plateau.Step.Settings.Limit(lacked.Limit) // it has held there; another long soak for less is not worth it
	case b == nil:
		k.unexplained++
	default:
		b.raise(t, 1)
	}
}

// readAmpleMemory reads the soak in which b was ample, after it had been too small.
func (s *search) readAmpleMemory(t *trial.Trial, b *bracket) {
	failed := b.recommended()
	b.soakNeed = max(b.soakNeed, 1)
	_, used := usageOf(t, b.Container)
	need := int64(max(used, heldOf(t, b.Container)) * (1 + b.headroom))
	switch {
	case t.Step.Settle == nil:
	case b.sizesHeap():
		need = b.heapFor(t, max(need, failed))
	case !b.ranOut: // an unknown heap may have been too small, so the next soak is long too: it should not fail
		need = max(need, 2*failed)
	}
	if (need > failed || b.sizesHeap() && t.Verdict.Judgement == trial.Pass && t.Step.Settle != nil) && len(t.Observation.Kills) == 0 {
		b.soakNeed, b.raises = need, 0
	} else {
		b.raises++
	}
	switch other := s.toRaise(t); {
	case t.Verdict.Judgement == trial.Pass:
		if s.readMemory(t); t.Step.Settle == nil { // under the limit that it gets, memory of a short soak may yet be about to fill
			s.memory.shown = false
		}
	case s.lackedMemory(t) == b && len(t.Observation.Kills) > 0:
		s.memory.growing = true
	case other != nil && other != b:
		other.raises++
	}
}

// readAmpleSoak reads a soak in which all limits were ample.
func (s *search) readAmpleSoak(t *trial.Trial) {
	passed := t.Verdict.Judgement == trial.Pass
	s.soaks.unexplained, s.soaks.ampleFailed = 0, !passed
	for i := range s.limits {
		if passed {
			s.limits[i].raises++
		}
	}
}

// toRaise is the likeliest suspect that may get more; one that was raised twice comes last. A kill leaves no doubt, nor does memory that ran
// out late.
func (s *search) toRaise(t *trial.Trial) *bracket {
	if t.Verdict.Culprit != nil && (len(t.Observation.Kills) > 0 || s.filledUp(t)) {
		if b := s.bracketOf(*t.Verdict.Culprit); b == nil || b.recommended() < b.Max {
			return b
		}
	}
	var last *bracket
	for _, l := range t.Verdict.Suspects {
		switch b := s.bracketOf(l); {
		case b == nil || b.recommended() >= b.Max:
		case b.raises < 2:
			return b
		case last == nil:
			last = b
		}
	}
	return last
}

// soak returns the next soak, or the end of a search that none can confirm. open is false once one has passed at the recommended values.
func (s *search) soak() (step trial.Step, open bool) {
	k, m := &s.soaks, &s.memory
	settings := s.printed()
	step = s.step(trial.Confirm, s.goal.Tuning.Confirm, "every limit is settled: a soak on fresh replicas at exactly "+s.textOf(settings))
	step.Settings, step.Whole = settings, true
	if len(s.tightHeaps(s.settling(s.goal.Timed(step)))) > 0 {
		step.Reason = "how much live data does the JVM keep? A soak with a heap that grows only as far as it must, at " + s.textOf(settings)
	}
	switch {
	case m.growing && s.hasMoreTime(m.last) && s.fitsBudget(step, false):
		step = m.last.Step
		step.Times, step.Reason = 0, "the last soak ended before the service had settled: once more, with more time"
		return step, true
	case m.growing, m.filling != nil && len(m.unsettled) > 0 && !s.fitsBudget(step, false):
		return s.notSettled(), true
	case k.passed != nil && s.sameLimits(k.passed.Step.Settings, settings):
		return step, false
	case k.ampleFailed && s.last().Verdict.Culprit != nil:
		return s.end(trial.NotConfirmed, "short trials pass, the soak fails even with the largest limits allowed: "+s.last().Verdict.Why), true
	case k.ampleFailed:
		_, why := s.last().Blocked()
		return s.end(trial.NotConfirmed, fmt.Sprintf("short trials pass, the soak fails with generous limits too, and no limit explains it (%s): %s", why, s.last().Verdict.Why)), true
	case k.failed >= maxFailedSoaks:
		return s.end(trial.NotConfirmed, fmt.Sprintf("%d soaks failed; the last: %s", k.failed, s.last().Verdict.Why)), true
	case !s.fitsBudget(step, false):
		return s.end(trial.BudgetSpent, s.budgetText()+" before a soak could confirm the values"), true
	case m.filling != nil:
		step.Purpose, step.Reason = trial.Room, s.last().Verdict.Why+": how much does it need in the end? The soak with generous memory"
		if last := s.last(); m.filling.hidesGrowth(last) {
			step.Reason = m.filling.Container + " has used all of its heap, which hides whether its data grows: the soak with generous memory"
		}
		return s.withChange(step, m.filling.Limit, m.filling.Max), true
	case k.failed == 0, !s.last().Step.Soak() && k.unexplained == 0:
		return step, true
	case k.unexplained > 1:
		step.Purpose, step.Settings = trial.Room, ampleSettings(s.goal)
		step.Reason = s.last().Verdict.Why + ": is it a limit at all? The soak with generous limits"
		return step, true
	case k.unexplained == 1:
		step.Reason = s.last().Verdict.Why + ": the same soak once more, to be sure"
		return step, true
	}
	why := s.last().Verdict.Why
	if s.last().Step.Purpose == trial.Room && s.last().Verdict.Judgement == trial.Pass {
		why = "with generous limits the soak passes"
	}
	step.Reason = why + ": now with " + s.textOf(settings)
	return step, true
}

// hasMoreTime is true if a soak that ran out of time could now last half as long again, because a resume brought a larger budget.
func (s *search) hasMoreTime(t *trial.Trial) bool {
	return s.goal.MayGoOn(t.Step.Scenario) && len(t.Observation.Kills) == 0 && s.timeToSettle(t.Step) > t.Observation.Window*3/2
}

func (s *search) sameLimits(a, b trial.Settings) bool {
	return !slices.ContainsFunc(s.goal.Limits, func(l trial.Searched) bool { return a.Limit(l.Limit) != b.Limit(l.Limit) })
}
