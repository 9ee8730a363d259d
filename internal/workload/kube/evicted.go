package kube

import (
	"context"
	"slices"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// Evicted returns a kubernetes.Evicted error if a Pod of this trial is gone or is being removed. It returns nil if
// somebody else has changed the workload, because that change has then replaced the Pod.
func (k *Kube) Evicted() error {
	left := func(p *core.Pod) bool { return p.Name == "" || kubernetes.Leaving(p) }
	if slices.ContainsFunc(k.replicasIn(k.watch.now()), left) && len(k.watch.foreignChanges()) == 0 {
		return kubernetes.Evicted{Who: "a Pod of " + k.target.String()}
	}
	return nil
}

// AwaitEvicted blocks until a Pod of the next trial is evicted, and returns the error of Evicted. It returns nil once
// ctx is done. Without this check, a soak would go on for half an hour without its Pod.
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
