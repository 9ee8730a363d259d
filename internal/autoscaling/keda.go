package autoscaling

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
)

// Slow is what a trigger on response time needs to know.
type Slow struct {
	SLO time.Duration `json:"p99_slo_ns"`
	// Held is the p99 at the highest rate that held.
	Held time.Duration `json:"p99_held_ns"`
}

// threshold of p99 ÷ SLO from which Pods are added: what this service had at its highest rate, and half the SLO at least.
func (s Slow) threshold() float64 { return min(max(float64(s.Held)/float64(s.SLO), 0.5), 1) }

const (
	// prometheusAddress is that of the Prometheus operator.
	prometheusAddress = "http://prometheus-operated.monitoring:9090"
	// mostSlow limits what response time can ask for: twice the Pods.
	mostSlow = 2
)

// scaledObject for KEDA scales on hits per second. Its second trigger, if there is one, is guarded: a p99 grows hardly at all until a
// Pod is full, and it also grows if a database is slow. So it counts only while the Pods get more hits than the first trigger leaves them.
// There is none if it would lose a metric of the HPA that it takes over; lost is the name of that.
func scaledObject(s Snapshot, c Combination, m *Measured) (_ *Patch, lost string) {
	w := s.Workload
	pods := w.Name + "-[a-z0-9]+-[a-z0-9]{5}" // not those of NAME-admin
	if w.Kind == "StatefulSet" {
		pods = w.Name + "-[0-9]+"
	}
	selector := fmt.Sprintf(`{pod=~%q}`, pods)
	if w.Namespace != "" {
		selector = fmt.Sprintf(`{namespace=%q,pod=~%q}`, w.Namespace, pods)
	}
	hits := "sum by (pod) (rate(http_requests_total" + selector + "[1m]))"
	triggers := []object{prometheusTrigger("AverageValue", "sum("+hits+")", c.Target)}
	if m.Slow != nil {
		p99 := "histogram_quantile(0.99, sum by (le) (rate(http_request_duration_seconds_bucket" + selector + "[1m])))"
		// Pods that are not busy give 0. Only a lost series gives no result.
		query := fmt.Sprintf("(clamp_max(%[1]s / %[2]s, %[3]s) and avg(%[4]s) > %[5]s) or 0 * (avg(%[4]s) <= %[5]s)", p99,
			strconv.FormatFloat(m.Slow.SLO.Seconds(), 'f', -1, 64), units.Number(mostSlow*m.Slow.threshold()), hits,
			units.Number(c.Plan.AddsAt))
		triggers = append(triggers, prometheusTrigger("Value", query, m.Slow.threshold()))
	}
	return scaledObjectWith(s, c, triggers)
}

func scaledObjectWith(s Snapshot, c Combination, triggers []object) (_ *Patch, lost string) {
	w := s.Workload
	spec := object{"minReplicaCount": c.Min, "maxReplicaCount": c.Max, "triggers": triggers}
	if len(s.ScaledObjects) > 0 { // whose other triggers stay
		for _, m := range s.ScaledObjects[0].HPA.Metrics {
			if !slices.ContainsFunc(triggers, func(t object) bool { return sameQuery(t, m.Written) }) {
				triggers = append(triggers, m.Written)
			}
		}
		spec["triggers"] = triggers
		return mergePatch(s.ScaledObjects[0].Ref, spec), ""
	}
	spec["scaleTargetRef"] = object{"apiVersion": w.APIVersion, "kind": w.Kind, "name": w.Name}
	metadata := object{}
	if own := ownHPAs(s.HPAs); len(own) > 0 { // KEDA refuses a second one, but it can take this one over
		metadata["annotations"] = object{"scaledobject.keda.sh/transfer-hpa-ownership": "true"}
		spec["advanced"] = object{"horizontalPodAutoscalerConfig": object{"name": own[0].Name}}
		for _, metric := range own[0].Metrics {
			switch {
			case c.replaces(metric):
			case metric.onResource():
				triggers = append(triggers, resourceTrigger(metric))
			default:
				return nil, metric.Name
			}
		}
		spec["triggers"] = triggers
	}
	return newPatchWith(metadata, Create, Ref{"keda.sh/v1alpha1", "ScaledObject", w.Namespace, w.Name}, spec), ""
}

func sameQuery(a, b object) bool {
	query := func(t object) any {
		metadata, _ := t["metadata"].(object)
		return metadata["query"]
	}
	return query(a) != nil && query(a) == query(b)
}

// resourceTrigger returns the trigger of KEDA that has the resource and the target of m.
func resourceTrigger(m Metric) object {
	m.Written = object{"type": string(m.Resource)}
	return m.write("ScaledObject")
}

// prometheusTrigger fails if its query has no result. KEDA would take that for 0, and scale in.
func prometheusTrigger(metricType, query string, threshold float64) object {
	return object{"type": "prometheus", "metricType": metricType, "metadata": object{
		"serverAddress": prometheusAddress, "query": query, "threshold": units.Number(threshold), "ignoreNullValues": "false"}}
}
