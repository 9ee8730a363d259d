package tuner

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

const (
	maxFailedSoaks = 6
	// longSoakTimes is how much longer the soak is that tests whether memory stops growing.
	longSoakTimes = 5
)

type soaks struct {
	passed      *trial.Trial // the newest that passed, unless one failed since
	failed      int
	unexplained int // in a row, with no limit near
	// ampleFailed: a soak fails with ample limits too. leaking: memory grows into whatever it gets.
	ampleFailed, leaking bool
	// filling is memory that ran out late in a soak: it may stop growing later.
	filling *bracket
	longest int // soak, in times of the scenario
}

func (s *search) readSoak(t *trial.Trial) {
	k := &s.soaks
	if t.Step.Purpose == trial.Room {
		s.readAmpleSoak(t)
		return
	}
	k.longest = max(k.longest, t.Step.Times)
	if t.Verdict.Judgement == trial.Pass {
		k.passed, k.unexplained = t, 0
		k.leaking = t.Step.Times > 1 && t.Verdict.Growing(metric.MemoryUse) != nil
		return
	}
	k.passed, k.failed = nil, k.failed+1
	b := s.toRaise(t)
	if b != nil {
		k.unexplained = 0
	}
	switch {
	case b == nil:
		k.unexplained++
	case s.filledUp(t) && !s.takesAllMemory(b) && (b.soakNeed == 0 || t.Step.Times > 1):
		k.filling = b
	default:
		b.raise(t, 1)
	}
}

// readAmpleSoak reads a soak with ample limits, or with ample memory for filling.
func (s *search) readAmpleSoak(t *trial.Trial) {
	k := &s.soaks
	passed := t.Verdict.Judgement == trial.Pass
	if b := k.filling; b != nil {
		failed := b.recommended()
		k.filling, b.soakNeed = nil, max(b.soakNeed, 1)
		_, memory := usageOf(t, b.Container)
		need := int64(max(memory, heldOf(t, b.Container)) * (1 + b.headroom))
		grows := t.Verdict.Growing(metric.MemoryUse) != nil
		switch {
		case grows && !passed:
			k.leaking = true
		case grows && t.Step.Times > 1: // a leak: this limit lasts longest
			b.soakNeed, k.leaking = b.Max, true
		case need > failed && len(t.Observation.Kills) == 0:
			b.soakNeed, b.raises = need, 0
		default:
			b.raises++
		}
		if other := s.toRaise(t); !passed && other != nil && other != b {
			other.raises++
		}
		return
	}
	k.unexplained, k.ampleFailed = 0, !passed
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

// filledUp: the memory ran out later than a short trial lasts.
func (s *search) filledUp(t *trial.Trial) bool {
	if culprit := t.Verdict.Culprit; culprit == nil || culprit.Resource != trial.Memory {
		return false
	}
	short := s.goal.Scenario(s.goal.Tuning.Probe).Duration()
	if kills := t.Observation.Kills; len(kills) > 0 {
		return kills[0].At > short
	}
	return t.Observation.Warmup+t.Observation.Window > 2*short
}

// takesAllMemory: the container takes far more memory than it needs if it may, so ample memory shows no need.
func (s *search) takesAllMemory(b *bracket) bool {
	_, memory := usageOf(s.firstPass, b.Container)
	return memory > 1.5*float64(b.high)
}

// soak returns the next soak, or the end of a search that none can confirm. open is false once one has passed at the recommended values.
func (s *search) soak() (step trial.Step, open bool) {
	k, soak := &s.soaks, s.goal.Tuning.Confirm
	settings := s.printed()
	step = s.step(trial.Confirm, soak, "every limit is settled: a soak on fresh replicas at exactly "+s.textOf(settings))
	step.Settings, step.Whole, step.Times = settings, true, k.longest
	long := trial.Step{Scenario: soak, Times: longSoakTimes}
	switch {
	case k.leaking:
		return s.end(trial.NotConfirmed, "memory grows all the time, and a larger limit would only delay the kill: "+s.leak()), true
	case k.passed != nil && s.sameLimits(k.passed.Step.Settings, settings):
		if grows := k.passed.Verdict.Growing(metric.MemoryUse); grows != nil && k.passed.Step.Times <= 1 && s.fitsBudget(long, false) {
			step.Settings, step.Times = k.passed.Step.Settings, longSoakTimes
			step.Reason = fmt.Sprintf("%s: does it stop? The same soak, %d times as long", grows.Why, longSoakTimes)
			return step, true
		}
		return step, false
	case k.ampleFailed && s.last().Verdict.Culprit != nil:
		return s.end(trial.NotConfirmed, "short trials pass, the soak fails even with the largest limits allowed: "+s.last().Verdict.Why), true
	case k.ampleFailed:
		_, why := s.last().Blocked()
		return s.end(trial.NotConfirmed, fmt.Sprintf("short trials pass, the soak fails with ample limits too, and no limit explains it (%s): %s", why, s.last().Verdict.Why)), true
	case k.failed >= maxFailedSoaks:
		return s.end(trial.NotConfirmed, fmt.Sprintf("%d soaks failed; the last: %s", k.failed, s.last().Verdict.Why)), true
	case !s.fitsBudget(step, false):
		return s.end(trial.BudgetSpent, s.budgetText()+" before a soak could confirm the values"), true
	case k.failed == 0, !s.last().Step.Soak() && k.filling == nil && k.unexplained == 0:
		return step, true
	case k.filling != nil:
		step.Purpose, step.Reason = trial.Room, s.last().Verdict.Why+": how much does it need in the end? The soak with ample memory"
		if k.filling.soakNeed > 0 && s.fitsBudget(long, true) {
			step.Times = longSoakTimes
		}
		return s.withChange(step, k.filling.Limit, k.filling.Max), true
	case k.unexplained > 1:
		step.Purpose, step.Settings = trial.Room, ampleSettings(s.goal)
		step.Reason = s.last().Verdict.Why + ": is it a limit at all? The soak with ample limits"
		return step, true
	case k.unexplained == 1:
		step.Reason = s.last().Verdict.Why + ": the same soak once more, to be sure"
		return step, true
	}
	why := s.last().Verdict.Why
	if s.last().Step.Purpose == trial.Room && s.last().Verdict.Judgement == trial.Pass {
		why = "with ample limits the soak passes"
	}
	step.Reason = why + ": now with " + s.textOf(settings)
	return step, true
}

// leak is what the last trial showed of it.
func (s *search) leak() string {
	v := s.last().Verdict
	if grows := v.Growing(metric.MemoryUse); grows != nil && v.Judgement == trial.Pass {
		return grows.Why
	}
	return v.Why
}

func (s *search) sameLimits(a, b trial.Settings) bool {
	return !slices.ContainsFunc(s.goal.Limits, func(l trial.Searched) bool { return a.Limit(l.Limit) != b.Limit(l.Limit) })
}
