package incluster

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/owners"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

// appliedBy owns the fields that this package writes: unlike those of a run, they stay.
const appliedBy = kubernetes.FieldManager + "-apply"

// errUnchanged means that the cluster refused the patch of the workload after it had accepted its dry run.
var errUnchanged = errors.New("the workload was not changed")

// workloadChange is a result on its way to a workload.
type workloadChange struct {
	client *kubernetes.Client
	target deployed.Target
	// settings are written as far as goal derives them.
	settings trial.Settings
	goal     trial.Goal
	// confirmed: a load test has passed at the settings.
	confirmed bool
	// isTested reports whether one request or limit in settings is from that test, and is not one that only stays.
	isTested func(l trial.Limit, setting string) bool
	// replicas are written too; 0: they stay.
	replicas int
	// agree sees the object that changes, what its containers have now, and each change as text. There may be none.
	agree    func(ctx context.Context, t deployed.Target, now trial.Settings, changes []string) error
	patience time.Duration
	say      func(string)
	// confirm asks the user before a test is recorded on a workload that has its values already.
	confirm func(context.Context) error
	// unfollowed is set if the rollout can't be followed.
	unfollowed *bool
	// doubts are set if the rollout has ended, and may not be fine.
	doubts *[]string
}

func replicasPath() objects.Path { return objects.Path{"spec", "replicas"} }

func confirmedPath() objects.Path {
	return objects.Path{"metadata", "annotations", owners.ConfirmedKey}
}

// write holds the Lease of the workload, so it refuses one that a run works on.
func (w workloadChange) write(ctx context.Context) error {
	t := w.target
	lease, err := kubernetes.Acquire(ctx, w.client, t.Namespace, t.Lease(), rand.Text()[:12], func(h kubernetes.Holder) {
		w.say(fmt.Sprintf("%s: %s holds the lease; waiting to see whether it is alive", t, h))
	})
	if lease != nil {
		defer func() {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callTime)
			defer cancel()
			if err := lease.Release(ctx); err != nil {
				w.say(err.Error()) // it expires by itself
			}
		}()
	}
	if err != nil {
		return err
	}
	o, err := t.Store(w.client).Read(ctx, t.Object)
	if err != nil {
		return fmt.Errorf("read %s in namespace %s: %w", t, t.Namespace, err)
	}
	if kind, name := kubernetes.WorkloadRef(o.Unstructured); kind != "" {
		return w.writeToRef(ctx, kind, name)
	}
	return w.patch(ctx, o)
}

// writeToRef is for a Rollout that takes its Pod template from another object.
func (w workloadChange) writeToRef(ctx context.Context, kind, name string) error {
	t := w.target
	holder, err := deployed.ParseTarget(t.Namespace, "deploy/"+name)
	if kind != "Deployment" || err != nil {
		return fmt.Errorf("%s takes its Pod template from %s %s (spec.workloadRef); write the values there", t, kind, name)
	}
	w.say(fmt.Sprintf("%s takes its Pod template from %s (spec.workloadRef), so the values go there. Its rollout is not followed", t, holder))
	if w.replicas > 0 {
		return fmt.Errorf("%s takes its Pod template from %s (spec.workloadRef), and the result has replicas too; write both yourself: plimsoll report", t, holder)
	}
	w.target, w.patience, *w.unfollowed = holder, 0, true
	return w.write(ctx)
}

