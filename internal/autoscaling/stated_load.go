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
	// known: the usage was measured. warm: the request follows it.
	known, warm bool
}

// statedUses are from the soak that the requests follow, or else from the last that passed at the values of the result.
func statedUses(result trial.Result, at []trial.Trial, replicas int) (all []statedUse) {
	for _, c := range result.Settings {
		use := statedUse{container: c.Container}
		for _, t := range at {
			if _, cores, known := t.PodUse(c.Container); known && t.Step.Soak() && t.Verdict.Judgement == trial.Pass {
				use.mean, use.p95, use.known = cores*1000, cores*1000, true
			}
		}
		for _, e := range result.Evidence {
			if w := e.Warm; w != nil && e.Container == c.Container {
				use.mean, use.p95, use.known, use.warm = w.Mean*1000, w.P95*1000, true, true
				if w.Rate > 0 {
					use.perHit = use.mean / w.Rate * float64(replicas)
				}
			}
		}
		all = append(all, use)
	}
	return all
}

// atStatedLoad sums the containers that a metric counts. The sum is warm if one of them is, and has no perHit if one has none.
// It is empty if the usage of one is not known.
func (m *Measured) atStatedLoad(by Metric) (sum statedUse) {
	perHit := true
	for _, u := range m.stated {
		if by.counts(u.container) {
			if !u.known {
				return statedUse{}
			}
			sum.mean, sum.p95, sum.perHit, sum.warm = sum.mean+u.mean, sum.p95+u.p95, sum.perHit+u.perHit, sum.warm || u.warm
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

// kept is how many Pods h keeps at the load that pods share in the test, or at production's if that needs more.
// It is 0 if h does not scale on CPU, or the usage is not known. Another metric may keep those that there are.
func (v view) kept(h HPA, p pod, pods int) (n int) {
	others := false
	for _, m := range h.Metrics {
		point, used := p.point(m), v.measured.atStatedLoad(m).mean
		if point > 0 && used > 0 && m.Resource == trial.CPU {
			n = max(n, desired(pods, used, point, h.tolerance()))
		} else {
			others = true
		}
		if live := v.measured.inProduction(m); point > 0 && live > 0 && m.Resource == trial.CPU {
			n = max(n, desired(v.replicas(), live, point, h.tolerance()))
		}
	}
	switch {
	case n == 0:
		return 0
	case others:
		n = max(n, pods)
	}
	return min(max(n, h.Min), h.Max)
}

// KeptPods says how many Pods the autoscaler keeps at the stated load, which pods shared in the test: with today's values, and with the
// derived ones and the changes of Fit. It is nil without an autoscaler on CPU.
func KeptPods(s Snapshot, m *Measured, pods int) *trial.KeptPods {
	v := newView(s, m)
	for _, h := range v.scalers {
		fitted, _ := v.fitHPA(h)
		if after := v.kept(fitted, v.after, pods); after > 0 {
			before := v.kept(h, v.before, pods)
			if before == 0 { // without a request it has no metric, and does not scale
				before = pods
			}
			return &trial.KeptPods{Before: before, After: after}
		}
	}
	return nil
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
	window := warmAfter + time.Duration(rounds-1)*ready + metricsAge
	return min(int(math.Ceil(window.Seconds()/hpaSync.Seconds())*hpaSync.Seconds()), longestWindow)
}

// upWindow is how long h waits before it adds a Pod.
func (h HPA) upWindow() time.Duration {
	if h.Behavior == nil {
		return 0
	}
	return time.Duration(h.Behavior.Up.Window) * time.Second
}
