package policy

import (
	"cmp"
	"fmt"
	"sort"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file has what a heap asks of a memory limit.

const (
	// heapPerLiveData leaves the old generation of the serial collector 60% full, at which it stops growing. G1 starts
	// to mark at 45%.
	heapPerLiveData = 2.5
	// heapRounding allows for a JVM that rounds its heap up to whole regions.
	heapRounding = 1.1
)

// DefaultJVM returns the heap settings to assume for a container whose log shows that it runs a JVM, but whose heap
// options are unknown. The result is the JVM's default, a maximum heap of 25% of the memory limit. Assuming so small a
// share is the safe choice, because it leads to a higher recommended limit.
func DefaultJVM(container string) *trial.Heap {
	return &trial.Heap{Container: container, Source: "a JVM", Share: 0.25, Fillable: true}
}

// Ceiling returns the size in bytes to which the container's heap may grow under the given memory limit. e.Heap must
// not be nil.
func (e Evidence) Ceiling(limit int64) float64 {
	return float64(e.Heap.Ceiling(scenarios.Bytes(limit)))
}

// FullHeap returns the memory that a full heap takes under the given memory limit, in addition to e.Rest.
func (e Evidence) FullHeap(limit int64) float64 {
	if e.InHeap == 0 {
		return e.Ceiling(limit)
	}
	return e.Ceiling(limit) + float64(e.Heap.BeyondCeiling(scenarios.Bytes(limit)))
}

// heapFollowsLimit reports whether a smaller limit makes the heap smaller.
func (e Evidence) heapFollowsLimit() bool { return e.Heap != nil && e.Heap.Share > 0 }

// isShrinkingJVM reports whether the container is a JVM whose heap gets smaller with its limit.
func (e Evidence) isShrinkingJVM() bool { return e.heapFollowsLimit() && e.Heap.Fillable }

// restIsFixed reports whether the memory outside the heap has a fixed size, so that raising the limit only enlarges the
// heap. Paketo's launcher sizes a JVM in this way.
func (e Evidence) restIsFixed() bool { return e.Heap != nil && e.Heap.Share >= 1 }

// hasProductionsLiveData reports whether production has shown the live data of a JVM whose heap follows the limit.
func (e Evidence) hasProductionsLiveData() bool {
	return e.heapFollowsLimit() && e.Production.HeapData.isKnown() && e.Production.BesideHeap.isKnown()
}

// heapIsMeasured reports whether production has shown how much of a JVM's heap survives garbage collection, for a JVM
// that sizes its heap from the memory limit. It returns false if production's heap is larger than the known JVM options
// allow, because the heap size under another limit can't be predicted then.
func (c container) heapIsMeasured() bool {
	if !c.hasProductionsLiveData() {
		return false
	}
	today := c.todaysLimit()
	return today == 0 || float64(c.Production.HeapSize.Amount) <= heapRounding*c.Ceiling(today)
}

// besideHeap returns how many bytes the container used outside its heap in the load tests. If that was not measured, it
// returns all the memory that the container needed, which is the cautious assumption.
func (c container) besideHeap() float64 { return cmp.Or(c.Rest.Amount, c.Need.Amount) }

// besideHeapText returns besideHeap in words, such as "97Mi", or "up to 135Mi" if that amount was not measured.
func (c container) besideHeapText() string {
	return when(c.Rest.Amount == 0, "up to ") + c.text(c.besideHeap())
}

// limitForHeap returns the lowest memory limit under which the heap may grow to size bytes. If no allowed limit gives
// so large a heap, the result is above c.Max.
func (c container) limitForHeap(size float64) float64 {
	const mi = int(scenarios.MiB)
	return float64(mi * sort.Search(int(c.Max)/mi+1, func(n int) bool { return c.Ceiling(int64(n*mi)) >= size }))
}

// limitWithRoomForHeap returns the lowest memory limit that has room for a full heap plus rest, which is the number of
// bytes that the container holds outside its heap. The result is no lower than least. The function loops because a
// higher limit may also enlarge the heap. The result is above Max if no allowed limit has enough room.
func (c container) limitWithRoomForHeap(least int64, rest float64) int64 {
	for least <= c.Max && c.FullHeap(least)+rest > float64(least) {
		least = c.roundUp(c.FullHeap(least) + rest)
	}
	return least
}

// limitSoFar returns the memory limit that would be chosen if it had to cover only the given amounts, before the limit
// is capped at its maximum. It returns the constant unlimited if the container would get no limit. Callers compute the
// heap's size from the result, because a runtime may size its heap from the limit.
func (c container) limitSoFar(needs []need) int64 {
	d := draft{container: c.withoutOwner(), setting: memoryLimit, needs: needs, bounds: c.memoryLimitBounds()}
	floors, _ := d.floors()
	if len(floors) == 0 {
		return 0
	}
	return height(floors[0])
}

// testedHeapNeeds returns the minimums that a heap puts on the memory limit after a load test: the heap must hold the
// program's data, and the limit must hold a full heap. others are the limit's other minimums, which affect the heap's
// size. It returns nil if no heap is known, or if the container gets no limit.
func (c container) testedHeapNeeds(others []need) []need {
	if c.Heap == nil {
		return nil
	}
	limit := c.limitSoFar(others)
	if limit == unlimited {
		return nil
	}
	forData := c.heapForTestedData()
	limit = max(limit, forData.Amount)
	forFullHeap := c.roomForFullHeap(limit)
	limit = max(limit, forFullHeap.Amount)
	return []need{forData, forFullHeap, c.roomBesideFixedHeap(limit), c.roomBesideProductionsHeap(limit)}
}

// roomBesideFixedHeap returns the lowest memory limit of which a fixed heap takes so small a share that neither compat
// nor apply objects to the limit. That share is a rule of thumb, so the diff for a failed check raises no limit for
// that share alone. The function returns the zero value if limitSoFar is already high enough.
func (c container) roomBesideFixedHeap(limitSoFar int64) need {
	heap := c.Ceiling(limitSoFar)
	limit := min(c.roundUp(heap/runtimes.MaxHeapShare), c.Max)
	if c.heapFollowsLimit() || limit <= limitSoFar {
		return need{}
	}
	why := fmt.Sprintf("a heap of %s (%s) should take at most %.0f%% of the limit",
		c.text(heap), c.Heap.Source, 100*runtimes.MaxHeapShare)
	if today := c.todaysLimit(); c.goal.FollowsCheck && limitSoFar <= today && today < limit {
		return aboveToday(why)
	}
	saving := when(memoryIsEqual(c.goal, c.Container), c.smallerHeapText(limit))
	return exactly(trial.FromHeap, limit, "%s%s", why, saving)
}

// heapForTestedData returns the lowest memory limit whose heap is large enough for the data that the program held in
// the load tests. Unless the live data was measured, all that may have lain in the heap counts as such data. It
// returns the zero value if the heap's size does not depend on the limit.
func (c container) heapForTestedData() need {
	if !c.heapFollowsLimit() {
		return need{}
	}
	heap := max(c.Need.Amount, c.Level.Amount)
	why := "all that it used"
	switch {
	case c.LiveDataUnread:
		heap *= heapPerLiveData
		why = "live data that is not known yet"
	case c.LiveData.Amount == 0 && c.InHeap > 0 && heapPerLiveData*c.InHeap < heap:
		heap = heapPerLiveData * c.InHeap
		why = fmt.Sprintf("%v times the %s that lay in it", heapPerLiveData, c.text(c.InHeap))
	case c.LiveData.Amount > 0:
		heap = c.heapForLiveData()
		why = fmt.Sprintf("%v times its %s of live data %s%s", heapPerLiveData, c.text(c.LiveData.Amount),
			inTrial(c.LiveData), when(c.Growth > 0, ", plus "+c.growthText(c.Growth, "an hour")))
	}
	return c.roundedUp(trial.FromHeap, c.limitForHeap(heap),
		"a heap of %s (%s) for %s", c.text(heap), c.Heap.Source, why)
}

// heapForLiveData returns the size of a heap that suits the live data of the load tests after an hour of slow growth.
// It returns 0 if the live data was not measured.
func (c container) heapForLiveData() float64 {
	if c.LiveData.Amount == 0 {
		return 0
	}
	return heapPerLiveData * (c.LiveData.Amount + c.Growth)
}

// smallerHeapText returns words such as "; a heap of 64Mi would save 192Mi", for a request that has to cover the full
// heap under this limit. It returns "" unless the heap is clearly larger than its data needs.
func (c container) smallerHeapText(limit int64) string {
	data := c.testedMemory().Amount
	if data > c.Rest.Amount {
		data -= c.Rest.Amount
	}
	data = max(data, c.InHeap)
	enough := float64(c.roundUp(cmp.Or(c.heapForLiveData(), heapPerLiveData*data)))
	heap := c.Ceiling(limit)
	return when(heap > ClearlyMore*enough, "; a heap of "+c.text(enough)+" would save "+c.text(heap-enough))
}

// roomForFullHeap returns the lowest memory limit that has room for a full heap, for the memory outside the heap plus
// headroom, and for program files and caches.
func (c container) roomForFullHeap(limitSoFar int64) need {
	configured, names := c.configured()
	rest := c.besideHeap()*(1+c.headroom) + c.Files + configured
	limit := c.limitWithRoomForHeap(0, rest)
	if higher := c.limitWithRoomForHeap(limitSoFar, rest); higher > limitSoFar {
		limit = higher
	}
	margins := c.headroomAndFilesText()
	if configured > 0 {
		margins += ", and " + names
	}
	saving := when(memoryIsEqual(c.goal, c.Container), c.smallerHeapText(limit))
	return exactly(trial.FromHeap, limit, "it used %s beside its heap%s%s%s",
		c.besideHeapText(), margins, c.fullHeapText(limit), saving)
}

// fullHeapText returns words such as ", and a full heap of 256Mi (-Xmx256m)". They end a reason, because a percentage
// applies to all that stands before it, and a heap gets no headroom.
func (c container) fullHeapText(limit int64) string {
	text := fmt.Sprintf(", and a full heap of %s (%s)", c.text(c.Ceiling(limit)), c.Heap.Source)
	beyond := c.FullHeap(limit) - c.Ceiling(limit)
	if c.Heap.NodeJS {
		return text + when(beyond > 0, " with "+c.text(beyond)+" for its young generation")
	}
	return text + when(beyond > 0, " with "+c.text(beyond)+" for its collector")
}

// untestedHeapNeed returns a minimum for the memory limit of a container that had no load test: room for a full heap
// plus the memory that production's Pods may use outside the heap. others are the limit's other minimums, which affect
// the heap's size. It returns the zero value if no heap is known.
func (c container) untestedHeapNeed(others []need) need {
	if c.Heap == nil {
		return need{}
	}
	limit := c.limitSoFar(others)
	if limit == unlimited || c.heapIsMeasured() {
		return c.roomBesideProductionsHeap(limit)
	}
	held := float64(c.mostUsed().Amount)
	withRoom := c.limitWithRoomForHeap(limit, held*(1+c.headroom))
	why := fmt.Sprintf("it may use %s beside its heap", c.text(held))
	if withRoom == limit { // the other needs decide, and the sum would not give that amount
		withRoom = c.limitWithRoomForHeap(0, held*(1+c.headroom))
	}
	return c.upToTodaysLimit(float64(withRoom), why, plus(c.headroom)+c.fullHeapText(withRoom))
}

// heapForProductionsData returns the lowest memory limit at which the runtime gets a heap large enough for the data of
// the live Pods. A heap that shrinks with the limit can run out without an OOM kill. Unless the live data was measured,
// all memory that the container used is assumed to be in the heap.
func (c container) heapForProductionsData() need {
	most := c.mostUsed()
	heap := float64(most.Amount)
	why := fmt.Sprintf("%s may hold %s of live data", most.Source, c.text(heap))
	if data := c.Production.HeapData; c.heapIsMeasured() {
		heap = heapPerLiveData * float64(data.Amount)
		why = fmt.Sprintf("%s has up to %s of live data", data.Source, c.text(float64(data.Amount)))
	}
	heap *= (1 + c.headroom) / (1 + c.goal.Tuning.Headroom.Memory) // this is 1, unless Outgrown asks without headroom
	if today := c.todaysLimit(); today > 0 && heap > c.Ceiling(today) {
		return aboveToday(why)
	}
	return c.upToTodaysLimit(c.limitForHeap(heap), why, ", which needs a heap of "+c.text(heap))
}

// roomBesideProductionsHeap returns the lowest memory limit that has room for a full heap plus the non-heap memory that
// the JVM was measured to use in production. It returns the zero value if limitSoFar is already high enough, or if the
// JVM was not measured.
func (c container) roomBesideProductionsHeap(limitSoFar int64) need {
	if !c.heapIsMeasured() || limitSoFar == unlimited {
		return need{}
	}
	headroom := c.headroom
	if c.Production.Sampled.isKnown() {
		headroom += betweenSamples
	}
	beside := c.Production.BesideHeap
	limit := c.limitWithRoomForHeap(limitSoFar, float64(beside.Amount)*(1+headroom))
	if limit <= limitSoFar {
		return need{}
	}
	why := fmt.Sprintf("%s used %s beside its heap", beside.Source, c.text(float64(beside.Amount)))
	return c.upToTodaysLimit(float64(limit), why, plus(headroom)+c.fullHeapText(limit))
}
