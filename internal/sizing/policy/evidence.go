package policy

import (
	"github.com/plimsoll/plimsoll/trial"
)

// Evidence is all that is known of one resource of one container. Amounts are millicores or bytes, and an amount of 0
// is not known.
type Evidence struct {
	// Searched names the container and the resource, and has the bounds of the scenario file.
	trial.Searched
	// Production is what the live Pods and the settings of the workload have shown.
	Production Production
	// Heap is nil unless the container has a heap with a known maximum size.
	Heap *trial.Heap
	// WhyKept is the caller's own reason not to lower today's values, such as memory that has not settled.
	WhyKept string
	// Untested is true if no trial has run the container. The fields below are empty then.
	Untested bool

	// Need is the least value that passed, or else what the first trial suggests.
	Need Figure
	// Passed is true if a trial passed with Need as its limit.
	Passed bool
	// Measured is true if Need is memory that the container held.
	Measured bool
	// Failures are the limits that failed although they should have passed, in their order.
	Failures []Failure
	// Earlier is the limit that an earlier search has found. It is 0 once a trial passes with clearly less.
	Earlier int64
	// Soak is the usage by which the test is compared with production.
	Soak SoakUse

	// Held is the most memory that the container has held in a trial that passed. Level is the same, but rises only in
	// steps of half the headroom, because each new limit has to be confirmed again.
	Held  float64
	Level Figure
	// Growth is what the memory, or the LiveData, would add in an hour after the soak.
	Growth float64
	// Used is the working set at the stated load.
	Used Figure
	// Files is the size of the mapped files that the first Pod on a node is charged for, and the tested Pod was not.
	Files float64
	// Shared is the memory that forked workers share today, and will each copy over time.
	Shared float64
	// LiveData is what a heap held after full garbage collections.
	LiveData Figure
	// Rest is what the container held beside a full heap.
	Rest Figure
	// InHeap is the most memory that a heap was seen to take, if Rest comes from such readings. Otherwise it is 0.
	InHeap float64
	// LiveDataUnread is true if a later trial will read LiveData, and needs a heap in which that data can grow.
	LiveDataUnread bool
	// FillsLimit is true if the container takes more memory under a higher limit, so a lower limit saves money.
	FillsLimit bool
	// Stall is nil if the memory limit does not have to cover a stall.
	Stall *Stall

	// Warm is the CPU usage at the end of the longest soak. It is nil if that usage is not known.
	Warm *trial.WarmUse
}

// Figure is an amount, and the number of the trial that has shown the amount.
type Figure struct {
	Amount float64
	Trial  int
}

// Failure is a limit at which a trial failed.
type Failure struct {
	Value int64
	Trial int
	// Heavier is the load of that trial divided by the load for which the limit was found. It is 0 if an earlier
	// failure has already allowed for that load.
	Heavier float64
	// SlowStart is true if the trial passed, but its start took nearly all the time that the probes allow.
	SlowStart bool
	// AboveRequest is true for a CPU limit above its request. Such a failure says nothing about the request.
	AboveRequest bool
}
