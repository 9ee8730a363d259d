package kube

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// deleteRevisions deletes the revisions of o, such as ReplicaSets, that Plimsoll's trials have created. Before it
// deletes a revision, it waits until the last Pods of the revision are gone.
func (k *held) deleteRevisions(ctx context.Context, o objects.Object) error {
	all, err := deployed.ListRevisions(ctx, k.client, k.target, o)
	if err != nil {
		return err
	}
	store := objects.StoreOf(k.client, k.target.Revisions, k.target.Namespace)
	for _, revision := range all {
		if !deployed.IsTrialRevision(revision) {
			continue
		}
		err := kubernetes.Retry(ctx, func(ctx context.Context) error {
			now, err := store.Get(ctx, revision.GetName(), meta.GetOptions{})
			if err != nil {
				return err
			}
			if n := (objects.Of(now.Object)).Number(0, "status", "replicas"); n > 0 {
				return fmt.Errorf("it still has %d Pods", n) // the Pods are gone; its controller reports that soon
			}
			options := meta.DeleteOptions{
				PropagationPolicy: new(meta.DeletePropagationBackground),
				Preconditions:     &meta.Preconditions{UID: new(now.GetUID())},
			}
			return store.ResourceInterface.Delete(ctx, now.GetName(), options)
		})
		if err != nil && !apierrors.IsNotFound(err) {
			return fmt.Errorf("delete %s %s: %w", revision.GetKind(), revision.GetName(), err)
		}
	}
	return nil
}

// emptyTrials scales the ReplicaSets of trials down to zero. A Deployment whose original Pods do not become Ready would
// keep the Pods of these ReplicaSets forever (kubernetes pkg/controller/deployment/rolling.go).
func (k *held) emptyTrials(ctx context.Context, o objects.Object) error {
	if k.target.Name != deployed.Deployment.Name {
		return nil
	}
	return k.changeRevisions(ctx, o, "scale down", func(revision objects.Object) bool {
		return deployed.IsTrialRevision(revision) && revision.Number(0, "spec", "replicas") != 0
	}, func(_ objects.Object, e *objects.Edit) error { return e.Put(replicasPath, int64(0), 0) })
}

// cleanRevisions removes the record annotation from the workload's ReplicaSets, after the controller has seen o without
// the annotation. A Deployment copies its annotations to its ReplicaSets and never removes them
// (copyDeploymentAnnotationsToReplicaSet), and `kubectl rollout undo` copies the annotations back.
func (k *held) cleanRevisions(ctx context.Context, o objects.Object) error {
	at := objects.Path{"metadata", "annotations", recordAnnotation}
	hasRecord := func(revision objects.Object) bool { return at.At(revision.Object) != nil }
	return k.changeRevisions(ctx, o, "clean", hasRecord, func(_ objects.Object, e *objects.Edit) error {
		disown(e)
		return e.Remove(at, 1)
	})
}

// changeRevisions waits until the controller has seen o, and then changes each revision of o that needs the change.
func (k *held) changeRevisions(ctx context.Context, o objects.Object, verb string, needs func(objects.Object) bool,
	change func(objects.Object, *objects.Edit) error,
) error {
	if err := k.awaitObserved(ctx, o); err != nil {
		return err
	}
	all, err := deployed.ListRevisions(ctx, k.client, k.target, o)
	if err != nil {
		return err
	}
	store := objects.StoreOf(k.client, k.target.Revisions, k.target.Namespace)
	for _, revision := range all {
		if !needs(revision) {
			continue
		}
		if _, err := store.Change(ctx, revision.GetName(), change); err != nil && !apierrors.IsNotFound(err) {
			return fmt.Errorf("%s %s %s: %w", verb, revision.GetKind(), revision.GetName(), err)
		}
	}
	return nil
}
