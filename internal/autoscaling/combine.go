package autoscaling

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Combination is autoscalers that fit the derived settings: a VPA on CPU and memory, an HPA on hits.
type Combination struct {
	Metric string  `json:"hits_metric"`                   // its name in the custom-metrics API
	Limit  float64 `json:"limit_hits_per_second_per_pod"` // what one Pod can take at the derived limits
	From   string  `json:"limit_from"`                    // how that is known

	// Target, Min and Max of the HPA; Replicas at the minimum, typical and peak load. All are 0 for a DaemonSet: it has a Pod on each node.
	Target   float64        `json:"target_hits_per_second_per_pod"`
	Min      int            `json:"min_replicas"`
	Max      int            `json:"max_replicas"`
	Replicas []LoadReplicas `json:"replicas"`
	// QueueLength is how many messages may wait for each Pod of a worker, which gets no HPA; 0 for other workloads.
	QueueLength int `json:"queue_length_per_pod,omitempty"`

	// Lead is the time until one more Pod serves; nil: no start was measured. FastestRise is what the HPA can follow with Min
	// replicas. Predictive says it in words.
	Lead        *time.Duration `json:"lead_ns"`
	FastestRise *float64       `json:"fastest_rise_hits_per_second_per_second"`
	Predictive  string         `json:"predictive,omitempty"`

	// OnHits and OnCPU are nil if KEDA scales the workload already; OnCPU also if the CPU time of a hit is not known. OnQuery is nil if
	// KEDA has no trigger for a metric of the present HPA.
	OnHits   *Patch       `json:"hpa_on_hits"`
	OnCPU    *Patch       `json:"hpa_on_cpu"`
	OnQuery  *Patch       `json:"scaled_object"`
	VPA      *Patch       `json:"vpa"`
	Compared []Comparison `json:"vpa_compared"`
	Notes    []string     `json:"notes,omitempty"`
}

// LoadReplicas is how many Pods one load needs.
type LoadReplicas struct {
	Load     string  `json:"load"`
	Hits     float64 `json:"hits_per_second"`
	Replicas int     `json:"replicas"`
}

// Comparison of what the VPA would request without its policy with what was tested.
type Comparison struct {
	trial.Limit
	Uncapped    int64  `json:"vpa_uncapped_target"` // millicores or bytes, as the others; 0 is "not set"
	Tested      int64  `json:"tested_request"`
	TestedLimit int64  `json:"tested_limit"`
	Text        string `json:"text"`
}

// HitsMetric may have another name in the custom-metrics API.
const HitsMetric = "http_requests_per_second"

const (
	// spareReplicas is the suggested maxReplicas over the replicas for the planned peak.
	spareReplicas = 1.25
	// doubling is how fast a load may double if the planned one does not rise.
	doubling = 10 * time.Minute
	// leastTarget is that of an HPA over what one Pod can take. Instead of a lower one, there are more replicas.
	leastTarget = 0.5
)

// Combine suggests autoscalers; nil if no trial tells what one Pod can take. hits is the name of the metric.
func Combine(s Snapshot, m *Measured, hits string) *Combination {
	if m == nil || m.maxHits() == nil || *m.maxHits() <= 0 {
		return nil
	}
	if s.Workload.Replicas != nil && m.Replicas == 1 && !m.all {
		m = m.Over(*s.Workload.Replicas)
	}
	c := Combination{Metric: hits, Limit: *m.maxHits(), From: fmt.Sprintf("held in trial %d; it may handle more", m.Trial)}
	if m.Knee != nil {
		c.From = fmt.Sprintf("the knee seen in trial %d", m.KneeTrial)
	}
	if s.Workload.Kind != "DaemonSet" {
		c.scaleOut(s, m)
	}
	c.VPA = vpaFor(s, m)
	c.Compared = Compare(s, m)
	s.setContext(c.OnHits, c.OnCPU, c.OnQuery, c.VPA)
	return &c
}

// patchedHPAs returns the workload's own HPAs, and then those of KEDA. A suggestion is a patch for the first one.
func (s Snapshot) patchedHPAs() []HPA {
	own := ownHPAs(s.HPAs)
	for _, o := range s.ScaledObjects {
		own = append(own, o.HPA)
	}
	return own
}

// toleranceOf returns how far above its target the suggested HPA begins to act. A patch keeps the owner's tolerance.
func toleranceOf(own []HPA) float64 {
	if len(own) == 0 {
		return hpaTolerance
	}
	return own[0].tolerance()
}

