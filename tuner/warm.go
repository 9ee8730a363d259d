package tuner

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/units"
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
	b.warm, b.high = true, s.cpuLimit(b, 0)
	switch {
	case first.Step.Soak(): // the limit of an earlier result has just passed
		b.high = first.Step.Settings.Limit(b.Limit)
	case b.high > 0 && need > b.high:
		b.high = max(b.high, min(s.cpuLimit(b, need), b.Max))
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

// warmUse is from the soak that showed the plateau, because a later one is too short to warm up. Without one it is from the last soak
// that passed, or else from the first trial. nil: not known.
func (s *search) warmUse(container string) *trial.WarmUse {
	t := s.firstPass
	for i := range s.trials {
		if soak := &s.trials[i]; soak.Step.Soak() && soak.Verdict.Judgement == trial.Pass {
			t = soak
		}
	}
	return trial.WarmUseOf(s.goal, *cmp.Or(s.memory.plateau, t), container, s.peakRate())
}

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
	return fmt.Sprintf("%s, and headroom of %s", use, units.Percent(b.headroom))
}

func (s *search) keptReason(b *bracket, e trial.Evidence) string {
	switch before := s.goal.Before.Limit(b.Limit); {
	case e.Recommended == 0:
		return "none, so that a start or a burst may use what the node has to spare"
	case e.Soak != nil:
		return fmt.Sprintf("raised, because %s failed in trial %d", b.Resource.Text(e.Soak.Value), e.Soak.Trial)
	case before == 0 || s.goal.Tuning.QoS == scenarios.NoCPULimit:
		return "a LimitRange gives every container a CPU limit"
	case e.Recommended > before:
		return "raised, because short trials needed more"
	}
	return "not searched: a lower limit would save nothing, and leave less room for bursts"
}
