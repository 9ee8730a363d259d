package copies

import (
	"context"
	"maps"
	"slices"

	core "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// newManifest returns the Deployment with this name that is the copy of the workload o, with these labels on its Pod. t
// is the target that names o. The Deployment has no Pods at first, and never an old and a new Pod at once. Its Pod gets
// empty volumes in place of claims, may run on the same node as the original, and loses its priority class unless
// keepsPriority is true.
func newManifest(
	t deployed.Target, name string, o objects.Object, labels map[string]string, keepsPriority bool,
) objects.Object {
	template, _ := objects.Path{"spec", "template"}.At(runtime.DeepCopyJSON(o.Object)).(map[string]any)
	pod, _ := template["spec"].(map[string]any)
	if !keepsPriority {
		delete(pod, "priorityClassName")
		delete(pod, "preemptionPolicy") // that of the class
	}
	delete(pod, "priority")
	delete(pod, "readinessGates") // no load balancer knows the copy
	delete(pod, "topologySpreadConstraints")
	unstructured.RemoveNestedField(pod, "affinity", "podAntiAffinity")
	if volumes := replaceClaims(pod, deployed.ClaimTemplateNames(o)); len(volumes) > 0 {
		pod["volumes"] = volumes
	}
	marked := map[string]any{deployed.CopyLabel: name}
	for key, value := range labels {
		marked[key] = value
	}
	annotations, _ := objects.Path{"metadata", "annotations"}.At(template).(map[string]any)
	if annotations == nil {
		annotations = map[string]any{}
	}
	template["metadata"] = map[string]any{"labels": marked, "annotations": annotations}
	return objects.Of(map[string]any{
		"apiVersion": "apps/v1", "kind": deployed.Deployment.Name,
		"metadata": map[string]any{"name": name, "namespace": t.Namespace,
			"labels":      map[string]any{deployed.CopyLabel: name},
			"annotations": map[string]any{deployed.CopyAnnotation: t.String()},
		},
		"spec": map[string]any{
			"replicas": int64(0), "strategy": map[string]any{"type": "Recreate"},
			"selector": map[string]any{"matchLabels": map[string]any{deployed.CopyLabel: name}}, "template": template,
		},
	})
}

// hasLowPriority reports whether a Pod of the workload o has a priority below the default of 0. The copy then has to
// keep the priority class, or it could evict the live Pods.
func (k *Copy) hasLowPriority(ctx context.Context, o objects.Object) bool {
	own, err := o.Selector()
	if err != nil {
		return false
	}
	options := meta.ListOptions{LabelSelector: own}
	pods, err := k.Client().Typed.CoreV1().Pods(k.Original().Namespace).List(ctx, options)
	return err == nil && slices.ContainsFunc(pods.Items, func(p core.Pod) bool {
		return p.Spec.Priority != nil && *p.Spec.Priority < 0
	})
}

// replaceClaims returns the volumes of pod with an emptyDir in place of each claim, and one more emptyDir for each name
// in claims. An ephemeral volume that is used as a block device stays, because an emptyDir can't be a device; each Pod
// gets a new one anyway.
func replaceClaims(pod map[string]any, claims []string) []any {
	var spec core.PodSpec
	_ = kubernetes.Convert(pod, &spec) // kube.Open has read it
	devices := map[any]bool{}
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		for _, d := range c.VolumeDevices {
			devices[d.Name] = true
		}
	}
	var all []any
	empty := func(name any) { all = append(all, map[string]any{"name": name, "emptyDir": map[string]any{}}) }
	for _, v := range objects.MapsAt(pod, "volumes") {
		if v["persistentVolumeClaim"] != nil || (v["ephemeral"] != nil && !devices[v["name"]]) {
			empty(v["name"])
		} else {
			all = append(all, v)
		}
	}
	for _, name := range claims {
		all = slices.DeleteFunc(all, func(v any) bool { return v.(map[string]any)["name"] == name })
		empty(name)
	}
	return all
}

// unselectedLabels returns the labels of template t, changed so that no Service, no PodDisruptionBudget and not the
// workload o itself selects the copy's Pod, and so that the Pod keeps no live Pod off its node. It returns nil if the
// selectors can't be read.
func (k *Copy) unselectedLabels(ctx context.Context, o objects.Object, t core.PodTemplateSpec) map[string]string {
	own, err := kubernetes.PodSelector(o.Unstructured)
	var services []core.Service
	var budgets *policy.PodDisruptionBudgetList
	if err == nil {
		services, err = k.ListServices(ctx)
	}
	if err == nil {
		api := k.Client().Typed.PolicyV1().PodDisruptionBudgets(k.Original().Namespace)
		budgets, err = objects.ListAll(ctx, api.List)
	}
	if err != nil {
		k.Say("the copy's Pod gets no labels, so network policies may not select it: " + err.Error())
		return nil
	}
	selectors := []labels.Selector{own}
	for _, s := range services {
		if len(s.Spec.Selector) > 0 {
			selectors = append(selectors, labels.SelectorFromSet(s.Spec.Selector))
		}
	}
	others := spreadSelectors(t.Spec)
	for _, b := range budgets.Items {
		others = append(others, b.Spec.Selector)
	}
	for _, other := range others {
		if s, err := meta.LabelSelectorAsSelector(other); err == nil {
			selectors = append(selectors, s)
		}
	}
	needed := k.policies.neededLabels(t.Labels)
	name := k.Target().Object
	apart := renameUntilUnmatched(t.Labels, selectors, needed, name)
	if k.isMonitored() {
		return apart
	}
	// The new name may match a selector too.
	return renameUntilUnmatched(withOwnName(apart, needed, name), selectors, needed, name)
}

// spreadSelectors returns the selectors of the Pod's required anti-affinity and of its strict topology spread
// constraints. The scheduler keeps the Pod apart from the Pods that they match.
func spreadSelectors(spec core.PodSpec) []*meta.LabelSelector {
	var all []*meta.LabelSelector
	if a := spec.Affinity; a != nil && a.PodAntiAffinity != nil {
		for _, term := range a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
			all = append(all, term.LabelSelector)
		}
	}
	for _, c := range spec.TopologySpreadConstraints {
		if c.WhenUnsatisfiable == core.DoNotSchedule {
			all = append(all, c.LabelSelector)
		}
	}
	return all
}

// renameUntilUnmatched returns a copy of the labels in all, changed until none of the selectors matches. A label is
// changed by giving it value, or removed if that does not help. As few labels as possible change, because network
// policies and workload identity need the others, and a label in needed changes only if no other will do.
func renameUntilUnmatched(
	all map[string]string, selectors []labels.Selector, needed map[string]bool, value string,
) labels.Set {
	out := labels.Set(maps.Clone(all))
	for {
		uses := map[string]int{}
		for _, s := range selectors {
			if requirements, _ := s.Requirements(); s.Matches(out) {
				for _, r := range requirements {
					if out.Has(r.Key()) {
						uses[r.Key()]++
					}
				}
			}
		}
		if len(uses) == 0 {
			return out
		}
		keys := slices.Sorted(maps.Keys(uses))
		if free := slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return needed[key] }); len(free) > 0 {
			keys = free
		}
		key := slices.MinFunc(keys, func(a, b string) int { return uses[b] - uses[a] })
		if out[key] == value {
			delete(out, key)
		} else {
			out[key] = value
		}
	}
}
