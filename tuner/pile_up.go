package tuner

import (
	"cmp"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// pileUpTakes is about how long the default number of requests takes.
const pileUpTakes = 20 * time.Second

// pileUpOf is how many requests are sent at once after step. The first trial that passes gets them, because every
// later limit depends on what they show.
func (s *search) pileUpOf(step trial.Step) int {
	if step.Purpose != trial.Begin || s.firstPass != nil || s.withPileUp().Observation.PileUp != nil {
		return 0
	}
	return s.goal.PileUpRequests()
}

// withPileUp is the trial that has had one; zero if none has.
func (s *search) withPileUp() trial.Trial {
	t, _ := lists.Find(s.trials, func(t trial.Trial) bool { return t.Observation.PileUp != nil })
	return t
}

// leastPerHit is less CPU time than any server takes for a request. A container that uses less gets none.
const leastPerHit = 5 * time.Microsecond

// pileUpIn is nil if the limit is to cover no stall, or if no requests pass through the container.
func (s *search) pileUpIn(container string) *policy.PileUp {
	rate := s.peakRate() / float64(max(s.goal.Replicas, 1))
	tested, cores, measured := s.firstPass.PodUse(container)
	if s.goal.Tuning.PileUp.Stall == 0 || measured && cores < tested*leastPerHit.Seconds() {
		return nil
	}
	t := s.withPileUp()
	seen := t.Observation.PileUp
	switch {
	case s.goal.PileUpRequests() == 0:
		return &policy.PileUp{Rate: rate, Unmeasured: "the pile-up is switched off"}
	case seen == nil:
		return &policy.PileUp{Rate: rate, Unmeasured: "no requests were sent at once"}
	}
	line, _ := lists.Find(seen.Lines, func(l trial.PileUpLine) bool { return l.Container == container })
	if line.OOMKilled {
		limit := t.Step.Settings.Limit(trial.Limit{Container: container, Resource: trial.Memory})
		return &policy.PileUp{Rate: rate, Unmeasured: seen.Unmeasured, KilledAt: limit}
	}
	if len(line.Points) < 2 {
		return &policy.PileUp{Rate: rate, Unmeasured: cmp.Or(seen.Unmeasured, "its memory could not be read")}
	}
	return &policy.PileUp{Rate: rate * seen.Share, Line: line, InTurns: seen.InTurns}
}

// safeLimit is nil for CPU, in the search of an earlier version, and if no trial has shown where memory settles.
func (s *search) safeLimit(l *limit) *trial.SafeLimit {
	if l.Resource != trial.Memory || s.goal.Tuning.MemoryLimit == "" || l.unsettled {
		return nil
	}
	facts := l.facts
	facts.Heap = cmp.Or(facts.Heap, l.unlimitedHeap)
	return policy.LeastSafe(s.goal, facts, l.sizes.Limit.Amount)
}

// tooLowForStall is a warning if the recommended limit is below the lowest safe one; "" if it is not.
func tooLowForStall(e trial.Evidence) string {
	if e.Safe == nil || e.Safe.Stall == nil || !e.Safe.Exceeds(scenarios.Bytes(e.Recommended)) {
		return ""
	}
	stall, least := e.Safe.Stall, trial.Memory.Text(int64(e.Safe.Least))
	below := fmt.Sprintf("the memory limit of %s is too low for a stall", e.Container)
	switch {
	case stall.Unmeasured != "":
		return fmt.Sprintf("the memory limit of %s may be too low for a stall: raise it to %s, unless its workers are capped",
			e.Container, least)
	case stall.Fits == 0:
		return fmt.Sprintf("%s: raise it to %s", below, least)
	}
	return fmt.Sprintf("%s: raise it to %s, or cap its workers at %d", below, least, stall.Fits)
}
