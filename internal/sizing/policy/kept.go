package policy

import (
	"cmp"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// LimitStays is true of a memory limit above its request, or of none beside a request. Only the request costs money,
// so a lower limit would be a risk that saves nothing. It still rises if a floor is above it.
func LimitStays(g trial.Goal, f Facts) bool {
	if f.Resource != trial.Memory || g.Tuning.MemoryLimit != scenarios.KeepLimit {
		return false
	}
	byDefault := g.DefaultMemoryRequest > 0 && g.DefaultMemoryRequest != g.DefaultMemoryLimit
	return (g.Before.Request(f.Limit) > 0 || byDefault) && !memoryIsEqual(g, f.Container) && !f.FillsLimit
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
			allowed, why = l.goal.Steps.Down(trial.Memory, r.Max), "the most that the cluster allows"
		}
		if r.MaxRatio == 0 {
			continue
		}
		if tied := l.goal.Steps.Down(trial.Memory, int64(r.MaxRatio*l.untiedRequest(today))); tied > 0 && tied < allowed {
			allowed, why = tied, "a LimitRange ties the request to the limit, so a higher limit would raise it"
		}
	}
	l.exactly(trial.FromToday, allowed, "%s", why)
}

// Testable is as much of a limit as a quota and the nodes have room for in a trial.
func Testable(g trial.Goal, l trial.Limit, limit int64) int64 {
	for _, r := range rangesOf(g, l) {
		if r.Spare && r.Max > 0 && r.Max < limit {
			limit = g.Steps.Down(l.Resource, r.Max)
		}
	}
	return limit
}

// untiedRequest is the request under that limit if no LimitRange had a ratio. It does not count the soak's usage: that
// changes with each soak, and a new limit needs a new soak.
func (s sizing) untiedRequest(limit int64) float64 {
	s.Used = s.tested()
	s.goal.Ranges = lists.Map(s.goal.Ranges, func(r trial.Range) trial.Range {
		r.MaxRatio = 0
		return r
	})
	return float64(s.memoryRequest(limit).Amount)
}

// ProductionShowsLevel is true if a longer soak would add little to the memory request: the live Pods hold about as
// much as the tested Pod did, or more, or today's request stays anyway. tested is without page cache.
func ProductionShowsLevel(f Facts, tested float64) bool {
	const podsDiffer = 1.25
	used, _ := f.live(trial.LiveUsage)
	return f.has(trial.LiveUnknown) || tested > 0 && podsDiffer*float64(used.Amount) >= tested
}

// MayRequestLess is true of a memory limit whose request a search may put below it.
func MayRequestLess(g trial.Goal, l trial.Searched) bool {
	if g.Job != nil {
		return LimitStays(g, Facts{Searched: l})
	}
	return l.Resource == trial.Memory && !memoryIsEqual(g, l.Container)
}
