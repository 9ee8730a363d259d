package objects

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// Store holds the objects of one resource in a namespace.
type Store struct{ dynamic.ResourceInterface }

func StoreOf(c *kubernetes.Client, resource schema.GroupVersionResource, namespace string) Store {
	return Store{c.Dynamic.Resource(resource).Namespace(namespace)}
}

// ListAll tries again until the API server answers.
func ListAll[L runtime.Object](ctx context.Context, list kubernetes.Lister[L]) (L, error) {
	return ListSome(ctx, list, "")
}

// ListSome is ListAll for the objects with these labels.
func ListSome[L runtime.Object](ctx context.Context, list kubernetes.Lister[L], selector string) (found L, err error) {
	err = kubernetes.Retry(ctx, func(ctx context.Context) (err error) {
		found, err = kubernetes.Paged(ctx, list, selector)
		return err
	})
	return found, err
}

// Create takes an object that is there already if it is ours: a reply may have been lost.
func (s Store) Create(ctx context.Context, o Object, ours func(Object) bool, dryRun ...string) (made Object, err error) {
	err = kubernetes.Retry(ctx, func(ctx context.Context) error {
		u, err := s.ResourceInterface.Create(ctx, &o.Unstructured, meta.CreateOptions{FieldManager: kubernetes.FieldManager, DryRun: dryRun})
		if err == nil {
			made = Of(u.Object)
		}
		return err
	})
	if apierrors.IsAlreadyExists(err) {
		if made, err = s.Read(ctx, o.GetName()); err == nil && !ours(made) {
			err = errors.New("another object has this name")
		}
	}
	return made, err
}

// Delete spares a new object of the same name. If o is gone already, that is no error.
func (s Store) Delete(ctx context.Context, o Object, how meta.DeletionPropagation) error {
	err := kubernetes.Retry(ctx, func(ctx context.Context) error {
		return s.ResourceInterface.Delete(ctx, o.GetName(), meta.DeleteOptions{PropagationPolicy: &how, Preconditions: &meta.Preconditions{UID: new(o.GetUID())}})
	})
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

// Try returns what patch would make of the object, in a dry run.
func (s Store) Try(ctx context.Context, name string, patch []byte) (would *unstructured.Unstructured, err error) {
	err = kubernetes.Retry(ctx, func(ctx context.Context) (err error) {
		would, err = s.Patch(ctx, name, types.JSONPatchType, patch, meta.PatchOptions{FieldManager: kubernetes.FieldManager, DryRun: []string{meta.DryRunAll}})
		return err
	})
	return would, err
}

func (s Store) Read(ctx context.Context, name string) (o Object, err error) {
	err = kubernetes.Retry(ctx, func(ctx context.Context) error {
		u, err := s.Get(ctx, name, meta.GetOptions{})
		if err == nil {
			o = Of(u.Object)
		}
		return err
	})
	return o, err
}

// Change returns the new state. It starts again if the object has changed meanwhile or the reply was lost.
func (s Store) Change(ctx context.Context, name string, make func(Object, *Edit) error) (after Object, err error) {
	err = kubernetes.Retry(ctx, func(ctx context.Context) error {
		u, err := s.Get(ctx, name, meta.GetOptions{})
		if err != nil {
			return err
		}
		e := NewEdit(u.Object)
		if err := make(Of(u.Object), e); err != nil {
			if ctx.Err() != nil { // it waited for the API server
				return err
			}
			return fmt.Errorf("%w%w", err, kubernetes.ErrPermanent)
		}
		after = Of(u.Object)
		patch, err := e.Patch()
		if err != nil || patch == nil {
			return err
		}
		changed, err := s.Patch(ctx, name, types.JSONPatchType, patch, meta.PatchOptions{FieldManager: kubernetes.FieldManager})
		if err == nil {
			after = Of(changed.Object)
		}
		return err
	})
	return after, err
}
