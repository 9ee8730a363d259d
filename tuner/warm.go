package tuner

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// isWarm: the CPU request of a container follows what it uses when warm, and its CPU limit is not searched.
func isWarm(g trial.Goal, container string) bool {
	return hasRoom(g, container) && !needsQuota(g, container)
}

// keepLimit gives b the CPU limit that the container has today, or a larger one if the first trial used nearly that much.
func (s *search) keepLimit(b *bracket, first *trial.Trial) {
	used, _ := usageOf(first, b.Container)
	need := b.roundUp(used * (1 + b.headroom))
	b.warm, b.high = true, cpuLimit(s.goal, b, 0)
	switch {
	case b.high == 0:
	case first.Step.Soak(): // that of an earlier result, if it is larger
		b.high = max(b.high, first.Step.Settings.Limit(b.Limit))
	case need > b.high:
		b.high = max(b.high, min(cpuLimit(s.goal, b, need), b.Max))
	}
}

// keptLimit is the CPU limit of a warm bracket; 0: none.
func (b *bracket) keptLimit() int64 {
	if b.high == 0 || b.raises == 0 && b.room == 0 {
		return b.high
	}
	return max(b.high, min(b.roundUp(float64(max(b.high, b.room))*b.raised()), b.Max))
}

// set returns settings with this limit at value.
func (b *bracket) set(settings trial.Settings, value int64) trial.Settings {
	if b.warm {
		return withCPULimit(settings, b.Container, value)
	}
	return settings.With(b.Limit, value)
}

// withCPULimit keeps the request if the limit is 0, which is none.
func withCPULimit(settings trial.Settings, container string, value int64) trial.Settings {
	if value > 0 {
		return settings.With(trial.Limit{Container: container, Resource: trial.CPU}, value)
	}
	settings = slices.Clone(settings)
	for i := range settings {
		if settings[i].Container == container {
			settings[i].CPULimit = 0
		}
	}
	return settings
}

// warmest is the soak that showed the plateau, because a later one is too short to warm up. Without one it is the last soak that passed,
// or else the first trial.
func (s *search) warmest() trial.Trial {
	t := s.firstPass
	for i := range s.trials {
		if soak := &s.trials[i]; soak.Step.Soak() && soak.Verdict.Judgement == trial.Pass {
			t = soak
		}
	}
	return *cmp.Or(s.memory.plateau, t)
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
		cold := trial.ColdUseOf(s.warmest(), b.Container, *warm)
		if cold == nil {
			continue
		}
		if start := trial.ColdUseOf(*s.soaks.passed, b.Container, *warm); start != nil { // a tight heap slows a start down
			cold.Starting, cold.Ready = start.Starting, start.Ready
		}
		switch request, less := printed.Request(b.Limit), s.warmRequest(b, 0); {
		case b.warm:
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

// A request is no quota, so it needs no step of 10m. That would give a service that uses 9m twice as much.
const leastCPURequest, smallCPURequest, smallStep = 10, 100, 5

// warmRequest stays as it is if usage is not known.
func (s *search) warmRequest(b *bracket, limit scenarios.MilliCPU) scenarios.MilliCPU {
	request := base(s.goal).Request(b.Limit)
	if use := s.warmUse(b.Container); use != nil {
		need := max(use.AtPeak*1000*(1+b.headroom), leastCPURequest)
		if request = b.roundUp(need); need < smallCPURequest {
			request = trial.Steps{CPU: smallStep}.RoundUp(trial.CPU, need)
		}
	}
	return min(scenarios.MilliCPU(request), cmp.Or(limit, scenarios.MilliCPU(request)))
}

func (s *search) warmReason(b *bracket) string {
	use := s.warmUse(b.Container)
	if use == nil {
		return "as before, because its usage is not known"
	}
	return fmt.Sprintf("%s, plus %s of headroom, rounded up", use, units.Percent(b.headroom))
}

func (s *search) keptReason(b *bracket, e trial.Evidence) string {
	switch before := s.goal.Before.Limit(b.Limit); {
	case e.Recommended == 0:
		return "without a limit, a start or a burst may use what the node has to spare"
	case e.Soak != nil:
		return fmt.Sprintf("raised, because %s failed in trial %d", b.Resource.Text(e.Soak.Value), e.Soak.Trial)
	case before == 0 || s.goal.Tuning.QoS == scenarios.NoCPULimit:
		return "a LimitRange gives every container a CPU limit"
	case e.Recommended > before:
		return "raised, because short trials needed more"
	}
	return "not searched: a lower limit would save nothing, and leave less room for bursts"
}
