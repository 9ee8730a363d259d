package tuner

import (
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// pileUpTakes is about how long the default number of requests takes.
const pileUpTakes = 20 * time.Second

// pileUpOf returns how many requests are sent at once after step. If no stall can be made, the first trial that passes
// gets them, because every later limit depends on what they show.
func (s *search) pileUpOf(step trial.Step) int {
	if step.Purpose != trial.Begin || s.firstPass != nil || s.pileUp() != nil || s.goal.StallLength() > 0 {
		return 0
	}
	return s.goal.PileUpRequests()
}

// pileUp returns what the requests that were sent at once have shown, or nil if no trial has had them.
func (s *search) pileUp() *trial.PileUp {
	t, _ := lists.Find(s.trials, func(t trial.Trial) bool { return t.Observation.PileUp != nil })
	return t.Observation.PileUp
}

// estimateIn returns what a pile-up has shown of a container, or nil if it has shown nothing.
func (s *search) estimateIn(container string) *policy.Estimate {
	seen := s.pileUp()
	if seen == nil {
		return nil
	}
	line, _ := lists.Find(seen.Lines, func(l trial.PileUpLine) bool { return l.Container == container })
	if len(line.Points) < 2 {
		return nil
	}
	return &policy.Estimate{Rate: s.peakRateOfAPod() * seen.Share, Line: line.Points}
}
