package live

import (
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// History is what a monitoring system has recorded of one workload in the last two weeks.
type History struct {
	// Unusable says why nothing else is set: there are no series, or they are not of these Pods.
	Unusable string
	// Failed says, by resource, why a query that its request needs has no answer.
	Failed map[trial.Resource]string
	// Blind says why OOM kills or peaks may be missing.
	Blind string
	// Warnings say what else it lacks.
	Warnings []string

	// Demands are what the requests have to cover.
	Demands []Demand
	// Peaks are the most memory of each kind, and the limits at which containers were OOM-killed.
	Peaks []trial.LiveUse
	Heaps []Heap
	// Throttled is the share of its periods, by container.
	Throttled map[string]float64
	Charts    []trial.UsageHistory
	// MeanPods is how many Pods ran on average, over the whole two weeks.
	MeanPods float64
	// Load is empty unless the workload is autoscaled.
	Load Load
	// BusiestHour has the mean CPU of all Pods together. Highs go back from now, and each exceeds all later CPU.
	BusiestHour Moment
	Highs       []Moment
}

// Unread is a history of which nothing could be read.
func Unread(why string) History {
	return History{Unusable: why, Failed: map[trial.Resource]string{trial.CPU: why, trial.Memory: why}}
}

// Demand is the usage of one resource of a container. Memory is the working set.
type Demand struct {
	trial.LiveUse
	// Own is the part of that memory which is no page cache; 0: not known.
	Own int64
	// Smallest is what the smallest Pods of a DaemonSet use, if others use far more; else 0.
	Smallest int64
	// Carried is the highest mean of the warm Pods. Earlier is the highest of any, before the last hours. Both are CPU,
	// and 0 with less than a day.
	Carried, Earlier int64
	// Busy is CPU that lasts but is too rare for a p95, or usage from before the two weeks. It keeps a request from
	// falling, and raises none.
	Busy trial.LiveUse
	// Brief: its runs are too short for a rate of CPU, which then reads too low.
	Brief bool
	// coarse: it is that of a VPA, or of the kernel's peak.
	coarse bool
}

// Load is what an autoscaler has seen at each Step.
type Load struct {
	Step time.Duration
	Pods []float64
	// Mean is the usage of a Pod, in millicores or bytes; NaN: not known.
	Mean map[trial.Limit][]float64
}

// Moment is the CPU usage at some time.
type Moment struct {
	Millicores float64
	Ago        time.Duration
}

// BusierThan is how many times the busiest hour exceeds all CPU of the last so long. It is 0 unless that is clear.
func (h History) BusierThan(last time.Duration) float64 {
	const idle = 20
	var seen float64
	for i, high := range h.Highs {
		if i == 0 || high.Ago <= last {
			seen = high.Millicores
		}
	}
	if seen == 0 || h.BusiestHour.Millicores < max(policy.ClearlyMore*seen, seen+idle) {
		return 0
	}
	return h.BusiestHour.Millicores / seen
}
