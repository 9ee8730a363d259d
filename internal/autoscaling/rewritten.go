package autoscaling

import (
	"cmp"
	"maps"
	"strconv"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// Scaler is the ScaledObject of the workload, else its own HPA; false if it has neither.
func (s Snapshot) Scaler() (HPA, bool) {
	if len(s.ScaledObjects) > 0 {
		return s.ScaledObjects[0].HPA, true
	}
	if own := ownHPAs(s.HPAs); len(own) > 0 {
		return own[0], true
	}
	return HPA{}, false
}

// ByKEDA is true if h stands for a ScaledObject, whose metrics are written as triggers.
func (h HPA) ByKEDA() bool { return h.Kind == "ScaledObject" }

// Rewritten is the patch that gives the autoscaler h its bounds, behavior and metrics. A ScaledObject keeps its minimum if Min is 0.
func (s Snapshot) Rewritten(h HPA) *Patch {
	spec := object{"minReplicas": h.Min, "maxReplicas": h.Max, "metrics": written(h)}
	if h.Behavior != nil {
		spec["behavior"] = h.Behavior
	}
	if h.ByKEDA() {
		spec = kedaSpec(h, object{})
	}
	p := mergePatch(h.Ref, spec)
	s.setContext(p)
	return p
}

// TakenOver is a new ScaledObject that takes over the HPA h. The metrics of h must be triggers.
func (s Snapshot) TakenOver(h HPA) *Patch {
	w := s.Workload
	spec := kedaSpec(h, object{"name": h.Name})
	spec["scaleTargetRef"] = object{"apiVersion": w.APIVersion, "kind": w.Kind, "name": w.Name}
	p := newPatchWith(object{"annotations": object{"scaledobject.keda.sh/transfer-hpa-ownership": "true"}}, Create,
		Ref{"keda.sh/v1alpha1", "ScaledObject", w.Namespace, w.Name}, spec)
	s.setContext(p)
	return p
}

func kedaSpec(h HPA, config object) object {
	spec := object{"minReplicaCount": h.Min, "maxReplicaCount": h.Max, "triggers": written(h)}
	if h.Min == 0 {
		delete(spec, "minReplicaCount")
	}
	if h.Behavior != nil {
		config["behavior"] = h.Behavior
	}
	if len(config) > 0 {
		spec["advanced"] = object{"horizontalPodAutoscalerConfig": config}
	}
	return spec
}

func written(h HPA) []object {
	return lists.Map(h.Metrics, func(m Metric) object { return m.Written })
}

// RateTrigger gives each Pod perPod of what query answers. An empty address is that of the Prometheus operator.
func RateTrigger(address, query string, perPod float64) Metric {
	t := prometheusTrigger(string(AverageValue), query, perPod)
	return Metric{Type: ExternalMetric, Name: "prometheus", Written: with(t, cmp.Or(address, prometheusAddress), "metadata", "serverAddress")}
}

// AsTrigger is m of an HPA as a trigger of KEDA; false unless it is on CPU or memory.
func (m Metric) AsTrigger() (Metric, bool) {
	if !m.onResource() {
		return m, false
	}
	m.Written = resourceTrigger(m)
	return m, true
}

// WithTarget is m with another target: a percentage, millicores, or hits per second. m is on CPU or on hits.
func (m Metric) WithTarget(target float64) Metric {
	text := units.Number(target)
	var value any = text
	key := map[TargetType]string{Utilization: "averageUtilization", AverageValue: "averageValue", Value: "value"}[m.Target]
	switch {
	case m.Target == Utilization:
		m.Utilization = int(target)
		text, value = strconv.Itoa(m.Utilization), m.Utilization
	case m.onResource():
		m.Average = int64(target)
		text = quantity(trial.CPU, m.Average)
		value = text
	}
	switch _, trigger := m.Written["metadata"]; {
	case trigger && m.onResource():
		m.Written = with(m.Written, text, "metadata", "value")
	case trigger:
		m.Written = with(m.Written, text, "metadata", m.TargetKey())
	default:
		m.Written = with(m.Written, value, m.Source(), "target", key)
	}
	return m
}

// TargetKey is the key of a trigger's metadata that has its target. KEDA's scalers differ in it.
func (m Metric) TargetKey() string {
	metadata, _ := m.Written["metadata"].(object)
	keys := []string{"threshold", "targetValue", "queryValue", "targetMetricValue", "thresholdValue", "targetQueryValue", "value"}
	key, _ := lists.Find(keys, func(key string) bool { return metadata[key] != nil })
	return cmp.Or(key, "threshold")
}

// Source is the key under which an HPA describes m: "pods" for the type Pods.
func (m Metric) Source() string {
	return map[MetricType]string{ResourceMetric: "resource", ContainerResourceMetric: "containerResource", PodsMetric: "pods",
		ObjectMetric: "object", ExternalMetric: "external"}[m.Type]
}

// with is a copy of o that has value at path.
func with(o object, value any, path ...string) object {
	out := object{}
	maps.Copy(out, o)
	if len(path) > 1 {
		below, _ := o[path[0]].(object)
		value = with(below, value, path[1:]...)
	}
	out[path[0]] = value
	return out
}
