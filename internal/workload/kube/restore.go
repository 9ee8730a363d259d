package kube

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// rolesRead is how long an API server may take to read the roles after its start.
const rolesRead = 10 * time.Second

// Close restores the workload, or deletes the copy, and releases the Lease. Fields that others have changed are
// reported and left as they are. An error means that the restored state is not confirmed.
func (k *held) Close(ctx context.Context) error {
	if k.lease == nil {
		return nil
	}
	if k.lease.Unsure() { // nothing was changed, and another run may be at work here
		err := k.lease.Release(ctx)
		k.lease = nil
		return err
	}
	if lost := k.lease.Lost(); errors.Is(lost, kubernetes.ErrHeld) {
		k.lease.Stop()
		k.endWatch()
		return lost // the other run restores what this one left
	}
	err := k.restore(ctx)
	// This run had the rights: an API server that has just started refuses everything until it has read the roles.
	for until := time.Now().Add(rolesRead); apierrors.IsForbidden(err) && time.Now().Before(until) &&
		pause(ctx) == nil; {
		err = k.restore(ctx)
	}
	k.endWatch()
	if err != nil {
		k.lease.Stop()
		return err
	}
	err = k.lease.Release(ctx)
	k.lease = nil
	return err
}

func (k *held) endWatch() {
	if k.watch != nil {
		k.watch.end()
		k.watch = nil
	}
}

// RecoverEarlier restores the target in case an earlier run has left the target changed. If the target is a copy,
// RecoverEarlier deletes the copy.
func (k *held) RecoverEarlier(ctx context.Context) error {
	o, err := k.objects.Read(ctx, k.target.Object)
	if err != nil {
		return err
	}
	if r, err := recordOf(o.Object); err != nil {
		return err
	} else if r != nil {
		k.Say(fmt.Sprintf("%s: run %s left it changed; restoring it first", k.target, r.Run))
	}
	return k.restore(ctx)
}

// restore undoes a run's changes to the workload and its autoscalers, or deletes the target if it is a copy. It works
// from any state that a run can leave: each step can be repeated, and the record is removed last.
func (k *held) restore(ctx context.Context) error {
	if done, err := k.DeleteCopy(ctx); done || err != nil || k.target.Ends() {
		return err
	}
	o, err := k.restoreFields(ctx)
	gone := apierrors.IsNotFound(err)
	if err != nil && !gone {
		return errors.Join(fmt.Errorf("restore %s: %w", k.target, err), unpin(ctx, k.client, k.target, k.Say))
	}
	if err := unpin(ctx, k.client, k.target, k.Say); err != nil {
		return err
	}
	if !gone {
		o, err = k.restoreReplicas(ctx)
		gone = apierrors.IsNotFound(err)
		if err != nil && !gone {
			return fmt.Errorf("restore the replicas of %s: %w", k.target, err)
		}
	}
	if gone {
		k.Say(fmt.Sprintf("%s is gone; there is nothing to restore", k.target))
		return nil
	}
	r, err := recordOf(o.Object)
	if err != nil {
		return err
	}
	if r == nil {
		return k.cleanRevisions(ctx, o)
	}
	if err := k.replaceStuck(ctx, o); err != nil {
		return err
	}
	if r.Unready {
		if err := k.emptyTrials(ctx, o); err != nil {
			return err
		}
	}
	waited := k.awaitReplicas(ctx, o, r.Unready)
	if k.watch != nil && k.watch.now().gone {
		k.Say(fmt.Sprintf("%s is gone; there is nothing to restore", k.target))
		return nil
	}
	if err := k.deleteRevisions(ctx, o); err != nil {
		return errors.Join(waited, err)
	}
	return errors.Join(waited, k.finishRestore(ctx))
}

// history reports whether p is the path of revisionHistoryLimit. This field is restored last, because the controller
// immediately deletes the revisions above the limit.
func history(p objects.Path) bool { return p.String() == "/spec/revisionHistoryLimit" }

