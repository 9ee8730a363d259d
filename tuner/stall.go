package tuner

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file chooses and reads the trials in which the dependencies hang. stall_result.go says what they have shown.

const (
	// maxStalls is how many stalls one search makes at most.
	maxStalls = 8
	// usualRecovery is about how long a trial goes on after its stall.
	usualRecovery = 8 * time.Second
	// leastPerHit is less CPU time than any server takes for a request. A container that uses less gets none.
	leastPerHit = 5 * time.Microsecond
)

// stallStep returns a trial with a stall, without its settings.
func stallStep(g trial.Goal) trial.Step {
	rate := scenarios.File{Scenarios: g.Scenarios}.PeakRate()
	return trial.Step{Purpose: trial.Stalled, Scenario: g.Tuning.Probe, Rate: rate, For: g.StallLength(), Fresh: true}
}

// peakRateOfAPod returns the highest rate that one replica gets in any scenario.
func (s *search) peakRateOfAPod() float64 { return s.peakRate() / float64(max(s.goal.Replicas, 1)) }

// withDependencies returns the observation that tells whom the workload talks to.
func (s *search) withDependencies() trial.Observation {
	for _, t := range s.trials {
		if t.Observation.Dependencies != nil && t.Number >= s.firstPass.Number {
			return t.Observation
		}
	}
	return s.firstPass.Observation
}

// whyNoStall returns why no further stall can show anything, or "" if one can.
func (s *search) whyNoStall() string {
	switch {
	case s.goal.PileUpRequests() == 0:
		return "stalls are switched off"
	case !s.goal.MakesStalls:
		return "that takes a copy of one workload in a cluster, with a sidecar and the RBAC permission to patch Pods"
	case !s.goal.Shaped:
		return "another program sends the load"
	}
	if d := s.withDependencies().Dependencies; d != nil && d.WhyNoStall() != "" {
		return d.WhyNoStall()
	}
	for _, t := range s.stalls {
		if t.Verdict.NoStall || s.isHopeless(t) {
			return t.Verdict.Why
		}
	}
	return ""
}

// isHopeless reports whether a stall has failed, and no memory limit that is allowed would help.
func (s *search) isHopeless(t *trial.Trial) bool {
	if t.Verdict.Judgement != trial.Fail {
		return false
	}
	l := s.limitOf(*t.Verdict.Culprit)
	if l == nil {
		return true
	}
	limit := t.Step.Settings.Limit(l.Limit)
	if t.Verdict.Mode == trial.OutOfHeap {
		return limit == 0 || l.facts.Heap == nil || l.facts.Ceiling(l.Max) <= l.facts.Ceiling(limit)
	}
	return limit >= l.Max
}

// stallIn returns what the trials show of a container in a stall. It returns nil if the limit has to cover no stall,
// because none is asked for, or because no requests can wait in the container.
func (s *search) stallIn(l *limit) *policy.Stall {
	if s.goal.Tuning.PileUp.Stall == 0 || s.withDependencies().TalksToNobody() {
		return nil
	}
	stall := &policy.Stall{}
	usual := heldOf(cmp.Or(l.passed, s.firstPass), l.Container)
	for _, t := range s.stalls {
		limit := t.Step.Settings.Limit(l.Limit)
		switch {
		case t.Verdict.Judgement == trial.Pass:
			stall.Survivals = append(stall.Survivals, policy.Survival{
				Limit: limit, Held: heldOf(t, l.Container), Usual: usual,
				FullHeap: s.hadFullHeap(t, l.Container), CappedGrowth: cappedGrowth(t, l.Container),
				Connections: t.Observation.Stall.Connections, Waiting: t.Observation.MostWaiting(),
			})
		case l.isBlamedBy(t):
			stall.FailedAt = max(stall.FailedAt, limit)
			stall.Hopeless = stall.Hopeless || s.isHopeless(t)
		}
	}
	rate, cores, measured := s.firstPass.PodUse(l.Container)
	if getsNoRequests := measured && cores < rate*leastPerHit.Seconds(); getsNoRequests && stall.FailedAt == 0 {
		return nil
	}
	stall.Untested = !stall.Hopeless && s.whyNoStall() != ""
	return stall
}

// cappedGrowth returns by how much the memory of a container grew after the stall of a trial. It returns 0 if the
// dependencies got all the connections that the copy opened.
func cappedGrowth(t *trial.Trial, container string) float64 {
	run := t.Observation.Stall
	if !run.Capped {
		return 0
	}
	return mostInSeconds(t, container, 0, anonymous) - mostInSeconds(t, container, run.To.Seconds(), anonymous)
}

