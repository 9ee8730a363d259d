package policy

import (
	"fmt"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
)

// MuchThrottled is the share of throttled periods from which a container's CPU usage may understate its need.
const MuchThrottled = 0.1

// Gaps are what the readings of production leave open about one resource of a container. Without evidence, nothing is
// lowered. Run logs store only the sentence of a gap, so the reader of production turns Gaps into the sentences
// Production.RequestGap and Production.LimitGap. The table in keep.go has a row for each of the two.
type Gaps struct {
	// AssumedTraffic is true if the test's traffic is a guess, and the usage of the live Pods is not known.
	AssumedTraffic bool
	// UnsizedCache says which setting of a cache could not be read.
	UnsizedCache string
	// UnmeasuredRuns is true for a Job that has run, and whose runs nothing has measured.
	UnmeasuredRuns bool
	// UnknownDay is true if no source shows the memory peak of the last day.
	UnknownDay bool
	// UnknownUsage is true if the usage of the live Pods could not be read.
	UnknownUsage bool
	// NewPods is true if the live Pods are less than an hour old, and no history shows what older Pods held.
	NewPods bool
	// UnknownLiveData is true for a JVM that has served users, and whose live data is not known.
	UnknownLiveData bool
	// UnsizedKill is true if a Pod was OOM-killed at a limit that is not known.
	UnsizedKill bool
	// UnreadHistory is true if Prometheus has not answered a query that the request needs.
	UnreadHistory bool
	// Throttled is the share of periods in which the container was throttled.
	Throttled float64
	// BriefPods is true if the Pods run too briefly for a rate of CPU.
	BriefPods bool
	// RisenCPU is the CPU usage of now, if that is far more than the history shows.
	RisenCPU int64
	// Busy is a usage that is too rare for a p95, if today's request hardly covers that usage.
	Busy Reading
	// PodsDiffer is true if the Pods of a DaemonSet use far more on some nodes than on others.
	PodsDiffer bool
	// MayBePageCache is a working set above today's request that may include page cache.
	MayBePageCache int64
}

// Sentences returns why the request of the resource r must not be lowered, and why the memory limit must not be
// lowered. Each sentence names something that is not known about production, and is "" if enough is known to lower the
// value.
func (g Gaps) Sentences(r trial.Resource) (request, limit string) {
	amount := func(n int64) string { return AmountText(r, float64(n)) }
	for _, row := range []struct {
		holds, keepsRequest, keepsLimit bool
		sentence                        string
	}{
		{g.AssumedTraffic, true, false, "the traffic is assumed, and the live Pods' usage is not known"},
		{g.UnsizedCache != "", true, true, g.UnsizedCache},
		{g.UnmeasuredRuns, true, true, "its real runs were not measured"},
		{g.UnknownDay, false, true, "its last day is not known"},
		{g.UnknownUsage, true, false, "the live Pods' usage is not known"},
		{g.NewPods, true, false, "its live Pods are less than an hour old"},
		{g.UnknownLiveData, true, true, "the live data in its heap is not known"},
		{g.UnsizedKill, false, true, "it was OOM-killed, at a limit that is not known"},
		{g.UnreadHistory, true, false, "its history could not be read"},
		{g.Throttled >= MuchThrottled, true, false,
			fmt.Sprintf("it was throttled in %s of its periods", units.Percent(g.Throttled))},
		{g.BriefPods, true, false, "its Pods run for only minutes, so its history shows too little CPU"},
		{g.RisenCPU > 0, true, false, "it uses " + amount(g.RisenCPU) + " now, far more than its history shows"},
		{g.Busy.isKnown(), true, false, g.Busy.Source + " used " + amount(g.Busy.Amount)},
		{g.PodsDiffer, true, false, "its Pods differ from node to node"},
		{g.MayBePageCache > 0, true, false,
			"its working set of " + amount(g.MayBePageCache) + " may include page cache"},
	} {
		if row.holds && row.keepsRequest && request == "" {
			request = row.sentence
		}
		if row.holds && row.keepsLimit && limit == "" {
			limit = row.sentence
		}
	}
	return request, limit
}
