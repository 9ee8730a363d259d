package kube

import (
	"context"
	"errors"
	"fmt"
	"slices"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// Scale implements workload.Scaler, for a copy only: live Pods serve users.
func (k *Kube) Scale(replicas int) error {
	if !k.options.OnCopy {
		return errors.New("only a copy gets other numbers of Pods; leave out --live")
	}
	k.scaled = replicas
	return nil
}

// writeScale gives a copy the Pods that Scale asked for, on as many nodes as possible: Pods on one node slow each other down, which
// looks like a shared bottleneck.
func (k *Kube) writeScale(r *record, e *objects.Edit) error {
	if k.scaled == 0 {
		return nil
	}
	spread := []any{map[string]any{"maxSkew": int64(1), "topologyKey": core.LabelHostname, "whenUnsatisfiable": string(core.ScheduleAnyway),
		"labelSelector": map[string]any{"matchLabels": map[string]any{copyLabel: k.target.Object}}}}
	return errors.Join(r.set(e, replicasPath, int64(k.scaled)), e.Put(objects.Path{"spec", "template", "spec", "topologySpreadConstraints"}, spread, 0))
}

// Injected is true if the Pods under test run a container that their template lacks, such as the proxy of a mesh.
func (k *Copy) Injected() bool {
	own := len(kubernetes.LongRunning(k.Pod().Spec))
	return slices.ContainsFunc(k.current(), func(p *core.Pod) bool { return len(kubernetes.LongRunning(p.Spec)) > own })
}

// applyReplicas adds the replicas of a result to e, and returns the change as text. fewer is true if it left them for later: a followed
// rollout first replaces all Pods, or too few of the old size would serve meanwhile.
func (a Applying) applyReplicas(o objects.Object, e *objects.Edit) (changes []string, fewer bool, err error) {
	now, want := o.Number(1, "spec", "replicas"), int64(a.Replicas)
	switch {
	case want == 0 || want == now:
		return nil, false, nil
	case want < now && a.Patience > 0 && len(e.Ops) > 0:
		return []string{fmt.Sprintf("replicas %d → %d, after the rollout", now, want)}, true, nil
	}
	return []string{fmt.Sprintf("replicas %d → %d", now, want)}, false, e.Put(replicasPath, want, 0)
}

func (k *held) setReplicas(ctx context.Context, replicas int) error {
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	_, err := k.objects.Change(ctx, k.target.Object, func(_ objects.Object, e *objects.Edit) error { return e.Put(replicasPath, int64(replicas), 0) })
	if err != nil {
		return fmt.Errorf("%s has its new Pods, and could not be scaled to %d: %w", k.target, replicas, err)
	}
	return nil
}
