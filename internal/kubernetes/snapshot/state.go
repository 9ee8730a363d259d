package snapshot

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/trial"
)

// The reasons of events about refused and evicted Pods.
// Sources: kubernetes pkg/controller (FailedCreate), pkg/kubelet/eviction (Evicted), pkg/scheduler (Preempted),
// pkg/controller/tainteviction; kubernetes/autoscaler vertical-pod-autoscaler/pkg/updater (EvictedByVPA).
var (
	refusals  = []string{"FailedCreate"}
	evictions = []string{"Evicted", "EvictedByVPA", "Preempted", "TaintManagerEviction"}
)

// ReadState reads what changes while a workload runs: its Pods and what its HPA wants; with events, what happened to its Pods
// too. It is quick enough for every second. Events that can't be read are noted in the State; all else is an error.
func ReadState(ctx context.Context, c *kubernetes.Client, namespace, object string, events bool) (autoscaling.State, error) {
	s := autoscaling.State{Desired: 1, Restarts: map[string]autoscaling.Event{}}
	w, err := c.Workload(ctx, namespace, object)
	if err != nil {
		return s, err
	}
	s.Own = []string{w.GetName()}
	if n, found, _ := unstructured.NestedInt64(w.Object, "spec", "replicas"); found {
		s.Desired = int(n)
	}
	selector, err := kubernetes.PodSelector(w)
	if err != nil {
		return s, err
	}
	pods, err := list(ctx, c, schema.GroupVersionResource{Version: "v1", Resource: "pods"}, namespace)
	if err != nil {
		return s, err
	}
	for _, o := range pods {
		var p corev1.Pod
		if err := kubernetes.Convert(o.Object, &p); err != nil {
			return s, in(o, err)
		}
		if len(p.OwnerReferences) > 0 && selector.Matches(labels.Set(p.Labels)) {
			addPod(&s, p)
		}
	}
	slices.SortFunc(s.Pods, func(a, b autoscaling.PodSettings) int { return cmp.Compare(a.Pod, b.Pod) })
	hpas, err := list(ctx, c, kubernetes.HPAs, namespace)
	if err != nil {
		return s, err
	}
	for _, o := range hpas {
		var h autoscalingv2.HorizontalPodAutoscaler
		if err := kubernetes.Convert(o.Object, &h); err != nil {
			return s, in(o, err)
		}
		if (builder{workload: w}).targets(o) && h.Status.DesiredReplicas > 0 {
			s.Desired = int(h.Status.DesiredReplicas)
		}
	}
	if events {
		addEvents(ctx, c, namespace, &s)
	}
	return s, nil
}

// addPod of the workload. One that is being deleted is no replica, but may say why it goes.
func addPod(s *autoscaling.State, p corev1.Pod) {
	s.Own = append(s.Own, p.Name)
	for _, owner := range p.OwnerReferences {
		s.Own = append(s.Own, owner.Name)
	}
	if why := kubernetes.Disruption(&p); why != "" {
		s.Disrupted = append(s.Disrupted, fmt.Sprintf("Pod %s: %s", p.Name, why))
	}
	for _, c := range kubernetes.ContainerStatuses(&p) {
		text := fmt.Sprintf("container %s of Pod %s was restarted", c.Name, p.Name)
		if t := c.LastTerminationState.Terminated; t != nil {
			text += fmt.Sprintf(": it ended with code %d (%s)", t.ExitCode, t.Reason)
		}
		s.Restarts[p.Name+"/"+c.Name] = autoscaling.Event{Object: p.Name, Count: int(c.RestartCount), Text: text}
	}
	if ended(p) {
		return
	}
	if c := kubernetes.Condition(&p, corev1.PodScheduled, corev1.ConditionFalse); c != nil {
		s.Waiting = append(s.Waiting, fmt.Sprintf("no node can schedule Pod %s: %s", p.Name, kubernetes.Reason(c.Reason, c.Message)))
	}
	if kubernetes.Condition(&p, corev1.PodReady, corev1.ConditionTrue) != nil {
		s.Ready++
	}
	pod := autoscaling.PodSettings{Pod: p.Name}
	for _, c := range kubernetes.LongRunning(p.Spec) {
		pod.Settings = append(pod.Settings, trial.ContainerSettings{Container: c.Name, Resources: kubernetes.Resources(c.Resources)})
	}
	s.Pods = append(s.Pods, pod)
}

// addEvents about refused and evicted Pods of the namespace.
func addEvents(ctx context.Context, c *kubernetes.Client, namespace string, s *autoscaling.State) {
	s.Refusals, s.Evictions = map[string]autoscaling.Event{}, map[string]autoscaling.Event{}
	all, err := list(ctx, c, schema.GroupVersionResource{Version: "v1", Resource: "events"}, namespace)
	if err != nil {
		s.EventsUnread = err.Error()
	}
	for _, o := range all {
		var e corev1.Event
		if kubernetes.Convert(o.Object, &e) != nil {
			continue // nothing to learn from it
		}
		event := autoscaling.Event{Object: e.InvolvedObject.Name, Count: max(1, int(e.Count)), Text: fmt.Sprintf("%s %s: %s", e.InvolvedObject.Kind, e.InvolvedObject.Name, e.Message)}
		if e.Series != nil {
			event.Count = max(event.Count, int(e.Series.Count))
		}
		switch {
		case slices.Contains(refusals, e.Reason):
			s.Refusals[e.Name] = event
		case slices.Contains(evictions, e.Reason):
			s.Evictions[e.Name] = event
		}
	}
}
