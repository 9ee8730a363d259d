package autoscaling

import (
	"math"
	"slices"

	"github.com/plimsoll/plimsoll/trial"
)

// FromProposal is for values that no trial has run at. The autoscalers then behave as they did.
func FromProposal(p trial.Proposal) *Measured {
	m := &Measured{Settings: p.Settings(), Replicas: max(p.Replicas, 1), searched: p.Changed()}
	m.live, m.asToday = map[trial.Limit]float64{}, asToday{hpas: true, vpas: true, recorded: p.Autoscalers}
	for _, use := range p.Usage {
		m.live[use.Limit] = float64(use.Amount)
	}
	m.injected, m.injectedRequests = p.Injected, p.InjectedRequests
	return m
}

// ofInjected is what the injected containers that a metric counts request and use. known is false if the usage of one
// is not.
func (m *Measured) ofInjected(by Metric) (request int64, used float64, known bool) {
	if m == nil || by.Type != ResourceMetric {
		return 0, 0, true
	}
	known = true
	for _, container := range m.injected {
		own := m.live[trial.Limit{Container: container, Resource: by.Resource}]
		used, known = used+own, known && own > 0
	}
	return requestOf(m.injectedRequests, by.Resource), used, known
}

// newestFacts are those of production, as the policy knew them when it set the requests.
func newestFacts(trials []trial.Trial) []trial.LiveUse {
	for _, t := range slices.Backward(trials) {
		if len(t.Observation.Live) > 0 {
			return t.Observation.Live
		}
	}
	return nil
}

// liveUsage is what one live Pod uses.
func liveUsage(trials []trial.Trial) map[trial.Limit]float64 {
	usage := map[trial.Limit]float64{}
	for _, use := range newestFacts(trials) {
		if use.Kind == trial.LiveUsage {
			usage[use.Limit] = max(usage[use.Limit], float64(use.Amount))
		}
	}
	return usage
}

// keptRequests are those that the test was not allowed to lower, because it may be far lighter than production.
func keptRequests(result trial.Result) (kept []trial.Limit) {
	isToday := func(f trial.Floor) bool { return f.Source == trial.FromToday }
	for _, e := range result.Evidence {
		floors := e.RequestFloors
		if len(floors) == 1 && floors[0].Source == trial.FromLimit {
			floors = e.Floors
		}
		if slices.ContainsFunc(floors, isToday) {
			kept = append(kept, e.Limit)
		}
	}
	return kept
}

// keeps is true if the metric counts such a request.
func (m *Measured) keeps(by Metric) bool {
	return m != nil && slices.ContainsFunc(m.kept, func(l trial.Limit) bool {
		return l.Resource == by.Resource && by.counts(l.Container)
	})
}

// inProduction is what the containers that a metric counts use in a live Pod, in millicores or bytes. It is 0 unless
// one of them uses more there than in the test: then the requests follow production, and so must the HPA.
func (m *Measured) inProduction(by Metric) float64 {
	if m == nil || !by.onResource() {
		return 0
	}
	total, heavier := 0.0, false
	for _, c := range m.Settings {
		if !by.counts(c.Container) {
			continue
		}
		tested := m.tested(c.Container, by.Resource)
		live := m.live[trial.Limit{Container: c.Container, Resource: by.Resource}]
		total, heavier = total+max(live, tested), heavier || live > tested
	}
	if !heavier {
		return 0
	}
	return total
}

// tested returns what one container of a Pod used in the test, in millicores or bytes, or 0 if that is not known.
func (m *Measured) tested(container string, r trial.Resource) float64 {
	one := Metric{Type: ContainerResourceMetric, Container: container, Resource: r}
	if r == trial.CPU {
		return m.atStatedLoad(one).mean
	}
	used, _ := m.used(one)
	return used
}

// targetForProduction is the lowest at which the HPA adds no Pods to those that production has: a percentage or an
// average value, as m has. It is 0 if production's usage does not count.
//
// The live Pods show that they carry this usage. Nothing shows that for more, so the HPA never acts later than today.
// If the test may not lower a request, it may not make the HPA act earlier either.
func (v view) targetForProduction(h HPA, m Metric) int64 {
	injectedRequest, injectedUse, known := v.measured.ofInjected(m)
	used, today := v.measured.inProduction(m)+injectedUse, v.pointOf(v.before, m)
	switch {
	case today == 0:
	case v.measured.keeps(m) || !known:
		used = today
	default:
		used = min(used, today)
	}
	request, limit, _ := v.after.counted(m)
	least := int64(math.Ceil(used))
	most := reachableAverage(limit, h.tolerance())
	if m.Target == Utilization {
		if request == 0 {
			return 0
		}
		least = int64(math.Ceil(100*used/float64(request+injectedRequest) - 1e-9))
		most = int64(reachableTarget(float64(limit)/float64(request), h.tolerance()))
	}
	if limit > 0 {
		return min(least, most)
	}
	return least
}

// target is its percentage or its average value.
func (m Metric) target() int64 {
	if m.Target == Utilization {
		return int64(m.Utilization)
	}
	return m.Average
}

// withTarget returns m with another percentage or average value.
func (m Metric) withTarget(target int64) Metric {
	if m.Target == Utilization {
		m.Utilization = int(target)
	} else {
		m.Average = target
	}
	return m
}

// atLeast raises the target of m to least.
func (m Metric) atLeast(least int64) Metric { return m.withTarget(max(m.target(), least)) }
