package snapshot

import (
	"cmp"
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/manifest"
)

// Scaled has a snapshot for each workload that an HPA or a ScaledObject of set scales. A workload that is not in set has only its name.
func Scaled(set manifest.Set) ([]autoscaling.Snapshot, error) {
	objects, _, err := Checked(set) // its warnings are about what the rules can't check
	if err != nil {
		return nil, err
	}
	x := newIndex(objects)
	for _, o := range slices.Clone(objects) {
		if isAutoscaler(o) && !x.hasTarget(o) {
			objects = append(objects, targetOf(o))
			x = newIndex(objects)
		}
	}
	all, err := FromObjects(objects)
	if err != nil && !errors.Is(err, kubernetes.ErrNoWorkload) {
		return nil, err
	}
	return slices.DeleteFunc(all, func(s autoscaling.Snapshot) bool { _, scaled := s.Scaler(); return !scaled }), nil
}

// targetOf is the workload that an autoscaler names, without containers.
func targetOf(autoscaler unstructured.Unstructured) unstructured.Unstructured {
	kind, name := kubernetes.Target(autoscaler)
	version, _, _ := unstructured.NestedString(autoscaler.Object, "spec", "scaleTargetRef", "apiVersion")
	w := unstructured.Unstructured{Object: map[string]any{"apiVersion": cmp.Or(version, "apps/v1"), "kind": kind,
		"spec": map[string]any{"template": map[string]any{"spec": map[string]any{}}}}}
	w.SetName(name)
	w.SetNamespace(autoscaler.GetNamespace())
	return w
}
