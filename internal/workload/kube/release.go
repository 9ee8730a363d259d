package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// AutoscalerPatch is a temporary merge patch of an autoscaler's spec.
type AutoscalerPatch struct {
	// Kind as in HorizontalPodAutoscaler.
	Kind, Name string
	Spec       map[string]any
}

var replicasPath = objects.Path{"spec", "replicas"}

// ReleaseAutoscalers restores the pinned autoscalers and lets them change the workload's replicas from now on. Close
// later restores the rest of the workload, including the replicas.
func (k *Live) ReleaseAutoscalers(ctx context.Context) error {
	return k.Patiently(ctx, func(ctx context.Context) error {
		if !k.target.OnEveryNode {
			if _, err := k.objects.Change(ctx, k.target.Object, k.freeReplicas); err != nil {
				return fmt.Errorf("leave the replicas of %s to its autoscalers: %w", k.target, err)
			}
		}
		return unpin(ctx, k.client, k.target, k.Say)
	})
}

func (k *Live) freeReplicas(o objects.Object, e *objects.Edit) error {
	r, err := recordOf(o.Object)
	if err != nil {
		return err
	}
	if r = cmp.Or(r, k.newRecord(o)); r.Run != k.run {
		return fmt.Errorf("run %s changed it", r.Run)
	}
	r.free(e, replicasPath)
	return r.save(e)
}

// PatchAutoscalers applies the patches to the workload's autoscalers, until Close restores them. Call
// ReleaseAutoscalers first. PatchAutoscalers returns an error if one of the autoscalers does not exist.
func (k *Live) PatchAutoscalers(ctx context.Context, all []AutoscalerPatch) error {
	return k.Patiently(ctx, func(ctx context.Context) error {
		for _, a := range all {
			found := false
			_, err := k.pinned(ctx, func(s scaler, o objects.Object) error {
				if s.Name != a.Kind || o.GetName() != a.Name {
					return nil
				}
				found = true
				in := objects.StoreOf(k.client, s.Resource, k.target.Namespace)
				_, err := in.Change(ctx, a.Name, func(o objects.Object, e *objects.Edit) error {
					return k.patchAutoscaler(ctx, in, o, e, a.Spec)
				})
				return err
			})
			if err == nil && !found {
				err = errors.New("it does not exist, or another object manages it")
			}
			if err != nil {
				return fmt.Errorf("change %s %s: %w", a.Kind, a.Name, err)
			}
		}
		return nil
	})
}

// patchAutoscaler adds the merge patch spec to the edit of the autoscaler o, and records the original values. It uses a
// dry run to record the new values as the API server normalizes them.
func (k *Live) patchAutoscaler(
	ctx context.Context, in objects.Store, o objects.Object, e *objects.Edit, spec map[string]any,
) error {
	r, err := k.recordOn(o)
	if err != nil {
		return err
	}
	if err := leaves(objects.Path{"spec"}, spec,
		func(p objects.Path, value any) error { return r.set(e, p, value) }); err != nil {
		return err
	}
	patch, err := e.Patch()
	if err != nil || patch == nil {
		return err
	}
	would, err := in.Try(ctx, o.GetName(), patch)
	if err != nil {
		return err
	}
	for i, f := range r.Fields {
		r.Fields[i].Set = f.At.At(would.Object)
		if err := r.Fields[i].check(); err != nil {
			return err
		}
	}
	return r.save(e)
}

// CheckUnchanged returns an error if somebody else has changed the workload since the last call of Apply, or if the
// Lease is lost. After ReleaseAutoscalers, a change of the replicas does not count.
func (k *Kube) CheckUnchanged() error {
	if all := k.watch.foreignChanges(); len(all) > 0 {
		return fmt.Errorf("somebody else changed %s: %s", k.target, strings.Join(all, "; "))
	}
	return k.lease.Lost()
}

// leaves walks the merge patch value, and calls the function each with the path and the value of every entry that is
// not a map.
func leaves(at objects.Path, value any, each func(objects.Path, any) error) error {
	m, ok := value.(map[string]any)
	if !ok {
		return each(at, value)
	}
	for _, key := range slices.Sorted(maps.Keys(m)) {
		if err := leaves(append(slices.Clone(at), key), m[key], each); err != nil {
			return err
		}
	}
	return nil
}
