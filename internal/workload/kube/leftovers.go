package kube

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// Leftovers returns the workloads that a run may have left changed. Such a workload has the Lease of a run, or a record
// of original values on itself or on one of its autoscalers. An empty namespace means all namespaces.
func Leftovers(ctx context.Context, c *kubernetes.Client, namespace string) ([]deployed.Target, error) {
	var all []deployed.Target
	add := func(namespace, name string) {
		if t, err := deployed.ParseTarget(namespace, name); err == nil && !slices.Contains(all, t) {
			all = append(all, t)
		}
	}
	for _, k := range []deployed.Kind{deployed.Deployment, deployed.StatefulSet, deployed.DaemonSet, deployed.Rollout} {
		found, err := scaler{Name: k.Name, Resource: k.Resource}.list(ctx, c, namespace)
		// the role edit may lack Rollouts; a Lease still shows a run on one
		if err != nil && (k.Name != deployed.Rollout.Name || !apierrors.IsForbidden(err)) {
			return nil, err
		}
		for _, o := range found {
			if o.GetAnnotations()[recordAnnotation] != "" {
				add(o.GetNamespace(), k.Short+"/"+o.GetName())
			}
		}
	}
	for _, s := range scalers() {
		found, err := s.list(ctx, c, namespace)
		if err != nil && !apierrors.IsForbidden(err) {
			return nil, err
		}
		for _, o := range found {
			if r, err := recordOf(o.Object); err == nil && r != nil {
				add(o.GetNamespace(), r.For)
			}
		}
	}
	leases, err := c.Typed.CoordinationV1().Leases(namespace).List(ctx, meta.ListOptions{})
	if err != nil {
		return nil, fmt.Errorf("list leases: %w", err)
	}
	for _, l := range leases.Items {
		if rest, ok := strings.CutPrefix(l.Name, "plimsoll-"); ok {
			add(l.Namespace, strings.Replace(rest, "-", "/", 1))
		}
	}
	return all, nil
}

// restoreBy takes the Lease of t by calling by, and restores t. It first waits to see whether the run that holds the
// Lease is alive. If that run is alive, the error wraps kubernetes.ErrHeld and nothing changes. Otherwise restoreBy
// calls the function also, which removes whatever else the run left.
func restoreBy(
	ctx context.Context, by Acquirer, c *kubernetes.Client, t deployed.Target, say func(string),
	also func(context.Context, deployed.Target) error,
) error {
	k := heldOf(c, t, Options{Notice: say})
	err := k.acquire(ctx, by)
	if err == nil {
		err = also(ctx, t)
	}
	if err := errors.Join(err, k.Close(ctx)); err != nil {
		return fmt.Errorf("%s in namespace %s: %w", t, t.Namespace, err)
	}
	return nil
}

// RestoreAll restores the targets, and deletes the copies of them that a killed run left. If a target fails, RestoreAll
// goes on with the others and returns all errors together.
func RestoreAll(
	ctx context.Context, c *kubernetes.Client, targets []deployed.Target, say func(string),
	also func(context.Context, deployed.Target) error,
) error {
	targets, err := withCopies(ctx, c, targets)
	errs := []error{err}
	for _, t := range targets {
		err := restoreBy(ctx, kubernetes.Acquire, c, t, say, also)
		if err == nil {
			say(fmt.Sprintf("%s in namespace %s is restored", t, t.Namespace))
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

func withCopies(
	ctx context.Context, c *kubernetes.Client, targets []deployed.Target,
) (all []deployed.Target, err error) {
	all = slices.Clone(targets)
	for _, t := range targets {
		made := deployed.Target{Kind: deployed.Deployment, Namespace: t.Namespace, Object: deployed.CopyName(t.Object)}
		if t.Ends() {
			made.Kind = deployed.Job
		}
		o, readErr := made.Store(c).Read(ctx, made.Object)
		switch {
		case apierrors.IsNotFound(readErr):
		case readErr != nil:
			err = errors.Join(err, fmt.Errorf("look for a copy of %s: %w", t, readErr))
		case o.GetAnnotations()[deployed.CopyAnnotation] == t.String() && !slices.Contains(all, made):
			all = append(all, made)
		}
	}
	return all, err
}
