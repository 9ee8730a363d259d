package tuner

import (
	"cmp"
	"slices"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// base are the settings before any limit is tried. Every request is set, because Kubernetes takes the limit for a missing one.
func base(g trial.Goal) trial.Settings {
	s := slices.Clone(g.Before)
	for i := range s {
		c := &s[i]
		if !slices.ContainsFunc(g.Limits, func(l trial.Searched) bool { return l.Container == c.Container }) {
			continue
		}
		c.CPURequest = cmp.Or(c.CPURequest, c.CPULimit, scenarios.ConservativeCPU)
		c.MemoryRequest = cmp.Or(c.MemoryRequest, c.MemoryLimit, scenarios.ConservativeMemory)
		if g.Tuning.QoS == scenarios.NoCPULimit {
			c.CPULimit = 0
		}
	}
	return s
}

func ampleSettings(g trial.Goal) trial.Settings {
	s := base(g)
	for _, l := range g.Limits {
		s = s.With(l.Limit, l.Max)
	}
	return s
}

// Ample first settings need no larger requests: a LimitRange's ratio to today's requests caps them.
func firstSettings(g trial.Goal) trial.Settings {
	s, before := base(g), g.Before
	for _, l := range g.Limits {
		value := l.Max
		switch g.Tuning.Start {
		case scenarios.Current:
			value = cmp.Or(before.Limit(l.Limit), l.Max)
		case scenarios.Conservative:
			value = map[trial.Resource]int64{trial.CPU: int64(scenarios.ConservativeCPU), trial.Memory: int64(scenarios.ConservativeMemory)}[l.Resource]
		}
		value = g.Steps.Up(l.Resource, value)
		for _, r := range g.Ranges {
			if r.MaxRatio > 0 && r.Resource == l.Resource {
				value = min(value, g.Steps.Down(l.Resource, int64(r.MaxRatio*float64(max(s.Request(l.Limit), r.Min)))))
			}
		}
		s = s.With(l.Limit, min(max(value, l.Min), l.Max))
	}
	return s
}

// earlierSettings are those of an earlier result; nil if there is none or it lies outside the bounds.
func earlierSettings(g trial.Goal) trial.Settings {
	if g.Earlier == nil || len(g.Earlier.Settings) != len(g.Before) {
		return nil
	}
	settings := base(g)
	for i := range settings {
		c := &settings[i]
		if then, ok := g.Earlier.Settings.Of(c.Container); ok {
			c.CPURequest, c.MemoryRequest = then.CPURequest, then.MemoryRequest
			if g.Derives(trial.Limit{Container: c.Container, Resource: trial.CPU}) {
				c.CPURequest = scenarios.MilliCPU(g.Steps.Up(trial.CPU, int64(c.CPURequest)))
			}
		}
	}
	for _, l := range g.Limits {
		if l.Resource == trial.CPU && isWarm(g, l.Container) {
			limit := cpuLimit(g, &bracket{Searched: l, steps: g.Steps}, 0) // today's is never lowered
			if limit > 0 {
				limit = max(limit, g.Earlier.Settings.Limit(l.Limit))
			}
			settings = withCPULimit(settings, l.Container, limit)
			continue
		}
		value := g.Steps.Up(l.Resource, g.Earlier.Under().Limit(l.Limit))
		if value < l.Min || value > l.Max {
			return nil
		}
		settings = settings.With(l.Limit, value)
	}
	return settings
}

// adopt takes over an earlier result after a soak passed at its values. Each limit is tried at the value that failed then, and
// searched further down only if that passes now.
func (b *bracket) adopt(r *trial.Result, soak *trial.Trial) {
	for i := range r.Evidence {
		e := r.Evidence[i]
		if e.Limit != b.Limit || e.Need == 0 {
			continue
		}
		e.Recommended = r.Under().Limit(b.Limit)
		b.earlier, b.high, b.passed = &e, e.Need, soak
		b.low, b.failed, b.lowIsUsage = b.Min, nil, false
		if e.Below != nil {
			b.low = max(b.Min, b.steps.Down(b.Resource, e.Below.Value))
		}
	}
}
