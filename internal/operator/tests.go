package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/internal/operator/policy"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

// valid is the condition of a test without mistakes.
const valid = "Valid"

// updateTest checks a test, starts the runs that are due, shows how the last one ended, and deletes old ones.
func (o *operator) updateTest(ctx context.Context, request reconcile.Request) (next reconcile.Result, err error) {
	test := &api.LoadTest{}
	if err := o.Get(ctx, request.NamespacedName, test); err != nil || test.DeletionTimestamp != nil {
		return next, client.IgnoreNotFound(err)
	}
	before := test.DeepCopy().Status
	deployed, mistakes, err := o.inspect(ctx, test)
	if err != nil {
		return next, err
	}
	runs, err := o.runsOf(ctx, test)
	if err != nil {
		return next, err
	}
	if err := o.trigger(ctx, test, runs, deployed, mistakes == nil, time.Now()); err != nil {
		return next, err
	}
	validity := metav1.Condition{Type: valid, Status: metav1.ConditionTrue, Reason: valid, Message: "it has no mistake", ObservedGeneration: test.Generation}
	if mistakes != nil {
		validity.Status, validity.Reason, validity.Message = metav1.ConditionFalse, "Invalid", api.Clip(mistakes.Error(), api.MessageSize)
	}
	changed := meta.SetStatusCondition(&test.Status.Conditions, validity)
	last := summarize(&test.Status, runs)
	if !equality.Semantic.DeepEqual(before, test.Status) {
		if err := o.Status().Update(ctx, test); outdated(err) {
			return next, nil
		} else if err != nil {
			return next, err
		}
	}
	if changed && mistakes != nil {
		o.record(test, false, validity.Reason, validity.Message)
	}
	if last != nil && last.Name != before.LastRun {
		o.record(test, last.Status.Phase == api.Passed, string(last.Status.Phase), "run "+last.Name+": "+last.Status.Message)
	}
	if due := test.Status.NextRun; !due.IsZero() {
		next.RequeueAfter = max(time.Until(due.Time), time.Millisecond)
	}
	return next, o.tidy(ctx, test, runs)
}

// inspect asks the API server, not the cache. Mistakes are the user's; err says that the check could not be made.
func (o *operator) inspect(ctx context.Context, test *api.LoadTest) (deployed api.Deployed, mistakes, err error) {
	note := func(problem error, remedy string) {
		if apierrors.IsNotFound(problem) || apierrors.IsForbidden(problem) {
			mistakes = errors.Join(mistakes, fmt.Errorf("%w; %s", problem, remedy))
		} else {
			err = errors.Join(err, problem)
		}
	}
	_, mistakes = nextRun(test.Spec, time.Now())
	if account := (client.ObjectKey{Namespace: test.Namespace, Name: api.Account}); o.Get(ctx, account, &corev1.ServiceAccount{}) != nil {
		note(o.live.Get(ctx, account, &corev1.ServiceAccount{}), "a namespace takes part once it has this account (docs/operator.md)")
	}
	var files corev1.ConfigMap
	if problem := o.live.Get(ctx, client.ObjectKey{Namespace: test.Namespace, Name: test.Spec.ConfigMap}, &files); problem != nil {
		note(problem, "create it with --from-file="+policy.FileName+"=FILE")
		return deployed, mistakes, err
	}
	file, refusals := o.Allow.Check(test.Namespace, test.Spec, policy.FilesOf(&files))
	if mistakes = errors.Join(mistakes, refusals); refusals == nil && file.Workload.Kind == scenarios.Kubernetes {
		problem := o.watchWorkloads(test.Spec.Workload)
		if !meta.IsNoMatchError(problem) {
			err = errors.Join(err, problem)
		}
		deployed, problem = test.Spec.ReadWorkload(ctx, o.cluster, test.Namespace)
		note(problem, "spec.workload has to be in the namespace of the test, and a workloadRef has to name a Deployment")
		for _, c := range file.Workload.Containers {
			if problem == nil && !slices.Contains(deployed.Containers, c.Name) {
				mistakes = errors.Join(mistakes, fmt.Errorf("%s: workload.containers: %s has no container %q; it has %s",
					policy.FileName, test.Spec.Workload, c.Name, strings.Join(deployed.Containers, ", ")))
			}
		}
	}
	return deployed, mistakes, err
}

