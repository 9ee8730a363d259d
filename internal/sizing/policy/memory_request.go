package policy

import (
	"cmp"
	"fmt"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file is the first step for the memory request.

const (
	// leastMargin is the least that a memory request adds to the usage. It is one step of Go's heap.
	leastMargin = float64(4 * scenarios.MiB)

	onFargate = "on Fargate, a Pod gets only what it requests"
)

// memoryRequest decides the memory request, given the memory limit that was just decided. The rule depends on the case:
// a container that was not tested, a Pod on Fargate, or an ordinary tested container.
func (c container) memoryRequest(limit Value) Value {
	switch {
	case c.Untested:
		return c.untestedMemoryRequest(limit)
	case c.goal.Reserved.Fargate:
		return c.fargateMemoryRequest(limit)
	}
	return c.testedMemoryRequest(limit.Amount)
}

// testedMemoryRequest returns the recommended memory request of a container that was load-tested. limit is the
// container's new memory limit, or 0 if it gets none.
func (c container) testedMemoryRequest(limit int64) Value {
	if why := c.whyRequestEqualsLimit(limit); why != "" {
		return c.sameAsLimit(limit, why)
	}
	needs := []need{c.usedInTrials(), c.testedHeapWhenFull(limit)}
	if c.requestCoversAJobsPeak() {
		needs = []need{c.peakOfJob()}
	}
	needs = append(needs, c.usedInProduction(limit), c.cacheWhenFull())
	return c.decide(memoryRequest, needs, c.requestBounds(0, limit))
}

// whyRequestEqualsLimit returns why a tested memory request has to equal its limit, or "" if it may be lower.
func (c container) whyRequestEqualsLimit(limit int64) string {
	isJob := c.goal.Job != nil
	isTodaysLimit := limit == c.goal.Before.Limit(c.Limit)
	mayStayBelow := c.raisesOnly() && !memoryIsEqual(c.goal, c.Container)
	limitWasKept := (c.WhyKept != "" || mayStayBelow) && isTodaysLimit
	jobIsUnmeasured := isJob && c.Production.RequestGap != "" && isTodaysLimit
	switch {
	case limit == 0, c.requestCoversAJobsPeak(), limitWasKept, jobIsUnmeasured:
		return ""
	case isJob:
		return "the same as the limit: an evicted Job loses its work"
	case memoryIsEqual(c.goal, c.Container):
		return c.equalText()
	case c.Used.Amount == 0 && !LimitStays(c.goal, c.Evidence):
		return "the same as the limit: " + usageUnknown
	}
	return ""
}

// equalText returns the sentence that explains why the memory request equals the limit: either the Pod is Guaranteed,
// or the two are equal today.
func (c container) equalText() string {
	if IsGuaranteed(c.goal) {
		return "the same as the limit (Guaranteed)"
	}
	return "the same as the limit, as today"
}

// usedInTrials returns the memory request that the trials call for: the working set at the stated load, plus half the
// headroom or an hour of slow growth, plus what forked workers will copy. The margin is there because another Pod may
// settle a little higher.
func (c container) usedInTrials() need {
	if c.Used.Amount == 0 {
		return need{}
	}
	margin := max(c.Used.Amount*c.headroom/2, leastMargin)
	why := c.text(margin)
	if c.Growth > margin {
		margin, why = c.Growth, c.growthText(c.Growth, "an hour")
	}
	return c.roundedUp(trial.FromUsage, c.Used.Amount+margin+c.Shared,
		"it used %s %s, plus %s%s", c.text(c.Used.Amount), inTrial(c.Used), why, c.workersText())
}

// heapWillFill reports whether the container has a heap that garbage will in time fill to its maximum size, and that
// size is known under the given memory limit. A limit of 0 means no limit.
func (c container) heapWillFill(limit int64) bool {
	return c.Heap != nil && c.Heap.Fillable && (limit > 0 || !c.heapFollowsLimit())
}

// testedHeapWhenFull returns a memory request that covers a JVM's full heap and the memory outside the heap. Garbage
// fills the whole heap sooner or later, unless the collector keeps the heap as small as its live data allows.
func (c container) testedHeapWhenFull(limit int64) need {
	if !c.heapWillFill(limit) {
		return need{}
	}
	heap := c.Ceiling(limit)
	why, saving := "its heap of %s will fill", c.smallerHeapText(limit)
	if lean := c.heapForLiveData(); c.Heap.Lean && lean > 0 && lean < heap {
		heap = lean
		why, saving = "its heap will grow to %s", ""
	}
	margin := c.besideHeap() * c.headroom / 2
	return c.roundedUp(trial.FromHeap, heap+c.besideHeap()+margin, why+", and %s is beside it, plus %s%s",
		c.text(heap), c.besideHeapText(), c.text(margin), saving)
}

// requestCoversAJobsPeak reports whether the container belongs to a Job and keeps a memory limit that is above its
// request or unset. The request then has to cover the Job's peak usage, because an evicted Job loses its work.
func (c container) requestCoversAJobsPeak() bool {
	return c.goal.Job != nil && LimitStays(c.goal, c.Evidence)
}

// peakOfJob returns a minimum for a Job's memory request that covers the Job's peak usage: the lowest memory limit that
// would be safe for the Job. It returns the zero value if no test run has shown how much memory the Job needs.
func (c container) peakOfJob() need {
	if !c.Measured && !c.Passed {
		return need{}
	}
	limit, _ := c.neededLimit()
	return exactly(limit.Floors[0].Source, limit.Amount, "%s", limit.Why())
}

// usedInProduction returns a memory request that covers the usual usage of the live Pods. For a measured JVM, it
// replaces today's heap with the heap that the JVM will have under the new limit.
func (c container) usedInProduction(limit int64) need {
	use := c.Production.Usage
	used := float64(use.Amount)
	if !use.isKnown() || !c.heapIsMeasured() || limit == 0 {
		return c.roundedUp(trial.FromProduction, used, "%s used %s", use.Source, c.text(used))
	}
	todaysHeap := float64(c.Production.HeapSize.Amount)
	heap := c.Ceiling(limit)
	if c.Heap.Lean {
		heap = min(heap, todaysHeap, used)
	}
	rest := max(used-todaysHeap, 0)
	return c.roundedUp(trial.FromProduction, heap+rest,
		"%s used %s beside its heap, which will take %s", use.Source, c.text(rest), c.text(heap))
}

// cacheWhenFull returns a memory request that covers a configured cache at its full size, plus half the headroom.
func (c container) cacheWhenFull() need {
	cache := c.Production.Cache
	size := float64(cache.Amount)
	return c.roundedUp(trial.FromConfigured, size*(1+c.headroom/2),
		"%s will fill its %s, plus %s", cache.Source, c.text(size), units.Percent(c.headroom/2))
}

// fargateMemoryRequest returns the memory request of a container on Fargate: the same amount as limit or, if no limit
// is set, as much as a limit would have to cover. Fargate sizes a Pod's machine by the requests, so the container can't
// count on memory beyond its request.
func (c container) fargateMemoryRequest(limit Value) Value {
	if limit.Amount > 0 {
		return c.sameAsLimit(limit.Amount, "the same as the limit: "+onFargate)
	}
	var needs []need
	for _, floor := range limit.Floors {
		needs = append(needs, exactly(floor.Source, floor.Amount, "%s; %s", floor.Why, onFargate))
	}
	return c.decide(memoryRequest, needs, bounds{least: max(c.Min, 1)})
}

// untestedMemoryRequest decides the memory request from production alone.
func (c container) untestedMemoryRequest(limit Value) Value {
	inForce := limit.Amount // a limit that stays may be higher in the live Pods than in the manifest
	if limit.Floors[0].Source == trial.FromToday {
		inForce = c.todaysLimit()
	}
	most := cmp.Or(limit.Amount, inForce)
	movesWithLimit := c.requestIsLimit() || inForce != c.todaysLimit()
	if inForce > 0 && memoryIsEqual(c.goal, c.Container) && movesWithLimit {
		return c.sameAsLimit(most, c.equalText())
	}
	needs := []need{c.unmeasuredHeapWhenFull(inForce), c.usedInProduction(inForce), c.cacheWhenFull()}
	allowed := c.requestBounds(1, inForce)
	allowed.most = most
	return c.decide(memoryRequest, needs, allowed)
}

// unmeasuredHeapWhenFull returns a minimum for the memory request of a JVM whose live data is not known and that had no
// load test. The minimum allows for garbage that will in time fill the heap under the given memory limit. It returns
// the zero value for any other container, and if the heap is a share of a limit that does not rise.
func (c container) unmeasuredHeapWhenFull(limit int64) need {
	if c.Heap == nil || !c.Heap.Fillable || c.Heap.Lean || c.heapIsMeasured() {
		return need{}
	}
	heap := c.Ceiling(limit)
	today := c.todaysLimit()
	growth := heap - c.Ceiling(today)
	switch {
	case today > 0 && growth > 0:
		use := c.Production.Usage
		used := float64(use.Amount)
		return c.roundedUp(trial.FromHeap, used+growth,
			"%s used %s, and its heap grows by %s with the limit", use.Source, c.text(used), c.text(growth))
	case c.heapFollowsLimit(): // its live data is not known, and that gap keeps the request
		return need{}
	case c.roundUp(heap) < c.todaysRequest():
		return c.roundedUp(trial.FromHeap, heap, "its heap of %s will fill (%s)", c.text(heap), c.Heap.Source)
	}
	return aboveToday(fmt.Sprintf("its heap of %s will fill", c.text(heap)))
}
