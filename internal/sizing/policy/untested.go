package policy

import (
	"cmp"

	"github.com/plimsoll/plimsoll/trial"
)

// SizeUntested applies the policy to a container that no trial has run. It has the floors of Size that production and
// the settings give. What only a test can find stays as it is. Facts.Keep is why the request must not be lowered.
func SizeUntested(g trial.Goal, f Facts) Sizes {
	sizes := Recommended(g, f, untested(g, f))
	request, limit := &sizes.Request.Amount, &sizes.Limit.Amount
	if sizes.Limit.Floors[0].Source == trial.FromToday {
		*limit = g.Before.Limit(f.Limit) // a higher one that a LimitRange or a VPA gives the Pods stays theirs to give
		*request = min(*request, cmp.Or(*limit, *request))
	}
	if g.Before.Request(f.Limit) == 0 && *request == *limit { // a missing request is the limit already
		*request = 0
	}
	return sizes
}

func untested(g trial.Goal, f Facts) Sizes {
	s := sizing{f, g, headroomOf(g, f.Resource)}
	if f.Resource == trial.Memory {
		return s.untestedMemory()
	}
	limit := asToday(g.Before.Limit(f.Limit), "kept: a lower limit would save nothing")
	switch {
	case CPUNeedsTest(g, f.Container):
		const why = notLowered + "only a test can find a request that is also a limit"
		return Sizes{Request: asToday(g.Before.Request(f.Limit), why), Limit: asToday(limit.Amount, why)}
	case limit.Amount == 0:
		limit = asToday(0, "without a limit, bursts may use spare CPU")
	}
	return Sizes{Request: s.untestedCPURequest(cmp.Or(limit.Amount, int64(g.DefaultCPULimit))), Limit: limit}
}

// CPUNeedsTest is true if the CPU request of a container is also the most that it gets. A history shows means over
// minutes, and a limit throttles within milliseconds.
func CPUNeedsTest(g trial.Goal, container string) bool {
	hasLimit := g.Before.Limit(trial.Limit{Container: container, Resource: trial.CPU}) > 0
	return guaranteed(g) || NeedsQuota(g, container) || hasLimit && !hasRoom(g, container)
}

// IsGuaranteed is true if every request of the Pod is to equal its limit.
func IsGuaranteed(g trial.Goal) bool { return guaranteed(g) }

func asToday(amount int64, why string) Value {
	return Value{amount, []trial.Floor{{Source: trial.FromToday, Amount: amount, Why: why}}}
}

func (s sizing) untestedCPURequest(limit int64) Value {
	s.headroom = warmHeadroom(s.goal)
	s.goal.Steps = s.stepsOfRequest(0)
	l := floors{sizing: s}
	return l.untestedRequest(limit, leastRequest)
}

// untestedRequest adds the floors that every request has, and today's request if Keep says so.
func (l *floors) untestedRequest(limit, least int64) Value {
	if !l.has(trial.LiveUsage) {
		today := l.goal.Before.Request(l.Limit)
		return asToday(min(today, cmp.Or(limit, today)), notLowered+cmp.Or(l.Keep, "its usage is not known"))
	}
	if l.Keep != "" {
		l.keepRequest(l.Keep)
	}
	l.atLeast(least)
	return l.request(limit)
}
