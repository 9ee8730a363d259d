package snapshot

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	scheduling "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

func (b builder) pdb(o unstructured.Unstructured) error {
	var p policyv1.PodDisruptionBudget
	if err := kubernetes.Convert(o.Object, &p); err != nil {
		return err
	}
	selector, err := metav1.LabelSelectorAsSelector(p.Spec.Selector)
	if err != nil {
		return fmt.Errorf("spec.selector: %w", err)
	}
	if !selector.Matches(labels.Set(b.template.Labels)) {
		return nil
	}
	out := autoscaling.PDB{Ref: ref(o)}
	for _, f := range []struct {
		name string
		from *intstr.IntOrString
		to   **autoscaling.IntOrPercent
	}{{"minAvailable", p.Spec.MinAvailable, &out.MinAvailable}, {"maxUnavailable", p.Spec.MaxUnavailable, &out.MaxUnavailable}} {
		if f.from == nil {
			continue
		}
		n, err := intOrPercent(*f.from)
		if err != nil {
			return fmt.Errorf("spec.%s: %w", f.name, err)
		}
		*f.to = &n
	}
	policy := p.Spec.UnhealthyPodEvictionPolicy
	out.AlwaysAllow = policy != nil && *policy == policyv1.AlwaysAllow
	b.to.PDBs = append(b.to.PDBs, out)
	return nil
}

// limitRange keeps each entry for containers or Pods as one of its own.
func (b builder) limitRange(o unstructured.Unstructured) error {
	var l corev1.LimitRange
	if err := kubernetes.Convert(o.Object, &l); err != nil {
		return err
	}
	written, _, err := unstructured.NestedSlice(o.Object, "spec", "limits")
	if err != nil {
		return err
	}
	for i, item := range l.Spec.Limits {
		if item.Type != corev1.LimitTypeContainer && item.Type != corev1.LimitTypePod {
			continue
		}
		ratios := item.MaxLimitRequestRatio
		b.to.LimitRanges = append(b.to.LimitRanges, autoscaling.LimitRange{
			Ref: ref(o), Index: i, Pod: item.Type == corev1.LimitTypePod, Min: amounts(item.Min), Max: amounts(item.Max),
			Default: amounts(item.Default), DefaultRequest: amounts(item.DefaultRequest),
			RatioCPU: ratios.Cpu().AsApproximateFloat64(), RatioMemory: ratios.Memory().AsApproximateFloat64(), Written: written,
		})
	}
	return nil
}

func (b builder) quota(o unstructured.Unstructured) error {
	var q corev1.ResourceQuota
	if err := kubernetes.Convert(o.Object, &q); err != nil {
		return err
	}
	out := autoscaling.Quota{Ref: ref(o)}
	for _, name := range slices.Sorted(maps.Keys(q.Spec.Hard)) {
		r := trial.Resource(strings.TrimPrefix(strings.TrimPrefix(string(name), "requests."), "limits."))
		item := autoscaling.QuotaItem{Name: string(name), Hard: amount(r, q.Spec.Hard[name])}
		if used, ok := q.Status.Used[name]; ok {
			item.Used = new(amount(r, used))
		}
		out.Items = append(out.Items, item)
	}
	for _, s := range q.Spec.Scopes {
		out.Scopes = append(out.Scopes, autoscaling.Scope{Name: string(s), Operator: "Exists"})
	}
	if s := q.Spec.ScopeSelector; s != nil {
		for _, e := range s.MatchExpressions {
			out.Scopes = append(out.Scopes, autoscaling.Scope{Name: string(e.ScopeName), Operator: string(e.Operator), Values: e.Values})
		}
	}
	b.to.Quotas = append(b.to.Quotas, out)
	return nil
}

// pod keeps Pods of the workload that have not ended. Pods of a manifest have no owner.
func (b builder) pod(o unstructured.Unstructured) error {
	var p corev1.Pod
	if err := kubernetes.Convert(o.Object, &p); err != nil || b.everything {
		return err
	}
	selector, err := kubernetes.PodSelector(b.workload)
	if err != nil {
		return err
	}
	if len(p.OwnerReferences) == 0 || !selector.Matches(labels.Set(p.Labels)) {
		return nil
	}
	if kubernetes.OnFargate(p.ObjectMeta, p.Spec) {
		b.to.Workload.Fargate = true
	}
	if ended(p) {
		return nil
	}
	out := autoscaling.Pod{Name: p.Name, Containers: containers(p.Spec, deployed.NoConfigMaps)}
	out.ByVPA = metav1.HasAnnotation(p.ObjectMeta, "vpaUpdates") ||
		metav1.HasAnnotation(p.ObjectMeta, "vpaInPlaceUpdated")
	// After a restart Ready no longer tells of the Pod's start.
	restarted := slices.ContainsFunc(p.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.RestartCount > 0 })
	if c := kubernetes.Condition(&p, corev1.PodReady, corev1.ConditionTrue); c != nil && p.Status.StartTime != nil && !restarted {
		out.Startup = new(max(c.LastTransitionTime.Sub(p.Status.StartTime.Time), time.Duration(0)))
	}
	b.to.Pods = append(b.to.Pods, out)
	return nil
}

// ended is true for a Pod that is no replica any more.
func ended(p corev1.Pod) bool {
	return p.DeletionTimestamp != nil || p.Status.Phase == corev1.PodSucceeded || p.Status.Phase == corev1.PodFailed
}

// node keeps nodes on which the scheduler may put the workload's Pods.
func (b builder) node(o unstructured.Unstructured) error {
	var n corev1.Node
	if err := kubernetes.Convert(o.Object, &n); err != nil {
		return err
	}
	spec := b.template.Spec
	fits, err := nodeaffinity.NewRequiredNodeAffinity(spec.NodeSelector, spec.Affinity).Match(&n)
	if err != nil {
		return fmt.Errorf("node affinity of the workload: %w", err)
	}
	_, tainted := scheduling.FindMatchingUntoleratedTaint(klog.Background(), n.Spec.Taints, spec.Tolerations,
		func(t *corev1.Taint) bool { return t.Effect != corev1.TaintEffectPreferNoSchedule }, false)
	if !fits || tainted || n.Spec.Unschedulable {
		return nil
	}
	b.to.Nodes = append(b.to.Nodes, Node(&n))
	return nil
}

func Node(n *corev1.Node) autoscaling.Node {
	return autoscaling.Node{Name: n.Name, Allocatable: amounts(n.Status.Allocatable), Pods: int(n.Status.Allocatable.Pods().Value()),
		OS: n.Status.NodeInfo.OperatingSystem, Arch: n.Status.NodeInfo.Architecture, Type: n.Labels[corev1.LabelInstanceTypeStable]}
}

// webhook keeps configurations with a webhook that is called when Pods are created.
func (b builder) webhook(o unstructured.Unstructured) error {
	var w admissionv1.MutatingWebhookConfiguration
	if err := kubernetes.Convert(o.Object, &w); err != nil {
		return err
	}
	if kubernetes.ChangesPods(w) {
		b.to.Webhooks = append(b.to.Webhooks, w.Name)
	}
	return nil
}
