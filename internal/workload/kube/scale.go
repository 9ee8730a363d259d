package kube

import (
	"errors"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// writeScale sets the replicas of a copy to k.ScaledTo, and spreads the Pods over as many nodes as possible. Pods on
// one node slow each other down, which looks like a shared bottleneck. If k.ScaledTo is 0, writeScale does nothing.
func (k *Kube) writeScale(r *record, e *objects.Edit) error {
	if k.ScaledTo == 0 {
		return nil
	}
	spread := []any{map[string]any{"maxSkew": int64(1), "topologyKey": core.LabelHostname,
		"whenUnsatisfiable": string(core.ScheduleAnyway),
		"labelSelector":     map[string]any{"matchLabels": map[string]any{deployed.CopyLabel: k.target.Object}}}}
	return errors.Join(r.set(e, replicasPath, int64(k.ScaledTo)),
		e.Put(objects.Path{"spec", "template", "spec", "topologySpreadConstraints"}, spread, 0))
}
