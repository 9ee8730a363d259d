package autoscaling

import (
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// statedUse is the CPU of one container of one Pod at the stated load, in millicores.
type statedUse struct {
	container string
	mean, p95 float64
	// perHit is the mean over the rate of one Pod; 0: not known.
	perHit float64
	// known is true if the usage was measured.
	known bool
}

// statedUses are from the soak that the requests follow, or else from the last that passed at the values of the result.
func statedUses(result trial.Result, at []trial.Trial, replicas int) (all []statedUse) {
	for _, c := range result.Settings {
		use := statedUse{container: c.Container}
		for _, t := range at {
			if _, cores, known := t.PodUse(c.Container); known && t.Step.Soak() && t.Verdict.Judgement == trial.Pass {
				use.mean, use.p95, use.known = cores*1000, cores*1000, true
				if load := t.Observation.Load; load != nil && load.Throughput > 0 {
					use.perHit = use.mean / load.Throughput * float64(replicas)
				}
			}
		}
		for _, e := range result.Evidence {
			if w := e.Warm; w != nil && e.Container == c.Container {
				use.mean, use.p95, use.known = w.Mean*1000, w.P95*1000, true
				if w.Rate > 0 {
					use.perHit = use.mean / w.Rate * float64(replicas)
				}
			}
		}
		all = append(all, use)
	}
	return all
}

// atStatedLoad sums the containers that a metric counts. The sum has no perHit if one container has none.
// It is empty if the usage of one is not known.
func (m *Measured) atStatedLoad(by Metric) (sum statedUse) {
	perHit := true
	for _, u := range m.stated {
		if by.counts(u.container) {
			if !u.known {
				return statedUse{}
			}
			sum.mean, sum.p95, sum.perHit = sum.mean+u.mean, sum.p95+u.p95, sum.perHit+u.perHit
			perHit = perHit && u.perHit > 0
		}
	}
	if !perHit {
		sum.perHit = 0
	}
	return sum
}

// point is the usage of a Pod at which a metric is on target, in millicores or bytes; 0: it has none.
func (p pod) point(m Metric) float64 {
	request, _, missing := p.counted(m)
	switch {
	case !m.onResource():
	case m.Target == AverageValue:
		return float64(m.Average)
	case m.Target == Utilization && len(missing) == 0:
		return float64(m.Utilization) / 100 * float64(request)
	}
	return 0
}

// longestWindow is the most that the API server takes, in seconds.
const longestWindow = 3600

// coldWindow is the stabilization window, in seconds, that h needs so that the cold Pods of a rollout do not make it add more; 0: none.
// The HPA follows the lowest of its proposals within the window. Before a Pod is Ready, it ignores its CPU.
//
// Worked: warm after 120 s, Ready after 10 s, 4 Pods replaced one by one → 120 + 3 × 10 + 35 for the metric, rounded up: 195.
func (v view) coldWindow(h HPA) int {
	var warmAfter, ready time.Duration
	for _, m := range h.Metrics {
		if m.Resource != trial.CPU {
			continue
		}
		used := v.measured.atStatedLoad(m)
		cold := slices.DeleteFunc(slices.Clone(v.measured.cold), func(c trial.ColdUse) bool { return !m.counts(c.Container) || c.WarmAfter == 0 })
		for _, c := range cold {
			used.p95 += c.Warming*1000 - v.measured.atStatedLoad(Metric{Type: ContainerResourceMetric, Container: c.Container}).p95
		}
		if point := v.after.point(m); point > 0 && used.p95 > point*(1+h.tolerance()) {
			for _, c := range cold {
				warmAfter, ready = max(warmAfter, c.WarmAfter), max(ready, c.Ready)
			}
		}
	}
	if warmAfter == 0 {
		return 0
	}
	pods := max(h.Current, h.Min, 1)
	rounds := math.Ceil(float64(pods) / float64(max(v.Workload.MaxSurge.Of(pods), 1)))
	window := warmAfter + time.Duration(rounds-1)*ready + DefaultMetricDelay
	return min(int(math.Ceil(window.Seconds()/DefaultSync.Seconds())*DefaultSync.Seconds()), longestWindow)
}

// mayWait reports whether h may get that stabilization window. A lower request has to make cold Pods drive h more than
// today, and a Pod has to have passed the load that it gets while h waits.
func (v view) mayWait(h HPA, window time.Duration) bool {
	peak, m := v.decidingPeak(h)
	before, _, _ := v.before.counted(m)
	after, _, _ := v.after.counted(m)
	if peak.Target == 0 || after >= before {
		return false
	}
	plan := peak.Plan()
	peak.Window = window
	actsEarlier := plan.TargetCPU+1 < v.pointOf(v.before, m)
	return actsEarlier && peak.mostDuringRise(plan.AddsAt, plan.Min) <= plan.Passed*(1+1e-9)
}

// upWindow is how long h waits before it adds a Pod.
func (h HPA) upWindow() time.Duration {
	if h.Behavior == nil {
		return 0
	}
	return time.Duration(h.Behavior.Up.Window) * time.Second
}
