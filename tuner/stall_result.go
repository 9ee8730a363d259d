package tuner

import (
	"cmp"
	"fmt"

	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// addSafeLimit adds to the evidence on a memory limit how the limit does in a stall, and the lowest safe limit. It adds
// nothing in the search of an early release, or if no trial has shown where memory settles.
func (s *search) addSafeLimit(l *limit, e *trial.Evidence) {
	if l.Resource != trial.Memory || s.goal.Tuning.MemoryLimit == "" || l.unsettled {
		return
	}
	facts := l.facts
	facts.Heap = cmp.Or(facts.Heap, l.unlimitedHeap)
	e.Safe = policy.LeastSafe(s.goal, facts)
	if length := s.goal.Tuning.PileUp.Stall; length > 0 && s.withDependencies().TalksToNobody() {
		e.Safe.Stall = &trial.Stall{Length: length, Rate: s.peakRateOfAPod(), NoDependency: true}
	}
	if facts.Stall == nil {
		return
	}
	stall := s.describeStall(l)
	e.Safe.Stall = stall
	switch {
	case stall.Survives > 0:
		e.Safe.Least = stall.Survives
	case stall.Trial > 0 && stall.Failure == "" && e.Recommended > 0:
		e.Safe.Least = min(e.Safe.Least, scenarios.Bytes(e.Recommended))
	}
	if (stall.Trial > 0 && e.Recommended > 0) || stall.Failure != "" || s.changes(l) {
		e.LimitReason += "; " + stall.Outcome()
	}
}

// describeStall returns how the container does in a stall at its recommended memory limit.
func (s *search) describeStall(l *limit) *trial.Stall {
	stall := &trial.Stall{Length: s.goal.Tuning.PileUp.Stall, Rate: s.peakRateOfAPod()}
	tested := s.printed().Limit(l.Limit)
	t := s.stallAt(l, tested)
	if t == nil && l.facts.Stall.Hopeless {
		t = s.stallAt(l, l.facts.Stall.FailedAt)
	}
	switch {
	case t == nil && tested == 0:
		stall.Unmeasured = "it has no memory limit"
	case t == nil:
		stall.Unmeasured = cmp.Or(s.whyNoStall(), "the search ended before a stall at this limit")
	case l.isBlamedBy(t) && tested != l.recommended.Limit.Amount:
		stall.Unmeasured = "the trials could not have the limit that stays"
	default:
		stall.Trial = t.Number
		stall.InFlight = t.Observation.MostWaiting()
	}
	if stall.Trial == 0 || !l.isBlamedBy(t) {
		return stall
	}
	stall.Failure = l.failureText(t)
	offer, _ := s.limitToStall(l)
	if higher := s.stallAt(l, offer); higher != nil && !l.isBlamedBy(higher) {
		stall.Survives = scenarios.Bytes(offer)
	}
	return stall
}

// failureText says in a few words how the container has failed in a stall.
func (l *limit) failureText(t *trial.Trial) string {
	switch t.Verdict.Mode {
	case trial.OOM, trial.OOMStart, trial.ChildOOM:
		return "it was OOM-killed"
	case trial.OutOfHeap:
		if l.facts.Heap != nil {
			return "its heap (" + l.facts.Heap.Source + ") ran out"
		}
		return "its heap ran out"
	}
	return "it ran out of memory"
}

// endWithoutSurvival ends a search whose scenarios have passed, but whose new memory limit l has not survived a stall.
func (s *search) endWithoutSurvival(l *limit) trial.Step {
	why := fmt.Sprintf("every scenario passed, but the new memory limit of %s has not survived a stall", l.Container)
	if l.facts.Stall.Hopeless {
		why += ", and no limit that is allowed would. Cap the requests that it works on at once, or give it a larger " +
			"heap or tuning.bounds; --stall 0s confirms values without room for a stall"
	}
	return s.end(trial.NotConfirmed, why)
}

// withoutPendingStalls sizes each memory limit that has had no stall yet as if none could be made. The limit with which
// its first stall would have run is only a guess.
func (s *search) withoutPendingStalls() {
	for i := range s.limits {
		l := &s.limits[i]
		if l.awaitsStall() && s.changes(l) {
			l.facts.Stall.Untested = true
			l.decide(s.goal, l.facts)
		}
	}
}
