package snapshot

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

func workload(w unstructured.Unstructured, t corev1.PodTemplateSpec, read deployed.ConfigMaps,
) (autoscaling.Workload, error) {
	out := autoscaling.Workload{
		Ref: ref(w), Untunable: kubernetes.Untunable(w), Uncopied: kubernetes.Uncopied(t), ReplicasFrom: replicasFrom(w), PriorityClass: t.Spec.PriorityClassName,
		Containers: containers(t.Spec, read), Overhead: amounts(t.Spec.Overhead), SidecarsExpected: expected(t),
		Refused: kubernetes.PodsRefused(w),
	}
	out.Fargate = kubernetes.OnFargate(t.ObjectMeta, t.Spec)
	if p := t.Spec.Resources; p != nil {
		out.PodLevel = new(kubernetes.Resources(*p))
	}
	n, found, err := unstructured.NestedInt64(w.Object, "spec", "replicas")
	if err != nil {
		return out, err
	}
	if found {
		out.Replicas = new(int(n))
	}
	out.Handover = handover(w, t.Spec, *cmp.Or(out.Replicas, new(1)))
	out.MaxSurge, err = surge(w)
	return out, err
}

// keep says who keeps the workload as it is.
func keep(w *autoscaling.Workload, k kubernetes.Keeper) {
	w.ManagedBy, w.Kept = k.Name, k.String()
	if k.Reverts && k.Name != "" {
		w.Untunable = append(w.Untunable, w.Kept)
	}
}

// surge is how many Pods above its replicas a rollout may make: 25% unless a Deployment or Rollout says otherwise.
func surge(w unstructured.Unstructured) (autoscaling.IntOrPercent, error) {
	at := []string{"spec", "strategy", "rollingUpdate", "maxSurge"}
	strategy, _, _ := unstructured.NestedString(w.Object, "spec", "strategy", "type")
	switch kind := w.GetKind(); {
	case kind == "Rollout":
		at = []string{"spec", "strategy", "canary", "maxSurge"}
	case kind != "Deployment" || strategy == "Recreate":
		return autoscaling.IntOrPercent{}, nil
	}
	value, found, err := unstructured.NestedFieldNoCopy(w.Object, at...)
	if err != nil || !found || value == nil {
		return autoscaling.IntOrPercent{Value: 25, Percent: true}, err
	}
	switch v := value.(type) {
	case int64:
		return autoscaling.IntOrPercent{Value: int(v)}, nil
	case string:
		return intOrPercent(intstr.Parse(v))
	}
	return autoscaling.IntOrPercent{}, fmt.Errorf("%s: %v given; a number or a percentage is allowed", strings.Join(at, "."), value)
}

func intOrPercent(v intstr.IntOrString) (autoscaling.IntOrPercent, error) {
	n, err := intstr.GetScaledValueFromIntOrPercent(&v, 100, true)
	return autoscaling.IntOrPercent{Value: n, Percent: v.Type != intstr.Int}, err
}

func containers(p corev1.PodSpec, read deployed.ConfigMaps) []autoscaling.Container {
	var all []autoscaling.Container
	for _, c := range p.InitContainers {
		role := autoscaling.Init
		if kubernetes.IsSidecar(c) {
			role = autoscaling.Sidecar
		}
		all = append(all, Container(read.Inline(c), role))
	}
	for _, c := range p.Containers {
		all = append(all, Container(read.Inline(c), autoscaling.App))
	}
	return all
}

// Container returns what the rules read of c. Of its variables and its command, only the sizes of a runtime are kept.
func Container(c corev1.Container, role autoscaling.Role) autoscaling.Container {
	out := autoscaling.Container{
		Name: c.Name, Role: role, Image: c.Image, Command: autoscaling.SizeWords(slices.Concat(c.Command, c.Args)),
		Resources: kubernetes.Resources(c.Resources), Liveness: probe(c.LivenessProbe), Startup: probe(c.StartupProbe), Env: kubernetes.RuntimeSizes(c),
	}
	for _, p := range c.ResizePolicy {
		if p.RestartPolicy == corev1.RestartContainer {
			out.RestartsOn = append(out.RestartsOn, trial.Resource(p.ResourceName))
		}
	}
	return out
}

// probe fills in Kubernetes' defaults: every 10 s, 3 failures.
func probe(p *corev1.Probe) *autoscaling.Probe {
	if p == nil {
		return nil
	}
	return &autoscaling.Probe{
		Delay:    time.Duration(p.InitialDelaySeconds) * time.Second,
		Period:   time.Duration(cmp.Or(max(p.PeriodSeconds, 0), 10)) * time.Second,
		Failures: int(cmp.Or(max(p.FailureThreshold, 0), 3)),
	}
}

func amounts(l corev1.ResourceList) autoscaling.Amounts {
	return autoscaling.Amounts{CPU: kubernetes.CPU(l), Memory: kubernetes.Memory(l)}
}

// replicasFrom is who keeps spec.replicas of a live object: a manager that applies it, or the manifest that kubectl last
// applied. The API server's default and an autoscaler's own writes do not count.
func replicasFrom(o unstructured.Unstructured) string {
	for _, m := range o.GetManagedFields() {
		if m.Operation == "Apply" && m.Subresource == "" && m.FieldsV1 != nil && strings.Contains(string(m.FieldsV1.GetRawBytes()), `"f:replicas"`) {
			return m.Manager
		}
	}
	var last unstructured.Unstructured
	if last.UnmarshalJSON([]byte(o.GetAnnotations()["kubectl.kubernetes.io/last-applied-configuration"])) != nil {
		return ""
	}
	if _, found, _ := unstructured.NestedInt64(last.Object, "spec", "replicas"); found {
		return "kubectl apply"
	}
	return ""
}

// expected are the sidecars that webhooks of meshes and agents will add, by what the template asks for.
func expected(t corev1.PodTemplateSpec) []string {
	var names []string
	for _, a := range []struct{ key, value, name string }{
		{"sidecar.istio.io/inject", "true", "istio-proxy"}, {"linkerd.io/inject", "enabled", "linkerd-proxy"},
		{"dapr.io/enabled", "true", "daprd"}, {"vault.hashicorp.com/agent-inject", "true", "vault-agent"},
	} {
		if t.Labels[a.key] == a.value || t.Annotations[a.key] == a.value {
			names = append(names, a.name)
		}
	}
	return names
}
