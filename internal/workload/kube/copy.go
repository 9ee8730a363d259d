package kube

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	core "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// A copy is tested instead of the workload: a Deployment of one Pod that no Service selects. Its annotation names the
// original.
const (
	copyAnnotation = "plimsoll.dev/copy-of"
	copyLabel      = "plimsoll.dev/copy"
)

const copySuffix = "-plimsoll"

// isCopy is false under another name: somebody may have saved a copy to keep it.
func isCopy(o object) bool {
	_, of, ok := strings.Cut(o.GetAnnotations()[copyAnnotation], "/")
	return ok && o.GetName() == CopyName(of)
}

const gonePoll = 500 * time.Millisecond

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

func (t Target) PodPrefix() string {
	prefix := t.Object + "-"
	return prefix[:min(len(prefix), podPrefix)]
}

// useCopy makes k work on a copy of o, which Begin creates.
func (k *Kube) useCopy(ctx context.Context, o object) error {
	t, err := o.template()
	if err != nil {
		return err
	}
	if why := kubernetes.Uncopied(t); why != "" {
		return fmt.Errorf("a copy of %s would not work: %s; --live tests the object itself", k.target, why)
	}
	made := copyOf(k.target, o, k.unselected(ctx, o, t), k.goesFirst(ctx, o))
	k.target = Target{kind: deployment, Namespace: k.target.Namespace, Object: made.GetName()}
	k.objects = storeOf(k.client, deployment.Resource, k.target.Namespace)
	k.copy = &made
	return nil
}

// copyOf returns o as a Deployment with these labels on its Pod. It has no Pods at first, and never two at once. It
// gets empty volumes instead of claims and no priority over other Pods, and may run on the node of the original.
func copyOf(t Target, o object, labels map[string]string, keepsPriority bool) object {
	name := CopyName(t.Object)
	template, _ := place{"spec", "template"}.at(runtime.DeepCopyJSON(o.Object)).(map[string]any)
	pod, _ := template["spec"].(map[string]any)
	if !keepsPriority {
		delete(pod, "priorityClassName")
		delete(pod, "preemptionPolicy") // that of the class
	}
	delete(pod, "priority")
	delete(pod, "topologySpreadConstraints")
	if affinity, ok := pod["affinity"].(map[string]any); ok {
		delete(affinity, "podAntiAffinity")
	}
	if volumes := emptied(pod["volumes"], place{"spec", "volumeClaimTemplates"}.at(o.Object)); len(volumes) > 0 {
		pod["volumes"] = volumes
	}
	marked := map[string]any{copyLabel: name}
	for key, value := range labels {
		marked[key] = value
	}
	annotations, _ := place{"metadata", "annotations"}.at(template).(map[string]any)
	if annotations == nil {
		annotations = map[string]any{}
	}
	for key, value := range undisturbed() {
		annotations[key] = value
	}
	template["metadata"] = map[string]any{"labels": marked, "annotations": annotations}
	return object{unstructuredOf(map[string]any{
		"apiVersion": "apps/v1", "kind": deployment.Name,
		"metadata": map[string]any{"name": name, "namespace": t.Namespace,
			"labels": map[string]any{copyLabel: name}, "annotations": map[string]any{copyAnnotation: t.String()}},
		"spec": map[string]any{
			"replicas": int64(0), "strategy": map[string]any{"type": "Recreate"},
			"selector": map[string]any{"matchLabels": map[string]any{copyLabel: name}}, "template": template,
		},
	})}
}

// goesFirst says whether the Pods of o have a lower priority than the usual one. A copy without it could evict them.
func (k *Kube) goesFirst(ctx context.Context, o object) bool {
	own, err := kubernetes.PodSelector(o.Unstructured)
	if err != nil {
		return false
	}
	pods, err := k.client.Typed.CoreV1().Pods(k.target.Namespace).List(ctx, meta.ListOptions{LabelSelector: own.String()})
	return err == nil && slices.ContainsFunc(pods.Items, func(p core.Pod) bool { return p.Spec.Priority != nil && *p.Spec.Priority < 0 })
}

// emptied replaces each claim by an empty volume, those of a StatefulSet's claim templates too.
func emptied(volumes, claims any) []any {
	var all []any
	empty := func(name any) { all = append(all, map[string]any{"name": name, "emptyDir": map[string]any{}}) }
	list, _ := volumes.([]any)
	for _, v := range list {
		v, _ := v.(map[string]any)
		if v["persistentVolumeClaim"] != nil || v["ephemeral"] != nil {
			empty(v["name"])
		} else {
			all = append(all, v)
		}
	}
	list, _ = claims.([]any)
	for _, c := range list {
		name := place{"metadata", "name"}.at(c.(map[string]any))
		all = slices.DeleteFunc(all, func(v any) bool { return v.(map[string]any)["name"] == name })
		empty(name)
	}
	return all
}