func (c *Combination) scaleOut(s Snapshot, m *Measured) {
	own := s.patchedHPAs()
	c.setTarget(own, m)
	c.setBounds(own, s.Workload.Replicas, m)
	if c.Lead != nil {
		c.predict(m, toleranceOf(own))
	}
	var lost string
	if m.worker != nil {
		c.OnQuery, lost = c.onQueue(s, m)
	} else {
		c.OnQuery, lost = scaledObject(s, *c, m)
	}
	if lost != "" {
		c.Notes = append(c.Notes, fmt.Sprintf("no ScaledObject is suggested: it would take over the HPA, and lose its metric %s", lost))
	}
	if len(s.ScaledObjects) > 0 || m.worker != nil { // a second HPA would conflict with that of KEDA
		return
	}
	c.OnHits = hpaOn(s, *c, object{"type": "Pods", "pods": object{
		"metric": object{"name": c.Metric}, "target": object{"type": "AverageValue", "averageValue": rateQuantity(c.Target)}}})
	if m.CPUPerHit != nil {
		cpu := quantity(trial.CPU, max(1, int64(*m.CPUPerHit*c.Target*1000)))
		c.OnCPU = hpaOn(s, *c, object{"type": "Resource", "resource": object{"name": "cpu", "target": object{"type": "AverageValue", "averageValue": cpu}}})
	}
}

// setTarget leaves room for the load to rise while one more Pod starts. For a planned rise there are so many replicas at least that half of
// each Pod is enough for that.
func (c *Combination) setTarget(own []HPA, m *Measured) {
	tolerance := toleranceOf(own)
	c.Min, c.Target = 1, c.Limit/(1+tolerance)
	if len(own) > 0 {
		c.Min = max(1, own[0].Min)
	}
	if m.Startup == nil {
		c.Notes = append(c.Notes, "no start was measured at these limits, so the target leaves no room for the time until a new Pod serves")
		return
	}
	c.Lead = new(leadTime(*m.Startup))
	c.Target = c.Limit / (1 + tolerance + c.Lead.Seconds()/doubling.Seconds())
	if m.Rise == 0 {
		return
	}
	during, peak := m.Rise*c.Lead.Seconds(), math.MaxInt32
	if hits := max(m.Loads.Peak, m.StatedPeak); hits > 0 {
		peak = ReplicasFor(hits, c.Target, 1, math.MaxInt32)
	}
	needed := int(math.Ceil(during / (c.Limit * (1 - leastTarget*(1+hpaTolerance)))))
	least := max(c.Min, needed, ReplicasFor(m.Loads.Minimum, c.Limit, 1, math.MaxInt32))
	if least < peak {
		c.Min, c.Target = least, targetHits(c.Limit, m.Rise, least, *c.Lead, tolerance)
		return
	}
	c.Min = max(c.Min, peak)
	if needed >= peak && peak > 1 {
		c.Notes = append(c.Notes, fmt.Sprintf("the planned load rises by %s/s in the %s until one more Pod serves, so minReplicas is what the peak needs; fewer will do if you scale ahead of it by schedule",
			units.Number(during), units.Time(*c.Lead)))
	}
}

// setBounds for the least load, and a quarter above the peak, or what runs now if that is more: the planned load may be a guess. A flat
// load says nothing of quiet hours, so half of it is the least. An existing autoscaler keeps its own if they are wide enough.
func (c *Combination) setBounds(own []HPA, now *int, m *Measured) {
	c.Max = max(1, m.PeakPods)
	if now != nil {
		c.Max = max(c.Max, *now)
	}
	for _, at := range []struct {
		name string
		hits float64
	}{{"minimum", m.Loads.Minimum}, {"typical", m.Loads.Typical}, {"peak", max(m.Loads.Peak, m.StatedPeak)}} {
		if at.hits <= 0 {
			continue
		}
		n := ReplicasFor(at.hits, c.Target, 1, math.MaxInt32)
		c.Replicas = append(c.Replicas, LoadReplicas{at.name, at.hits, n})
		c.Max = max(c.Max, int(math.Ceil(spareReplicas*float64(n))))
		if at.name == "minimum" && len(own) == 0 {
			if m.Loads.Minimum == m.Loads.Peak {
				n = (n + 1) / 2
			}
			c.Min = max(c.Min, n)
		}
	}
	if len(own) > 0 {
		c.Max = max(own[0].Max, c.Max)
	}
	c.Max = max(c.Max, c.Min+1)
}

func (c *Combination) predict(m *Measured, tolerance float64) {
	c.FastestRise = new(fastestRise(c.Limit, c.Target, c.Min, *c.Lead, tolerance))
	c.Predictive = fmt.Sprintf("One more Pod is Ready %s after the load rises (metric %s, sync %s, start %s). With %s the suggested HPA can follow a load that rises by %s/s each minute",
		units.Time(*c.Lead), units.Time(metricsAge), units.Time(hpaSync), units.Startup(*m.Startup), units.Count(c.Min, "Pod"), units.Number(60**c.FastestRise))
	switch {
	case len(c.Replicas) > 0 && c.Min >= c.Replicas[len(c.Replicas)-1].Replicas:
		c.Predictive += "; the planned peak needs no more Pods"
	case m.Rise > 0:
		c.Predictive += fmt.Sprintf("; the planned load rises by %s/s each minute, so scaling must begin %s/s before the Pods are full", units.Number(60*m.Rise), units.Number(m.Rise*c.Lead.Seconds()))
	default:
		c.Predictive += fmt.Sprintf("; the planned load does not rise, so there is room for it to double in %s", units.Time(doubling))
	}
	c.Predictive += fmt.Sprintf(". Replicas stay between %d and %d.", c.Min, c.Max)
}

