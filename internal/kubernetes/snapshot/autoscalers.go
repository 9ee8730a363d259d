package snapshot

import (
	"cmp"
	"fmt"
	"strconv"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/trial"
)

// hpa reads every version of a HorizontalPodAutoscaler as autoscaling/v2.
func (b builder) hpa(o unstructured.Unstructured) error {
	if !b.targets(o) {
		return nil
	}
	if o.GetAPIVersion() == "autoscaling/v1" {
		o = fromV1(o)
	}
	var h autoscalingv2.HorizontalPodAutoscaler
	if err := kubernetes.Convert(o.Object, &h); err != nil {
		return err
	}
	out := autoscaling.HPA{Ref: ref(o), Min: 1, Max: int(h.Spec.MaxReplicas), Current: int(h.Status.CurrentReplicas)}
	out.APIVersion = "autoscaling/v2"
	if h.Spec.MinReplicas != nil {
		out.Min = int(*h.Spec.MinReplicas)
	}
	for _, owner := range h.OwnerReferences {
		if owner.Kind == "ScaledObject" {
			out.MadeBy = &autoscaling.Ref{APIVersion: owner.APIVersion, Kind: owner.Kind, Namespace: h.Namespace, Name: owner.Name}
		}
	}
	setBehavior(&out, h.Spec.Behavior)
	for _, c := range h.Status.Conditions {
		if c.Type == autoscalingv2.ScalingActive && c.Status == "False" {
			out.Inactive = c.Message
		}
	}
	if len(h.Spec.Metrics) == 0 { // means 80% of the CPU requests (kubernetes/pkg/apis/autoscaling/v2/defaults.go)
		h.Spec.Metrics = []autoscalingv2.MetricSpec{{Type: autoscalingv2.ResourceMetricSourceType, Resource: &autoscalingv2.ResourceMetricSource{
			Name: "cpu", Target: autoscalingv2.MetricTarget{Type: autoscalingv2.UtilizationMetricType, AverageUtilization: new(int32(80))}}}}
	}
	for i := range h.Spec.Metrics {
		m, err := metric(&h.Spec.Metrics[i])
		if err != nil {
			return fmt.Errorf("spec.metrics[%d]: %w", i, err)
		}
		out.Metrics = append(out.Metrics, m)
	}
	b.to.HPAs = append(b.to.HPAs, out)
	return nil
}

// fromV1 turns the one target of autoscaling/v1 into a metric.
func fromV1(o unstructured.Unstructured) unstructured.Unstructured {
	o = *o.DeepCopy()
	o.SetAPIVersion("autoscaling/v2")
	if percent, found, _ := unstructured.NestedInt64(o.Object, "spec", "targetCPUUtilizationPercentage"); found {
		metric := map[string]any{"type": "Resource", "resource": map[string]any{"name": "cpu",
			"target": map[string]any{"type": "Utilization", "averageUtilization": percent}}}
		_ = unstructured.SetNestedSlice(o.Object, []any{metric}, "spec", "metrics") // spec is there: the target was
	}
	unstructured.RemoveNestedField(o.Object, "status")
	return o
}

func setBehavior(h *autoscaling.HPA, b *autoscalingv2.HorizontalPodAutoscalerBehavior) {
	if b != nil {
		h.UpTolerance, h.DownTolerance = tolerance(b.ScaleUp), tolerance(b.ScaleDown)
		h.Behavior = &autoscaling.Behavior{Up: rules(b.ScaleUp, autoscaling.DefaultBehavior().Up), Down: rules(b.ScaleDown, autoscaling.DefaultBehavior().Down)}
	}
}

// rules has the defaults for what r leaves out.
func rules(r *autoscalingv2.HPAScalingRules, out autoscaling.ScalingRules) autoscaling.ScalingRules {
	if r == nil {
		return out
	}
	if r.StabilizationWindowSeconds != nil {
		out.Window = int(*r.StabilizationWindowSeconds)
	}
	if r.SelectPolicy != nil {
		out.Select = string(*r.SelectPolicy)
	}
	if r.Tolerance != nil {
		out.Tolerance = r.Tolerance.String()
	}
	if len(r.Policies) > 0 {
		out.Policies = nil
	}
	for _, p := range r.Policies {
		out.Policies = append(out.Policies, autoscaling.ScalingPolicy{Type: string(p.Type), Value: int(p.Value), Period: int(p.PeriodSeconds)})
	}
	return out
}

