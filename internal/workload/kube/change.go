package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

// ReplacePods writes settings into the Pod template, together with a new value of the annotation that marks the Pods of
// a trial, so that the controller replaces the Pods.
func (k *Kube) ReplacePods(ctx context.Context, settings trial.Settings) error {
	k.trials++
	mark := fmt.Sprintf("%s-%d", k.run, k.trials)
	o, err := k.objects.Change(ctx, k.target.Object, func(o objects.Object, e *objects.Edit) error {
		if deployed.MarkPath.At(o.Object) == mark {
			return nil // the reply to an earlier try was lost
		}
		return k.writeTried(ctx, o, e, settings, mark)
	})
	if err != nil {
		return fmt.Errorf("change %s: %w", k.target, err)
	}
	k.mark = mark
	k.changed = o
	k.TrialSettings = slices.Clone(settings)
	k.HeapChanges = k.NextHeapChanges
	return k.replaceStuck(ctx, o)
}

// keptRevisions is added to the workload's revisionHistoryLimit during a search, so that the user's revisions survive.
const keptRevisions = 1000

// defaultRevisions is the default of revisionHistoryLimit (k8s.io/kubernetes, pkg/apis/apps/v1/defaults.go).
const defaultRevisions = 10

// writeTried adds the settings and the mark of a trial to the edit e, and then checks in a dry run that the cluster
// accepts a Pod of the edited template.
func (k *Kube) writeTried(
	ctx context.Context, o objects.Object, e *objects.Edit, settings trial.Settings, mark string,
) error {
	if err := k.write(o, e, settings, mark); err != nil {
		return err
	}
	return k.tryPod(ctx, objects.Of(e.Object))
}

func (k *Kube) write(o objects.Object, e *objects.Edit, settings trial.Settings, mark string) error {
	r, err := recordOf(o.Object)
	if err != nil {
		return err
	}
	switch {
	case r == nil && k.mark != "":
		return errors.New("somebody removed plimsoll's record from it; its original values are lost")
	case r != nil && r.Run != k.run:
		return fmt.Errorf("run %s changed it; end that run, or \"plimsoll restore %s%s\" restores it", r.Run, k.target,
			k.client.Context.Flags(k.target.Namespace))
	case k.mark == "":
		if r, err = k.first(o, e, r); err != nil {
			return err
		}
	default:
		if all := r.differences(o.Object); len(all) > 0 {
			return fmt.Errorf("somebody else changed it: %v", all)
		}
	}
	t, err := o.Template()
	if err != nil {
		return err
	}
	if err := write(r, e, t.Spec, k.File().Workload.Containers, settings); err != nil {
		return err
	}
	if err := k.writeScale(r, e); err != nil {
		return err
	}
	if err := k.subject.AdaptTemplate(e); err != nil {
		return err
	}
	if err := r.set(e, deployed.MarkPath, mark); err != nil {
		return err
	}
	return r.save(e)
}

// first adds to e the changes that last for the whole search: the replicas, the annotations against evictions, and a
// longer revision history. It returns the record of the original values. noted is the record that was saved before the
// autoscalers were pinned, or nil if there is none.
func (k *Kube) first(o objects.Object, e *objects.Edit, noted *record) (*record, error) {
	r := cmp.Or(noted, k.newRecord(o))
	if !k.target.OnEveryNode && !r.freed(replicasPath) {
		r.renew(e, replicasPath)
		if err := r.set(e, replicasPath, int64(k.File().Workload.Replicas)); err != nil {
			return nil, err
		}
	}
	for _, key := range slices.Sorted(maps.Keys(k.undisturbed)) {
		if err := r.set(e, objects.Path{"spec", "template", "metadata", "annotations", key},
			k.undisturbed[key]); err != nil {
			return nil, err
		}
	}
	history := o.Number(defaultRevisions, "spec", "revisionHistoryLimit") + keptRevisions
	return r, r.set(e, objects.Path{"spec", "revisionHistoryLimit"}, history)
}

func (k *held) newRecord(o objects.Object) *record {
	r := &record{Version: recordVersion, Run: k.run}
	if k.watch != nil {
		r.Unready = !deployed.ProgressOf(k.target, o, k.watch.now().pods, "").Done()
	}
	return r
}
