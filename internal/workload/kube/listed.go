package kube

import (
	"context"
	"errors"
	"fmt"
	"slices"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Listed is a live workload from a list of many. Its methods call the cluster only if they take a context.
type Listed struct {
	deployed
	// Pods are its own, as they were listed.
	Pods []*core.Pod
	// primary is nil unless Flagger has copied the workload.
	primary *Listed
}

// List reads the workloads whose own labels match selector, in all namespaces if namespace is empty. pods are those
// of the same namespaces. The error says which kinds or workloads are missing.
func List(ctx context.Context, c *kubernetes.Client, namespace, selector string, pods []core.Pod) ([]*Listed, error) {
	all, err := listSelected(ctx, c, namespace, selector, pods)
	candidates := all
	if selector != "" { // Flagger does not copy all labels to a primary
		candidates, _ = listSelected(ctx, c, namespace, "", pods) // err says what can't be listed
	}
	linkPrimaries(all, candidates)
	return all, err
}

func listSelected(ctx context.Context, c *kubernetes.Client, namespace, selector string, pods []core.Pod,
) ([]*Listed, error) {
	owned := map[[3]string][]*core.Pod{}
	for i := range pods {
		kind, name := kubernetes.Owner(&pods[i])
		key := [3]string{pods[i].Namespace, kind, name}
		owned[key] = append(owned[key], &pods[i])
	}
	var all []*Listed
	var missing []error
	for _, k := range serviceKinds() {
		items, err := listKind(ctx, c, k, namespace, selector)
		missing = append(missing, err)
		for _, item := range items {
			t := Target{kind: k, Namespace: item.GetNamespace(), Object: item.GetName()}
			if err := c.FollowRef(ctx, &item); err != nil {
				missing = append(missing, fmt.Errorf("%s in namespace %s: %w", t, t.Namespace, err))
				continue
			}
			item.SetManagedFields(nil) // they are half of its size
			w := deployed{cluster: c, original: t, live: objects.Object{Unstructured: item}}
			all = append(all, &Listed{deployed: w, Pods: owned[[3]string{t.Namespace, k.Name, t.Object}]})
		}
	}
	return all, errors.Join(missing...)
}

// IsOfACopy is true for a Pod that a run has made for its trials.
func IsOfACopy(pod *core.Pod) bool { return pod.Labels[copyLabel] != "" }

// Object is the workload as the cluster has it.
func (l *Listed) Object() unstructured.Unstructured { return l.live.Unstructured }

// NewestPod is nil if none runs.
func (l *Listed) NewestPod() (newest *core.Pod) {
	for _, pod := range l.Pods {
		runs := pod.Status.Phase == core.PodRunning && pod.DeletionTimestamp == nil
		if runs && (newest == nil || pod.CreationTimestamp.After(newest.CreationTimestamp.Time)) {
			newest = pod
		}
	}
	return newest
}

// unbounded is more memory than any container has. The bounds of a file limit its trials, and not what
// production needs.
const unbounded = 1 << 42

// Goal is that of a search of this workload. Without a file, it has the defaults of one that tune would write.
func (l *Listed) Goal(file *scenarios.File) (trial.Goal, error) {
	before, err := original(l.live)
	if err != nil {
		return trial.Goal{}, err
	}
	if file == nil {
		w, g := l.describe(l.Template())
		generated, err := scenarios.Read(l.original.String(), scenarios.InitObject(w, g), scenarios.Environment{})
		if err != nil {
			return trial.Goal{}, err
		}
		file = &generated
	}
	if l.file, err = complete(*file, before); err != nil {
		return trial.Goal{}, err
	}
	for i := range l.file.Workload.Containers {
		l.file.Workload.Containers[i].Bounds.MemoryMax = unbounded
	}
	goal := trial.NewGoal(l.file)
	goal.Pods, goal.Heaps = l.Serving().OriginalReplicas(), l.Heaps()
	return goal.Within(withinPod(l.Template().Spec, int64(len(goal.Before)))...)
}

// Known is what the status of its Pods and its settings say of its memory. Only the settings of a cache are read from
// ConfigMaps, because that takes a call for each.
func (l *Listed) Known(ctx context.Context) []trial.LiveUse {
	sources := settingSources{get: func(bool, string) (map[string]string, error) { return nil, nil }}
	isCache := func(c core.Container) bool { return programOf(c).Cache() != nil }
	if slices.ContainsFunc(kubernetes.LongRunning(l.Template().Spec), isCache) {
		sources = l.settingSources(ctx, false)
	}
	return append(l.statusOfPods(l.Serving().Pods), l.configuredBy(sources)...)
}

// JVMs are the containers whose image, command or variables suggest one.
func (l *Listed) JVMs() (containers []string) {
	for _, c := range kubernetes.LongRunning(l.Template().Spec) {
		if looksLikeJVM(c) {
			containers = append(containers, c.Name)
		}
	}
	return containers
}

// Injected are the containers of its newest Pod that its template lacks, and their requests together.
func (l *Listed) Injected() (containers []string, requests scenarios.Resources) {
	pod, own := l.Serving().NewestPod(), names(kubernetes.LongRunning(l.Template().Spec))
	if pod == nil {
		return nil, requests
	}
	for _, c := range kubernetes.LongRunning(pod.Spec) {
		if !slices.Contains(own, c.Name) {
			containers = append(containers, c.Name)
			requests.CPURequest += kubernetes.CPU(c.Resources.Requests)
			requests.MemoryRequest += kubernetes.Memory(c.Resources.Requests)
		}
	}
	return containers, requests
}
