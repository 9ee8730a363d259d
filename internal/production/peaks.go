package production

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/trial"
)

const inPrometheus = "a Pod in Prometheus"

// killsQuery has the limits at which containers were OOM-killed in an hour. The reason of the last end stays for as
// long as the Pod does, so a restart has to confirm it. The lowest limit is the one before a resize.
const killsQuery = `min_over_time(kube_pod_container_resource_limits{%[1]s,resource="memory"}[70m])` +
	` and on (pod,container)` +
	` max_over_time(kube_pod_container_status_last_terminated_reason{%[1]s,reason="OOMKilled"}[1h]) > 0` +
	` unless on (pod,container) changes(kube_pod_container_status_restarts_total{%[1]s}[65m]) == 0`

// Peaks are the most memory that each container had in the last two weeks, and the limits at which it was OOM-killed. Unlike Usage they
// need no metric of requests, and keep the minutes around restarts, in which the peak that matters most lies.
func (m Metrics) Peaks(ctx context.Context, w Workload, now time.Time) (all []trial.LiveUse, err error) {
	for _, q := range []struct {
		kind  trial.LiveKind
		query string
	}{
		{trial.LiveSampled, "max_over_time(container_memory_working_set_bytes{%s}[1h])"},
		{trial.LivePeak, "max_over_time(container_memory_max_usage_bytes{%s}[1h])"}, // 0 without the kernel's peak
		{trial.LiveKilled, killsQuery},
	} {
		found, err := m.mostByContainer(ctx, fmt.Sprintf(q.query, w.containers()), now, time.Hour)
		if err != nil {
			return nil, err
		}
		for _, use := range found {
			use.Kind = q.kind
			all = append(all, use)
		}
	}
	return all, nil
}

// liveDataStep is the time within which a heap's lowest use counts as its live data.
const liveDataStep = 15 * time.Minute

// Heaps are those of the JVMs that export their pools as Micrometer, OpenTelemetry and Prometheus's client do. The
// live data is the highest of a heap's low points in the last two weeks.
func (m Metrics) Heaps(ctx context.Context, w Workload, now time.Time) (all []live.Heap, err error) {
	data, err := m.mostByContainer(ctx, w.heapQuery("min_over_time", "used"), now, liveDataStep)
	if err != nil || len(data) == 0 {
		return nil, err
	}
	sizes, err := m.mostByContainer(ctx, w.heapQuery("max_over_time", "committed"), now, liveDataStep)
	for _, d := range data {
		for _, size := range sizes {
			if size.Container == d.Container && d.Covers >= liveDataStep {
				all = append(all, live.Heap{
					Container: d.Container, Source: d.Source, Covers: d.Covers, Data: d.Amount, Size: size.Amount,
				})
			}
		}
	}
	return all, err
}

// heapQuery adds up the pools of each JVM. Two jobs may scrape one Pod, so each has a sum of its own.
func (w Workload) heapQuery(overTime, measure string) string {
	sum := func(metric, heap string) string {
		return fmt.Sprintf(`sum by (job,instance,pod,container) (%s(%s{%s,%s="heap"}[%s]))`,
			overTime, metric, w.Pods(), heap, prometheus.Range(liveDataStep))
	}
	return sum("jvm_memory_"+measure+"_bytes", "area") +
		" or " + sum("jvm_memory_"+measure+"_bytes", "jvm_memory_type") +
		" or " + sum("jvm_memory_bytes_"+measure, "area")
}

// mostByContainer has the largest value of the last two weeks, and for how long there were values.
func (m Metrics) mostByContainer(ctx context.Context, query string, now time.Time, step time.Duration) ([]trial.LiveUse, error) {
	span := prometheus.Span{From: now.Add(-lookBack), To: now, Step: step}
	found, err := m.Prometheus.History()(ctx, "max by (container) ("+query+")", span)
	if err != nil {
		return nil, err
	}
	var all []trial.LiveUse
	for _, s := range found {
		use := trial.LiveUse{Limit: trial.Limit{Container: s.Labels["container"], Resource: trial.Memory}}
		use.Source, use.Covers = inPrometheus, -step // the first step may have one sample
		for _, bytes := range s.Values {
			if bytes > 0 && bytes < math.MaxInt64/4 {
				use.Amount, use.Covers = max(use.Amount, int64(bytes)), use.Covers+step
			}
		}
		if use.Amount > 0 {
			all = append(all, use)
		}
	}
	return all, nil
}
