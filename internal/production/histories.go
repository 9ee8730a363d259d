package production

import (
	"context"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// History is what Prometheus has recorded of one workload in the last two weeks.
type History struct {
	// Peaks are as Metrics.Peaks returns them, and Heaps as Metrics.Heaps does.
	Peaks []trial.LiveUse
	Heaps []live.Heap
	// Usage is what the requests have to cover, for each container that was recorded for a day.
	Usage []trial.LiveUse
	// Throttled is the share of its periods, by container.
	Throttled map[string]float64
	Charts    []trial.UsageHistory
}

// Scaled is a workload with the number of its Pods.
type Scaled struct {
	Workload
	Pods int
}

const (
	// One query reads two weeks of batchPods, or a shorter time of more. With a scrape every 15 s these are 8 million
	// samples, of the 50 million that Prometheus allows.
	batchPods = 100
	// batchNames keeps the address of a query below the 8 KiB that proxies allow.
	batchNames    = 950
	batchesAtOnce = 4

	// A CPU request covers the busiest Pod in usualShare of all steps of cpuStep. For the rest, a Pod may exceed it.
	usualShare, cpuStep = 0.95, 5 * time.Minute
	chartStep           = 3 * time.Hour
	// One hour in five shows the share of throttled periods, and comes round to every hour of the day.
	throttlingStep = 5 * time.Hour
)

// Histories has one for each workload, in their order. It asks for many workloads in one query, and lets the server
// reduce their Pods to one series. It stops at the first error, and returns what it has read until then.
func (m Metrics) Histories(ctx context.Context, all []Scaled, now time.Time) ([]History, error) {
	histories := make([]History, len(all))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(batchesAtOnce)
	for _, b := range batchesOf(all) {
		group.Go(func() error {
			read, err := b.read(ctx, m, now)
			for name, history := range read {
				for _, i := range b.members[name] {
					histories[i] = *history
				}
			}
			return err
		})
	}
	return histories, group.Wait()
}

// podPrefix is how the names of a workload's Pods begin.
type podPrefix struct{ namespace, prefix string }

// batch is the workloads of one query. The names of their Pods all end in the same pattern.
type batch struct {
	suffix string
	// members are positions among all workloads. Two share a prefix if their long names were cut.
	members     map[podPrefix][]int
	pods, names int
}

func batchesOf(all []Scaled) (batches []*batch) {
	open := map[string]*batch{}
	for i, w := range all {
		prefix, suffix := w.podName()
		pods, length := max(w.Pods, 1), len(prefix)+len(w.Namespace)
		b := open[suffix]
		if b == nil || b.pods+pods > batchPods || b.names+length > batchNames {
			b = &batch{suffix: suffix, members: map[podPrefix][]int{}}
			open[suffix], batches = b, append(batches, b)
		}
		name := podPrefix{w.Namespace, prefix}
		b.members[name] = append(b.members[name], i)
		b.pods, b.names = b.pods+pods, b.names+length
	}
	return batches
}

// podsOf are the matchers for the Pods of these members. The first group of pattern is their prefix.
func (b *batch) podsOf(names []podPrefix) (matchers, pattern string) {
	var inNamespaces, prefixes []string
	for _, name := range names {
		inNamespaces = lists.AppendNew(inNamespaces, regexp.QuoteMeta(name.namespace))
		prefixes = lists.AppendNew(prefixes, regexp.QuoteMeta(name.prefix))
	}
	slices.Sort(inNamespaces)
	slices.Sort(prefixes)
	pattern = "(" + strings.Join(prefixes, "|") + ")" + b.suffix
	matchers = prometheus.Matches("namespace", strings.Join(inNamespaces, "|")) + "," + prometheus.Matches("pod", pattern)
	return matchers, pattern
}

// batchReader fills the histories of a batch. After an error it asks no more.
type batchReader struct {
	history    prometheus.History
	podPattern string
	now        time.Time
	read       map[podPrefix]*History
	err        error
}

// read returns nothing with an error: a history without its kills would mislead.
func (b *batch) read(ctx context.Context, m Metrics, now time.Time) (map[podPrefix]*History, error) {
	pods, podPattern := b.podsOf(slices.Collect(maps.Keys(b.members)))
	containers := pods + onlyContainers
	r := batchReader{podPattern: podPattern, now: now, read: map[podPrefix]*History{}}
	r.history = m.Prometheus.HistoryInPieces((lookBack + time.Hour) / time.Duration(1+(b.pods-1)/batchPods))
	for name := range b.members {
		r.read[name] = &History{Throttled: map[string]float64{}}
	}
	r.err = m.Prometheus.OneCluster(ctx, "container_memory_working_set_bytes{"+containers+"}",
		prometheus.Instant(now), prometheus.PlaceLabels())
	for _, q := range memoryQueries() {
		if q.kind != trial.LiveKilled {
			r.readMemory(ctx, q, containers)
		} else if names := r.killed(ctx, containers); len(names) > 0 {
			killedPods, _ := b.podsOf(names)
			r.readMemory(ctx, q, killedPods+onlyContainers)
		}
	}
	r.readCPU(ctx, containers)
	r.readHeaps(ctx, pods)
	if r.err != nil {
		return nil, r.err
	}
	return r.read, nil
}

// each calls take with the largest value of a query among the Pods, for each container of the batch.
func (r *batchReader) each(ctx context.Context, query string, step time.Duration,
	take func(*History, prometheus.Series),
) {
	if r.err != nil {
		return
	}
	query = fmt.Sprintf(`max by (namespace,pod_prefix,container) (label_replace(%s,"pod_prefix","$1","pod",%q))`,
		query, r.podPattern)
	var all []prometheus.Series
	all, r.err = r.history(ctx, query, prometheus.Span{From: r.now.Add(-lookBack), To: r.now, Step: step})
	for _, s := range all {
		if h := r.read[prefixOf(s)]; h != nil {
			take(h, s)
		}
	}
}

// killed are the members that were ever OOM-killed. Few have such a series, so this spares the server the limits and
// the restarts of all others.
func (r *batchReader) killed(ctx context.Context, containers string) (names []podPrefix) {
	const query = `max_over_time(kube_pod_container_status_last_terminated_reason{%s,reason="OOMKilled"}[1h]) > 0`
	r.each(ctx, fmt.Sprintf(query, containers), time.Hour, func(_ *History, s prometheus.Series) {
		names = append(names, prefixOf(s))
	})
	return names
}

func prefixOf(s prometheus.Series) podPrefix {
	return podPrefix{s.Labels["namespace"], s.Labels["pod_prefix"]}
}

func (r *batchReader) readMemory(ctx context.Context, q memoryQuery, containers string) {
	r.each(ctx, fmt.Sprintf(q.query, containers), time.Hour, func(h *History, s prometheus.Series) {
		readings := q.readings(s)
		h.Peaks = append(h.Peaks, readings...)
		if q.kind == trial.LiveSampled && len(readings) > 0 {
			h.addUsage(readings[0], "the peak")
			h.Charts = append(h.Charts, r.chart(readings[0].Limit, s, time.Hour))
		}
	})
}

func (r *batchReader) readCPU(ctx context.Context, containers string) {
	query := fmt.Sprintf("1000 * rate(container_cpu_usage_seconds_total{%s}[%s])",
		containers, prometheus.Range(cpuStep))
	r.each(ctx, "ceil("+query+")", cpuStep, func(h *History, s prometheus.Series) {
		known := slices.DeleteFunc(slices.Clone(s.Values), math.IsNaN)
		use := trial.LiveUse{Limit: trial.Limit{Container: s.Labels["container"], Resource: trial.CPU}}
		use.Amount, use.Covers = max(int64(quantile(known, usualShare)), 1), time.Duration(len(known))*cpuStep
		h.addUsage(use, "the p95")
		h.Charts = append(h.Charts, r.chart(use.Limit, s, cpuStep))
	})
	const throttled = "rate(container_cpu_cfs_throttled_periods_total{%[1]s}[1h])" +
		" / rate(container_cpu_cfs_periods_total{%[1]s}[1h])"
	r.each(ctx, fmt.Sprintf(throttled, containers), throttlingStep, func(h *History, s prometheus.Series) {
		if share := mean(s.Values); !math.IsNaN(share) { // an idle container has no periods to divide by
			h.Throttled[s.Labels["container"]] = share
		}
	})
}

func (r *batchReader) readHeaps(ctx context.Context, pods string) {
	data := map[*History][]trial.LiveUse{}
	r.each(ctx, heapQuery(pods, "used", withoutEden), time.Hour, func(h *History, s prometheus.Series) {
		data[h] = append(data[h], mostOfHours(s))
	})
	if len(data) == 0 {
		return
	}
	r.each(ctx, heapQuery(pods, "committed", ""), time.Hour, func(h *History, s prometheus.Series) {
		h.Heaps = append(h.Heaps, heapsOf(data[h], []trial.LiveUse{mostOfHours(s)})...)
	})
}

// addUsage ignores less than a day. figure is like "the p95".
func (h *History) addUsage(use trial.LiveUse, figure string) {
	if use.Covers < policy.EnoughPast {
		return
	}
	days := int(use.Covers.Round(24*time.Hour) / (24 * time.Hour))
	use.Kind, use.Source = trial.LiveUsage, fmt.Sprintf("at %s of %s, a Pod", figure, units.Count(days, "day"))
	h.Usage = append(h.Usage, use)
}

// chart keeps the highest value within each chartStep of a series that has one for each step.
func (r *batchReader) chart(l trial.Limit, s prometheus.Series, step time.Duration) trial.UsageHistory {
	chart := trial.UsageHistory{Limit: l, Step: chartStep, End: r.now, Most: make([]*int64, lookBack/chartStep)}
	for i, value := range s.Values {
		most := &chart.Most[max(s.First+i-1, 0)/int(chartStep/step)] // a value is of the step before its instant
		if !math.IsNaN(value) && (*most == nil || int64(value) > **most) {
			*most = new(int64(value))
		}
	}
	return chart
}
