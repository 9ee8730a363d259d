package incluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/reports"
)

// writeJob starts no run and ends none. A CronJob gets the values for its next Jobs. The Pod template of a Job can't change, so a
// suspended Job beside it gets them.
func (a *applying) writeJob(ctx context.Context) error {
	a.result.Target.Namespace = cmp.Or(a.result.Target.Namespace, a.client.Namespace)
	t := a.result.Target
	o, err := deployed.ReadJob(ctx, a.client, t)
	if err != nil {
		return err
	}
	if by := kubernetes.ManagedBy(&o); by != "" {
		return fmt.Errorf("%s manages %s; tune that, or write the values to Git: plimsoll apply --to CHECKOUT", by, t)
	}
	s, err := snapshot.OfJob(ctx, a.client, o.Unstructured)
	if err == nil {
		err = a.limitTo(s, o)
	}
	if err != nil {
		return err
	}
	e := objects.NewEdit(o.Object)
	changes, err := applied(o, e, a.result.Settings, a.result.Report.Goal)
	if err != nil {
		return err
	}
	if len(changes) == 0 {
		a.Say(fmt.Sprintf("%s already has these requests and limits", t))
		return nil
	}
	change := a.newJob(objects.Of(e.Object))
	if t.Name == "CronJob" {
		change = a.changedCronJob(o, e)
	}
	if err := change.send(ctx, meta.DryRunAll); err != nil {
		return fmt.Errorf("nothing was changed: the cluster would refuse it: %w", err)
	}
	template, _ := o.Template() // applied has read it
	if err := a.checkOwners(ctx, settingsOf(template.Spec)); err != nil {
		return err
	}
	fit := a.result.Fit(s, settingsOf(template.Spec), time.Now())
	a.Say(fmt.Sprintf("%s in namespace %s of the cluster at %s\n%s\n  %s%s", t, t.Namespace, a.client.Server, change.what,
		strings.Join(changes, "\n  "), fit.Text()))
	if words, why := fit.Refusal(); why != nil {
		return fault.WithRemedy(errors.New("nothing was changed: the result does not fit this workload"), fault.Allow("tune it again, or", words))
	}
	if err := a.Confirm(ctx); err != nil {
		return err
	}
	if err := change.send(ctx); err != nil {
		return err
	}
	a.Say(document.Document{Verdict: change.done, Tone: document.Good, Next: append(change.next, a.toGit()),
		Facts: []string{reports.Cost(a.result.Report), "To undo it: " + change.undo + a.client.Context.Flags(t.Namespace)}}.Text(nil))
	return nil
}

// jobChange is what differs between a Job and a CronJob.
type jobChange struct {
	what, done, undo string
	next             []document.Step
	send             func(ctx context.Context, dryRun ...string) error
}

func (a *applying) newJob(changed objects.Object) jobChange {
	t := a.result.Target
	t.Object = strings.TrimRight(t.Object[:min(len(t.Object), 50)], "-.") + "-tuned"
	start := fmt.Sprintf(`kubectl patch %s -p '{"spec":{"suspend":false}}'%s`, t, a.client.Context.Flags(t.Namespace))
	return jobChange{what: fmt.Sprintf("stays as it is, because a Job can't change. A new, suspended %s gets", t),
		done: fmt.Sprintf("Created: %s has the new values, and waits until you start it", t), undo: "kubectl delete " + t.String(),
		next: []document.Step{{Command: start, Text: "runs it"}},
		send: func(ctx context.Context, dryRun ...string) error {
			next := copies.SuspendedJob(changed, t.Object)
			_, err := t.Store(a.client).ResourceInterface.Create(ctx, &next.Unstructured,
				meta.CreateOptions{FieldManager: appliedBy, DryRun: dryRun})
			if apierrors.IsAlreadyExists(err) {
				return fmt.Errorf("%s exists already; delete it first", t)
			}
			return err
		}}
}

// changedCronJob takes e, an edit of the CronJob in the shape of a Job.
func (a *applying) changedCronJob(before objects.Object, e *objects.Edit) jobChange {
	t := a.result.Target
	patchOf := func(e *objects.Edit) []byte {
		for i := range e.Ops {
			e.Ops[i].Path = "/spec/jobTemplate" + e.Ops[i].Path
		}
		text, _ := e.Patch() // it came out of JSON
		return text
	}
	back := objects.NewEdit(e.Object)
	template, _ := before.Template() // applied has read it, and found the containers
	paths := []objects.Path{{"spec", "template", "spec", "resources"}}
	for _, c := range a.result.Settings {
		paths = append(paths, kube.ResourcesPath(template.Spec, c.Container))
	}
	for _, p := range paths {
		_ = back.Put(p, p.At(before.Object), 0)
	}
	back.Ops = slices.DeleteFunc(back.Ops, func(o objects.Op) bool { return o.Op == "test" && !strings.HasSuffix(o.Path, "/name") })
	patch := patchOf(e)
	return jobChange{what: "is not started now. Its next runs get",
		done: fmt.Sprintf("Changed: %s has the new values from its next run on", t),
		undo: fmt.Sprintf("kubectl patch %s --type=json%s", t, shell.Flag("p", string(patchOf(back)))),
		send: func(ctx context.Context, dryRun ...string) error {
			_, err := t.Store(a.client).Patch(ctx, t.Object, types.JSONPatchType, patch, meta.PatchOptions{FieldManager: appliedBy, DryRun: dryRun})
			return err
		}}
}
