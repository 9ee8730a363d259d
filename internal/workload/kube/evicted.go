package kube

import (
	"context"
	"slices"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// Evicted returns kubernetes.Evicted if a Pod of this trial has left, unless somebody's change of the workload has replaced it.
func (k *Kube) Evicted() error {
	left := func(p *core.Pod) bool { return p.Name == "" || kubernetes.Leaving(p) }
	if slices.ContainsFunc(k.replicasIn(k.watch.now()), left) && len(k.watch.foreignChanges()) == 0 {
		return kubernetes.Evicted{Who: "a Pod of " + k.target.String()}
	}
	return nil
}

// AwaitEvicted is an alarm: without it, a soak would go on for half an hour without its Pod.
func (k *Kube) AwaitEvicted(ctx context.Context) error {
	for earlier := k.replicas.Load(); pause(ctx) == nil; {
		if k.replicas.Load() == earlier { // those of the trial before
			continue
		}
		if err := k.Evicted(); err != nil {
			return err
		}
	}
	return nil
}
