package trial

import (
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// LeastLeak is the slowest growth of memory, in bytes an hour, that a soak of some minutes at its own rate tells from
// a healthy service.
const LeastLeak = 30 * mebibyte

// GrowthAtEnd returns how the memory of the container at index i grew at the end of a trial. Its Level is 0 if the
// trial does not show that growth.
//
// Deprecated: Use Goal.JudgeLeaks.
func GrowthAtEnd(goal Goal, step Step, o Observation, i int) Unsettled {
	all := inOrderOfUrgency((leakJudge{Goal: goal}).watch(podRun{{Step: step, Observation: o}}, nil, true))
	w, _ := lists.Find(all, func(w watched) bool {
		return w.known && w.Kind.IsMemory() && w.Container == o.Containers[i].Container
	})
	w.Steady = w.Trend == Grows
	return w.AsUnsettled()
}

// IsLeak reports whether u is steady growth that the user has not accepted, and that would reach the memory limit or
// fill the heap within a day.
//
// Deprecated: Use Goal.JudgeLeaks.
func (g Goal) IsLeak(u Unsettled) bool {
	withinADay := (float64(u.Limit) - u.Level) / forecastHorizon.Hours()
	least := max(LeastLeak, withinADay, float64(g.Tuning.Check.AcceptedGrowth))
	return u.Metric == metric.MemoryUse && u.Steady && u.PerHour >= least
}

// LeaksIn returns the leaks that a running trial has shown so far, if its step looks for leaks.
//
// Deprecated: Use Goal.JudgeLeaks.
func LeaksIn(goal Goal, step Step, soFar Observation) []Unsettled {
	isNone := func(w watched) bool { return w.Trend != Grows || !step.looksForLeaks() }
	return lists.Map(slices.DeleteFunc(goal.growthInSoak(step, soFar), isNone), watched.AsUnsettled)
}
