package policy

import (
	"cmp"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// LimitStays is true of a memory limit above its request, or of none beside a request. Only the request costs money,
// so a lower limit would be a risk that saves nothing. It still rises if a floor is above it.
func LimitStays(g trial.Goal, f Facts) bool {
	if f.Resource != trial.Memory || g.Tuning.MemoryLimit != scenarios.KeepLimit {
		return false
	}
	return g.Before.Request(f.Limit) > 0 && !memoryIsEqual(g, f.Container) && !f.FillsLimit
}

// addKept adds today's limit, as far as the cluster allows it.
func (l *floors) addKept() {
	today := cmp.Or(l.todaysLimit(), int64(l.goal.DefaultMemoryLimit))
	if today == 0 {
		l.exactly(trial.FromToday, 0, "none, as today: a limit would save nothing")
		return
	}
	allowed, why := today, "kept: a lower limit would save nothing"
	for _, r := range l.ranges() {
		if r.Max > 0 && r.Max < allowed {
			allowed, why = l.goal.Steps.Down(trial.Memory, r.Max), "the most that the cluster allows the tested Pod"
		}
		// The soak's usage would fit better, but it changes with each soak, and a new limit needs a new soak.
		if tied := l.goal.Steps.Down(trial.Memory, int64(r.MaxRatio*l.usual())); tied > 0 && tied < allowed {
			allowed, why = tied, "a LimitRange ties the request to the limit, so a higher limit would raise it"
		}
	}
	l.exactly(trial.FromToday, allowed, "%s", why)
}

// ProductionShowsLevel is true if a longer soak would add little to the memory request: the live Pods hold about as
// much as the tested Pod did, or more, or today's request stays anyway. tested is without page cache.
func ProductionShowsLevel(f Facts, tested float64) bool {
	const podsDiffer = 1.25
	used, _ := f.live(trial.LiveUsage)
	return f.has(trial.LiveUnknown) || tested > 0 && podsDiffer*float64(used.Amount) >= tested
}
