package scan

import (
	"context"
	"maps"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/plimsoll/plimsoll/test/support/past"
)

// series is one of a Pod. value gets the position in the trace, and is called in the order of time.
type series struct {
	name   string
	labels map[string]string
	value  func(step int) float64
}

// seriesOf are those of the kubelet and of kube-state-metrics that plimsoll or KRR read. The kernel keeps no peak, and
// nothing is page cache, so that only the traces decide. Further replicas use a tenth less.
func (w workload) seriesOf(hash string, replica int, scrape time.Duration) []series {
	pod := map[string]string{"namespace": w.namespace, "pod": w.podName(hash, replica)}
	with := func(labels map[string]string, pairs ...string) map[string]string {
		labels = maps.Clone(labels)
		for pair := range slices.Chunk(pairs, 2) {
			labels[pair[0]] = pair[1]
		}
		return labels
	}
	container, share := with(pod, "container", "app"), 1-0.1*float64(min(replica, 1))
	constant := func(value float64) func(int) float64 { return func(int) float64 { return value } }
	counter := func(perSecond func(int) float64) func(int) float64 {
		sum := 0.0
		return func(step int) float64 {
			sum += perSecond(step) * scrape.Seconds()
			return sum
		}
	}
	memory := func(step int) float64 { return math.Round(share * w.bytes[step]) }
	kills := func(step int) float64 {
		if w.killed && step > len(w.bytes)/2 && hash == templateHashes[1] {
			return 1
		}
		return 0
	}
	limit := float64(w.today.MemoryLimit)
	if w.limits != nil {
		week := slices.Index(w.hashes(), hash)
		limit = float64(w.limits[week])
		memory, kills = underLimit(memory, limit, week)
	}
	all := []series{
		{"container_cpu_usage_seconds_total", container, counter(func(i int) float64 { return share * w.cores[i] })},
		{"container_cpu_cfs_periods_total", container, counter(constant(10))},
		{"container_cpu_cfs_throttled_periods_total", container, counter(constant(10 * w.throttled))},
		{"container_memory_working_set_bytes", container, memory},
		{"container_memory_rss", container, memory},
		{"container_memory_max_usage_bytes", container, constant(0)},
		{"kube_pod_container_resource_limits", with(container, "resource", "memory"), constant(limit)},
		{"kube_pod_container_status_restarts_total", container, kills},
		{"kube_pod_owner", with(pod, "owner_kind", "ReplicaSet", "owner_name", w.name+"-"+hash), constant(1)},
		{"kube_pod_status_phase", with(pod, "phase", "Running"), constant(1)},
	}
	if w.killed || kills(len(w.bytes)) > 0 {
		wasKilled := func(step int) float64 { return min(kills(step), 1) }
		labels := with(container, "reason", "OOMKilled")
		all = append(all, series{"kube_pod_container_status_last_terminated_reason", labels, wasKilled})
	}
	if replica == 0 {
		labels := with(map[string]string{"namespace": w.namespace, "replicaset": w.name + "-" + hash},
			"owner_kind", "Deployment", "owner_name", w.name)
		all = append(all, series{"kube_replicaset_owner", labels, constant(1)})
	}
	return all
}

// underLimit is for the Pod of one week. It is killed once in each step in which it wants more than its limit.
func underLimit(wanted func(int) float64, limit float64, week int) (memory, kills func(step int) float64) {
	var above []int
	for step := week * stepsOfAWeek; step < (week+1)*stepsOfAWeek; step++ {
		if wanted(step) > limit {
			above = append(above, step)
		}
	}
	memory = func(step int) float64 { return min(wanted(step), limit) }
	return memory, func(step int) float64 { return float64(sort.SearchInts(above, step+1)) }
}

func (w workload) hashes() []string {
	if w.limits != nil {
		return templateHashes[1:]
	}
	return templateHashes
}

// record sends the history of the workload by remote write, a Pod at a time.
func (w workload) record(ctx context.Context, metrics string, now time.Time, scrape time.Duration) error {
	length := time.Duration(len(w.bytes)) * traceStep
	if err := w.recordOlder(ctx, metrics, now.Add(-length)); err != nil {
		return err
	}
	life := length / time.Duration(len(w.hashes()))
	for i, hash := range w.hashes() {
		for replica := 0; replica < w.replicas && life > 0; replica++ {
			var all []*past.Series
			for _, s := range w.seriesOf(hash, replica, scrape) {
				one := &past.Series{Name: s.name, Labels: s.labels}
				for at := time.Duration(i) * life; at < time.Duration(i+1)*life; at += scrape {
					one.Add(s.value(int(at/traceStep)), now.Add(at-length))
				}
				all = append(all, one)
			}
			if err := past.Write(ctx, metrics, all); err != nil {
				return err
			}
		}
	}
	return nil
}

// recordOlder sends the usage of one Pod that ran until end.
func (w workload) recordOlder(ctx context.Context, metrics string, end time.Time) error {
	if len(w.olderBytes) == 0 {
		return nil
	}
	labels := map[string]string{"namespace": w.namespace, "pod": w.podName(templateHashes[0], 0), "container": "app"}
	cpu := &past.Series{Name: "container_cpu_usage_seconds_total", Labels: labels}
	memory := &past.Series{Name: "container_memory_working_set_bytes", Labels: labels}
	seconds := 0.0
	for step, bytes := range w.olderBytes {
		at := end.Add(time.Duration(step-len(w.olderBytes)) * traceStep)
		seconds += w.olderCores[step] * traceStep.Seconds()
		cpu.Add(seconds, at)
		memory.Add(math.Round(bytes), at)
	}
	return past.Write(ctx, metrics, []*past.Series{cpu, memory})
}