// undo restores those recorded fields of the named object for which the function which returns true. It returns the
// object after the change, and the fields that were left as they are because somebody else has changed them.
func undo(
	ctx context.Context, s objects.Store, name string, which func(record, objects.Path) bool,
) (after objects.Object, left []Difference, err error) {
	after, err = s.Change(ctx, name, func(o objects.Object, e *objects.Edit) error {
		r, err := recordOf(o.Object)
		if err == nil && r != nil {
			left, err = r.restore(e, func(p objects.Path) bool { return !which(*r, p) })
		}
		return err
	})
	return after, left, err
}

func (k *held) restoreFields(ctx context.Context) (objects.Object, error) {
	o, left, err := undo(ctx, k.objects, k.target.Object, func(_ record, p objects.Path) bool { return !history(p) })
	for _, d := range left {
		k.Say(fmt.Sprintf("%s: left as it is: %s", k.target, d))
	}
	return o, err
}

const replicaChecks = 3

// awaitReplicas waits for the original Pods as awaitOriginal does. If the replicas have changed in the meantime, it
// restores them and waits again. After an outage of the API server, the HPA controller may still act on the pinned HPA
// for a while.
func (k *held) awaitReplicas(ctx context.Context, o objects.Object, unready bool) error {
	for range replicaChecks {
		if err := k.awaitOriginal(ctx, o, unready); err != nil {
			return err
		}
		again, err := k.restoreReplicas(ctx)
		if apierrors.IsNotFound(err) || (err == nil && again.GetGeneration() == o.GetGeneration()) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("restore the replicas of %s: %w", k.target, err)
		}
		o = again
	}
	return k.awaitOriginal(ctx, o, unready)
}

// restoreReplicas restores the workload's replicas again, in case the pinned HPA has changed them after restoreFields.
// Replicas that ReleaseAutoscalers has left to the autoscalers stay as the autoscalers want them.
func (k *held) restoreReplicas(ctx context.Context) (objects.Object, error) {
	o, _, err := undo(ctx, k.objects, k.target.Object, func(r record, p objects.Path) bool {
		return slices.Equal(p, replicasPath) && !r.freed(p)
	})
	return o, err
}

func (k *held) finishRestore(ctx context.Context) error {
	o, _, err := undo(ctx, k.objects, k.target.Object, func(_ record, p objects.Path) bool { return history(p) })
	if err == nil {
		o, err = k.objects.Change(ctx, k.target.Object, forget)
	}
	if err == nil {
		err = k.cleanRevisions(ctx, o)
	}
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

// awaitObserved waits until the workload's controller has observed the generation of o, or until the workload is gone.
func (k *held) awaitObserved(ctx context.Context, o objects.Object) error {
	if err := k.StartWatch(ctx, o); err != nil {
		return err
	}
	for {
		now := k.watch.now()
		if now.gone ||
			(now.object.GetGeneration() >= o.GetGeneration() &&
				deployed.ProgressOf(k.target, now.object, now.pods, "").Observed) {
			return nil
		}
		if err := now.wait(ctx, pollInterval); err != nil {
			return fmt.Errorf("the controller of %s has not seen the last change: %w", k.target, err)
		}
	}
}

// StartWatch starts to watch the target, whose present state is o, and its Pods. It does nothing if the watch already
// runs.
func (k *held) StartWatch(ctx context.Context, o objects.Object) (err error) {
	if k.watch == nil {
		k.watch, err = startWatch(ctx, k.client, o, k.target)
	}
	return err
}

// awaitOriginal waits until no Pod of a trial is left and, unless unready is true, the workload is Ready.
func (k *held) awaitOriginal(ctx context.Context, o objects.Object, unready bool) error {
	if err := k.StartWatch(ctx, o); err != nil {
		return err
	}
	for {
		now := k.watch.now()
		if now.object.GetGeneration() < o.GetGeneration() {
			now.object = o // the watch has not seen the change yet
		}
		s := deployed.ProgressOf(k.target, now.object, now.pods, "")
		if now.gone || s.Done() || (unready && s.Observed && s.Old == 0) {
			return nil
		}
		if err := now.wait(ctx, pollInterval); err != nil {
			return fmt.Errorf("%s is restored, but its Pods are not: %s", k.target, s)
		}
	}
}
