package production

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	cpuStep = 5 * time.Minute
	// A step is longer by cpuStep for each podsPerStep, which keeps the answer for a large DaemonSet small.
	podsPerStep = 500
	// A run with wholeStepFrom values has lasted through a step. The wider window of cpuQuery adds two after its end.
	wholeStepFrom = 5
	chartStep     = 3 * time.Hour
	// One hour in five shows the share of throttled periods, and comes round to every hour of the day.
	throttlingStep = 5 * time.Hour
)

// cpuQuery has a series for each run of a container, which id and name tell apart. A rate needs two samples, so
// scrapes that may be rare get a wider window where the step has none.
func cpuQuery(step, scrape time.Duration) string {
	over := func(window time.Duration) string {
		return "rate(container_cpu_usage_seconds_total" + ofContainers + "[" + prometheus.Range(window) + "])"
	}
	rate := over(step)
	if scrape == 0 || 2*scrape >= step {
		rate += " or " + over(max(2*scrape, 2*step)+time.Minute)
	}
	return "round(1000 * max by (namespace,pod,container,id,name) (" + rate + "))"
}

// readCPU asks for the same instants whenever it runs, so that two commands get the same statistic.
func (r historyReader) readCPU(ctx context.Context, b batch, scrape time.Duration) {
	span := prometheus.Last(lookBack, r.now, cpuStep*time.Duration(1+b.pods()/podsPerStep))
	for w, a := range r.ask(ctx, b, podQuery{text: cpuQuery(span.Step, scrape), span: span}) {
		if a.err != nil {
			w.Failed[trial.CPU] = unanswered("CPU usage", a.err)
		}
		w.addCPU(a, span)
	}
	const throttled = "rate(container_cpu_cfs_throttled_periods_total" + ofContainers + "[1h])" +
		" / rate(container_cpu_cfs_periods_total" + ofContainers + "[1h])"
	span = prometheus.Last(lookBack, r.now, throttlingStep)
	for w, a := range r.ask(ctx, b, podQuery{text: byContainer(throttled), span: span}) {
		if a.err != nil {
			w.Failed[trial.CPU] = cmp.Or(w.Failed[trial.CPU], unanswered("throttling", a.err))
		}
		for container, pods := range a.by("container") {
			shares := prometheus.Max(pods, span)
			w.Throttled[container] = larger(mean(shares), mean(lastOf(shares, oneDay, span)))
		}
	}
}

func (w *member) addCPU(a answer, span prometheus.Span) {
	for _, pod := range byPod(a.series) {
		w.MeanPods += float64(lists.Known(pod.Values)) / float64(span.Len())
	}
	if w.Autoscaled && len(a.series) > 0 {
		w.Load = live.Load{Step: span.Step, Mean: map[trial.Limit][]float64{}}
		w.Load.Pods = prometheus.Count(byPod(a.series), span)
	}
	var allWarm []prometheus.Series
	for container, runs := range a.by("container") {
		l := trial.Limit{Container: container, Resource: trial.CPU}
		warm, busiest := byPod(withoutStarts(runs, span)), prometheus.Max(runs, span)
		d := cpuDemand(warm, span, w.covered(busiest, span.Step))
		d.Limit, d.Smallest = l, w.smallest(warm, usualShare)
		d.Brief = !slices.ContainsFunc(runs, func(run prometheus.Series) bool { return len(run.Values) >= wholeStepFrom })
		w.Demands, w.Charts = append(w.Demands, d), append(w.Charts, chart(l, busiest, span))
		if allWarm = append(allWarm, warm...); w.Autoscaled {
			w.Load.Mean[l] = prometheus.Mean(warm, span)
		}
	}
	w.addBusyTimes(prometheus.Sum(allWarm, span), span)
}

// byPod joins the series of each Pod.
func byPod(all []prometheus.Series) (pods []prometheus.Series) {
	for _, own := range (answer{series: all}).by("pod") {
		pods = append(pods, prometheus.Highest(own...))
	}
	return pods
}

func (w *member) addBusyTimes(total []float64, span prometheus.Span) {
	var highest float64
	for i, used := range slices.Backward(total) {
		ago := span.To.Sub(span.At(i))
		if used > highest {
			highest, w.Highs = used, append(w.Highs, live.Moment{Millicores: used, Ago: ago})
		}
		if hour := mean(lastOf(total[:i+1], time.Hour, span)); hour > w.BusiestHour.Millicores {
			w.BusiestHour = live.Moment{Millicores: hour, Ago: ago}
		}
	}
}

// chart keeps the highest value within each chartStep.
func chart(l trial.Limit, values []float64, span prometheus.Span) trial.UsageHistory {
	c := trial.UsageHistory{Limit: l, Step: chartStep, End: span.To, Most: make([]*int64, lookBack/chartStep)}
	for i, value := range values {
		most := &c.Most[max(len(c.Most)-1-int(span.To.Sub(span.At(i))/chartStep), 0)]
		if !math.IsNaN(value) && (*most == nil || int64(value) > **most) {
			*most = new(int64(value))
		}
	}
	return c
}
