package trial

import (
	"cmp"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Heap is how large the runtime of a container lets its heap grow. It may take hours to get there.
type Heap struct {
	Container string `json:"container"`
	// Source names the runtime and where the ceiling comes from: "the JVM's -XX:MaxRAMPercentage=75", "the default of Node.js".
	Source string `json:"source"`
	// The ceiling is Share of the memory limit minus Less, but Least at least and Most at most (0: no most). Share is 0 if it is fixed.
	Share float64         `json:"share_of_limit,omitempty"`
	Less  scenarios.Bytes `json:"less_bytes,omitempty"`
	Least scenarios.Bytes `json:"least_bytes,omitempty"`
	Most  scenarios.Bytes `json:"most_bytes,omitempty"`
	// SmallShare is a JVM's: it replaces Share while it gives less than 125Mi, and from there on the ceiling is 125Mi at least.
	SmallShare float64 `json:"share_of_small_limit,omitempty"`
	// Fillable: the runtime can touch its whole heap at the start, as a JVM can. See Step.FullHeaps.
	Fillable bool `json:"fillable,omitempty"`
	// Assumed is true if the process hides options that may set another ceiling. No value is sized by such a heap.
	Assumed bool `json:"assumed,omitempty"`
	// NodeJS is true for the heap of Node.js.
	NodeJS bool `json:"node_js,omitempty"`
	// OldOnly is true if the ceiling is that of the old generation of Node.js. Young is the size of its young
	// generation, if an option sets that size.
	OldOnly bool            `json:"old_generation_only,omitempty"`
	Young   scenarios.Bytes `json:"young_generation_bytes,omitempty"`
	// Lean: the heap starts small, and grows only as far as its live data needs. A JVM's serial collector does so.
	Lean bool `json:"lean,omitempty"`
}

// Program is what the running processes of a container say of themselves. It holds no command line, which may have secrets.
type Program struct {
	Container string `json:"container"`
	// Heap is absent if no process has a runtime with a known ceiling.
	Heap *Heap `json:"heap,omitempty"`
	// Cache is absent unless a process is a cache or a database. Its kind is "cache", or "unseen" if its size could not be read.
	Cache *LiveUse `json:"cache,omitempty"`
	// Saving is absent unless that cache has a known size, and saves itself to disk. Its kind is "saving".
	Saving *LiveUse `json:"saving,omitempty"`
}

// HidesHeap reports whether the ceiling of the program's heap is only assumed.
func (p Program) HidesHeap() bool { return p.Heap != nil && p.Heap.Assumed }

// smallHeap is HotSpot's default heap: 96Mi, and 30% more on 64 bits.
const smallHeap = 1.3 * 96 * float64(scenarios.MiB)

// Ceiling of the heap under a memory limit.
func (h Heap) Ceiling(limit scenarios.Bytes) scenarios.Bytes {
	share := h.Share * float64(limit)
	switch small := h.SmallShare * float64(limit); {
	case small >= smallHeap:
		share = max(share, smallHeap)
	case small > 0:
		share = small
	}
	ceiling := max(scenarios.Bytes(share)-h.Less, h.Least)
	if h.Most > 0 {
		ceiling = min(ceiling, h.Most)
	}
	return ceiling
}

// Bookkeeping is the most that the collector of a JVM keeps beside its heap, as a share of the heap. G1 takes about 4%.
const Bookkeeping = 0.05

// BeyondCeiling returns the memory that a full heap takes in addition to its ceiling: the tables of a JVM's collector,
// or the young generation of Node.js.
func (h Heap) BeyondCeiling(limit scenarios.Bytes) scenarios.Bytes {
	usualYoung := Heap{Share: 3.0 / 32, Least: 6 * scenarios.MiB, Most: 192 * scenarios.MiB}.Ceiling(limit)
	switch {
	case h.Fillable:
		return scenarios.Bytes(Bookkeeping * float64(h.Ceiling(limit)))
	case h.OldOnly:
		return cmp.Or(h.Young, usualYoung)
	}
	return max(h.Young-usualYoung, 0) // the default ceiling includes the usual young generation
}

// HeapOf a container; known is false if nothing says how large it may grow.
func (g Goal) HeapOf(container string) (_ Heap, known bool) {
	return lists.Find(g.Heaps, func(h Heap) bool { return h.Container == container })
}
