package operator

import (
	"cmp"
	"context"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/plimsoll/plimsoll/internal/operator/api"
)

// start is safe if it is cut off anywhere, if the cache is behind, and beside another operator:
//
//  1. It creates the Job suspended, under a name that follows from the run.
//  2. It asks the API server for all other Jobs, and deletes its own if that breaks a limit. Of two that start at once, at least
//     one sees the other.
//  3. It writes the Job's UID into the run, which fails if the run has changed. So no Job of a run that has ended gets further.
//  4. follow resumes the Job with that UID.
func (o *operator) start(ctx context.Context, run *api.LoadTestRun, test *api.LoadTest) error {
	job, fits, err := o.lookAround(ctx, run, claimsOf(test))
	if job == nil && fits && err == nil {
		if err = o.createJob(ctx, run, test); apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) {
			return o.set(ctx, run, api.Result{Phase: api.NotMeasured, Message: "the cluster refuses its Job: " + err.Error()})
		} else if client.IgnoreAlreadyExists(err) != nil {
			return err
		}
		job, fits, err = o.lookAround(ctx, run, nil)
	}
	switch {
	case err != nil || job == nil || job.DeletionTimestamp != nil || !suspended(job):
		return err
	case !fits:
		return o.Delete(ctx, job, client.Preconditions{ResourceVersion: &job.ResourceVersion}, client.PropagationPolicy(metav1.DeletePropagationForeground))
	}
	s := &run.Status
	s.Job, s.JobUID, s.Started = job.Name, string(job.UID), metav1.Now()
	s.Mode, s.Baseline = api.Mode(job.Annotations[modeAnnotation]), job.Annotations[baselineAnnotation]
	if err := o.set(ctx, run, api.Result{Phase: api.Running, Message: "the Pod of job/" + job.Name + " starts"}); err != nil {
		return err
	}
	return o.follow(ctx, run, job)
}

// lookAround asks the API server for the Job of a run, and whether the others leave room for it; without a Job, for claims.
func (o *operator) lookAround(ctx context.Context, run *api.LoadTestRun, claims []string) (own *batchv1.Job, fits bool, err error) {
	var all []batchv1.Job
	namespaces := o.Namespaces
	if len(namespaces) == 0 {
		namespaces = []string{metav1.NamespaceAll}
	}
	for _, namespace := range namespaces {
		var jobs batchv1.JobList
		if err := o.live.List(ctx, &jobs, client.InNamespace(namespace), jobLabels()); err != nil {
			return nil, false, err
		}
		all = append(all, jobs.Items...)
	}
	for i := range all {
		if all[i].Namespace == run.Namespace && runOf(&all[i]).UID == run.UID {
			own, claims = &all[i], claimsIn(&all[i])
		}
	}
	return own, o.slotsBeside(all, run.UID).lacks(run.Namespace, claims) == "", nil
}

func suspended(job *batchv1.Job) bool { return job.Spec.Suspend != nil && *job.Spec.Suspend }

// follow copies what the Job tells to the run. job is the cached one, or nil.
func (o *operator) follow(ctx context.Context, run *api.LoadTestRun, job *batchv1.Job) (err error) {
	if job == nil || string(job.UID) != run.Status.JobUID {
		if job, _, err = o.lookAround(ctx, run, nil); err != nil {
			return err
		}
	}
	if job == nil || string(job.UID) != run.Status.JobUID { // as a lost Pod
		return o.set(ctx, run, api.Result{Phase: api.Queued, Message: "its Job was deleted, so it gets another"})
	}
	if result := resultOf(job, run.Status, time.Now()); !equality.Semantic.DeepEqual(result, run.Status.Result) {
		return o.set(ctx, run, result)
	}
	if !suspended(job) || job.DeletionTimestamp != nil {
		return nil
	}
	return o.Patch(ctx, job, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"uid":%q},"spec":{"suspend":false}}`, job.UID)))
}

// resultOf is what the Pod has told, or why it will tell no more.
func resultOf(job *batchv1.Job, s api.RunStatus, now time.Time) api.Result {
	told, heard := api.ToldTo(job)
	if !heard {
		told = api.Told{Result: s.Result}
	}
	told.Message = api.Clip(told.Message, api.MessageSize)
	var lost string
	for _, c := range job.Status.Conditions {
		if c.Status == corev1.ConditionTrue && (c.Type == batchv1.JobFailed || c.Type == batchv1.JobComplete) {
			lost = "its Job has ended: " + cmp.Or(c.Message, string(c.Type))
		}
	}
	switch {
	case !heard && !suspended(job) && now.Sub(s.Started.Time) > stuckAfter:
		lost = fmt.Sprintf("its Pod did not start within %v; the events of namespace %s say why", stuckAfter, job.Namespace)
	case !told.Proposing.IsZero() && now.Sub(told.Proposing) > stuckAfter:
		lost = fmt.Sprintf("the container of spec.pullRequest.image did not end within %v", stuckAfter)
	}
	switch {
	case !told.Phase.Ended() && lost != "":
		told.Phase, told.Message = api.NotMeasured, "there is no verdict; "+lost
	case !told.Phase.Ended():
		told.Phase = api.Running
	case !told.Proposing.IsZero() && lost != "":
		told.PullRequest = "not opened: " + lost
	case !told.Proposing.IsZero():
		told.Phase, told.Message = api.Running, "it opens the pull request"
	}
	return told.Result
}

// set writes the status, unless the run has changed since it was read.
func (o *operator) set(ctx context.Context, run *api.LoadTestRun, r api.Result) error {
	s := &run.Status
	r.Message = api.Clip(r.Message, api.MessageSize)
	s.Result = r
	finished := metav1.Condition{Type: "Finished", Status: metav1.ConditionFalse, Reason: string(r.Phase), Message: r.Message}
	if r.Phase.Ended() {
		s.Ended, finished.Status = metav1.Now(), metav1.ConditionTrue
		setPassed(&s.Conditions, r)
	}
	meta.SetStatusCondition(&s.Conditions, finished)
	err := o.Status().Update(ctx, run)
	if err == nil {
		o.record(run, !r.Phase.Ended() || r.Phase == api.Passed, string(r.Phase), r.Message)
	}
	return err
}

// removeIfEnded deletes a Job once its verdict is in the run. That of a deleted run goes too, even if somebody's finalizer keeps the run.
func (o *operator) removeIfEnded(ctx context.Context, job *batchv1.Job) error {
	owner, run := runOf(job), &api.LoadTestRun{}
	if owner.UID == "" || job.DeletionTimestamp != nil {
		return nil
	}
	if err := o.Get(ctx, client.ObjectKey{Namespace: job.Namespace, Name: owner.Name}, run); err != nil || run.UID != owner.UID ||
		!run.Status.Phase.Ended() && run.DeletionTimestamp == nil {
		return err
	}
	return o.Delete(ctx, job, client.Preconditions{UID: &job.UID}, client.PropagationPolicy(metav1.DeletePropagationForeground))
}
