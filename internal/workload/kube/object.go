package kube

import (
	"context"
	"errors"
	"fmt"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// object is a workload object or an autoscaler.
type object struct{ unstructured.Unstructured }

func (o object) template() (core.PodTemplateSpec, error) {
	t, err := kubernetes.PodTemplate(o.Unstructured)
	if err != nil {
		return t, fault.BadInput(fmt.Errorf("read the Pod template of %s: %w", o.GetName(), err))
	}
	return t, nil
}

func (o object) selector() (string, error) {
	selector, err := kubernetes.PodSelector(o.Unstructured)
	if err != nil {
		return "", fmt.Errorf("read the selector of %s: %w", o.GetName(), err)
	}
	return selector.String(), nil
}

// claimsOf names the volumes for which each Pod of a StatefulSet gets a claim of its own.
func claimsOf(o object) (names []string) {
	list, _ := place{"spec", "volumeClaimTemplates"}.at(o.Object).([]any)
	for _, c := range list {
		c, _ := c.(map[string]any)
		names = append(names, object{unstructuredOf(c)}.text("metadata", "name"))
	}
	return names
}

// number returns unset if there is no such integer.
func (o object) number(unset int64, path ...string) int64 {
	n, ok, err := unstructured.NestedInt64(o.Object, path...)
	if err != nil || !ok {
		return unset
	}
	return n
}

func (o object) text(path ...string) string {
	s, _, _ := unstructured.NestedString(o.Object, path...)
	return s
}

// store holds the objects of one resource in a namespace.
type store struct{ dynamic.ResourceInterface }

func storeOf(c *kubernetes.Client, resource schema.GroupVersionResource, namespace string) store {
	return store{c.Dynamic.Resource(resource).Namespace(namespace)}
}

func (t Target) store(c *kubernetes.Client) store { return storeOf(c, t.Resource, t.Namespace) }

func listOfAll[L any](ctx context.Context, list func(context.Context, meta.ListOptions) (L, error)) (L, error) {
	return listOfSome(ctx, list, "")
}

func listOfSome[L any](ctx context.Context, list func(context.Context, meta.ListOptions) (L, error), selector string) (found L, err error) {
	err = kubernetes.Retry(ctx, func(ctx context.Context) (err error) {
		found, err = list(ctx, meta.ListOptions{LabelSelector: selector})
		return err
	})
	return found, err
}

// create takes an object that is there already if it is ours: a reply may have been lost.
func (s store) create(ctx context.Context, o object, ours func(object) bool, dryRun ...string) (made object, err error) {
	err = kubernetes.Retry(ctx, func(ctx context.Context) error {
		u, err := s.Create(ctx, &o.Unstructured, meta.CreateOptions{FieldManager: kubernetes.FieldManager, DryRun: dryRun})
		if err == nil {
			made = object{*u}
		}
		return err
	})
	if apierrors.IsAlreadyExists(err) {
		if made, err = s.read(ctx, o.GetName()); err == nil && !ours(made) {
			err = errors.New("another object has this name")
		}
	}
	return made, err
}

// delete spares a new object of the same name. If o is gone already, that is no error.
func (s store) delete(ctx context.Context, o object, how meta.DeletionPropagation) error {
	err := kubernetes.Retry(ctx, func(ctx context.Context) error {
		return s.Delete(ctx, o.GetName(), meta.DeleteOptions{PropagationPolicy: &how, Preconditions: &meta.Preconditions{UID: new(o.GetUID())}})
	})
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

// try returns what patch would make of the object, in a dry run.
func (s store) try(ctx context.Context, name string, patch []byte) (would *unstructured.Unstructured, err error) {
	err = kubernetes.Retry(ctx, func(ctx context.Context) (err error) {
		would, err = s.Patch(ctx, name, types.JSONPatchType, patch, meta.PatchOptions{FieldManager: kubernetes.FieldManager, DryRun: []string{meta.DryRunAll}})
		return err
	})
	return would, err
}

func (s store) read(ctx context.Context, name string) (o object, err error) {
	err = kubernetes.Retry(ctx, func(ctx context.Context) error {
		u, err := s.Get(ctx, name, meta.GetOptions{})
		if err == nil {
			o = object{*u}
		}
		return err
	})
	return o, err
}

// change returns the new state. It starts again if the object has changed meanwhile or the reply was lost.
func (s store) change(ctx context.Context, name string, make func(object, *edit) error) (after object, err error) {
	err = kubernetes.Retry(ctx, func(ctx context.Context) error {
		u, err := s.Get(ctx, name, meta.GetOptions{})
		if err != nil {
			return err
		}
		e := newEdit(u.Object)
		if err := make(object{*u}, e); err != nil {
			return fmt.Errorf("%w%w", err, kubernetes.ErrPermanent)
		}
		after = object{*u}
		patch, err := e.patch()
		if err != nil || patch == nil {
			return err
		}
		changed, err := s.Patch(ctx, name, types.JSONPatchType, patch, meta.PatchOptions{FieldManager: kubernetes.FieldManager})
		if err == nil {
			after = object{*changed}
		}
		return err
	})
	return after, err
}
