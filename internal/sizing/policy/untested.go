package policy

import (
	"cmp"
	"fmt"

	"github.com/plimsoll/plimsoll/trial"
)

// SizeUntested applies the policy to a container that no trial has run. It has the floors of Size that production and
// the settings give. What only a test can find stays as it is. Facts.Keep is why the request must not be lowered.
func SizeUntested(g trial.Goal, f Facts) Sizes {
	s := sizing{f, g, headroomOf(g, f.Resource)}
	if f.Resource == trial.Memory {
		limit := s.untestedMemoryLimit()
		return Sizes{Request: s.untestedMemoryRequest(limit.Amount), Limit: limit}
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

// overSamples is how many times its largest sample a memory limit is, if nothing else shows the peaks. That costs
// nothing unless the limit is the request too. docs/internals/scan.md says what it brings.
const overSamples = 2

// untestedMemoryLimit takes what production has held where memoryLimit takes what a trial needed. That may count a
// cache or a heap twice, so these floors never raise today's limit:
//
//	production  see addProductionToLimit; twice its largest sample
//	configured  its cache and its tmpfs, beside all that it has held; plus headroom
//	heap        room for a full heap, beside all that it has held
func (s sizing) untestedMemoryLimit() Value {
	l := floors{sizing: s}
	l.addProductionToLimit()
	if sample, has := s.live(trial.LiveSampled); has && !s.heapIsMeasured() && !guaranteed(s.goal) {
		l.addUpToToday(overSamples*float64(sample.Amount), s.usedText(sample), plus(overSamples-1))
	}
	most := s.mostUsed()
	held := float64(most.Amount)
	if s.todaysLimit() == 0 && !s.heapIsMeasured() { // a first limit is a new way to be killed
		l.add(trial.FromProduction, overSamples*held, "%s%s", s.usedText(most), plus(overSamples-1))
	}
	if size, names := s.configured(); size > 0 {
		why := fmt.Sprintf("%s, and up to %s beside that", names, s.text(held))
		l.addUpToToday((size+held)*(1+s.headroom), why, plus(s.headroom))
	}
	if len(l.all) == 0 {
		l.keepLimit("its usage is not known")
	}
	l.atLeast(s.Min)
	switch {
	case s.Heap == nil || l.top() == unlimited:
	case s.heapIsMeasured():
		l.addBesideHeap(l.top())
	default:
		room := s.roomForHeap(l.top(), held*(1+s.headroom))
		why := fmt.Sprintf("a full heap (%s), and up to %s beside it", s.Heap.Source, s.text(held))
		l.addUpToToday(float64(room), why, plus(s.headroom))
	}
	return l.largest(l.mostAllowed(), cutToBounds)
}

func (s sizing) untestedMemoryRequest(limit int64) Value {
	if guaranteed(s.goal) && limit > 0 {
		return s.sameAsLimit(limit, "the same as the limit (Guaranteed)")
	}
	return s.untestedRequest(limit, 1)
}

func (s sizing) untestedCPURequest(limit int64) Value {
	s.headroom = warmHeadroom(s.goal)
	if used, _ := s.live(trial.LiveUsage); float64(used.Amount)*(1+s.headroom) < smallRequest {
		s.goal.Steps.CPU = smallSteps
	}
	return s.untestedRequest(limit, leastRequest)
}

// untestedRequest has the floors that every request has, and today's request if Keep says so.
func (s sizing) untestedRequest(limit, least int64) Value {
	if !s.has(trial.LiveUsage) {
		today := s.goal.Before.Request(s.Limit)
		return asToday(min(today, cmp.Or(limit, today)), notLowered+cmp.Or(s.Keep, "its usage is not known"))
	}
	l := floors{sizing: s}
	if s.Keep != "" {
		l.keepRequest(s.Keep)
	}
	l.atLeast(least)
	return l.request(limit)
}
