package incluster

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/trial"
)

// forProduction takes out of the result what a test in another namespace or cluster may not lower. It also refuses a
// workload that only the tested manifests have.
func (a *applying) forProduction(ctx context.Context) error {
	t := a.result.Target
	isRelease := a.result.Report.Goal.Release != nil
	if !isRelease && !a.result.TestedElsewhere(&trial.Origin{Server: a.client.Server}) {
		return nil
	}
	o, err := t.Store(a.client).Read(ctx, t.Object)
	if isRelease && apierrors.IsNotFound(err) {
		return fault.BadInput(fmt.Errorf("%s is not deployed in namespace %s; write the values into its manifests: %s",
			t, t.Namespace, a.toGit().Command))
	}
	if err != nil {
		return fmt.Errorf("read %s in namespace %s: %w", t, t.Namespace, err)
	}
	template, err := o.Template()
	if err != nil { // another object has the Pod template, and Fit refuses a result from elsewhere
		return nil //nolint:nilerr // see above
	}
	s, err := snapshot.Read(ctx, a.client, t.Namespace, t.String())
	if err != nil {
		return err
	}
	a.result, err = a.result.ForProduction(s, settingsOf(template.Spec))
	return err
}
