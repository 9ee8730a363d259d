package production

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/trial"
)

const inPrometheus = "a Pod in Prometheus"

// askHours has the highest value of a metric in each hour.
func (r historyReader) askHours(ctx context.Context, b batch, metric string) map[*member]answer {
	labels := strings.Join(append(podLabels(), prometheus.PlaceLabels()...), ",")
	query := "max by (" + labels + ") (max_over_time(" + metric + ofContainers + "[1h]))"
	return r.ask(ctx, b, podQuery{text: query, span: r.span(time.Hour)})
}

// readMemory keeps the minutes around restarts, in which the peak that matters most lies. It needs only the working
// set. All common monitoring stacks keep RSS too, and some the kernel's peak.
func (r historyReader) readMemory(ctx context.Context, b batch) {
	hours := r.span(time.Hour)
	sets := r.askHours(ctx, b, workingSet)
	seen := lists.Filter(b, func(w *member) bool { return len(sets[w].series) > 0 })
	peaks, rss := r.askHours(ctx, seen, "container_memory_max_usage_bytes"), r.askHours(ctx, seen, "container_memory_rss")
	withoutRSS := lists.Filter(seen, func(w *member) bool { return len(rss[w].series) == 0 })
	caches := r.askHours(ctx, withoutRSS, "container_memory_cache")
	for _, w := range b {
		if err := r.oneClusterEver(sets[w].series); err != nil {
			w.History = live.History{Unusable: fault.Message(err)}
			continue
		}
		if err := sets[w].err; err != nil {
			w.Failed[trial.Memory] = unanswered("memory usage", err)
		}
		if err := cmp.Or(peaks[w].err, rss[w].err); err != nil {
			w.Blind = unanswered("RSS or kernel's peak", err)
		}
		own := besideCache(sets[w], caches[w])
		for container, pods := range rss[w].by("container") { // it lacks shared memory
			values := prometheus.Max(pods, hours)
			most := w.mostOfHours(container, trial.LiveUnreclaimable, values)
			own[container], w.Peaks = most.Amount, append(w.Peaks, laterHighs(most, values)...)
		}
		for container, pods := range sets[w].by("container") {
			w.addWorkingSet(container, pods, own[container], hours)
		}
		for container, pods := range peaks[w].by("container") { // 0 without the kernel's peak
			if peak := w.mostOfHours(container, trial.LivePeak, prometheus.Max(pods, hours)); peak.Amount > 0 {
				w.Peaks = append(w.Peaks, peak)
			}
		}
	}
}

// besideCache is the most of a working set that its page cache does not explain, by container.
func besideCache(sets, caches answer) map[string]int64 {
	most, byPod := map[string]int64{}, maps.Collect(caches.by("pod"))
	for _, set := range sets.series {
		container := set.Labels["container"]
		same := func(s prometheus.Series) bool { return s.Labels["container"] == container }
		cache, _ := lists.Find(byPod[set.Labels["pod"]], same)
		for i := set.First; i < set.End(); i++ {
			if rest := set.At(i) - cache.At(i); isBytes(rest) {
				most[container] = max(most[container], int64(rest))
			}
		}
	}
	return most
}

func (w *member) addWorkingSet(container string, pods []prometheus.Series, own int64, hours prometheus.Span) {
	busiest := prometheus.Max(pods, hours)
	peak := w.mostOfHours(container, trial.LiveSampled, busiest)
	if peak.Amount == 0 {
		return
	}
	d := live.Demand{LiveUse: peak, Own: own, Smallest: w.smallest(pods, 1)}
	d.Kind, d.Source = trial.LiveUsage, "at its peak in "+lengthText(d.Covers)+", a Pod"
	if d.Ago >= 2*oneDay {
		d.Source = "at its peak " + units.Ago(d.Ago) + ", a Pod"
	}
	w.Peaks, w.Demands = append(w.Peaks, peak), append(w.Demands, d)
	w.Charts = append(w.Charts, chart(peak.Limit, busiest, hours))
	means := prometheus.Mean(pods, hours)
	for i := range w.Load.Pods {
		hoursAgo := int(time.Duration(len(w.Load.Pods)-1-i) * w.Load.Step / time.Hour)
		w.Load.Mean[d.Limit] = append(w.Load.Mean[d.Limit], means[len(means)-1-hoursAgo])
	}
}

// laterHighs has the largest value, and the largest after each of them: the first may be from before a limit was
// lowered.
func laterHighs(high trial.LiveUse, hours []float64) (all []trial.LiveUse) {
	high.Amount = 0
	for i, bytes := range slices.Backward(hours) {
		if isBytes(bytes) && int64(bytes) > high.Amount {
			high.Amount, high.Ago = int64(bytes), time.Duration(len(hours)-1-i)*time.Hour
			all = append(all, high)
		}
	}
	slices.Reverse(all)
	return all
}

// readHeaps is for the JVMs that export their pools as Micrometer, OpenTelemetry and Prometheus's client do. The live
// data is the most that the pools beside eden held.
func (r historyReader) readHeaps(ctx context.Context, b batch) {
	hours := r.span(time.Hour)
	ask := func(b batch, measure, pools string) map[*member][]trial.LiveUse {
		most := map[*member][]trial.LiveUse{}
		for w, a := range r.ask(ctx, b, podQuery{text: byContainer(heapQuery("%[1]s", measure, pools)), span: hours}) {
			if a.err != nil {
				w.Blind = cmp.Or(w.Blind, unanswered("JVM heaps", a.err))
			}
			for container, pods := range a.by("container") {
				most[w] = append(most[w], w.mostOfHours(container, trial.LiveHeapData, prometheus.Max(pods, hours)))
			}
		}
		return most
	}
	data := ask(b, "used", withoutEden)
	for w, sizes := range ask(lists.Filter(b, func(w *member) bool { return len(data[w]) > 0 }), "committed", "") {
		w.Heaps = heapsOf(data[w], sizes)
	}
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

// mostOfHours is the largest of the bytes of each hour, when it was last reached, and for how long there are some.
func (w *member) mostOfHours(container string, kind trial.LiveKind, hours []float64) trial.LiveUse {
	use := trial.LiveUse{Limit: memoryOf(container), Kind: kind, Source: inPrometheus}
	hours = slices.Clone(hours)
	for i, bytes := range hours {
		if !isBytes(bytes) {
			hours[i] = math.NaN()
		} else if int64(bytes) >= use.Amount {
			use.Amount, use.Ago = int64(bytes), time.Duration(len(hours)-1-i)*time.Hour
		}
	}
	use.Covers = w.covered(hours, time.Hour)
	return use
}

// isBytes is false for what stands for "not known" or "no limit".
func isBytes(value float64) bool { return value > 0 && value < math.MaxInt64/4 }

func memoryOf(container string) trial.Limit {
	return trial.Limit{Container: container, Resource: trial.Memory}
}
