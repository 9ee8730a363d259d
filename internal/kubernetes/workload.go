package kubernetes

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/plimsoll/plimsoll/internal/fault"
)

var ErrNoWorkload = errors.New("no Deployment, StatefulSet, DaemonSet, ReplicaSet or Rollout")

// NotForJobs is the error of a command that needs a service.
func NotForJobs(name string) error {
	return fault.BadInput(fmt.Errorf("%s ends by itself, and this command is for a service; for a Job use tune, check, scan or apply", name))
}

func IsWorkload(o unstructured.Unstructured) bool {
	group, _, _ := strings.Cut(o.GetAPIVersion(), "/")
	switch o.GetKind() {
	case "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet":
		return group == "apps"
	case "Rollout":
		return group == "argoproj.io"
	}
	return false
}

func PodTemplate(o unstructured.Unstructured) (t corev1.PodTemplateSpec, err error) {
	m, found, err := unstructured.NestedMap(o.Object, "spec", "template")
	switch {
	case err != nil:
		return t, err
	case !found:
		return t, errors.New("no spec.template")
	}
	return t, Convert(m, &t)
}

// PodSelector selects nothing without a spec.selector.
func PodSelector(o unstructured.Unstructured) (labels.Selector, error) {
	s, err := LabelSelector(o)
	if err != nil {
		return nil, err
	}
	return metav1.LabelSelectorAsSelector(s)
}

// Selects reports whether the selector matches the labels of a Pod. A nil or invalid selector matches nothing.
func Selects(s *metav1.LabelSelector, pod labels.Set) bool {
	selector, err := metav1.LabelSelectorAsSelector(s)
	return err == nil && selector.Matches(pod)
}

// LabelSelector is nil without a spec.selector.
func LabelSelector(o unstructured.Unstructured) (*metav1.LabelSelector, error) {
	m, found, err := unstructured.NestedMap(o.Object, "spec", "selector")
	if err != nil || !found {
		return nil, err
	}
	s := &metav1.LabelSelector{}
	if err := Convert(m, s); err != nil {
		return nil, fmt.Errorf("spec.selector: %w", err)
	}
	return s, nil
}

// Untunable gives each reason why the limits of o itself can't be searched, besides its Keeper.
func Untunable(o unstructured.Unstructured) []string {
	var all []string
	no := func(format string, args ...any) { all = append(all, fmt.Sprintf(format, args...)) }
	text := func(path ...string) string { s, _, _ := unstructured.NestedString(o.Object, path...); return s }
	if o.GetDeletionTimestamp() != nil {
		no("it is being deleted")
	}
	if paused, _, _ := unstructured.NestedBool(o.Object, "spec", "paused"); paused {
		no("its rollouts are paused (spec.paused), so no change would reach a Pod; resume them first")
	}
	if text("spec", "updateStrategy", "type") == "OnDelete" {
		no("its updateStrategy is OnDelete, so no change would reach a Pod; set RollingUpdate")
	}
	if n, _, _ := unstructured.NestedInt64(o.Object, "spec", "updateStrategy", "rollingUpdate", "partition"); n > 0 {
		no("its partition of %d keeps Pods on the old template; set it to 0", n)
	}
	if kind, name := WorkloadRef(o); name != "" {
		no("its Pod template comes from %s %s (spec.workloadRef); without --live a copy is tested", kind, name)
	}
	if at := holds(o); at != "" {
		no("its rollouts wait at spec.strategy.%s, and so would every trial; without --live a copy is tested", at)
	}
	return all
}

// holds is the field by which an Argo Rollout keeps old Pods until somebody or something agrees; "" if there is none.
func holds(o unstructured.Unstructured) string {
	steps, _, _ := unstructured.NestedSlice(o.Object, "spec", "strategy", "canary", "steps")
	for i, step := range steps {
		for _, kind := range []string{"pause", "analysis", "experiment", "plugin"} {
			if step, _ := step.(map[string]any); step[kind] != nil {
				return fmt.Sprintf("canary.steps[%d].%s", i, kind)
			}
		}
	}
	for _, path := range [][]string{{"canary", "analysis"}, {"blueGreen", "prePromotionAnalysis"}, {"blueGreen", "postPromotionAnalysis"}} {
		if _, found, _ := unstructured.NestedMap(o.Object, append([]string{"spec", "strategy"}, path...)...); found {
			return strings.Join(path, ".")
		}
	}
	if auto, found, _ := unstructured.NestedBool(o.Object, "spec", "strategy", "blueGreen", "autoPromotionEnabled"); found && !auto {
		return "blueGreen.autoPromotionEnabled"
	}
	return ""
}

const (
	argoCD = "Argo CD"
	flux   = "Flux"
)

// ManagedBy names who would revert changes: an owner, Argo CD or Flux. "" if nobody is seen.
func ManagedBy(o metav1.Object) string {
	if owner := metav1.GetControllerOf(o); owner != nil {
		return owner.Kind + " " + owner.Name
	}
	for _, marks := range []map[string]string{o.GetLabels(), o.GetAnnotations()} {
		for key := range marks {
			switch key {
			case "argocd.argoproj.io/tracking-id", "argocd.argoproj.io/instance":
				return argoCD
			case "kustomize.toolkit.fluxcd.io/name", "helm.toolkit.fluxcd.io/name":
				return flux
			}
		}
	}
	for _, m := range o.GetManagedFields() {
		switch m.Manager {
		case "argocd-controller", "argocd-application-controller":
			return argoCD
		case "kustomize-controller", "helm-controller":
			return flux
		}
	}
	return ""
}

// PodsRefused is why the API server takes no more Pods; "" if it does, or if only events would tell.
func PodsRefused(o unstructured.Unstructured) string {
	conditions, _, _ := unstructured.NestedSlice(o.Object, "status", "conditions")
	for _, c := range conditions {
		if c, ok := c.(map[string]any); ok && c["type"] == "ReplicaFailure" && c["status"] == "True" {
			return fmt.Sprint(c["message"])
		}
	}
	return ""
}

// Target is the workload that an autoscaler names.
func Target(autoscaler unstructured.Unstructured) (kind, name string) {
	ref := targetRef(autoscaler)
	return cmp.Or(ref["kind"], "Deployment"), ref["name"] // KEDA's default
}

func targetRef(autoscaler unstructured.Unstructured) map[string]string {
	ref, _, _ := unstructured.NestedStringMap(autoscaler.Object, "spec", "scaleTargetRef")
	if ref == nil {
		ref, _, _ = unstructured.NestedStringMap(autoscaler.Object, "spec", "targetRef")
	}
	return ref
}

// Targets is true if the autoscaler works on that workload.
func Targets(autoscaler unstructured.Unstructured, group, kind, name string) bool {
	version, _ := schema.ParseGroupVersion(targetRef(autoscaler)["apiVersion"])
	kindOf, nameOf := Target(autoscaler)
	return kindOf == kind && nameOf == name && (version.Group == group || version.Group == "")
}
