package production

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/trial"
)

const inPrometheus = "a Pod in Prometheus"

// killsQuery has the limits at which containers were OOM-killed in an hour. The reason of the last end stays for as
// long as the Pod does, so a restart has to confirm it. The lowest limit is the one before a resize.
const killsQuery = `min_over_time(kube_pod_container_resource_limits{%[1]s,resource="memory"}[70m])` +
	` and on (namespace,pod,container)` +
	` max_over_time(kube_pod_container_status_last_terminated_reason{%[1]s,reason="OOMKilled"}[1h]) > 0` +
	` unless on (namespace,pod,container) changes(kube_pod_container_status_restarts_total{%[1]s}[65m]) == 0`

// memoryQuery has %s for the matchers of the containers, and a value for each hour.
type memoryQuery struct {
	kind  trial.LiveKind
	query string
}

func memoryQueries() []memoryQuery {
	return []memoryQuery{
		{trial.LiveSampled, "max_over_time(container_memory_working_set_bytes{%s}[1h])"},
		{trial.LivePeak, "max_over_time(container_memory_max_usage_bytes{%s}[1h])"}, // 0 without the kernel's peak
		{trial.LiveKilled, killsQuery},
		{trial.LiveUnreclaimable, "max_over_time(container_memory_rss{%s}[1h])"}, // it lacks shared memory
		{live.WithoutCache, "max_over_time(container_memory_rss{%[1]s}[1h])" +
			" + max_over_time(container_memory_mapped_file{%[1]s}[1h])"},
	}
}

// readings has the largest value first, and is empty without one. Memory that can't be reclaimed also gets the largest
// value after each of them, because the first may be from before its limit was lowered.
func (q memoryQuery) readings(s prometheus.Series) (all []trial.LiveUse) {
	most := mostOfHours(s)
	most.Kind = q.kind
	if most.Amount == 0 {
		return nil
	}
	if q.kind != trial.LiveUnreclaimable {
		return []trial.LiveUse{most}
	}
	high := most
	high.Amount = 0
	for _, bytes := range slices.Backward(s.Values) {
		if bytes >= float64(high.Amount+1) && bytes <= float64(most.Amount) {
			high.Amount = int64(bytes)
			all = append(all, high)
		}
	}
	slices.Reverse(all)
	return all
}

// Peaks are the most memory that each container had in the last two weeks, and the limits at which it was OOM-killed.
// Unlike Usage they need no metric of requests, and keep the minutes around restarts, in which the peak that matters
// most lies.
func (m Metrics) Peaks(ctx context.Context, w Workload, now time.Time) (all []trial.LiveUse, err error) {
	for _, q := range memoryQueries() {
		found, err := m.hoursByContainer(ctx, fmt.Sprintf(q.query, w.containers()), now)
		if err != nil {
			return nil, err
		}
		for _, s := range found {
			all = append(all, q.readings(s)...)
		}
	}
	return all, nil
}

// Heaps are those of the JVMs that export their pools as Micrometer, OpenTelemetry and Prometheus's client do. The
// live data is the most that the pools beside eden held in the last two weeks.
func (m Metrics) Heaps(ctx context.Context, w Workload, now time.Time) (all []live.Heap, err error) {
	data, err := m.mostByContainer(ctx, heapQuery(w.Pods(), "used", withoutEden), now)
	if err != nil || len(data) == 0 {
		return nil, err
	}
	sizes, err := m.mostByContainer(ctx, heapQuery(w.Pods(), "committed", ""), now)
	return heapsOf(data, sizes), err
}

const withoutEden = `,id!~".*Eden.*",pool!~".*Eden.*",jvm_memory_pool_name!~".*Eden.*"`

// heapsOf pairs the live data and the size of each container's heap.
func heapsOf(data, sizes []trial.LiveUse) (all []live.Heap) {
	for _, d := range data {
		for _, size := range sizes {
			if size.Container == d.Container && d.Amount > 0 && size.Amount > 0 {
				all = append(all, live.Heap{
					Container: d.Container, Source: d.Source, Covers: d.Covers, Recorded: true,
					Data: d.Amount, Size: size.Amount,
				})
			}
		}
	}
	return all
}

// heapQuery adds up the pools of each JVM before it takes the hour's largest value, because G1 moves memory between
// them. Two jobs may scrape one Pod, so each has a sum of its own. The first metric that a JVM has counts.
func heapQuery(pods, measure, pools string) string {
	// Prometheus's client gives its pools no area, so their names have to tell.
	const ofHeap = `pool=~".*(Eden|Survivor|Old|Tenured|ZHeap|Young|Shenandoah).*"`
	var sums []string
	for _, series := range [][2]string{
		{"jvm_memory_pool_" + measure + "_bytes", ofHeap},
		{"jvm_memory_pool_bytes_" + measure, ofHeap},
		{"jvm_memory_" + measure + "_bytes", `area="heap"`},
		{"jvm_memory_" + measure + "_bytes", `jvm_memory_type="heap"`},
	} {
		sums = append(sums, fmt.Sprintf("sum by (job,instance,namespace,pod,container) (%s{%s,%s%s})",
			series[0], pods, series[1], pools))
	}
	return "max_over_time((" + strings.Join(sums, " or ") + ")[1h:1m])"
}

// mostByContainer has the largest value of the last two weeks, and for how long there were values.
func (m Metrics) mostByContainer(ctx context.Context, query string, now time.Time) ([]trial.LiveUse, error) {
	found, err := m.hoursByContainer(ctx, query, now)
	if err != nil {
		return nil, err
	}
	var all []trial.LiveUse
	for _, s := range found {
		if use := mostOfHours(s); use.Amount > 0 {
			all = append(all, use)
		}
	}
	return all, nil
}

func (m Metrics) hoursByContainer(ctx context.Context, query string, now time.Time) ([]prometheus.Series, error) {
	span := prometheus.Span{From: now.Add(-lookBack), To: now, Step: time.Hour}
	return m.Prometheus.History()(ctx, "max by (container) ("+query+")", span)
}

// mostOfHours is the largest of the bytes that a series has for each hour, and for how long it has some.
func mostOfHours(s prometheus.Series) trial.LiveUse {
	use := trial.LiveUse{Limit: trial.Limit{Container: s.Labels["container"], Resource: trial.Memory}}
	use.Source, use.Covers = inPrometheus, -time.Hour // the first hour may have one sample
	for _, bytes := range s.Values {
		if bytes > 0 && bytes < math.MaxInt64/4 {
			use.Amount, use.Covers = max(use.Amount, int64(bytes)), use.Covers+time.Hour
		}
	}
	return use
}
