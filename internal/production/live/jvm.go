package live

import (
	"cmp"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// Heap is one reading of the heap of a live JVM.
type Heap struct {
	// Container is empty if the source does not say. The heap then counts only if one container is tuned.
	Container string
	// Source is where it was read, like "live Pod web-1". Covers is for how long that has run, or was recorded.
	Source string
	Covers time.Duration
	// Data is the most bytes that can be live. Size is the memory that the heap takes.
	Data, Size int64
	// Recorded: it is the most of a history, and not one instant.
	Recorded bool
	// Uncollected: the JVM has not collected lately, so Data is only the size of its heap.
	Uncollected bool
}

// ShrinkingHeaps are the containers with a JVM whose heap gets smaller with its limit, if that limit is tuned.
func (e *Evidence) ShrinkingHeaps() (containers []string) {
	for _, l := range e.Goal.Limits {
		if l.Resource == trial.Memory && e.heapShrinks(l.Container) {
			containers = append(containers, l.Container)
		}
	}
	return containers
}

func (e *Evidence) heapShrinks(container string) bool {
	h := e.heaps[container].ceiling
	return h != nil && h.Fillable && h.Share > 0
}

// AddHeaps takes the heaps of all live JVMs. Call it right after the peaks of the same time were added, because what
// lies beside a heap is the difference of the two. err is why they could not be read.
func (e *Evidence) AddHeaps(heaps []Heap, err error) {
	e.noCounters = cmp.Or(e.noCounters, err)
	for _, h := range heaps {
		l := e.memoryOf(h)
		e.addHeapData(l, h)
		e.keepLargest(trial.LiveUse{Limit: l, Kind: trial.LiveHeapSize, Amount: h.Size})
		e.keepLargest(e.besideHeapOf(l, h))
		e.heapIsRecorded = e.heapIsRecorded || h.Recorded && h.Covers >= policy.EnoughPast
	}
	for _, l := range e.Goal.Limits {
		if e.Most(l.Limit, trial.LiveHeapSize).Amount > 0 {
			e.keepLargest(e.besideLargestHeap(l.Limit))
		}
	}
}

// addHeapData does not let a JVM that has been idle since take back what an earlier reading of it has measured.
func (e *Evidence) addHeapData(l trial.Limit, h Heap) {
	jvm := h.Source + "/" + l.Container
	if h.Uncollected && e.collected[jvm] {
		return
	}
	e.collected[jvm] = !h.Uncollected
	e.keepLargest(trial.LiveUse{Limit: l, Kind: trial.LiveHeapData, Amount: h.Data, Source: h.Source, Covers: h.Covers})
}

func (e *Evidence) memoryOf(h Heap) trial.Limit {
	tuned := lists.Filter(e.Goal.Limits, func(l trial.Searched) bool { return l.Resource == trial.Memory })
	if h.Container == "" && len(tuned) == 1 {
		return tuned[0].Limit
	}
	return trial.Limit{Container: h.Container, Resource: trial.Memory}
}

// besideHeapOf is what the kernel has just shown of the same Pod, without the heap and the page cache. A heap that
// takes 75% would make each byte of that cache cost five of the limit.
func (e *Evidence) besideHeapOf(l trial.Limit, h Heap) trial.LiveUse {
	own := map[trial.LiveKind]int64{}
	for _, use := range e.lastOfKernel {
		if use.Limit == l && use.Source == h.Source {
			own[use.Kind] = use.Amount
		}
	}
	held := max(own[trial.LivePeak]-own[CacheInPeak], own[trial.LiveUsage])
	return besideHeap(l, held-h.Size, h.Source)
}

// besideLargestHeap is for the sources that do not tell Pods apart, and for Pods that are gone.
func (e *Evidence) besideLargestHeap(l trial.Limit) trial.LiveUse {
	most := e.demands[l].LiveUse
	for _, use := range e.largest {
		if use.Limit == l && policy.IsUsed(use.Kind) {
			most = larger(most, use)
		}
	}
	var pageCache int64
	for _, use := range e.lastOfKernel {
		if use.Limit == l && use.Kind == CacheInPeak {
			pageCache = max(pageCache, use.Amount)
		}
	}
	return besideHeap(l, most.Amount-pageCache-e.Most(l, trial.LiveHeapSize).Amount, most.Source)
}

// leastBesideHeap is less than any JVM holds. A smaller figure shows only that it has not touched all of its heap.
const leastBesideHeap = 24 << 20

func besideHeap(l trial.Limit, bytes int64, source string) trial.LiveUse {
	if bytes < leastBesideHeap {
		bytes = 0
	}
	return trial.LiveUse{Limit: l, Kind: trial.LiveBesideHeap, Amount: bytes, Source: source}
}

// heapIsMeasured needs a day of a workload that has one: the sessions of yesterday's users are not in a new Pod.
func (e *Evidence) heapIsMeasured(l trial.Limit) bool {
	data := e.Most(l, trial.LiveHeapData)
	known := data.Amount > 0 && e.Most(l, trial.LiveBesideHeap).Amount > 0
	return known && (!e.HasPast || data.Covers >= policy.EnoughPast)
}

// heapIsUnknown is true for a JVM that has served users, and may need the heap that it has.
func (e *Evidence) heapIsUnknown(l trial.Limit) bool {
	served := e.HasPast || e.Most(l, trial.LiveUsage).Amount > 0 || e.peak(l).Amount > 0
	return served && e.heapShrinks(l.Container) && !e.heapIsMeasured(l)
}
