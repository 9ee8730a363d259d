package scan

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/scenarios"
)

// withEvictions adds the Pods that were evicted for memory. A workload whose Pods were all evicted is added too: it
// needs help most. The Pods of Jobs are left to withJobs.
func withEvictions(all []ranking.Workload, pods []corev1.Pod) []ranking.Workload {
	for _, p := range pods {
		kind, name := kubernetes.Owner(&p)
		if kind == "Job" || len(kubernetes.MemoryEvictions(&p)) == 0 {
			continue
		}
		at := slices.IndexFunc(all, func(w ranking.Workload) bool {
			return w.Namespace == p.Namespace && w.Kind == kind && w.Name == name
		})
		if at < 0 {
			at = len(all)
			all = append(all, ranking.Workload{Namespace: p.Namespace, Kind: kind, Name: name})
			all[at].Containers = unmeasured(p.Spec)
		}
		addEviction(&all[at], &p)
	}
	return sorted(all)
}

// addEviction does nothing unless the Pod was evicted for memory. It names the container that used most.
func addEviction(w *ranking.Workload, p *corev1.Pod) {
	found := kubernetes.MemoryEvictions(p)
	if len(found) == 0 {
		return
	}
	eviction := ranking.Eviction{Pod: p.Name}
	if at := found[0].At; !at.IsZero() {
		eviction.At = new(at.UTC())
	}
	for _, e := range found {
		if used := scenarios.Bytes(e.Used); used >= eviction.Used {
			eviction.Container, eviction.Used = e.Container, used
		}
	}
	w.Evictions = append(w.Evictions, eviction)
}
