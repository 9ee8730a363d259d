package copies

import (
	"context"
	"fmt"
	"slices"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// admit creates the copy in a dry run, and returns the cluster's refusal if there is one. The copy's Deployment gets
// the labels of the original only if a policy refuses it without them, because tools that prune or alert by label would
// mistake it for the original.
func (k *Copy) admit(ctx context.Context) error {
	_, err := k.create(ctx, meta.DryRunAll)
	if kubernetes.RefusedByPolicy(err) {
		k.manifest.SetLabels(inheritedLabels(k.Initial.GetLabels(), k.Target().Object))
		_, err = k.create(ctx, meta.DryRunAll)
	}
	if kubernetes.RefusedByPolicy(err) {
		return fmt.Errorf("%w\n  The copy starts with 0 replicas, runs with 1, and serves no users. "+
			"Ask the owner of this policy to exempt objects with the label %s (docs/safety.md)",
			err, deployed.CopyLabel)
	}
	return err
}

// Refused returns the error with which an admission policy refuses the copy or its Pod in a dry run. It returns nil if
// no policy does, even if the dry run fails for another reason.
func (k *Copy) Refused(ctx context.Context) error {
	err := k.admit(ctx)
	if err == nil {
		_, _, err = k.DryRunPod(ctx, k.manifest)
	}
	if !kubernetes.RefusedByPolicy(err) {
		return nil
	}
	return err
}

// inheritedLabels returns the labels of the original for a copy with this name. Labels that say which tool deploys the
// original are dropped or name Plimsoll, and labels that name the service get the name of the copy.
func inheritedLabels(original map[string]string, name string) map[string]string {
	all := map[string]string{deployed.CopyLabel: name}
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
