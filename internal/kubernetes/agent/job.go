// Package agent runs this program in Pods of a cluster and reads the results from their logs.
package agent

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/sleep"
)

const (
	labelManaged   = "app.kubernetes.io/managed-by"
	labelComponent = "app.kubernetes.io/component"
	labelJob       = "batch.kubernetes.io/job-name"
	istioInject    = "sidecar.istio.io/inject"
)

// labelNamespace names that of a Job's workload: loads of several namespaces may run in one. Jobs of earlier versions lack it.
const labelNamespace = "plimsoll.dev/namespace"

// StartWithin is the default: a cluster takes a minute or two to add a node.
const StartWithin = 5 * time.Minute

const (
	keepFinished = 10 * time.Minute // time to read the log after a lost connection
	agentUser    = 65532            // nobody
	stuckFor     = 5 * time.Second  // for what waiting does not fix: an image, an admission
	patientFor   = 3 * time.Second  // before the user is told
	removeWithin = 40 * time.Second // outlasts the restart of an API server
)

type agentJob struct {
	client          *kubernetes.Client
	namespace, name string
	labels          map[string]string
	within          time.Duration // for its Pod to start
	notice          func(string)  // gets what its Pod waits for; may be nil
	adapt           PodTemplate
	retries         int32         // 0 for a load: a new Pod would be another load
	keep            time.Duration // of the finished Job
	// podLabels, unless they are nil, replace the labels of the Pod.
	podLabels map[string]string
}

func newAgentJob(c *kubernetes.Client, namespace, agent string, labels map[string]string, adapt PodTemplate, notice func(string)) *agentJob {
	all := map[string]string{}
	maps.Copy(all, labels)
	all[labelManaged], all[labelComponent] = kubernetes.FieldManager, agent
	name := "plimsoll-" + agent + "-" + strings.ToLower(rand.Text()[:8])
	return &agentJob{client: c, namespace: namespace, name: name, labels: all, adapt: adapt, within: StartWithin, notice: notice, keep: keepFinished}
}

// The Job owns the Secret and has a deadline: both end even if this program dies.
func (j *agentJob) create(ctx context.Context, pod corev1.PodSpec, deadline time.Duration, secret map[string][]byte) error {
	template, err := j.template(ctx, pod)
	if err != nil {
		return err
	}
	if j.podLabels != nil {
		template.Labels = maps.Clone(j.podLabels)
		template.Labels[istioInject] = "false"
	}
	job, err := createPatiently(ctx, j.client.Typed.BatchV1().Jobs(j.namespace).Create, j.manifest(template, deadline))
	if apierrors.IsAlreadyExists(err) { // its name is random, so the reply to an earlier try was lost
		job, err = j.job(ctx)
	}
	if err != nil || secret == nil {
		return err
	}
	_, err = createPatiently(ctx, j.client.Typed.CoreV1().Secrets(j.namespace).Create, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Name: j.name, Labels: j.labels,
			OwnerReferences: []metav1.OwnerReference{{APIVersion: "batch/v1", Kind: "Job", Name: job.Name, UID: job.UID}},
		},
		Data: secret,
	})
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("its Secret: %w", err)
	}
	return nil
}

func (j *agentJob) manifest(template corev1.PodTemplateSpec, deadline time.Duration) *batchv1.Job {
	return &batchv1.Job{
		ObjectMeta: metav1.ObjectMeta{
			Name: j.name, Labels: j.jobLabels(), OwnerReferences: j.client.Owners[j.namespace],
		},
		Spec: batchv1.JobSpec{
			BackoffLimit:            new(j.retries),
			ActiveDeadlineSeconds:   new(int64((j.within + deadline).Seconds())),
			TTLSecondsAfterFinished: new(int32(j.keep.Seconds())),
			Template:                template,
		},
	}
}

// jobLabels include those of the user's template, because policies ask a Job for labels too.
// None may let a tool take the Job for its own, and prune it.
func (j *agentJob) jobLabels() map[string]string {
	all := j.adapt.labels()
	maps.DeleteFunc(all, func(key, _ string) bool { return kubernetes.IsDeployersLabel(key) })
	if _, has := all[kubernetes.InstanceLabel]; has {
		all[kubernetes.InstanceLabel] = j.name
	}
	maps.Copy(all, j.labels)
	return all
}

// createPatiently tries again while the API server is away.
func createPatiently[T any](ctx context.Context, create func(context.Context, T, metav1.CreateOptions) (T, error), o T) (made T, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	err = kubernetes.Retry(ctx, func(ctx context.Context) (err error) {
		made, err = create(ctx, o, metav1.CreateOptions{FieldManager: kubernetes.FieldManager})
		return err
	})
	return made, err
}