// watchWorkloads watches a kind from the first test that names it: not every cluster has Rollouts.
func (o *operator) watchWorkloads(workload string) error {
	t, err := deployed.ParseTarget("", workload)
	if _, watched := o.watched.Load(t.Name); watched || err != nil {
		return err
	}
	kind := &metav1.PartialObjectMetadata{}
	kind.SetGroupVersionKind(t.Resource.GroupVersion().WithKind(t.Name))
	if _, err := o.RESTMapper().RESTMapping(kind.GroupVersionKind().GroupKind()); err != nil {
		return err
	}
	if _, watched := o.watched.LoadOrStore(t.Name, true); watched {
		return nil
	}
	return o.tests.Watch(o.source(kind, o.testsThatName(workloadName)))
}

// runsOf are the runs of a test, the one that ended last first. Those of a deleted test of the same name are left out.
func (o *operator) runsOf(ctx context.Context, test *api.LoadTest) ([]api.LoadTestRun, error) {
	var list api.LoadTestRunList
	err := o.List(ctx, &list, client.InNamespace(test.Namespace), client.MatchingFields{byTest: test.Name})
	runs := slices.DeleteFunc(list.Items, func(r api.LoadTestRun) bool {
		owner := metav1.GetControllerOf(&r)
		return owner != nil && owner.Kind == "LoadTest" && owner.UID != test.UID
	})
	slices.SortFunc(runs, func(a, b api.LoadTestRun) int {
		return cmp.Or(b.Status.Ended.Compare(a.Status.Ended.Time), older(&b, &a))
	})
	return runs, err
}

// summarize returns the run that ended last, or nil. One that measured nothing leaves the condition Passed as it is.
func summarize(s *api.TestStatus, runs []api.LoadTestRun) *api.LoadTestRun {
	if i := slices.IndexFunc(runs, func(r api.LoadTestRun) bool { return r.Status.Phase == api.Passed || r.Status.Phase == api.Failed }); i >= 0 {
		setPassed(&s.Conditions, api.Result{Phase: runs[i].Status.Phase, Message: "run " + runs[i].Name + ": " + runs[i].Status.Message})
	}
	if len(runs) == 0 || !runs[0].Status.Phase.Ended() {
		return nil
	}
	s.LastRun, s.LastVerdict, s.LastEnded = runs[0].Name, runs[0].Status.Phase, runs[0].Status.Ended
	return &runs[0]
}

// lastGood is the index of the newest check that passed, or -1.
func lastGood(runs []api.LoadTestRun) int {
	return slices.IndexFunc(runs, func(r api.LoadTestRun) bool {
		return r.Status.Phase == api.Passed && r.Status.Mode == api.Check && r.Status.Report != ""
	})
}

// tidy deletes the runs beyond the history, but not the baseline. It gives those that people made to the test, so that they go with it.
func (o *operator) tidy(ctx context.Context, test *api.LoadTest, runs []api.LoadTestRun) (all error) {
	for i := range runs {
		var err error
		switch run := &runs[i]; {
		case run.DeletionTimestamp != nil:
		case run.Status.Phase.Ended() && i >= test.Spec.History && i != lastGood(runs):
			err = o.Delete(ctx, run, client.Preconditions{UID: &run.UID})
		case metav1.GetControllerOf(run) == nil:
			patch := client.MergeFromWithOptions(run.DeepCopy(), client.MergeFromWithOptimisticLock{})
			run.OwnerReferences = append(run.OwnerReferences, ownerReference(test, "LoadTest"))
			err = o.Patch(ctx, run, patch)
		}
		if !outdated(err) {
			all = errors.Join(all, err)
		}
	}
	return all
}
