package autoscaling

import (
	"cmp"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// CoexistencePlan is the trial beside autoscalers: one ramp, then one hold at constant load.
type CoexistencePlan struct {
	LeastRate, HoldRate float64 // the ramp's begin and end, in hits per second over all replicas
	Ramp, Hold          time.Duration
	Derived             trial.Settings
	Round               time.Duration // how often the VPA acts; 0: none changes Pods
	Scaler              *Scaler       // nil: no HPA
	// StartReplicas is the number of replicas for the least load, StartWait how long to wait for them: an HPA remembers earlier trials.
	StartReplicas int
	StartWait     time.Duration
}

// CoexistenceOptions are the user's; 0 leaves Ramp or Hold to the plan.
type CoexistenceOptions struct {
	Ramp, Hold time.Duration
	Round      time.Duration // how often the VPA acts, above 0
	Hits       string        // the name of hits per second in the custom-metrics API
}

const (
	unknownStart = time.Minute      // if no start was measured: longer than most
	fixedRamp    = 15 * time.Second // if nothing scales
	longestRamp  = 10 * time.Minute
	shortestHold = time.Minute
)

// Autoscaled is true if anything scales the workload or changes its Pods.
func Autoscaled(s Snapshot) bool {
	return len(s.HPAs)+len(s.ScaledObjects) > 0 || slices.ContainsFunc(s.VPAs, VPA.active)
}

// PlanCoexistence raises the load from the least planned rate, a quarter of the peak at most, to the peak.
//
//	ramp = lead · max(1, fewest replicas for the peak − minReplicas)   time for each needed Pod to start
//	hold = max(1 min, 2 · (lead + sync), 3 · round)
//
// Worked: a start of 10 s (lead 60 s), 1 Pod more, rounds of 1 min → a ramp of 60 s, a hold of 180 s.
func PlanCoexistence(s Snapshot, m Measured, o CoexistenceOptions) CoexistencePlan {
	p := CoexistencePlan{HoldRate: m.Loads.Peak, LeastRate: min(m.Loads.Minimum, m.Loads.Peak/4), Scaler: scalerOf(s, &m, o.Hits)}
	for _, c := range m.Settings {
		c.Resources = admitted(c.Resources, s.LimitRanges)
		p.Derived = append(p.Derived, c)
	}
	if slices.ContainsFunc(s.VPAs, VPA.active) {
		p.Round = o.Round
	}
	lead, ramp, hold := leadTime(unknownStart), fixedRamp, max(shortestHold, rounds*p.Round)
	if m.Startup != nil {
		lead = leadTime(*m.Startup)
	}
	if h := p.Scaler; h != nil {
		more := 1
		p.StartReplicas, p.StartWait = h.Min, stabilization+2*DefaultSync
		if h.Target > 0 {
			_, p.StartReplicas = h.expected(p.LeastRate)
			fewest, _ := h.expected(p.HoldRate)
			more = max(1, fewest-h.Min)
		}
		ramp, hold = min(time.Duration(more)*lead, longestRamp), max(hold, 2*(lead+DefaultSync))
	}
	p.Ramp, p.Hold = cmp.Or(o.Ramp, ramp), cmp.Or(o.Hold, hold)
	return p
}

// Scenario is the least load for the warm-up, then the ramp and the hold.
func (p CoexistencePlan) Scenario(warmup time.Duration) scenarios.Scenario {
	s := scenarios.Scenario{Name: "with autoscalers", Kind: scenarios.Steps, Warmup: warmup, Stages: []scenarios.Stage{
		{From: p.LeastRate, To: p.HoldRate, For: p.Ramp}, {From: p.HoldRate, To: p.HoldRate, For: p.Hold},
	}}
	if warmup > 0 {
		s.Stages = append([]scenarios.Stage{{From: p.LeastRate, To: p.LeastRate, For: warmup}}, s.Stages...)
	}
	return s
}

// AutoscalerPatches are the patches of existing autoscalers, each once. With c they are only its HPA on hits and its VPA.
func AutoscalerPatches(r Report, c *Combination) []Patch {
	candidates := lists.Map(r.Findings, func(f Finding) *Patch { return f.Patch })
	if c != nil {
		candidates = []*Patch{c.OnHits, c.VPA}
	}
	var all []Patch
	for _, p := range candidates {
		if p == nil || p.How != MergePatch || slices.Contains(all, *p) {
			continue
		}
		switch p.Object.Kind {
		case "HorizontalPodAutoscaler", "VerticalPodAutoscaler", "ScaledObject":
			all = append(all, *p)
		}
	}
	return all
}

// Scaler is what an HPA should do.
type Scaler struct {
	Min       int     `json:"min_replicas"`
	Max       int     `json:"max_replicas"`
	Target    float64 `json:"target_hits_per_second_per_pod"` // 0: not known
	Tolerance float64 `json:"tolerance_ratio"`                // within which it does nothing
}

// scalerOf the first HPA; nil if there is none. Its target is known for the metric hits, and for CPU if the trials tell what a hit
// costs.
func scalerOf(s Snapshot, m *Measured, hits string) *Scaler {
	v := newView(s, m)
	if len(v.scalers) == 0 {
		return nil
	}
	h := v.scalers[0]
	out := Scaler{Min: h.Min, Max: h.Max, Tolerance: h.tolerance()}
	if len(h.Metrics) != 1 {
		return &out
	}
	metric := h.Metrics[0]
	switch {
	case metric.Type == PodsMetric && metric.Name == hits:
		out.Target = float64(metric.Average)
	case metric.Resource == trial.CPU && m != nil && m.CPUPerHit != nil && *m.CPUPerHit > 0:
		request, _, _ := v.after.counted(metric)
		cores := scenarios.MilliCPU(metric.Average).Cores()
		if metric.Target == Utilization {
			cores = float64(metric.Utilization) / 100 * scenarios.MilliCPU(request).Cores()
		}
		out.Target = cores / *m.CPUPerHit
	}
	return &out
}

// expected are the fewest and the most replicas at which an HPA does nothing, because load ÷ (n · target) is within 1 ± tolerance.
//
//	fewest = ceil(load ÷ (target · (1 + tolerance)))   most = ceil(load ÷ (target · (1 − tolerance)))
//
// Both are within its bounds. Worked: 900 hits/s at 100 each, tolerance 0.1 → 9 to 10.
func (s Scaler) expected(load float64) (fewest, most int) {
	return ReplicasFor(load, s.Target*(1+s.Tolerance), s.Min, s.Max), ReplicasFor(load, s.Target*(1-s.Tolerance), s.Min, s.Max)
}
