package incluster

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
)

// forProduction takes out of the result what it may not lower in this cluster. It also refuses a workload that only
// the tested manifests have.
func (a *applying) forProduction(ctx context.Context) error {
	t := a.result.Target
	o, err := t.Store(a.client).Read(ctx, t.Object)
	if a.result.Report.Goal.Release != nil && apierrors.IsNotFound(err) {
		return fault.BadInput(fmt.Errorf("%s is not deployed in namespace %s; write the values into its manifests: %s",
			t, t.Namespace, a.toGit().Command))
	}
	if err == nil {
		err = a.client.FollowRef(ctx, &o.Unstructured)
	}
	if err != nil {
		return fmt.Errorf("read %s in namespace %s: %w", t, t.Namespace, err)
	}
	s, err := snapshot.ReadAsDeployed(ctx, a.client, o.Unstructured, nil)
	if err != nil {
		return err
	}
	return a.limitTo(s, o)
}

// limitTo takes out of the result what it may not lower in the object o, whose snapshot is s.
func (a *applying) limitTo(s autoscaling.Snapshot, o objects.Object) error {
	template, err := o.Template()
	if err != nil || a.result.Untested() != nil { // Fit refuses untested values from elsewhere as a whole
		return err
	}
	a.result, err = a.result.ForProduction(s, settingsOf(template.Spec), a.result.CheckMeasured(*s.Origin))
	return err
}