// unselected returns Pod labels by which no Service, PodDisruptionBudget or o itself selects the copy, and that keep no
// live Pods off its node. There are none if the selectors can't be read.
func (k *Kube) unselected(ctx context.Context, o object, t core.PodTemplateSpec) map[string]string {
	own, err := kubernetes.PodSelector(o.Unstructured)
	var services *core.ServiceList
	var budgets *policy.PodDisruptionBudgetList
	if err == nil {
		services, err = listOfAll(ctx, k.client.Typed.CoreV1().Services(k.target.Namespace).List)
	}
	if err == nil {
		budgets, err = listOfAll(ctx, k.client.Typed.PolicyV1().PodDisruptionBudgets(k.target.Namespace).List)
	}
	if err != nil {
		k.say("the copy's Pod gets no labels, so network policies may not know it: " + err.Error())
		return nil
	}
	selectors := []labels.Selector{own}
	for _, s := range services.Items {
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
	return renamed(t.Labels, selectors, CopyName(k.target.Object))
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
// others.
func renamed(all map[string]string, selectors []labels.Selector, value string) labels.Set {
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
		key := slices.MinFunc(slices.Sorted(maps.Keys(uses)), func(a, b string) int { return uses[b] - uses[a] })
		if out[key] == value {
			delete(out, key)
		} else {
			out[key] = value
		}
	}
}

// crampedCPU is the CPU request of a copy if no node has room for its own.
const crampedCPU = scenarios.MilliCPU(50)

// lacksCPU is true if no node has room for the copy's CPU request, which can still be lowered.
func (k *Kube) lacksCPU() bool {
	unplaced := func(p *core.Pod) bool {
		c := kubernetes.Condition(p, core.PodScheduled, core.ConditionFalse)
		return c != nil && strings.Contains(c.Message, "Insufficient cpu")
	}
	return k.copy != nil && !k.cramped && slices.ContainsFunc(of(k.watch.now().pods, k.mark), unplaced)
}

// cramp lowers the copy's CPU request if no node had room for it. The limits stay: on a busy node the live Pods go
// first, and the copy's result is on the safe side.
func (k *Kube) cramp() bool {
	if !k.lacksCPU() {
		return false
	}
	k.cramped = true
	k.settings = k.fitting(k.settings)
	k.say(fmt.Sprintf("no node has room for the CPU request of the copy: it asks for %v from now on; its limits are those under test", crampedCPU))
	return true
}

// copyFails returns an error if the copy is not Ready with limits at which the live Pods are: it differs, and the trial
// says nothing about limits. A kill for memory does: the live Pods would not start again either. So does a start with advised settings.
func (k *Kube) copyFails() error {
	if k.copy == nil || len(k.advice) > 0 || slices.ContainsFunc(k.file.Workload.Containers, func(c scenarios.Container) bool {
		now, _ := k.settings.Of(c.Name)
		return below(now.CPULimit, c.Resources.CPULimit) || below(now.MemoryLimit, c.Resources.MemoryLimit)
	}) {
		return nil
	}
	text := ""
	for _, p := range of(k.watch.now().pods, k.mark) {
		if podReady(p).IsZero() {
			text += fmt.Sprintf("\n  Pod %s: %s", p.Name, whyUnready(p))
		}
	}
	if strings.Contains(text, "OOMKilled") {
		return nil
	}
	return fmt.Errorf("%s does not become Ready, although %s is: it may need longer (workload.startup is %v), the data of its volumes, or a name of its own; --live tests %s itself%s",
		k.target, k.original, k.file.Workload.Startup, k.original, text)
}

// below compares limits; 0 is no limit.
func below[T ~int64](a, b T) bool { return a != 0 && (b == 0 || a < b) }

// fitting returns settings with the CPU requests of a cramped copy.
func (k *Kube) fitting(settings trial.Settings) trial.Settings {
	if !k.cramped {
		return settings
	}
	settings = slices.Clone(settings)
	for i, c := range settings {
		settings[i].CPURequest = min(cmp.Or(c.CPURequest, crampedCPU), crampedCPU)
	}
	return settings
}

// makeCopy fails if another object has the name. With dryRun it only asks whether the cluster accepts the copy.
func (k *Kube) makeCopy(ctx context.Context, dryRun ...string) error {
	err := kubernetes.Retry(ctx, func(ctx context.Context) error {
		_, err := k.objects.Create(ctx, &k.copy.Unstructured, meta.CreateOptions{FieldManager: kubernetes.FieldManager, DryRun: dryRun})
		return err
	})
	if apierrors.IsAlreadyExists(err) {
		// A reply may have been lost: is it ours?
		var o object
		if o, err = k.objects.read(ctx, k.target.Object); err == nil && !isCopy(o) {
			err = errors.New("another object has this name")
		}
	}
	if err != nil {
		return fmt.Errorf("create %s: %w", k.target, err)
	}
	return nil
}

// deleteCopy also waits until the Pods are gone; done is false if the object is no copy.
func (k *Kube) deleteCopy(ctx context.Context) (done bool, err error) {
	o, err := k.objects.read(ctx, k.target.Object)
	if apierrors.IsNotFound(err) || err == nil && !isCopy(o) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	foreground, uid := meta.DeletePropagationForeground, o.GetUID()
	err = kubernetes.Retry(ctx, func(ctx context.Context) error {
		return k.objects.Delete(ctx, k.target.Object, meta.DeleteOptions{PropagationPolicy: &foreground, Preconditions: &meta.Preconditions{UID: &uid}})
	})
	for err == nil {
		timer := time.NewTimer(gonePoll)
		select {
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
			return true, fmt.Errorf("wait for the deletion of %s: %w", k.target, ctx.Err())
		}
		_, err = k.objects.read(ctx, k.target.Object)
	}
	if apierrors.IsNotFound(err) {
		return true, nil
	}
	return true, fmt.Errorf("delete %s: %w", k.target, err)
}
