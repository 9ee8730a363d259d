package kube

import (
	"context"
	"fmt"
	"slices"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// admit creates the copy in a dry run. The Deployment gets the original's labels only if a policy refuses it without them: tools that
// prune or alert by label would take it for the original.
func (k *Copy) admit(ctx context.Context) error {
	_, err := k.create(ctx, meta.DryRunAll)
	if kubernetes.RefusedByPolicy(err) {
		k.manifest.SetLabels(inheritedLabels(k.live.GetLabels(), k.target.Object))
		_, err = k.create(ctx, meta.DryRunAll)
	}
	if kubernetes.RefusedByPolicy(err) {
		return fmt.Errorf("%w\n  The copy starts with 0 replicas, runs with 1, and serves no users. "+
			"Ask the owner of this policy to exempt objects with the label %s (docs/safety.md)", err, copyLabel)
	}
	return err
}

// Refused is what a policy has against the copy or its Pod, asked in dry runs; nil if nothing.
func (k *Copy) Refused(ctx context.Context) error {
	err := k.admit(ctx)
	if err == nil {
		_, _, err = k.dryPod(ctx, k.manifest)
	}
	if !kubernetes.RefusedByPolicy(err) {
		return nil
	}
	return err
}

// inheritedLabels are those of the original, without any that say who deploys it or which service it is.
func inheritedLabels(original map[string]string, name string) map[string]string {
	all := map[string]string{copyLabel: name}
	for key, value := range original {
		switch {
		case kubernetes.IsDeployersLabel(key):
		case key == "app.kubernetes.io/managed-by":
			all[key] = kubernetes.FieldManager
		case key == kubernetes.InstanceLabel, slices.Contains(nameLabels, key):
			all[key] = name
		default:
			all[key] = value
		}
	}
	return all
}
