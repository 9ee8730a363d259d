package autoscaling

import (
	"fmt"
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

	// Plan is absent for a DaemonSet, which has a Pod on each node. Target, Min, Max and Replicas follow from Plan.
	Plan     *trial.PeakPlan `json:"plan,omitempty"`
	Target   float64         `json:"target_hits_per_second_per_pod"`
	Min      int             `json:"min_replicas"`
	Max      int             `json:"max_replicas"`
	Replicas []LoadReplicas  `json:"replicas"`
	// QueueLength is how many messages may wait for each Pod of a worker, which gets no HPA; 0 for other workloads.
	QueueLength int `json:"queue_length_per_pod,omitempty"`

	// Lead is the time until one more Pod serves, or nil if no start was measured. Only the results of earlier versions
	// have FastestRise. Predictive says what load the autoscaler can follow.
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

// BoostGate is the feature gate without which the VPA's webhook refuses an object that has a startupBoost.
const BoostGate = "CPUStartupBoost"

// HitsMetric may have another name in the custom-metrics API.
const HitsMetric = "http_requests_per_second"

// Combine suggests autoscalers; nil if no trial tells what one Pod can take. hits is the name of the metric.
func Combine(s Snapshot, m *Measured, hits string) *Combination {
	if m == nil || m.maxHits() == nil || *m.maxHits() <= 0 {
		return nil
	}
	c := Combination{Metric: hits, Limit: *m.maxHits(), From: fmt.Sprintf("held in trial %d; it may handle more", m.Trial)}
	if m.Knee != nil {
		c.From = fmt.Sprintf("the knee seen in trial %d", m.KneeTrial)
	}
	if c.Plan = PlanPeak(s, m); c.Plan != nil {
		c.scaleOut(s, m)
	}
	c.VPA = vpaFor(s, m)
	c.Compared = Compare(s, m)
	s.setContext(c.OnHits, c.OnCPU, c.OnQuery, c.VPA)
	return &c
}

// scaleOut adds the autoscalers that have the plan.
func (c *Combination) scaleOut(s Snapshot, m *Measured) {
	planned := *m
	planned.OfEnvelope = false // a suggestion has the target of the plan
	v := newView(s, &planned)
	h := v.scaler()
	peak, _ := v.decidingPeak(h)
	c.Target = c.Plan.AddsAt / (1 + peak.Tolerance)
	c.Min = c.Plan.Min
	c.Plan.Max = max(c.Plan.Max, m.PeakPods)
	c.Max = c.Plan.Max
	c.Replicas = []LoadReplicas{{"peak", c.Plan.Peak, peak.podsAt(c.Plan.AddsAt, c.Min)}}
	if c.Plan.OwnTarget {
		c.Replicas[0].Replicas = c.Plan.Pods
	}
	if m.Startup == nil {
		c.Notes = append(c.Notes, "no start was measured at these limits, so the target leaves no room for a slow start")
	} else {
		c.Lead = new(leadTime(*m.Startup))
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
	target := object{"type": "AverageValue", "averageValue": rateQuantity(c.Target)}
	c.OnHits = hpaOn(s, *c, object{"type": "Pods", "pods": object{"metric": object{"name": c.Metric}, "target": target}})
	switch {
	case c.Plan.OwnTarget:
		fitted, _ := v.fitHPA(h)
		c.OnCPU = mergePatch(h.Ref, object{"minReplicas": c.Min, "maxReplicas": c.Max, "metrics": written(fitted)})
	case c.Plan.TargetCPU > 0:
		onCPU := Metric{Type: ResourceMetric, Resource: trial.CPU, Target: AverageValue}
		c.OnCPU = hpaOn(s, *c, onCPU.withTarget(max(int64(c.Plan.TargetCPU), 1)).write("HorizontalPodAutoscaler"))
	}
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
	patch := newPatch(Create, Ref{"autoscaling.k8s.io/v1", "VerticalPodAutoscaler", w.Namespace, w.Name}, spec)
	if boost != nil {
		patch.YAML = "# startupBoost needs the VPA's feature gate " + BoostGate + ".\n" + patch.YAML
	}
	return patch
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