// job reads the Job by a list, which every role of a run allows.
func (j *agentJob) job(ctx context.Context) (*batchv1.Job, error) {
	jobs, err := j.client.Typed.BatchV1().Jobs(j.namespace).List(ctx, metav1.ListOptions{FieldSelector: "metadata.name=" + j.name})
	if err != nil || len(jobs.Items) == 0 {
		return nil, cmp.Or(err, fmt.Errorf("job %s is gone", j.name))
	}
	return &jobs.Items[0], nil
}

// lostPod is true if the Job's only Pod was evicted or deleted. started says that the Pod is known to have existed.
func (j *agentJob) lostPod(ctx context.Context, started bool) bool {
	if pod, err := j.pod(ctx); err != nil || pod != nil {
		return pod != nil && kubernetes.Leaving(pod)
	}
	if started {
		return true
	}
	job, err := j.job(ctx)
	return err == nil && job.Status.Failed+job.Status.Succeeded > 0
}

var errDeletedEarly = errors.New("its Pod was deleted before it started")

func (j *agentJob) template(ctx context.Context, pod corev1.PodSpec) (corev1.PodTemplateSpec, error) {
	ranges := limitRanges(ctx, j.client, j.namespace)
	for _, list := range [][]corev1.Container{pod.InitContainers, pod.Containers} {
		for i := range list {
			list[i].Resources = fit(list[i].Resources, ranges)
		}
	}
	labels := maps.Clone(j.labels)
	labels[istioInject] = "false" // unless the user's template says otherwise, few meshes need it
	annotations := map[string]string{"linkerd.io/inject": "disabled"}
	maps.Copy(annotations, j.client.Undisturbed(ctx, j.namespace))
	return j.adapt.Merge(corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels, Annotations: annotations}, Spec: pod})
}

// remove works even if the run was cancelled.
func (j *agentJob) remove() error {
	ctx, cancel := context.WithTimeout(context.Background(), removeWithin)
	defer cancel()
	for {
		err := j.client.Typed.BatchV1().Jobs(j.namespace).Delete(ctx, j.name, metav1.DeleteOptions{
			PropagationPolicy: new(metav1.DeletePropagationBackground),
		})
		if err == nil || apierrors.IsNotFound(err) {
			return nil
		}
		if ctx.Err() != nil || apierrors.IsForbidden(err) {
			return fmt.Errorf("job %s/%s could not be deleted; it ends by itself, or run: kubectl delete job %s%s: %w",
				j.namespace, j.name, j.name, j.client.Context.Flags(j.namespace), err)
		}
		sleep.For(ctx, retryAfter)
	}
}

// removeAtOnce is remove for a Job whose Pod would wait out its grace period.
func (j *agentJob) removeAtOnce(ctx context.Context) error {
	err := j.remove()
	if pod, _ := j.pod(ctx); pod != nil { // the Pod ends anyway, also if this user may not delete it
		now := metav1.DeleteOptions{GracePeriodSeconds: new(int64(0))}
		_ = j.client.Typed.CoreV1().Pods(j.namespace).Delete(ctx, pod.Name, now)
	}
	return err
}

// ErrNotStarted marks that the cluster does not take or start the Pod as it is. It has no text.
var ErrNotStarted = errors.New("")

// awaitStart returns an error with the cluster's reason.
func (j *agentJob) awaitStart(ctx context.Context) (*corev1.Pod, error) {
	pod, err := j.awaitPod(ctx)
	if err != nil && ctx.Err() == nil {
		err = fmt.Errorf("%w%w", err, ErrNotStarted)
	}
	return pod, err
}

