package policy

import (
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Facts are what is known of one resource of one container. Amounts are millicores or bytes, and 0 is "not known".
type Facts struct {
	trial.Searched
	// Need is the least value that passed, or else what the first trial suggests.
	Need Figure
	// Passed: a trial passed with Need as its limit. Measured: it is memory that the container held.
	Passed, Measured bool
	// Failures are those of values that should have passed, in their order.
	Failures []Failure
	// Earlier is the limit of an earlier search, until a trial passes with less than that search needed.
	Earlier int64
	Live    []trial.LiveUse
	// Soak is what the test is compared with production by.
	Soak SoakUse
	// Keep is why today's memory, or a Job's CPU, must not be lowered; empty: it may be.
	Keep string

	// Level is the memory at which a long soak has settled, and Used the working set at the stated load.
	Level, Used Figure
	// Files are mapped files that the first Pod on a node pays for, and the tested Pod did not. Shared is what forked workers have yet to copy.
	Files, Shared float64
	// Heap is nil if no ceiling is known.
	Heap *trial.Heap
	// LiveData is what a JVM's heap held after full collections, and Rest what the container held beside a full heap.
	LiveData, Rest Figure
	// Unread: a trial is still to read them, and needs a heap in which live data can grow.
	Unread bool
	// FillsLimit: the container takes more memory under a higher limit, so a lower limit lowers its request.
	FillsLimit bool
	// PileUp is nil if the limit is to cover no stall.
	PileUp *PileUp
	// Soaked is the limit at which the last soak has passed.
	Soaked int64

	// Warm is the CPU usage at the end of the longest soak; nil: not known.
	Warm *trial.WarmUse
}

// Figure is an amount, and the number of the trial that has shown it.
type Figure struct {
	Amount float64
	Trial  int
}

// Failure is a limit at which a trial failed.
type Failure struct {
	Value int64
	Trial int
	// Heavier is the load of that trial over the load for which the value was found, if no raise has allowed for that yet.
	Heavier float64
	// AboveRequest: it was a CPU limit above the request, so it says nothing about the request.
	AboveRequest bool
}

// Ceiling of the heap under a memory limit.
func (f Facts) Ceiling(limit int64) float64 { return float64(f.Heap.Ceiling(scenarios.Bytes(limit))) }

// heapFollowsLimit is true if a smaller limit makes the heap smaller.
func (f Facts) heapFollowsLimit() bool { return f.Heap != nil && f.Heap.Share > 0 }

// restIsFixed is true if the heap takes all that a higher limit adds, as under Paketo's launcher.
func (f Facts) restIsFixed() bool { return f.Heap != nil && f.Heap.Share >= 1 }

// live is production's fact of that kind. There is one at most.
func (f Facts) live(kind trial.LiveKind) (_ trial.LiveUse, has bool) {
	return lists.Find(f.Live, func(use trial.LiveUse) bool { return use.Kind == kind })
}

func (f Facts) has(kind trial.LiveKind) bool {
	_, has := f.live(kind)
	return has
}

// mostUsed is the largest of production's facts that say how much it has used.
func (f Facts) mostUsed() (most trial.LiveUse) {
	for _, use := range f.Live {
		if IsUsed(use.Kind) && use.Amount > most.Amount {
			most = use
		}
	}
	return most
}

// DefaultJVM is the heap of a JVM that only names itself in its log. The default gives the smallest heap for a limit,
// so the limit errs on the large side.
func DefaultJVM(container string) *trial.Heap {
	return &trial.Heap{Container: container, Source: "a JVM", Share: 0.25, Fillable: true}
}