func tolerance(r *autoscalingv2.HPAScalingRules) *float64 {
	if r == nil || r.Tolerance == nil {
		return nil
	}
	return new(r.Tolerance.AsApproximateFloat64())
}

func metric(spec *autoscalingv2.MetricSpec) (m autoscaling.Metric, err error) {
	m.Type = autoscaling.MetricType(spec.Type)
	if m.Written, err = runtime.DefaultUnstructuredConverter.ToUnstructured(spec); err != nil {
		return m, err
	}
	var target autoscalingv2.MetricTarget
	switch {
	case spec.Resource != nil:
		m.Resource, target = trial.Resource(spec.Resource.Name), spec.Resource.Target
	case spec.ContainerResource != nil:
		m.Resource, m.Container, target = trial.Resource(spec.ContainerResource.Name), spec.ContainerResource.Container, spec.ContainerResource.Target
	case spec.Pods != nil:
		m.Name, target = spec.Pods.Metric.Name, spec.Pods.Target
	case spec.Object != nil:
		m.Name, target = spec.Object.Metric.Name, spec.Object.Target
	case spec.External != nil:
		m.Name, target = spec.External.Metric.Name, spec.External.Target
	default:
		return m, fmt.Errorf("a metric of type %q without its source", spec.Type)
	}
	m.Target = autoscaling.TargetType(target.Type)
	if target.AverageUtilization != nil {
		m.Utilization = int(*target.AverageUtilization)
	}
	if target.AverageValue != nil {
		m.Average = amount(m.Resource, *target.AverageValue)
	}
	return m, nil
}

// amount is q in millicores for CPU, else whole.
func amount(r trial.Resource, q resource.Quantity) int64 {
	if r == trial.CPU {
		return q.MilliValue()
	}
	return q.Value()
}

// scaledObject is the part of KEDA's ScaledObject (keda.sh/v1alpha1) that is read.
type scaledObject struct {
	Spec struct {
		MinReplicaCount *int64    `json:"minReplicaCount"`
		MaxReplicaCount *int64    `json:"maxReplicaCount"`
		Triggers        []trigger `json:"triggers"`
		Advanced        struct {
			Config struct {
				Name     string                                         `json:"name"`
				Behavior *autoscalingv2.HorizontalPodAutoscalerBehavior `json:"behavior"`
			} `json:"horizontalPodAutoscalerConfig"`
			Modifiers struct {
				Formula string `json:"formula"`
			} `json:"scalingModifiers"`
		} `json:"advanced"`
	} `json:"spec"`
	Status struct {
		HPAName string `json:"hpaName"`
	} `json:"status"`
}

type trigger struct {
	Type       string            `json:"type"`
	MetricType string            `json:"metricType"`
	Metadata   map[string]string `json:"metadata"`
}

func (b builder) scaledObject(o unstructured.Unstructured) error {
	if !b.targets(o) {
		return nil
	}
	var k scaledObject
	if err := kubernetes.Convert(o.Object, &k); err != nil {
		return err
	}
	out := autoscaling.ScaledObject{Ref: ref(o), HPAName: cmp.Or(k.Status.HPAName, k.Spec.Advanced.Config.Name, "keda-hpa-"+o.GetName())}
	out.HPA = autoscaling.HPA{Ref: out.Ref, Min: 1, Max: 100, Formula: k.Spec.Advanced.Modifiers.Formula}
	setBehavior(&out.HPA, k.Spec.Advanced.Config.Behavior)
	if k.Spec.MinReplicaCount != nil {
		out.HPA.Min = max(1, int(*k.Spec.MinReplicaCount)) // KEDA itself scales from 1 to 0
	}
	if k.Spec.MaxReplicaCount != nil {
		out.HPA.Max = int(*k.Spec.MaxReplicaCount)
	}
	written, _, err := unstructured.NestedSlice(o.Object, "spec", "triggers")
	if err != nil {
		return err
	}
	for i, t := range k.Spec.Triggers {
		m, err := t.metric()
		if err != nil {
			return fmt.Errorf("spec.triggers[%d]: %w", i, err)
		}
		m.Written, _ = written[i].(map[string]any)
		out.HPA.Metrics = append(out.HPA.Metrics, m)
	}
	b.to.ScaledObjects = append(b.to.ScaledObjects, out)
	return nil
}