// patch refuses an object that a run left changed, and one that somebody would revert.
func (w workloadChange) patch(ctx context.Context, o objects.Object) error {
	t := w.target
	if left, err := kube.LeftChanged(o); err != nil || left {
		return errors.Join(err, fmt.Errorf("a run that ended early left %s changed; first: plimsoll restore %s%s", t, t, w.client.Context.Flags(t.Namespace)))
	}
	if by := kubernetes.ManagedBy(&o); by != "" {
		return fmt.Errorf("%s manages %s and would revert this; write the values to its source in Git: plimsoll apply --to FOLDER, or plimsoll report -o kustomize, helm-values or patch", by, t)
	}
	e := objects.NewEdit(o.Object)
	changes, err := applied(o, e, w.settings, w.goal)
	if err != nil {
		return err
	}
	if len(changes) == 0 { // only the replicas may change, and that is no rollout
		w.patience = 0
	}
	if w.confirmed {
		text := owners.ConfirmedText(o.GetAnnotations(), w.settings, w.isTested)
		if err := e.Put(confirmedPath(), text, 0); err != nil {
			return err
		}
	}
	scaled, fewer, err := w.applyReplicas(o, e)
	if err != nil {
		return err
	}
	changes = append(changes, scaled...)
	patch, err := e.Patch()
	if err != nil || patch == nil {
		return err
	}
	send := func(dryRun ...string) error {
		_, err := t.Store(w.client).Patch(ctx, t.Object, types.JSONPatchType, patch, meta.PatchOptions{FieldManager: appliedBy, DryRun: dryRun})
		if apierrors.IsInvalid(err) {
			return fmt.Errorf("%w; if it has changed meanwhile, run this again", err)
		}
		return err
	}
	if len(changes) == 0 && w.confirmed {
		w.recordTest(ctx, send)
		return nil
	}
	if err := send(meta.DryRunAll); err != nil {
		return fmt.Errorf("the cluster would refuse to change %s: %w", t, err)
	}
	template, _ := o.Template() // applied has read it
	if err := w.agree(ctx, t, settingsOf(template.Spec), changes); err != nil {
		return err
	}
	commit := func() error {
		err := send()
		var status apierrors.APIStatus
		if errors.As(err, &status) && status.Status().Code/100 == 4 { // after any other error the patch may have arrived
			return fmt.Errorf("%w: %w", errUnchanged, err)
		}
		return err
	}
	if w.patience == 0 {
		return commit()
	}
	if err := (&rollout{workloadChange: w, before: o, after: objects.Of(e.Object)}).follow(ctx, commit); err != nil || !fewer {
		return err
	}
	return w.scaleDown(ctx)
}

// recordTest sends a patch that only sets the annotation. A failure is only a warning, because the workload already
// has the values that the user wants.
func (w workloadChange) recordTest(ctx context.Context, send func(dryRun ...string) error) {
	err := send(meta.DryRunAll)
	if err == nil {
		w.say(fmt.Sprintf("%s gets the annotation %s, so that no scan lowers the tested values. No Pod restarts.",
			w.target, owners.ConfirmedKey))
		err = w.confirm(ctx)
	}
	if err == nil {
		err = send()
	}
	if err != nil {
		w.say("warning: the test is not recorded, so a later scan may propose lower values: " + fault.Message(err))
	}
}

// applyReplicas adds the replicas of a result to e, and returns the change as text. fewer is true if it left them for later: a followed
// rollout first replaces all Pods, or too few of the old size would serve meanwhile.
func (w workloadChange) applyReplicas(o objects.Object, e *objects.Edit) (changes []string, fewer bool, err error) {
	now, want := o.Number(1, "spec", "replicas"), int64(w.replicas)
	switch {
	case want == 0 || want == now:
		return nil, false, nil
	case want < now && w.patience > 0 && len(e.Ops) > 0:
		return []string{fmt.Sprintf("replicas %d → %d, after the rollout", now, want)}, true, nil
	}
	return []string{fmt.Sprintf("replicas %d → %d", now, want)}, false, e.Put(replicasPath(), want, 0)
}

func (w workloadChange) scaleDown(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	_, err := w.target.Store(w.client).Change(ctx, w.target.Object, func(_ objects.Object, e *objects.Edit) error {
		return e.Put(replicasPath(), int64(w.replicas), 0)
	})
	if err != nil {
		return fmt.Errorf("%s has its new Pods, and could not be scaled to %d: %w", w.target, w.replicas, err)
	}
	return nil
}

// applied returns each change as text: "app CPU limit 500m → 280m".
func applied(o objects.Object, e *objects.Edit, settings trial.Settings, goal trial.Goal) ([]string, error) {
	template, err := o.Template()
	if err != nil {
		return nil, err
	}
	now := deployed.SettingsIn(template.Spec)
	var changes []string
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
	if err := kube.WriteSettings(e, template.Spec, settings); err != nil {
		return nil, err
	}
	// The template does not show injected containers. If there are any, the search has kept the Pod's own requests.
	injected := goal.Reserved.Own.CPURequest > 0
	ofPod, err := kube.WritePodLevel(e, template.Spec, settings, injected)
	return append(changes, ofPod...), err
}

// settingsOf counts requests and limits as a search does.
func settingsOf(spec core.PodSpec) (now trial.Settings) {
	for _, container := range kubernetes.LongRunning(spec) {
		now = append(now, trial.ContainerSettings{
			Container: container.Name, Resources: deployed.Inherited(spec, container),
		})
	}
	return now
}