// awaitsStall reports whether this limit is to have a stall, and has not survived one yet.
func (l *limit) awaitsStall() bool {
	stall := l.facts.Stall
	return stall != nil && len(stall.Survivals) == 0 && !stall.Untested && !stall.Hopeless
}

// isBlamedBy reports whether the trial has failed because of this limit.
func (l *limit) isBlamedBy(t *trial.Trial) bool {
	return t.Verdict.Judgement == trial.Fail && *t.Verdict.Culprit == l.Limit
}

// stallAt returns the last stall that the container has survived or failed at this memory limit, or nil.
func (s *search) stallAt(l *limit, value int64) *trial.Trial {
	for _, t := range slices.Backward(s.stalls) {
		if t.Step.Settings.Limit(l.Limit) == value && (t.Verdict.Judgement == trial.Pass || l.isBlamedBy(t)) {
			return t
		}
	}
	return nil
}

// limitToStall returns the memory limit with which the container is to be stalled, and the question that this answers.
// That is its recommended limit, unless it has failed there. After a failure, generous memory shows the peak. It does
// not for a heap that follows the limit, so the policy raises such a limit step by step.
func (s *search) limitToStall(l *limit) (value int64, question string) {
	value = s.printed().Limit(l.Limit)
	stall := l.facts.Stall
	if stall == nil || stall.FailedAt == 0 {
		return value, ""
	}
	showsPeak := slices.ContainsFunc(stall.Survivals, func(v policy.Survival) bool { return v.Limit > stall.FailedAt })
	if !showsPeak && (l.facts.Heap == nil || l.facts.Heap.Share == 0) {
		return l.Max, "how much memory does " + l.Container + " need in a stall?"
	}
	if t := s.stallAt(l, value); t != nil && l.isBlamedBy(t) {
		value = policy.Testable(s.goal, l.Limit, policy.LimitToSurvive(s.goal, l.facts))
		return value, "would a higher limit of " + l.Container + " survive a stall?"
	}
	return value, ""
}

// stall returns the next trial with a stall, or the end of a search that has no time for one that it needs. open is
// false once each memory limit has been stalled, or if no stall can be made.
func (s *search) stall() (step trial.Step, open bool) {
	step = stallStep(s.goal)
	step.Settings = s.printed()
	question := "does it survive a stall?"
	for i := range s.limits {
		if l := &s.limits[i]; l.facts.Stall != nil && step.Settings.Limit(l.Limit) > 0 {
			value, other := s.limitToStall(l)
			step.Settings = step.Settings.With(l.Limit, value)
			question = cmp.Or(other, question)
			open = open || s.stallAt(l, value) == nil
		}
	}
	if !open || s.whyNoStall() != "" || len(s.stalls) >= maxStalls {
		return step, false
	}
	step.Reason = fmt.Sprintf("%s Its dependencies hang for %s, at %s",
		question, units.Time(step.For), s.textOf(step.Settings))
	if s.unprovenInStall() == nil { // only a limit that stays is in question, so the soak comes first
		return step, !s.goal.FollowsCheck && s.fitsBudget(step, s.soaks.passed == nil)
	}
	if !s.fitsBudget(step, false) {
		return s.end(trial.BudgetSpent, s.budgetText()+" before a stall could confirm the values"), true
	}
	return step, true
}

// unprovenInStall returns a memory limit that is added, raised or lowered, and has not survived a stall although one
// can be made. It returns nil if there is none.
func (s *search) unprovenInStall() *limit {
	for i := range s.limits {
		l := &s.limits[i]
		if l.facts.Stall == nil || !s.changes(l) {
			continue
		}
		t := s.stallAt(l, s.printed().Limit(l.Limit))
		if (t == nil && !l.facts.Stall.Untested) || (t != nil && l.isBlamedBy(t)) {
			return l
		}
	}
	return nil
}

// changes reports whether the recommended memory limit is another than the one in force today.
func (s *search) changes(l *limit) bool {
	value := l.recommended.Limit.Amount
	inForce := []int64{0, cmp.Or(s.goal.Before.Limit(l.Limit), int64(s.goal.DefaultMemoryLimit))}
	return !slices.Contains(inForce, value) && value != l.facts.Production.GivenLimit
}

// hasSurvivedAStall reports whether a trial with a stall has passed.
func (s *search) hasSurvivedAStall() bool {
	_, found := lists.Find(s.stalls, func(t *trial.Trial) bool { return t.Verdict.Judgement == trial.Pass })
	return found
}
