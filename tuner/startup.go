package tuner

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// This file keeps a CPU limit from slowing a start so much that the Pod's probes would kill the Pod on a busy node.

const (
	// slowerStart is how much longer than twice the time with ample limits a start may take without a warning.
	slowerStart = 5 * time.Second
	// nearAllowed is the share of its allowed time that a start may take, and aimedAt is the share for a raised limit.
	nearAllowed, aimedAt = 0.7, 0.5
)

// allowedStart returns how long a start may take, or 0 if that is not known.
func (s *search) allowedStart() time.Duration {
	return min(cmp.Or(s.goal.Startup, s.goal.ProbeBudget), cmp.Or(s.goal.ProbeBudget, s.goal.Startup))
}

// readStart raises each CPU limit that has slowed the start of a confirming trial to nearly its allowed time.
func (s *search) readStart(t *trial.Trial) {
	confirms := t.Step.Purpose == trial.Shape || t.Step.Purpose == trial.Confirm
	if !confirms || t.Verdict.Judgement != trial.Pass || t.Observation.Startup == nil || s.firstPass == nil {
		return
	}
	took, allowed := float64(*t.Observation.Startup), float64(s.allowedStart())
	first := cmp.Or(s.firstPass.Observation.Startup, new(time.Duration(0)))
	if allowed == 0 || took <= nearAllowed*allowed || took <= policy.Noise*float64(*first) {
		return
	}
	for i := range s.limits {
		l := &s.limits[i]
		wasSlowed := slices.ContainsFunc(t.Observation.Containers, func(c trial.ContainerUse) bool {
			return c.Container == l.Container && mayLackCPU(c)
		})
		if value := t.Step.Settings.Limit(l.Limit); l.Resource == trial.CPU && wasSlowed {
			l.facts.Failures = append(l.facts.Failures, policy.Failure{
				Value: value, Trial: t.Number, Heavier: took / (aimedAt * allowed), SlowStart: true,
				AboveRequest: value > t.Step.Settings.Request(l.Limit),
			})
		}
	}
}

// mayLackCPU reports whether a container was throttled during its start, or whether that is not known.
func mayLackCPU(c trial.ContainerUse) bool {
	return c.StartupThrottled == nil || *c.StartupThrottled >= trial.SlowsStart
}

// startup returns how long the start of the soak took, and a warning if the start was slow. It returns nil if the soak
// did not measure its start. It takes the start with the CPU requests as limits, if there was one.
func (s *search) startup() (start *trial.Startup, warning string) {
	t := cmp.Or(s.passed(trial.Step{Scenario: s.goal.Tuning.Confirm, Settings: s.quotas()}), s.soaks.passed)
	if t.Observation.Startup == nil {
		return nil, ""
	}
	start = &trial.Startup{Took: *t.Observation.Startup, Allowed: s.allowedStart()}
	if first := s.firstPass; first.Observation.Startup != nil && s.goal.AllAtMax(first.Step.Settings) {
		start.Ample = *first.Observation.Startup
	}
	switch {
	case start.Allowed > 0 && float64(start.Took) > nearAllowed*float64(start.Allowed):
		warning = fmt.Sprintf("a start takes %s of the %s allowed, and a busy node is slower: "+
			"raise the CPU, or the time that its probes allow", units.Time(start.Took), units.Time(start.Allowed))
	case s.together && !slices.ContainsFunc(t.Observation.Containers, mayLackCPU): // it may have waited for a neighbour
	case start.Ample > 0 && start.Took > 2*start.Ample+slowerStart:
		warning = fmt.Sprintf("a start takes %s instead of %s, so rollouts and new replicas take longer: "+
			"raise the CPU limit if that matters", units.Time(start.Took), units.Time(start.Ample))
	}
	return start, warning
}
