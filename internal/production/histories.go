package production

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/trial"
)

// Running is a workload with the Pods that it has now.
type Running struct {
	Workload
	Pods []Pod
	// Autoscaled: its number of Pods follows the load.
	Autoscaled bool
}

// Pod is one that the API server lists.
type Pod struct {
	Name, UID, Node string
	// Age is for how long a container of it has run; 0: none runs. Made is how long ago it was created.
	Age, Made time.Duration
}

// HasNewPods is true if one may still be starting, and may have no series yet.
func (w Running) HasNewPods() bool {
	return slices.ContainsFunc(w.Pods, func(p Pod) bool { return max(p.Age, p.Made) < surelyScraped })
}

const batchesAtOnce = 4

// Histories has one for each workload, in their order. It is the one reader of past usage, for "scan" and "tune".
// Each history says what it lacks. The error is the user's: Prometheus holds several clusters, and none was chosen.
//
//	history_batch.go   many workloads in one query
//	history_pods.go    whether the series are of these Pods
//	history_cpu.go     CPU, and history_demand.go its statistic
//	history_memory.go  memory and heaps
//	history_kills.go   OOM kills
//	history_month.go   higher usage before the two weeks
func (m Metrics) Histories(ctx context.Context, all []Running, now time.Time) ([]live.History, error) {
	members := lists.Map(all, newMember)
	batches := batchesOf(members)
	mixed := lists.Each(batches, batchesAtOnce, func(_ int, b batch) error {
		return historyReader{m.Prometheus, now}.read(ctx, b)
	})
	distrustUnchecked(members)
	whyNone := sync.OnceValue(func() string { return historyReader{m.Prometheus, now}.whyNoSeries(ctx) })
	return lists.Map(members, func(w *member) live.History {
		if len(w.Demands)+len(w.Peaks)+len(w.Failed) == 0 && w.Unusable == "" {
			return live.History{Unusable: whyNone()}
		}
		return w.History
	}), cmp.Or(mixed...)
}

// member is a workload whose history is being read.
type member struct {
	Running
	live.History
	// recognised: Prometheus has one of its running Pods. missed: it should have one, and has none.
	recognised, missed bool
	// onlyOwn: other Pods have names like its own, so those that are gone can't be told apart.
	onlyOwn bool
}

func newMember(w Running) *member {
	return &member{Running: w, History: live.History{Failed: map[trial.Resource]string{}, Throttled: map[string]float64{}}}
}

// historyReader reads the two weeks before now.
type historyReader struct {
	prometheus.Config
	now time.Time
}

func (r historyReader) span(step time.Duration) prometheus.Span {
	return prometheus.Span{From: r.now.Add(-lookBack.Truncate(step)), To: r.now, Step: step}
}

// read fails only if the series are those of several clusters.
func (r historyReader) read(ctx context.Context, b batch) error {
	scrape, err := r.recognise(ctx, b)
	b = lists.Filter(b, func(w *member) bool { return w.Unusable == "" })
	r.readCPU(ctx, b, scrape)
	r.readMemory(ctx, b)
	b = lists.Filter(b, func(w *member) bool { return len(w.Demands)+len(w.Failed) > 0 })
	r.readKills(ctx, b)
	r.readHeaps(ctx, b)
	r.readMonth(ctx, b)
	return err
}

// unanswered is like "Prometheus gave no CPU usage: …".
func unanswered(what string, err error) string {
	return fmt.Sprintf("Prometheus gave no %s: %v", what, prometheus.Cause(err))
}
