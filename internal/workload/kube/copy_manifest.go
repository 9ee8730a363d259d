package kube

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// A copy is tested instead of the workload: a Deployment of one Pod that no live Service selects. Its annotation
// names the original.
const (
	copyAnnotation = "plimsoll.dev/copy-of"
	copyLabel      = "plimsoll.dev/copy"
)

const copySuffix = "-plimsoll"

// isCopy is false for a copy that somebody has saved under another name to keep it. One that is not named after its original counts
// only while its own Lease owns it.
func isCopy(o objects.Object) bool {
	_, of, ok := strings.Cut(o.GetAnnotations()[copyAnnotation], "/")
	return ok && (o.GetName() == CopyName(of) || slices.ContainsFunc(o.GetOwnerReferences(), func(owner meta.OwnerReference) bool {
		return owner.Kind == "Lease" && owner.Name == CopyLease(o.GetName())
	}))
}

// podPrefix is how much of its Deployment's name a Pod's name keeps (k8s.io/apiserver, pkg/storage/names/generate.go).
const podPrefix = 58

// CopyName is short enough that the names of its Pods begin with all of it.
func CopyName(object string) string {
	if most := podPrefix - len("-") - len(copySuffix); len(object) > most {
		sum := sha256.Sum256([]byte(object))
		object = strings.TrimRight(object[:most-9], "-.") + "-" + hex.EncodeToString(sum[:4])
	}
	return object + copySuffix
}

// CopyLease is the name of the Lease that a run on the copy with this name holds.
func CopyLease(name string) string { return Target{kind: deployment, Object: name}.Lease() }

func (t Target) PodPrefix() string {
	prefix := t.Object + "-"
	return prefix[:min(len(prefix), podPrefix)]
}

// copyOf returns o as a Deployment with these labels on its Pod. It has no Pods at first, and never two at once. It
// gets empty volumes instead of claims and no priority over other Pods, and may run on the node of the original.
func copyOf(t Target, name string, o objects.Object, labels map[string]string, keepsPriority bool) objects.Object {
	template, _ := objects.Path{"spec", "template"}.At(runtime.DeepCopyJSON(o.Object)).(map[string]any)
	pod, _ := template["spec"].(map[string]any)
	if !keepsPriority {
		delete(pod, "priorityClassName")
		delete(pod, "preemptionPolicy") // that of the class
	}
	delete(pod, "priority")
	delete(pod, "readinessGates") // no load balancer knows the copy
	delete(pod, "topologySpreadConstraints")
	if affinity, ok := pod["affinity"].(map[string]any); ok {
		delete(affinity, "podAntiAffinity")
	}
	if volumes := emptied(pod, claimsOf(o)); len(volumes) > 0 {
		pod["volumes"] = volumes
	}
	marked := map[string]any{copyLabel: name}
	for key, value := range labels {
		marked[key] = value
	}
	annotations, _ := objects.Path{"metadata", "annotations"}.At(template).(map[string]any)
	if annotations == nil {
		annotations = map[string]any{}
	}
	template["metadata"] = map[string]any{"labels": marked, "annotations": annotations}
	return objects.Of(map[string]any{
		"apiVersion": "apps/v1", "kind": deployment.Name,
		"metadata": map[string]any{"name": name, "namespace": t.Namespace,
			"labels": map[string]any{copyLabel: name}, "annotations": map[string]any{copyAnnotation: t.String()}},
		"spec": map[string]any{
			"replicas": int64(0), "strategy": map[string]any{"type": "Recreate"},
			"selector": map[string]any{"matchLabels": map[string]any{copyLabel: name}}, "template": template,
		},
	})
}

// goesFirst says whether the Pods of o have a lower priority than the usual one. A copy without it could evict them.
func (k *Copy) goesFirst(ctx context.Context, o objects.Object) bool {
	own, err := kubernetes.PodSelector(o.Unstructured)
	if err != nil {
		return false
	}
	pods, err := k.client.Typed.CoreV1().Pods(k.original.Namespace).List(ctx, meta.ListOptions{LabelSelector: own.String()})
	return err == nil && slices.ContainsFunc(pods.Items, func(p core.Pod) bool { return p.Spec.Priority != nil && *p.Spec.Priority < 0 })
}

// emptied replaces each claim of pod by an empty volume, and adds one for each of claims. A block device can't be an emptyDir,
// so its ephemeral volume stays: each Pod gets a new one.
func emptied(pod map[string]any, claims []string) []any {
	var spec core.PodSpec
	_ = kubernetes.Convert(pod, &spec) // open has read it
	devices := map[any]bool{}
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		for _, d := range c.VolumeDevices {
			devices[d.Name] = true
		}
	}
	var all []any
	empty := func(name any) { all = append(all, map[string]any{"name": name, "emptyDir": map[string]any{}}) }
	for _, v := range entries(pod, "volumes") {
		if v["persistentVolumeClaim"] != nil || v["ephemeral"] != nil && !devices[v["name"]] {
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

// unselected returns Pod labels by which no Service, PodDisruptionBudget or o itself selects the copy, and that keep no
// live Pods off its node. There are none if the selectors can't be read.
func (k *Copy) unselected(ctx context.Context, o objects.Object, t core.PodTemplateSpec) map[string]string {
	own, err := kubernetes.PodSelector(o.Unstructured)
	var services []core.Service
	var budgets *policy.PodDisruptionBudgetList
	if err == nil {
		services, err = k.services(ctx)
	}
	if err == nil {
		budgets, err = objects.ListAll(ctx, k.client.Typed.PolicyV1().PodDisruptionBudgets(k.original.Namespace).List)
	}
	if err != nil {
		k.say("the copy's Pod gets no labels, so network policies may not select it: " + err.Error())
		return nil
	}
	selectors := []labels.Selector{own}
	for _, s := range services {
		if len(s.Spec.Selector) > 0 {
			selectors = append(selectors, labels.SelectorFromSet(s.Spec.Selector))
		}
	}
	others := apartFrom(t.Spec)
	for _, b := range budgets.Items {
		others = append(others, b.Spec.Selector)
	}
	for _, other := range others {
		if s, err := meta.LabelSelectorAsSelector(other); err == nil {
			selectors = append(selectors, s)
		}
	}
	needed, name := k.policies.needed(t.Labels), k.target.Object
	apart := renamed(t.Labels, selectors, needed, name)
	if k.monitored() {
		return apart
	}
	return renamed(withOwnName(apart, needed, name), selectors, needed, name) // a selector may match any other name
}

// apartFrom selects the Pods that the scheduler keeps apart from, or spreads with, those of spec.
func apartFrom(spec core.PodSpec) []*meta.LabelSelector {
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

// renamed changes as few labels as possible until no selector matches: network policies and workload identity need the
// others. It changes a needed one only if no other will do.
func renamed(all map[string]string, selectors []labels.Selector, needed map[string]bool, value string) labels.Set {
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

// Claims names the volumes that the live Pods get from claims. Those of a copy are empty.
func (k *deployed) Claims() []string {
	names := claimsOf(k.live)
	for _, v := range k.Template().Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			names = append(names, v.Name)
		}
	}
	return names
}

// claimsOf names the volumes for which each Pod of a StatefulSet gets a claim of its own.
func claimsOf(o objects.Object) []string {
	return lists.Map(entries(o.Object, "spec", "volumeClaimTemplates"), func(c map[string]any) string { return objects.Of(c).Text("metadata", "name") })
}