// metric is the HPA's metric that KEDA makes of a trigger.
func (t trigger) metric() (autoscaling.Metric, error) {
	if t.Type != "cpu" && t.Type != "memory" {
		return autoscaling.Metric{Type: autoscaling.ExternalMetric, Name: t.Type}, nil
	}
	m := autoscaling.Metric{Type: autoscaling.ResourceMetric, Resource: trial.Resource(t.Type), Container: t.Metadata["containerName"],
		Target: autoscaling.TargetType(cmp.Or(t.MetricType, t.Metadata["type"], "Utilization"))}
	if m.Container != "" {
		m.Type = autoscaling.ContainerResourceMetric
	}
	value := t.Metadata["value"]
	if m.Target == autoscaling.Utilization {
		percent, err := strconv.Atoi(value)
		if err != nil {
			return m, fmt.Errorf("metadata.value: %q is not a utilization; write the percentage as a whole number without %%, such as \"70\"", value)
		}
		m.Utilization = percent
		return m, nil
	}
	q, err := resource.ParseQuantity(value)
	if err != nil {
		return m, fmt.Errorf("metadata.value: %q given: %w", value, err)
	}
	m.Average = amount(m.Resource, q)
	return m, nil
}

// vpa is the part of a VerticalPodAutoscaler (autoscaling.k8s.io/v1) that is read.
type vpa struct {
	Spec struct {
		UpdatePolicy struct {
			UpdateMode  string `json:"updateMode"`
			MinReplicas *int   `json:"minReplicas"`
		} `json:"updatePolicy"`
		StartupBoost   map[string]any `json:"startupBoost"`
		ResourcePolicy struct {
			ContainerPolicies []struct {
				ContainerName       string              `json:"containerName"`
				Mode                string              `json:"mode"`
				MinAllowed          corev1.ResourceList `json:"minAllowed"`
				MaxAllowed          corev1.ResourceList `json:"maxAllowed"`
				ControlledResources []trial.Resource    `json:"controlledResources"`
				ControlledValues    string              `json:"controlledValues"`
				StartupBoost        map[string]any      `json:"startupBoost"`
			} `json:"containerPolicies"`
		} `json:"resourcePolicy"`
	} `json:"spec"`
	Status struct {
		Conditions     []metav1.Condition `json:"conditions"`
		Recommendation struct {
			ContainerRecommendations []struct {
				ContainerName  string              `json:"containerName"`
				Target         corev1.ResourceList `json:"target"`
				UncappedTarget corev1.ResourceList `json:"uncappedTarget"`
			} `json:"containerRecommendations"`
		} `json:"recommendation"`
	} `json:"status"`
}

func (b builder) vpa(o unstructured.Unstructured) error {
	if !b.targets(o) {
		return nil
	}
	var v vpa
	if err := kubernetes.Convert(o.Object, &v); err != nil {
		return err
	}
	out := autoscaling.VPA{Ref: ref(o), Mode: autoscaling.Mode(cmp.Or(v.Spec.UpdatePolicy.UpdateMode, string(autoscaling.Recreate))),
		MinReplicas: v.Spec.UpdatePolicy.MinReplicas, Boost: v.Spec.StartupBoost != nil}
	out.Since = o.GetCreationTimestamp().Time
	for _, c := range v.Status.Conditions {
		if c.Type == "RecommendationProvided" && c.LastTransitionTime.After(out.Since) {
			out.Since = c.LastTransitionTime.Time
		}
	}
	out.APIVersion = "autoscaling.k8s.io/v1"
	written, _, err := unstructured.NestedSlice(o.Object, "spec", "resourcePolicy", "containerPolicies")
	if err != nil {
		return err
	}
	for i, p := range v.Spec.ResourcePolicy.ContainerPolicies {
		policy := autoscaling.Policy{Container: p.ContainerName, Off: p.Mode == "Off", Limits: p.ControlledValues != "RequestsOnly",
			Min: amounts(p.MinAllowed), Max: amounts(p.MaxAllowed), Controlled: p.ControlledResources}
		policy.Written, _ = written[i].(map[string]any)
		out.Policies, out.Boost = append(out.Policies, policy), out.Boost || p.StartupBoost != nil
	}
	for _, r := range v.Status.Recommendation.ContainerRecommendations {
		out.Recommendations = append(out.Recommendations, autoscaling.Recommendation{Container: r.ContainerName, Target: amounts(r.Target), Uncapped: amounts(r.UncappedTarget)})
	}
	b.to.VPAs = append(b.to.VPAs, out)
	return nil
}
