package production

import (
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// docs/internals/scan.md says what these bring.
const (
	// A CPU request covers the busiest replica in usualShare of all steps. For the rest, a Pod may exceed it.
	usualShare = 0.95
	// startTime is left out of each run. The first step may have begun before the run did.
	startTime = 15 * time.Minute
	// A rise within the lastHours is too short for the p95 of a day.
	lastHours = 2 * time.Hour
	// What lasts for dailyWork on most days counts if it is idleBy times the p95.
	dailyWork, idleBy = 40 * time.Minute, 4
	// A workload that has run leastRuns times has been watched in between too.
	leastRuns = 3
	oneDay    = 24 * time.Hour
)

// cpuDemand takes the p95 of each replica, so Pods that burst in turn don't add up to one that is always busy.
func cpuDemand(warm []prometheus.Series, span prometheus.Span, covers time.Duration) live.Demand {
	var usual, lately float64
	idlest := prometheus.Min(warm, span)
	for _, replica := range replicasOf(warm) {
		used := slices.Clone(idlest) // it stands in while this replica does not run
		for i := range used {
			if own := replica.At(i); !math.IsNaN(own) {
				used[i] = own
			}
		}
		usual = max(usual, quantile(used, usualShare))
		lately = max(lately, quantile(lastOf(used, oneDay, span), usualShare))
	}
	var d live.Demand
	d.Kind, d.Covers, d.Source = trial.LiveUsage, covers, "at the p95 of "+lengthText(covers)+", a Pod"
	if lately > policy.Noise*usual { // two weeks would hide a rise for 17 hours
		usual, d.Source = lately, "at the p95 of the last day, a Pod"
	}
	d.Amount = max(int64(usual), 1)
	if covers < oneDay {
		return d
	}
	ofAll := prometheus.Mean(warm, span)
	d.Carried, d.Busy = max(int64(quantile(ofAll, 1)), 1), busyBeyond(usual, ofAll, span)
	if earlier := quantile(prometheus.Max(warm, span)[:span.Len()-int(lastHours/span.Step)], 1); earlier >= 0 {
		d.Earlier = max(int64(earlier), 1)
	}
	return d
}

// busyBeyond finds what a p95 hides: the daily work of an otherwise idle worker, and a rise that has just begun.
func busyBeyond(usual float64, ofAll []float64, span prometheus.Span) (busy trial.LiveUse) {
	var days []float64
	for day := range slices.Chunk(ofAll[1:], int(oneDay/span.Step)) {
		if time.Duration(lists.Known(day))*span.Step > oneDay/2 {
			days = append(days, slices.Sorted(slices.Values(day))[len(day)-max(int(dailyWork/span.Step), 1)])
		}
	}
	if daily := quantile(days, 0.5); daily > idleBy*usual {
		busy.Amount, busy.Source = int64(daily), "in its daily busy time, a Pod"
	}
	if now := slices.Min(lastOf(ofAll, startTime, span)); now > max(policy.Noise*usual, float64(busy.Amount)) {
		busy.Amount, busy.Source = int64(now), "for the last 15 minutes, a Pod"
	}
	return busy
}

// replicasOf lets each Pod take the place of one that has ended. Otherwise a Pod that lived only through a peak
// would have that peak as its p95.
func replicasOf(pods []prometheus.Series) []prometheus.Series {
	var places [][]prometheus.Series
	byStart := func(a, b prometheus.Series) int { return a.First - b.First }
	for _, pod := range slices.SortedStableFunc(slices.Values(pods), byStart) {
		at := slices.IndexFunc(places, func(p []prometheus.Series) bool { return p[len(p)-1].End() <= pod.First })
		if at < 0 {
			at, places = len(places), append(places, nil)
		}
		places[at] = append(places[at], pod)
	}
	return lists.Map(places, func(p []prometheus.Series) prometheus.Series { return prometheus.Highest(p...) })
}

// withoutStarts keeps the runs whole if they are so short that their starts are half of the work or more.
func withoutStarts(runs []prometheus.Series, span prometheus.Span) (warm []prometheus.Series) {
	steps := max(int(startTime/span.Step), 1)
	for _, run := range runs {
		if len(run.Values) > steps {
			run.First, run.Values = run.First+steps, run.Values[steps:]
			warm = append(warm, run)
		}
	}
	if 2*lists.Known(prometheus.Max(warm, span)) <= lists.Known(prometheus.Max(runs, span)) {
		return runs
	}
	return warm
}

// smallest is what the smaller Pods of a DaemonSet use at that quantile; 0 if all are alike. Young Pods don't count.
func (w *member) smallest(pods []prometheus.Series, share float64) int64 {
	if w.Kind != "DaemonSet" {
		return 0
	}
	usualLife := quantile(lists.Map(pods, func(s prometheus.Series) float64 { return float64(len(s.Values)) }), 0.5)
	var used []float64
	for _, pod := range pods {
		if 4*float64(len(pod.Values)) >= usualLife {
			used = append(used, max(quantile(pod.Values, share), 1))
		}
	}
	slices.Sort(used)
	if at := slices.IndexFunc(used, func(u float64) bool { return u > policy.ClearlyMore*used[0] }); at > 0 {
		return int64(used[at-1])
	}
	return 0
}

// covered is for how long a workload was watched. For a worker that comes and goes, that is since its first run.
// Beside an old Pod, gaps are those of Prometheus.
func (w *member) covered(values []float64, step time.Duration) time.Duration {
	var starts []int
	for i, value := range values {
		if !math.IsNaN(value) && (i == 0 || math.IsNaN(values[i-1])) {
			starts = append(starts, i)
		}
	}
	stays := slices.ContainsFunc(w.Pods, func(p Pod) bool { return p.Age >= oneDay })
	if !stays && len(starts) >= leastRuns && time.Duration(starts[len(starts)-1]-starts[0])*step >= oneDay {
		return time.Duration(len(values)-1-starts[0]) * step
	}
	return time.Duration(max(lists.Known(values)-1, 0)) * step // the first step may have one sample
}

func lastOf(values []float64, length time.Duration, span prometheus.Span) []float64 {
	return values[max(len(values)-max(int(length/span.Step), 1), 0):]
}

// lengthText is like "5 hours" or "14 days".
func lengthText(d time.Duration) string {
	if d < oneDay {
		return units.Count(max(int(d.Hours()), 1), "hour")
	}
	return units.Count(int(d.Round(oneDay)/oneDay), "day")
}
