// Package snapshot makes the Snapshot that package autoscaling checks, from a cluster (Read) or from manifests (Checked,
// FromObjects): both by the same conversion. What can't be read is listed in the snapshot, never taken for absent.
package snapshot

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// FromObjects makes one snapshot for each workload among objects, in their order. The error names the object that can't be
// read, or is kubernetes.ErrNoWorkload.
func FromObjects(objects []unstructured.Unstructured) ([]autoscaling.Snapshot, error) {
	var all []autoscaling.Snapshot
	x := newIndex(objects)
	for _, o := range objects {
		if !kubernetes.IsWorkload(o) {
			continue
		}
		s, err := build(o, x.around(o), x.configMapsOf(o))
		if err != nil {
			return nil, err
		}
		s.Offline = true
		keep(&s.Workload, kubernetes.Keeper{Name: kubernetes.ManagedBy(&o), Reverts: true})
		for _, kind := range []autoscaling.Kind{autoscaling.Pods, autoscaling.Nodes, autoscaling.Webhooks, autoscaling.Version} {
			s.Unread = append(s.Unread, autoscaling.Unread{Kind: kind, Why: "only a cluster has these"})
		}
		if s.Workload.Replicas != nil {
			s.Workload.ReplicasFrom = "the manifest"
		}
		all = append(all, s)
	}
	if len(all) == 0 {
		return nil, kubernetes.ErrNoWorkload
	}
	return all, nil
}

// builder fills the snapshot of one workload.
type builder struct {
	workload unstructured.Unstructured
	template corev1.PodTemplateSpec
	to       *autoscaling.Snapshot
	// everything is converted, also what concerns other workloads: to see whether it can be.
	everything bool
}

// build converts what concerns the workload w among objects.
func build(w unstructured.Unstructured, objects []unstructured.Unstructured, read deployed.ConfigMaps,
) (autoscaling.Snapshot, error) {
	var s autoscaling.Snapshot
	t, err := kubernetes.PodTemplate(w)
	if err == nil {
		s.Workload, err = workload(w, t, read)
	}
	if err != nil {
		return s, in(w, err)
	}
	b := builder{workload: w, template: t, to: &s}
	objects = slices.Clone(objects)
	slices.SortStableFunc(objects, func(a, b unstructured.Unstructured) int { return strings.Compare(a.GetName(), b.GetName()) })
	for _, o := range objects {
		if ns := o.GetNamespace(); ns != "" && w.GetNamespace() != "" && ns != w.GetNamespace() {
			continue
		}
		if err := b.add(o); err != nil {
			return s, in(o, err)
		}
	}
	return s, nil
}

// readable says why o can't be converted.
func readable(o unstructured.Unstructured) error {
	if kubernetes.IsWorkload(o) {
		_, err := build(o, nil, deployed.NoConfigMaps)
		return err
	}
	if err := (builder{workload: o, to: &autoscaling.Snapshot{}, everything: true}).add(o); err != nil {
		return in(o, err)
	}
	return nil
}

// in adds to err which object it is about.
func in(o unstructured.Unstructured, err error) error {
	return fmt.Errorf("%s %s: %w", o.GetKind(), o.GetName(), err)
}

// add converts o if it concerns the workload.
func (b builder) add(o unstructured.Unstructured) error {
	if convert := converter(o); convert != nil {
		return convert(b, o)
	}
	return nil
}

// converter is nil for objects that no rule looks at.
func converter(o unstructured.Unstructured) func(builder, unstructured.Unstructured) error {
	if usual, convert := knownKind(o.GetKind()); usual == group(o) {
		return convert
	}
	return nil
}

// knownKind returns the group of a kind that may act on a workload, and what converts it; nil for other kinds.
func knownKind(kind string) (group string, convert func(builder, unstructured.Unstructured) error) {
	switch kind {
	case "HorizontalPodAutoscaler":
		return "autoscaling", builder.hpa
	case "VerticalPodAutoscaler":
		return "autoscaling.k8s.io", builder.vpa
	case "ScaledObject":
		return "keda.sh", builder.scaledObject
	case "PodDisruptionBudget":
		return "policy", builder.pdb
	case "LimitRange":
		return "v1", builder.limitRange
	case "ResourceQuota":
		return "v1", builder.quota
	case "Pod":
		return "v1", builder.pod
	case "Node":
		return "v1", builder.node
	case "MutatingWebhookConfiguration":
		return "admissionregistration.k8s.io", builder.webhook
	}
	return "", nil
}

func isAutoscaler(o unstructured.Unstructured) bool {
	return converter(o) != nil && slices.Contains([]string{"HorizontalPodAutoscaler", "VerticalPodAutoscaler", "ScaledObject"}, o.GetKind())
}

// group of an object's API; "v1" for the core.
func group(o unstructured.Unstructured) string {
	group, _, _ := strings.Cut(o.GetAPIVersion(), "/")
	return group
}

func ref(o unstructured.Unstructured) autoscaling.Ref {
	return autoscaling.Ref{APIVersion: o.GetAPIVersion(), Kind: o.GetKind(), Namespace: o.GetNamespace(), Name: o.GetName()}
}

// targets is true if an autoscaler works on the workload.
func (b builder) targets(autoscaler unstructured.Unstructured) bool {
	return b.everything || kubernetes.Targets(autoscaler, group(b.workload), b.workload.GetKind(), b.workload.GetName())
}
