package deployed

import (
	"context"
	"fmt"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// ListRevisions returns the ReplicaSets or ControllerRevisions that the workload o controls. t is the target that names
// o.
func ListRevisions(ctx context.Context, c *kubernetes.Client, t Target, o objects.Object) ([]objects.Object, error) {
	selector, err := o.Selector()
	if err != nil {
		return nil, err
	}
	list, err := objects.ListSome(ctx, objects.StoreOf(c, t.Revisions, t.Namespace).List, selector)
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", t.Revisions.Resource, err)
	}
	var all []objects.Object
	for _, u := range list.Items {
		if meta.IsControlledBy(&u, &o) {
			all = append(all, objects.Of(u.Object))
		}
	}
	return all, nil
}

// IsTrialRevision reports whether a ReplicaSet or a ControllerRevision holds the Pod template of a trial.
func IsTrialRevision(revision objects.Object) bool {
	return MarkPath.At(revision.Object) != nil || append(objects.Path{"data"}, MarkPath...).At(revision.Object) != nil
}