// rateQuantity rounds down, to scale out early.
func rateQuantity(x float64) string {
	if x < 10 {
		return strconv.FormatInt(max(1, int64(x*1000)), 10) + "m"
	}
	return strconv.FormatInt(int64(x), 10)
}

// replaces is true for the metrics whose place a suggested one takes: they measure the same load.
func (c Combination) replaces(m Metric) bool {
	return m.onResource() && m.Resource == trial.CPU || m.Type == PodsMetric && m.Name == c.Metric
}

// hpaOn a metric. An existing HPA keeps the metrics that measure something else.
func hpaOn(s Snapshot, c Combination, metric object) *Patch {
	metrics := []any{metric}
	spec := object{"minReplicas": c.Min, "maxReplicas": c.Max, "metrics": metrics}
	if own := ownHPAs(s.HPAs); len(own) > 0 {
		for _, m := range own[0].Metrics {
			if !c.replaces(m) {
				metrics = append(metrics, m.Written)
			}
		}
		spec["metrics"] = metrics
		return mergePatch(own[0].Ref, spec)
	}
	w := s.Workload
	spec["scaleTargetRef"] = object{"apiVersion": w.APIVersion, "kind": w.Kind, "name": w.Name}
	return newPatch(Create, Ref{"autoscaling/v2", "HorizontalPodAutoscaler", w.Namespace, w.Name}, spec)
}

// vpaFor bounds the existing VPA, or makes one in Off mode. A boost raises a request up to the limit, unless the VPA also sets limits.
// An existing VPA would then set them all the time, so it gets none.
func vpaFor(s Snapshot, m *Measured) *Patch {
	var policies []object
	for _, c := range m.Settings {
		policies = append(policies, boundedPolicy(c.Container, c.Resources, len(m.Settings)))
	}
	if len(s.VPAs) > 0 {
		return patchPolicies(s.VPAs[0], policies)
	}
	var boost object
	if m.Boost > 1 {
		boost = object{"cpu": object{"type": "Factor", "factor": m.Boost}}
		for _, p := range policies {
			p["controlledValues"] = "RequestsAndLimits"
		}
	}
	return OffVPA(s.Workload.Ref, policies, boost)
}

// OffVPA only recommends, and gives more CPU to a Pod that starts, unless boost is nil.
func OffVPA(w Ref, policies []map[string]any, boost map[string]any) *Patch {
	spec := object{"targetRef": object{"apiVersion": w.APIVersion, "kind": w.Kind, "name": w.Name}, "updatePolicy": object{"updateMode": string(Off)}}
	if len(policies) > 0 {
		spec["resourcePolicy"] = object{"containerPolicies": policies}
	}
	if boost != nil {
		spec["startupBoost"] = boost
	}
	return newPatch(Create, Ref{"autoscaling.k8s.io/v1", "VerticalPodAutoscaler", w.Namespace, w.Name}, spec)
}

// Compare compares VPAs without their policies with what was tested.
func Compare(s Snapshot, m *Measured) []Comparison {
	var all []Comparison
	for _, v := range s.VPAs {
		for _, rec := range v.Recommendations {
			tested, ok := m.Settings.Of(rec.Container)
			for _, r := range both {
				if would := rec.Uncapped.of(r); ok && would > 0 {
					all = append(all, compared(rec.Container, r, would, tested.Resources))
				}
			}
		}
	}
	return all
}

func compared(container string, r trial.Resource, would int64, tested scenarios.Resources) Comparison {
	c := Comparison{Limit: trial.Limit{Container: container, Resource: r}, Uncapped: would, Tested: requestOf(tested, r), TestedLimit: limitOf(tested, r)}
	c.Text = fmt.Sprintf("the VPA would request %s for %s; Plimsoll recommends a request of %s with a limit of %s", r.Text(would), container, r.Text(c.Tested), r.Text(c.TestedLimit))
	switch {
	case c.TestedLimit > 0 && would > c.TestedLimit:
		c.Text += fmt.Sprintf(": %s more than the limit that passed", units.Percent(float64(would)/float64(c.TestedLimit)-1))
	case would > c.Tested && c.Tested > 0:
		c.Text += fmt.Sprintf(": %s more than that request", units.Percent(float64(would)/float64(c.Tested)-1))
	case would < c.Tested:
		c.Text += fmt.Sprintf(": %s less; the VPA saw a lighter load, or its percentile ignores peaks that the SLOs do not allow", units.Percent(1-float64(would)/float64(c.Tested)))
	}
	return c
}
