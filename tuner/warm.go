package tuner

import (
	"cmp"

	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func (s *search) isWarm(container string) bool {
	return policy.FollowsUsage(s.goal, trial.Limit{Container: container, Resource: trial.CPU})
}

// warmest returns the last soak that passed, or else the first trial. Unless that soak was aged, it returns the soak
// that showed the plateau instead, because a later soak is too short to warm up.
func (s *search) warmest() trial.Trial {
	t := s.firstPass
	for i := range s.trials {
		if soak := &s.trials[i]; soak.Step.Soak() && soak.Verdict.Judgement == trial.Pass {
			t = soak
		}
	}
	if t.Observation.WasAged() {
		return *t
	}
	return *cmp.Or(s.soaks.plateau, t)
}

// warmUse is nil if it is not known.
func (s *search) warmUse(container string) *trial.WarmUse {
	return trial.WarmUseOf(s.goal, s.warmest(), container, s.peakRate())
}

// coldUses are the starts of the containers whose CPU is derived. A soak must have passed.
func (s *search) coldUses(printed trial.Settings) (all []trial.ColdUse) {
	for i := range s.limits {
		b := &s.limits[i]
		warm := s.warmUse(b.Container)
		if b.Resource != trial.CPU || warm == nil {
			continue
		}
		young := s.warmest()
		if young.Observation.WasAged() {
			young = *s.firstPass
		}
		cold := trial.ColdUseOf(young, b.Container, *warm)
		if cold == nil {
			continue
		}
		if start := trial.ColdUseOf(*s.soaks.passed, b.Container, *warm); start != nil { // a full heap slows a start down
			cold.Starting, cold.Ready = start.Starting, start.Ready
		}
		switch request, less := printed.Request(b.Limit), scenarios.MilliCPU(policy.WarmRequest(s.goal, b.facts)); {
		case s.isWarm(b.Container):
			cold.Boost = cold.BoostFor(scenarios.MilliCPU(request).Cores())
		case cold.WarmAfter > 0 && float64(request) > worthBoosting*float64(less): // otherwise it is not the start that needs the request
			if cold.Boost = cold.BoostFor(less.Cores()); cold.Boost != nil {
				cold.WarmRequest = int64(less)
			}
		}
		all = append(all, *cold)
	}
	return all
}

// A boost is mentioned if the request is more than worthBoosting times that of the warm service.
const worthBoosting = 1.5