func (j *agentJob) awaitPod(ctx context.Context) (*corev1.Pod, error) {
	waiting, said := "its Pod was not made", ""
	var stuckSince time.Time
	for began := time.Now(); ctx.Err() == nil; sleep.For(ctx, retryAfter) {
		if j.notice != nil && waiting != said && time.Since(began) > patientFor {
			said = waiting
			j.notice(fmt.Sprintf("%s: %s (up to %v)", j.name, waiting, j.within))
		}
		pod, err := j.pod(ctx)
		if pod != nil {
			phase, text, stuck := stateOf(pod)
			if phase != podWaiting {
				return pod, nil
			}
			waiting = "its Pod waits: " + cmp.Or(text, "its container is being created")
			if pod.DeletionTimestamp != nil && j.retries == 0 { // no other follows
				return nil, errDeletedEarly
			}
			if !stuck {
				stuckSince = time.Time{}
			} else if stuckSince.IsZero() {
				stuckSince = time.Now()
			}
			if stuck && time.Since(stuckSince) > stuckFor {
				if noImage(pod) {
					return nil, fmt.Errorf("%s: %w", waiting, ErrImage)
				}
				return nil, errors.New(waiting)
			}
		} else if refused := j.refusal(ctx); refused != "" {
			return nil, errors.New(refused)
		} else if j.retries == 0 && j.lostPod(ctx, false) {
			return nil, errDeletedEarly
		}
		if time.Since(began) > j.within {
			if err != nil {
				waiting = err.Error()
			}
			return nil, fmt.Errorf("not started within %v: %s", j.within, waiting)
		}
	}
	return nil, ctx.Err()
}

func whereRuns(pod *corev1.Pod) string {
	return fmt.Sprintf("Pod %s/%s on node %s", pod.Namespace, pod.Name, pod.Spec.NodeName)
}

func (j *agentJob) pod(ctx context.Context) (*corev1.Pod, error) {
	pods, err := j.client.Typed.CoreV1().Pods(j.namespace).List(ctx, metav1.ListOptions{LabelSelector: labelJob + "=" + j.name})
	if err != nil || len(pods.Items) == 0 {
		return nil, err
	}
	return &pods.Items[0], nil
}

// refusal is why the Job has no Pod: a quota, a LimitRange, Pod Security, a webhook. "" if no event says.
func (j *agentJob) refusal(ctx context.Context) string {
	events, err := j.client.Typed.CoreV1().Events(j.namespace).List(ctx, metav1.ListOptions{
		FieldSelector: fields.Set{"involvedObject.kind": "Job", "involvedObject.name": j.name, "reason": "FailedCreate"}.String(),
	})
	if err != nil || len(events.Items) == 0 {
		return ""
	}
	return events.Items[0].Message
}

// refused asks in a dry run what the cluster has against the Job or its Pod. It is nil if this user may not ask.
func (j *agentJob) refused(ctx context.Context, spec corev1.PodSpec) error {
	template, err := j.template(ctx, spec)
	if err != nil {
		return err
	}
	pod := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	pod.GenerateName = j.name + "-"
	// Policies refuse Pods without an owner. This one does not exist, which nobody checks.
	pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: "batch/v1", Kind: "Job", Name: j.name, UID: "00000000-0000-0000-0000-000000000000"}}
	dryRun := metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}, FieldManager: kubernetes.FieldManager}
	_, err = j.client.Typed.CoreV1().Pods(j.namespace).Create(ctx, pod, dryRun)
	if err == nil || kubernetes.MayNotCreate(err) {
		_, err = j.client.Typed.BatchV1().Jobs(j.namespace).Create(ctx, j.manifest(template, time.Hour), dryRun)
	}
	if kubernetes.MayNotCreate(err) {
		return nil
	}
	return err
}

// labelWorkload names the workload of a Job.
const labelWorkload = "plimsoll.dev/workload"

// Labels returns the labels by which RemoveJobs finds the Jobs of runs on the workload with this name.
func Labels(namespace, name string) map[string]string {
	name = strings.TrimRight(name[:min(len(name), 63)], "-.")
	return map[string]string{labelWorkload: name, labelNamespace: namespace}
}

// RemoveJobs deletes the Jobs of a dead run, which would go on until their deadline. It spares the DeadlineJob of run, and a
// guard, which ends by itself.
func RemoveJobs(ctx context.Context, c *kubernetes.Client, namespace string, labels map[string]string, run string) error {
	all := maps.Clone(labels)
	all[labelManaged] = kubernetes.FieldManager
	delete(all, labelNamespace)
	selector := fields.Set(all).String() + "," + labelComponent + "!=" + guard + "," + labelRun + "!=" + run
	jobs, err := objects.ListSome(ctx, c.Typed.BatchV1().Jobs(namespace).List, selector)
	if err != nil {
		return fmt.Errorf("look for the Jobs of an earlier run in namespace %s: %w", namespace, err)
	}
	var problems []error
	for _, job := range jobs.Items {
		if of := job.Labels[labelNamespace]; of != "" && of != labels[labelNamespace] {
			continue
		}
		earlier := &agentJob{client: c, namespace: namespace, name: job.Name}
		problems = append(problems, earlier.remove())
	}
	return errors.Join(problems...)
}
