package kube

import (
	"errors"
	"slices"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// Scale implements workload.Scaler. Live Pods serve users, so only a copy has it.
func (k *Copy) Scale(replicas int) error {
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
