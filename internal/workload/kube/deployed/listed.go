package deployed

import (
	"context"
	"errors"
	"fmt"
	"slices"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Listed is a deployed workload that List has found. Its methods call the cluster only if they take a context.
type Listed struct {
	Reader
	// Pods are the Pods that the workload owns, as they were listed.
	Pods []*core.Pod
	// primary is nil unless Flagger has copied the workload.
	primary *Listed
}

// List returns the workloads whose own labels match selector, from all namespaces if namespace is empty. pods must be
// the Pods of the same namespaces. The error says which kinds or workloads are missing from the result.
func List(ctx context.Context, c *kubernetes.Client, namespace, selector string, pods []core.Pod) ([]*Listed, error) {
	all, err := listSelected(ctx, c, namespace, selector, pods)
	candidates := all
	if selector != "" { // Flagger does not copy all labels to a primary
		candidates, _ = listSelected(ctx, c, namespace, "", pods) // err says what can't be listed
	}
	linkPrimaries(all, candidates)
	return all, err
}

// listSelected returns the workloads whose own labels match selector, each with the Pods that it owns. Unlike List, it
// does not link them to Flagger's copies.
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
			t := Target{Kind: k, Namespace: item.GetNamespace(), Object: item.GetName()}
			if err := c.FollowRef(ctx, &item); err != nil {
				missing = append(missing, fmt.Errorf("%s in namespace %s: %w", t, t.Namespace, err))
				continue
			}
			item.SetManagedFields(nil) // they are half of its size
			w := Reader{cluster: c, original: t, Initial: objects.Object{Unstructured: item}}
			all = append(all, &Listed{Reader: w, Pods: owned[[3]string{t.Namespace, k.Name, t.Object}]})
		}
	}
	return all, errors.Join(missing...)
}

// NewestPod returns the most recently created of the workload's running Pods, or nil if no Pod runs.
func (l *Listed) NewestPod() (newest *core.Pod) {
	for _, pod := range l.Pods {
		runs := pod.Status.Phase == core.PodRunning && pod.DeletionTimestamp == nil
		if runs && (newest == nil || pod.CreationTimestamp.After(newest.CreationTimestamp.Time)) {
			newest = pod
		}
	}
	return newest
}

// unbounded is more memory than any container has, in bytes. It replaces the upper bound of a scenario file, because
// that bound limits trials and not what production needs.
const unbounded = 1 << 42

// GoalFrom returns the input of a search of this workload: which limits to tune, within which bounds, and today's
// values. Today's values are taken from before, which is the workload as it was before any crashed run changed it. If
// file is nil, the defaults of the scenario file that tune would write apply.
func (l *Listed) GoalFrom(before objects.Object, file *scenarios.File) (_ trial.Goal, err error) {
	if file == nil {
		w, g := l.describe(l.Template())
		generated, err := scenarios.Read(l.original.String(), scenarios.InitObject(w, g), scenarios.Environment{})
		if err != nil {
			return trial.Goal{}, err
		}
		file = &generated
	}
	if l.file, err = CompleteFile(*file, before); err != nil {
		return trial.Goal{}, err
	}
	for i := range l.file.Workload.Containers {
		l.file.Workload.Containers[i].Bounds.MemoryMax = unbounded
	}
	goal := trial.NewGoal(l.file)
	goal.Pods = l.Serving().OriginalReplicas()
	return goal.Within(RangesWithinPod(l.Template().Spec, int64(len(goal.Before)))...)
}

// Known returns what the status of the Pods and their settings say about the workload's memory. It reads ConfigMaps
// only if a container runs a cache, because each ConfigMap takes a call.
func (l *Listed) Known(ctx context.Context) []trial.LiveUse {
	sources := SettingSources{get: func(bool, string) (map[string]string, error) { return nil, nil }}
	isCache := func(c core.Container) bool { return ProgramOf(c).Cache() != nil }
	if slices.ContainsFunc(kubernetes.LongRunning(l.Template().Spec), isCache) {
		sources = l.SettingSources(ctx, false)
	}
	return append(l.statusOfPods(l.Serving().Pods), l.configuredBy(sources)...)
}

// JVMs returns the names of the containers whose image, command or variables suggest a JVM.
func (l *Listed) JVMs(read ConfigMaps) (containers []string) {
	for _, c := range kubernetes.LongRunning(l.Template().Spec) {
		if LooksLikeJVM(read.Inline(c)) {
			containers = append(containers, c.Name)
		}
	}
	return containers
}

// Injected returns the names of the containers that the newest Pod has and the Pod template lacks, and the sum of their
// requests.
func (l *Listed) Injected() (containers []string, requests scenarios.Resources) {
	pod := l.Serving().NewestPod()
	own := ContainerNames(kubernetes.LongRunning(l.Template().Spec))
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
