package process

import (
	"cmp"
	"debug/buildinfo"
	"slices"
	"sync/atomic"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/process/places"
	"github.com/plimsoll/plimsoll/trial"
)

// inventoryEvery is the time between two inventories, unless they take long.
const inventoryEvery = 5 * time.Second

// heapPlaces holds the newest places in a heap until an inventory takes them.
type heapPlaces = atomic.Pointer[places.Amounts]

// stocktaking takes the inventories of a container in the background, because a process may have many descriptors.
type stocktaking struct {
	heap heapPlaces
	// isBusy is true during an inventory, and for the rest after it. Only that goroutine uses growth and goHeap.
	isBusy atomic.Bool
	growth places.Growth
	goHeap places.GoHeap
	newest atomic.Pointer[trial.Inventory]
}

// take returns an inventory that has not been returned yet, or nil. It begins the next one if that is due. read are
// those of the processes that the Reader knows.
func (s *stocktaking) take(read []process, pids []string) *trial.Inventory {
	if s.isBusy.CompareAndSwap(false, true) {
		go func() {
			began := time.Now()
			s.newest.Store(s.inventory(read, pids))
			rest := max(inventoryEvery-lookEvery, restPerPause*time.Since(began)) - time.Since(began)
			time.AfterFunc(rest, func() { s.isBusy.Store(false) })
		}()
	}
	return s.newest.Swap(nil)
}

// inventory returns what the processes hold now, or nil if none of them can be read.
func (s *stocktaking) inventory(read []process, pids []string) *trial.Inventory {
	counted, descriptorLimit := places.OfProcesses(lists.Map(pids, func(pid string) string { return "/proc/" + pid }))
	if counted == nil {
		return nil
	}
	bySize := func(a, b process) int { return cmp.Compare(residentBytes(a.dir), residentBytes(b.dir)) }
	largest := slices.MaxFunc(read, bySize)
	inventory := &trial.Inventory{Language: largest.language, DescriptorLimit: descriptorLimit}
	inventory.Counts = map[trial.LeakKind]float64{}
	for kind, amounts := range counted {
		inventory.Counts[kind] = amounts.Sum()
	}
	if heap := s.heap.Swap(nil); heap != nil && largest.isLeakTest {
		counted[trial.HeapLeak] = *heap
	} else if largest.language == trial.Go && largest.isLeakTest {
		counted[trial.HeapLeak] = s.goHeap.Read(largest.dir)
	}
	inventory.Places = s.growth.Largest(counted)
	return inventory
}

// isGo reports whether the process with this folder in /proc is a Go program.
func isGo(dir string) bool {
	_, err := buildinfo.ReadFile(dir + "/exe")
	return err == nil
}
