package scan

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/scenarios"
)

// gather groups running Pods by workload, sorted by namespace, kind and name. The newest Pod has the resources that count in a
// rollout.
func gather(pods []corev1.Pod, used map[containerKey]usage, throttled map[containerKey]float64) []ranking.Workload {
	pods = slices.Clone(pods)
	slices.SortStableFunc(pods, func(a, b corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	all, index := []ranking.Workload{}, map[[3]string]int{}
	for _, p := range pods {
		if p.Status.Phase != corev1.PodRunning || p.DeletionTimestamp != nil {
			continue
		}
		kind, name := kubernetes.Owner(&p)
		i, known := index[[3]string{p.Namespace, kind, name}]
		if !known {
			i, all = len(all), append(all, ranking.Workload{Namespace: p.Namespace, Kind: kind, Name: name})
			index[[3]string{p.Namespace, kind, name}] = i
		}
		all[i].Replicas, all[i].Init = all[i].Replicas+1, scenarios.Resources{}
		for _, c := range p.Spec.InitContainers {
			if own, most := kubernetes.Resources(c.Resources), &all[i].Init; c.RestartPolicy == nil {
				most.CPURequest, most.MemoryRequest = max(most.CPURequest, own.CPURequest), max(most.MemoryRequest, own.MemoryRequest)
			}
		}
		for _, c := range kubernetes.LongRunning(p.Spec) {
			add(&all[i], p, c, used, throttled)
		}
	}
	return withEvictions(all, pods)
}

func sorted(all []ranking.Workload) []ranking.Workload {
	slices.SortFunc(all, func(a, b ranking.Workload) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
	return all
}

func add(w *ranking.Workload, p corev1.Pod, c corev1.Container, used map[containerKey]usage, throttled map[containerKey]float64) {
	key := containerKey{p.Namespace, p.Name, c.Name}
	i := slices.IndexFunc(w.Containers, func(x ranking.Container) bool { return x.Name == c.Name })
	u, known := used[key]
	if i < 0 {
		i = len(w.Containers)
		w.Containers = append(w.Containers, ranking.Container{Name: c.Name})
		if known {
			w.Containers[i].UsedCPU, w.Containers[i].UsedMemory = new(u.cpu), new(u.memory)
		}
	}
	to := &w.Containers[i]
	to.Resources = kubernetes.Resources(c.Resources) // the last Pod is the newest
	switch {
	case !known:
		to.UsedCPU, to.UsedMemory = nil, nil // an unknown replica may be the busiest
	case to.UsedCPU != nil:
		to.UsedCPU, to.UsedMemory = new(max(*to.UsedCPU, u.cpu)), new(max(*to.UsedMemory, u.memory))
	}
	if ratio, ok := throttled[key]; ok && (to.Throttled == nil || ratio > *to.Throttled) {
		to.Throttled = &ratio
	}
	for _, s := range kubernetes.ContainerStatuses(&p) {
		if s.Name != c.Name {
			continue
		}
		to.Restarts += int(s.RestartCount)
		countKill(to, s.LastTerminationState.Terminated)
	}
}

func countKill(to *ranking.Container, t *corev1.ContainerStateTerminated) {
	if t != nil && t.Reason == "OOMKilled" {
		to.OOMKills++
		if at := t.FinishedAt; !at.IsZero() && (to.LastOOMKill == nil || at.After(*to.LastOOMKill)) {
			to.LastOOMKill = new(at.UTC())
		}
	}
}
