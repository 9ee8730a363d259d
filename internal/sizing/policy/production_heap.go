package policy

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/trial"
)

// hasLiveData is true if production has shown the live data of a JVM whose heap shrinks with the limit.
func (f Facts) hasLiveData() bool {
	return f.heapFollowsLimit() && f.has(trial.LiveHeapData) && f.has(trial.LiveBesideHeap)
}

// heapIsMeasured is true if the other part of that heap is excused: it is garbage, or room for garbage.
func (s sizing) heapIsMeasured() bool { return s.hasLiveData() && !s.heapExceedsItsShare() }

// heapRounding allows for a JVM that rounds its heap up to whole regions.
const heapRounding = 1.1

// heapExceedsItsShare is true if the live heap is larger than its known options allow, as when a start script sets
// others. Then nobody knows what heap another limit would give.
func (s sizing) heapExceedsItsShare() bool {
	size, _ := s.live(trial.LiveHeapSize)
	today := s.todaysLimit()
	return today > 0 && float64(size.Amount) > heapRounding*s.Ceiling(today)
}

// addProductionsHeap is for a heap that shrinks with the limit, and so can run out without a kill. Unless its live
// data was measured, all that the container held may be in it.
func (l *floors) addProductionsHeap() {
	most := l.mostUsed()
	heap, factor := float64(most.Amount), 1.0
	why := fmt.Sprintf("%s may hold %s of live data", most.Source, l.text(heap))
	if data, _ := l.live(trial.LiveHeapData); l.heapIsMeasured() {
		heap, factor = float64(data.Amount), heapPerLiveData
		why = fmt.Sprintf("%s has up to %s of live data", data.Source, l.text(heap))
	}
	heap *= factor * (1 + l.headroom) / (1 + l.goal.Tuning.Headroom.Memory) // Outgrown asks without headroom
	if today := l.todaysLimit(); today > 0 && heap > l.Ceiling(today) {
		l.keepLimit("%s", why)
		return
	}
	l.addUpToToday(l.limitForHeap(heap), why, ", which needs a heap of "+l.text(heap))
}

// addBesideHeap makes room for a full heap, and for what a measured JVM held beside its heap. A larger limit may have
// less room, so it is asked again for the limit that the other floors give. Before those, limit is 0.
func (l *floors) addBesideHeap(limit int64) {
	if !l.heapIsMeasured() || limit == unlimited {
		return
	}
	headroom := l.headroom
	if l.has(trial.LiveSampled) {
		headroom += betweenSamples
	}
	beside, _ := l.live(trial.LiveBesideHeap)
	why := fmt.Sprintf("%s used %s beside a heap that may fill", beside.Source, l.text(float64(beside.Amount)))
	if room := l.roomForHeap(limit, float64(beside.Amount)*(1+headroom)); room > limit && !l.keepsLimit() {
		l.addUpToToday(float64(room), why, plus(headroom))
	}
}

func (l *floors) keepsLimit() bool {
	return slices.ContainsFunc(l.all, func(f trial.Floor) bool { return f.Source == trial.FromToday })
}

// addUsualUseOfJVM replaces today's heap with the one that the JVM will have under the new limit.
func (l *floors) addUsualUseOfJVM(use trial.LiveUse, limit int64) {
	size, _ := l.live(trial.LiveHeapSize)
	heap := l.Ceiling(limit)
	if l.Heap.Lean {
		heap = min(heap, float64(size.Amount), float64(use.Amount))
	}
	rest := float64(max(use.Amount-size.Amount, 0))
	l.add(trial.FromProduction, heap+rest,
		"%s used %s beside its heap, which will take %s", use.Source, l.text(rest), l.text(heap))
}
