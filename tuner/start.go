package tuner

import (
	"cmp"
	"slices"

	"github.com/plimsoll/plimsoll/internal/sizing/policy"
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

// withLimit keeps the request if the limit is 0, which is none.
func withLimit(settings trial.Settings, l trial.Limit, value int64) trial.Settings {
	if value > 0 {
		return settings.With(l, value)
	}
	return settings.With(l, 0).WithRequest(l, settings.Request(l))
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

// earlierSettings are those of an earlier result; nil if there is none, if it lies outside the bounds, or if a JVM has to be measured anyway.
func earlierSettings(g trial.Goal) trial.Settings {
	if g.Earlier == nil || len(g.Earlier.Settings) != len(g.Before) || hadJVM(g) {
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
		if policy.IsWarm(g, l.Limit) {
			evidence := policy.Evidence{Searched: l, Earlier: g.Earlier.Settings.Limit(l.Limit)}
			settings = withLimit(settings, l.Limit, policy.SizeForTrials(g, evidence).Limit.Amount)
			continue
		}
		if facts := (policy.Evidence{Searched: l}); policy.LimitStays(g, facts) {
			settings = withLimit(settings, l.Limit, policy.SizeForTrials(g, facts).Limit.Amount)
			continue
		}
		value := g.Steps.Up(l.Resource, g.Earlier.Under().Limit(l.Limit))
		if value < l.Min || value > l.Max {
			return nil
		}
		settings = settings.With(l.Limit, value)
	}
	return testable(g, settings)
}

// adopt takes over an earlier result after a soak passed at its values. Each limit is tried once below what it needed then, and searched
// further down only if that passes now.
func (l *limit) adopt(r *trial.Result, soak *trial.Trial) {
	at := slices.IndexFunc(r.Evidence, func(e trial.Evidence) bool { return e.Limit == l.Limit && e.Need > 0 })
	if l.warm || at >= 0 {
		l.facts.Earlier = soak.Step.Settings.Limit(l.Limit)
	}
	if l.warm || at < 0 {
		return
	}
	e := r.Evidence[at]
	if l.earlierNeed = e.Need; l.measured && l.high < e.Need {
		return
	}
	l.high, l.passed, l.low, l.lowIsUsage = e.Need, soak, l.Min, false
	if e.Below != nil {
		l.low = max(l.Min, l.steps.Down(l.Resource, e.Below.Value))
	}
}
