package kube

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// appliedBy owns the fields that Apply writes: unlike those of a run, they stay.
const appliedBy = kubernetes.FieldManager + "-apply"

// ErrUnchanged means that the cluster refused the patch of the workload after it had accepted its dry run.
var ErrUnchanged = errors.New("the workload was not changed")

// Applying is a result on its way to a workload.
type Applying struct {
	// Settings are written as far as Goal derives them.
	Settings trial.Settings
	Goal     trial.Goal
	// Replicas are written too; 0: they stay.
	Replicas int
	// Agree sees the object that changes, what its containers have now, and each change as text. It is not called if nothing would change.
	Agree func(t Target, now trial.Settings, changes []string) error
	// Patience is how long the rollout may make no progress before it is undone; 0: it is not followed.
	Patience time.Duration
	Say      func(string)
}

// Apply writes the settings for good. It refuses an object that a run works on or left changed, and one that somebody would revert.
func Apply(ctx context.Context, c *kubernetes.Client, t Target, a Applying) error {
	k := heldOf(c, t, Options{Notice: a.Say})
	err := k.acquire(ctx, kubernetes.Acquire)
	if k.lease != nil {
		defer func() {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callTime)
			defer cancel()
			if err := k.lease.Release(ctx); err != nil {
				k.say(err.Error()) // it expires by itself
			}
		}()
	}
	if err != nil {
		return err
	}
	o, err := k.objects.Read(ctx, t.Object)
	if err != nil {
		return fmt.Errorf("read %s in namespace %s: %w", t, t.Namespace, err)
	}
	switch kind, name := kubernetes.WorkloadRef(o.Unstructured); kind {
	case "":
	case deployment.Name:
		holder := Target{kind: deployment, Namespace: t.Namespace, Object: name}
		k.say(fmt.Sprintf("%s takes its Pod template from %s (spec.workloadRef), so the values go there. Its rollout is not followed", t, holder))
		if a.Replicas > 0 {
			return fmt.Errorf("%s takes its Pod template from %s (spec.workloadRef), and the result has replicas too; write both yourself: plimsoll report", t, holder)
		}
		a.Patience = 0
		return Apply(ctx, c, holder, a)
	default:
		return fmt.Errorf("%s takes its Pod template from %s %s (spec.workloadRef); write the values there", t, kind, name)
	}
	if r, err := recordOf(o.Object); err != nil || r != nil {
		return errors.Join(err, fmt.Errorf("a run that ended early left %s changed; first: plimsoll restore %s%s", t, t, c.Context.Flags(t.Namespace)))
	}
	if by := kubernetes.ManagedBy(&o); by != "" {
		return fmt.Errorf("%s manages %s and would revert this; write the values where it takes them from: plimsoll report -o kustomize, helm-values or patch", by, t)
	}
	e := objects.NewEdit(o.Object)
	changes, err := applied(o, e, a.Settings, a.Goal)
	if err != nil {
		return err
	}
	if len(changes) == 0 { // only the replicas may change, and that is no rollout
		a.Patience = 0
	}
	scaled, fewer, err := a.applyReplicas(o, e)
	if err != nil {
		return err
	}
	changes = append(changes, scaled...)
	patch, err := e.Patch()
	if err != nil || patch == nil {
		return err
	}
	send := func(dryRun ...string) error {
		_, err := k.objects.Patch(ctx, t.Object, types.JSONPatchType, patch, meta.PatchOptions{FieldManager: appliedBy, DryRun: dryRun})
		if apierrors.IsInvalid(err) {
			return fmt.Errorf("%w; if it has changed meanwhile, run this again", err)
		}
		return err
	}
	if err := send(meta.DryRunAll); err != nil {
		return fmt.Errorf("the cluster would refuse to change %s: %w", t, err)
	}
	template, _ := o.Template() // applied has read it
	var now trial.Settings
	for _, container := range kubernetes.LongRunning(template.Spec) {
		now = append(now, trial.ContainerSettings{Container: container.Name, Resources: inherited(template.Spec, container)})
	}
	if err := a.Agree(t, now, changes); err != nil {
		return err
	}
	commit := func() error {
		err := send()
		var status apierrors.APIStatus
		if errors.As(err, &status) && status.Status().Code/100 == 4 { // after any other error the patch may have arrived
			return fmt.Errorf("%w: %w", ErrUnchanged, err)
		}
		return err
	}
	if a.Patience == 0 {
		return commit()
	}
	r := change{deployed: deployed{cluster: c, original: t, live: o}, objects: k.objects, after: objects.Of(e.Object), Applying: a}
	if err := r.follow(ctx, commit); err != nil || !fewer {
		return err
	}
	return k.setReplicas(ctx, a.Replicas)
}

// applied returns each change as text: "app CPU limit 500m → 280m".
func applied(o objects.Object, e *objects.Edit, settings trial.Settings, goal trial.Goal) ([]string, error) {
	template, err := o.Template()
	if err != nil {
		return nil, err
	}
	now := settingsIn(template.Spec)
	var changes []string
	var containers []scenarios.Container
	settings = slices.Clone(settings)
	for i := range settings {
		s := &settings[i]
		was, ok := now.Of(s.Container)
		if !ok {
			return nil, fmt.Errorf("%s has no container %q any more", o.GetName(), s.Container)
		}
		if !goal.Derives(trial.Limit{Container: s.Container, Resource: trial.CPU}) {
			s.CPURequest, s.CPULimit = was.CPURequest, was.CPULimit
		}
		if !goal.Derives(trial.Limit{Container: s.Container, Resource: trial.Memory}) {
			s.MemoryRequest, s.MemoryLimit = was.MemoryRequest, was.MemoryLimit
		}
		containers = append(containers, scenarios.Container{Name: s.Container, Tune: true})
		for _, r := range []trial.Resource{trial.CPU, trial.Memory} {
			l := trial.Limit{Container: s.Container, Resource: r}
			for _, x := range []struct {
				name     string
				was, set int64
			}{{"request", now.Request(l), settings.Request(l)}, {"limit", now.Limit(l), settings.Limit(l)}} {
				if x.was != x.set {
					changes = append(changes, fmt.Sprintf("%s %s %s → %s", l, x.name, r.Text(x.was), r.Text(x.set)))
				}
			}
		}
	}
	for _, r := range overriding(template.Spec, containers, settings) {
		was := trial.Settings{{Resources: podLevel(template.Spec)}}.Request(trial.Limit{Resource: r})
		changes = append(changes, fmt.Sprintf("Pod %s request %s → the sum of its containers", r.Name(), r.Text(was)))
	}
	return changes, write(&record{}, e, template.Spec, containers, settings)
}
