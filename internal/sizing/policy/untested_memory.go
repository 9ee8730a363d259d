package policy

import (
	"cmp"
	"fmt"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// No test has measured what a pile-up needs, so a limit that falls without one keeps wide margins.
const (
	// overPeak is how many times its peak a limit is, where that costs nothing. docs/internals/scan.md has figures.
	overPeak = 2
	// leastUntestedLimit is for small services: a few waiting requests may take more than all that they hold.
	leastUntestedLimit = int64(128 * scenarios.MiB)
)

func (s sizing) untestedMemory() Sizes {
	limit := s.unloweredMemoryLimit()
	if s.goal.Tuning.MemoryLimit == scenarios.LowestLimit {
		limit = s.lowestUntestedLimit()
	}
	return Sizes{Request: s.untestedMemoryRequest(limit.Amount), Limit: limit}
}

// unloweredMemoryLimit is today's, or none as today, unless production raises it.
func (s sizing) unloweredMemoryLimit() Value {
	l := floors{sizing: s}
	switch {
	case s.todaysLimit() == 0:
		return asToday(0, "none, as today: a first limit is a new way to be killed")
	case s.requestIsLimit() || s.isShrinkingJVM():
		l.keepLimit("only a test can show that a lower one is safe")
	default:
		l.exactly(trial.FromToday, s.todaysLimit(), "kept: a lower limit would save nothing")
	}
	l.addProductionToLimit()
	return l.largest(l.mostAllowed(), cutToBounds)
}

// lowestUntestedLimit takes what production has held where memoryLimit takes what a trial needed. That may count a
// cache or a heap twice, so these floors never raise today's limit:
//
//	production  see addProductionToLimit; twice its peak, unless the limit is the request too
//	configured  its cache and its tmpfs, beside all that it has held; plus headroom
//	least       leastUntestedLimit
//	heap        room for a full heap, beside all that it has held
func (s sizing) lowestUntestedLimit() Value {
	l := floors{sizing: s}
	l.addProductionToLimit()
	most := s.mostUsed()
	held := float64(most.Amount)
	if !s.heapIsMeasured() && !memoryIsEqual(s.goal, s.Container) {
		l.addUpToToday(overPeak*held, s.usedText(most), plus(overPeak-1))
	}
	if size, names := s.configured(); size > 0 {
		why := fmt.Sprintf("%s, and up to %s beside that", names, s.text(held))
		l.addUpToToday((size+held)*(1+s.headroom), why, plus(s.headroom))
	}
	if len(l.all) == 0 {
		l.keepLimit("its usage is not known")
	}
	least := float64(leastUntestedLimit)
	l.addUpToToday(least, "without a test, no limit falls below "+s.text(least), "")
	l.addMinimum()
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

// untestedMemoryRequest is the limit if the two are to be equal. Else it has the floors of every request, and those
// of a JVM's heap.
func (s sizing) untestedMemoryRequest(limit int64) Value {
	usage, _ := s.live(trial.LiveUsage)
	switch {
	case limit > 0 && memoryIsEqual(s.goal, s.Container) && (s.requestIsLimit() || limit != s.todaysLimit()):
		if guaranteed(s.goal) {
			return s.sameAsLimit(limit, "the same as the limit (Guaranteed)")
		}
		return s.sameAsLimit(limit, "the same as the limit, as today")
	case guaranteed(s.goal): // it is not yet, and to request all of a kept limit would only cost more
		s.Keep = cmp.Or(s.Keep, "only a test can find a request that is also a limit")
	case s.hasLiveData() && limit > 0 && usage.Amount > limit && limit == s.todaysLimit():
		return asToday(s.goal.Before.Request(s.Limit), notLowered+"its history is of a larger heap")
	}
	l := floors{sizing: s}
	l.addUnmeasuredHeap(usage, limit)
	return l.untestedRequest(limit, 1)
}

// addUnmeasuredHeap is for a JVM whose heap will hold more garbage than its usage shows.
func (l *floors) addUnmeasuredHeap(usage trial.LiveUse, limit int64) {
	if l.Heap == nil || !l.Heap.Fillable || l.Heap.Lean || l.heapIsMeasured() {
		return
	}
	heap, today := l.Ceiling(limit), l.todaysLimit()
	switch growth := heap - l.Ceiling(today); {
	case today > 0 && growth > 0:
		used := float64(usage.Amount)
		l.add(trial.FromHeap, used+growth, "%s used %s, and its heap grows by %s with the limit",
			usage.Source, l.text(used), l.text(growth))
	case l.heapFollowsLimit(): // its request stays, because its live data is not known
	case l.roundUp(heap) < l.todaysRequest():
		l.add(trial.FromHeap, heap, "its heap of %s will fill (%s)", l.text(heap), l.Heap.Source)
	default:
		l.keepRequest(fmt.Sprintf("its heap of %s will fill", l.text(heap)))
	}
}

// requestIsLimit is true if that is so today. A missing request is the limit, as in Kubernetes.
func (s sizing) requestIsLimit() bool {
	limit := s.goal.Before.Limit(s.Limit)
	return limit > 0 && s.todaysRequest() == limit
}

func (f Facts) isShrinkingJVM() bool { return f.heapFollowsLimit() && f.Heap.Fillable }

// HopedRequest is the least memory request that a test could give by lowering the limit; 0 if a lower limit would not
// lower the request.
func HopedRequest(g trial.Goal, f Facts) int64 {
	g.Tuning.MemoryLimit = scenarios.LowestLimit
	s := sizing{f, g, headroomOf(g, f.Resource)}
	if f.has(trial.LiveLeft) || !s.isShrinkingJVM() && !memoryIsEqual(g, f.Container) {
		return 0
	}
	sizes := s.untestedMemory()
	today := s.todaysLimit()
	if !s.isShrinkingJVM() || s.hasLiveData() || sizes.Limit.Amount > today {
		return sizes.Request.Amount
	}
	var rest float64 // all that fits into its heap may be garbage
	if usage, _ := s.live(trial.LiveUsage); today > 0 {
		rest = max(float64(usage.Amount)-s.Ceiling(today), 0)
	}
	return s.roomForHeap(leastUntestedLimit, rest*(1+s.headroom))
}
