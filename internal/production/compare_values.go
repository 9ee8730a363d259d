package production

import (
	"math"
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// sizedForProduction returns the settings of the search, raised to what the policy gives for production's costs. No
// trial has run these settings. A value that the search has left unset stays unset.
func (t Test) sizedForProduction(costs []trial.Cost) trial.Settings {
	settings := slices.Clone(t.Result.Settings)
	goal := t.Goal
	goal.Tuning.MemoryLimit = scenarios.LowestLimit // the question is what production needs, and not what would stay
	for _, c := range costs {
		at := slices.IndexFunc(settings, func(s trial.ContainerSettings) bool { return s.Container == c.Container })
		if at < 0 {
			continue
		}
		s := &settings[at]
		if t.uncovered(c) {
			cpu := policy.SizeForTrials(goal, t.cpuEvidence(c))
			s.CPURequest = raisedIfSet(s.CPURequest, cpu.Request)
			s.CPULimit = raisedIfSet(s.CPULimit, cpu.Limit)
		}
		if t.lacksMemoryOf(c) {
			memory := policy.SizeForTrials(goal, memoryEvidence(c))
			if s.MemoryRequest == s.MemoryLimit {
				s.MemoryRequest = raisedIfSet(s.MemoryRequest, memory.Limit)
			}
			s.MemoryLimit = raisedIfSet(s.MemoryLimit, memory.Limit)
		}
	}
	return settings
}

// raisedIfSet returns the larger of a setting and the policy's value, or 0 if the setting is not set.
func raisedIfSet[T ~int64](setting T, value policy.Value) T {
	if setting == 0 {
		return 0
	}
	return max(setting, T(value.Amount))
}

// unbounded returns a limit without bounds, so that the comparison can name a value which tuning.bounds would cut.
func unbounded(container string, r trial.Resource) trial.Searched {
	return trial.Searched{Limit: trial.Limit{Container: container, Resource: r}, Max: math.MaxInt64}
}

// burstRoom is how much more than its mean usage a container needs, if the search could not find that out.
const burstRoom = 1.25

// cpuEvidence returns what the trials would have found if a request had cost them as much CPU as it costs production.
func (t Test) cpuEvidence(c trial.Cost) policy.Evidence {
	e := policy.Evidence{Searched: unbounded(c.Container, trial.CPU)}
	found, _ := lists.Find(t.Result.Evidence, func(found trial.Evidence) bool { return found.Limit == e.Limit })
	dearerBy := c.CPU / c.TestCPU
	e.Need.Amount = burstRoom * 1000 * c.CPU
	if t.searchFoundNeed(found) {
		e.Need.Amount = dearerBy * float64(found.Need)
	}
	e.Warm = &trial.WarmUse{AtPeak: c.CPU}
	if found.Warm != nil {
		e.Warm.AtPeak = max(c.CPU, dearerBy*found.Warm.AtPeak)
	}
	return e
}

// searchFoundNeed reports whether the need of a limit follows from the test's usage. It does not if the search has
// ended at its lower bound, or at what production uses.
func (t Test) searchFoundNeed(found trial.Evidence) bool {
	searched, _ := lists.Find(t.Goal.Limits, func(s trial.Searched) bool { return s.Limit == found.Limit })
	byProduction := len(found.Floors) > 0 && found.Floors[0].Source == trial.FromProduction
	return float64(found.Need) > policy.Noise*float64(searched.Min) && !byProduction
}

// lacksMemoryOf reports whether production holds more memory than the test by more than noise, and the search has not
// seen that. A search that has seen production also knew of page cache and garbage, which a working set does not tell.
func (t Test) lacksMemoryOf(c trial.Cost) bool {
	l := trial.Limit{Container: c.Container, Resource: trial.Memory}
	if c.Memory == nil || c.TestMemory == nil || !t.Goal.Derives(l) {
		return false
	}
	ofProduction := func(f trial.Floor) bool { return f.Source == trial.FromProduction || f.Source == trial.FromToday }
	seen := slices.ContainsFunc(t.Result.Evidence, func(e trial.Evidence) bool {
		return e.Limit == l && slices.ContainsFunc(e.Floors, ofProduction)
	})
	return !seen && float64(*c.Memory) > float64(*c.TestMemory)*(1+leastNoise)
}

// memoryEvidence returns production's working set as the policy takes it.
func memoryEvidence(c trial.Cost) policy.Evidence {
	e := policy.Evidence{Searched: unbounded(c.Container, trial.Memory)}
	e.Need.Amount = 1 // only production may raise the limit here
	e.Production.Held = policy.Reading{Amount: int64(*c.Memory), Source: "a live Pod"}
	return e
}
