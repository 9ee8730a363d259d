package kube

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/robfig/cron/v3"
	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

var (
	job     = kind{Short: "job", Name: "Job", Resource: batch.SchemeGroupVersion.WithResource("jobs")}
	cronJob = kind{Short: "cronjob", Name: "CronJob", Resource: batch.SchemeGroupVersion.WithResource("cronjobs")}
)

// Ends is true for a Job and a CronJob.
func (k kind) Ends() bool { return k == job || k == cronJob }

// ReadJob returns a Job or a CronJob in the shape of a Job, without the labels that tie its Pod template to one run.
func ReadJob(ctx context.Context, c *kubernetes.Client, t Target) (objects.Object, error) {
	return (&deployed{cluster: c, original: t}).read(ctx)
}

// asJob gives a CronJob the spec of its Jobs, and the selector and the status of the last Job that completed.
func (k *deployed) asJob(ctx context.Context, o objects.Object) {
	if spec, ok := (objects.Path{"spec", "jobTemplate", "spec"}).At(o.Object).(map[string]any); ok {
		spec["schedule"] = o.Text("spec", "schedule")
		spec["selector"] = map[string]any{"matchLabels": map[string]any{batch.ControllerUidLabel: string(o.GetUID())}} // no Pod has it
		o.Object["spec"] = spec
		if list, err := objects.ListAll(ctx, objects.StoreOf(k.cluster, job.Resource, k.original.Namespace).List); err == nil {
			for _, item := range list.Items {
				if run := objects.Of(item.Object); meta.IsControlledBy(&run, &o) &&
					run.Text("status", "completionTime") > o.Text("status", "completionTime") {
					spec["selector"], o.Object["status"] = objects.Path{"spec", "selector"}.At(run.Object), run.Object["status"]
				}
			}
		}
	}
	for _, key := range []string{batch.ControllerUidLabel, batch.JobNameLabel, "controller-uid", "job-name"} {
		unstructured.RemoveNestedField(o.Object, "spec", "template", "metadata", "labels", key)
		unstructured.RemoveNestedField(o.Object, "metadata", "labels", key)
	}
}

// SuspendedJob returns a new Job like the Job that ReadJob returned. Nothing starts or prunes it by its labels.
func SuspendedJob(o objects.Object, name string) objects.Object {
	spec := o.DeepCopy().Object["spec"].(map[string]any)
	delete(spec, "selector")
	delete(spec, "manualSelector")
	spec["suspend"] = true
	labels := inheritedLabels(o.GetLabels(), name)
	maps.DeleteFunc(labels, func(key, _ string) bool {
		return key == copyLabel || key == "app.kubernetes.io/managed-by" || strings.HasPrefix(key, "kueue.x-k8s.io/")
	})
	next := objects.Of(map[string]any{"apiVersion": "batch/v1", "kind": job.Name, "spec": spec})
	next.SetName(name)
	next.SetLabels(labels)
	return next
}

// JobCopy is the copy of a Job or of a CronJob. Each run creates a Job with one Pod, which is never started again.
type JobCopy struct {
	*Copy
	// Completions is the number of Pods of the original's run; 1 if they share one piece of work, all of which the copy does.
	// LastRun is how long its last run took; 0: not known.
	Completions int64
	LastRun     time.Duration
	// pod is the newest state of the running Pod; nil between runs.
	pod atomic.Pointer[core.Pod]
}

// OpenJob changes nothing.
func OpenJob(ctx context.Context, client *kubernetes.Client, file scenarios.File, options Options) (*JobCopy, error) {
	_, name, _ := strings.Cut(file.Workload.Object, "/")
	c, err := OpenCopy(ctx, client, file, CopyName(name), options)
	if err != nil {
		return nil, err
	}
	var live batch.Job
	if err := kubernetes.Convert(map[string]any{"spec": c.live.Object["spec"]}, &live); err != nil {
		return nil, fmt.Errorf("read %s: %w", c.original, err)
	}
	k := &JobCopy{Copy: c, Completions: int64(*cmp.Or(live.Spec.Completions, new(int32(1))))}
	began, _ := time.Parse(time.RFC3339, c.live.Text("status", "startTime"))
	if ended, err := time.Parse(time.RFC3339, c.live.Text("status", "completionTime")); err == nil {
		k.LastRun = ended.Sub(began)
	}
	own := *file.Job
	own.PodsAMonth = float64(k.Completions) * runsAMonth(c.live.Text("spec", "schedule"))
	own.Deadline = deadlineOf(live.Spec, k.Completions)
	k.file.Job, k.held = &own, heldOf(client, Target{kind: job, Namespace: c.target.Namespace, Object: c.target.Object}, options)

	template := objects.Path{"spec", "template"}.At(c.manifest.Object).(map[string]any)
	pod := template["spec"].(map[string]any)
	pod["restartPolicy"] = string(core.RestartPolicyNever)
	delete(pod, "activeDeadlineSeconds") // the trial judges it
	for _, container := range containersIn(pod) {
		container["terminationMessagePolicy"] = string(core.TerminationMessageFallbackToLogsOnError)
		delete(container, "restartPolicyRules")
	}
	for _, container := range entries(pod, "containers") {
		delete(container, "restartPolicy")
	}
	k.manifest.SetGroupVersionKind(batch.SchemeGroupVersion.WithKind(job.Name))
	k.manifest.Object["spec"] = map[string]any{"template": template, "backoffLimit": int64(0), "completions": int64(1),
		"completionMode": cmp.Or(c.live.Text("spec", "completionMode"), string(batch.NonIndexedCompletion))}
	return k, nil
}

// deadlineOf one Pod is its share of the Job's deadline if Pods run one after the other; 0: none. Without completions the
// Pods share their work, so the one that does it all has the time of all.
func deadlineOf(spec batch.JobSpec, pods int64) time.Duration {
	parallel := max(int64(*cmp.Or(spec.Parallelism, new(int32))), 1)
	seconds := func(n *int64) time.Duration { return time.Duration(*cmp.Or(n, new(int64))) * time.Second }
	share := seconds(spec.ActiveDeadlineSeconds) / time.Duration(max((pods+parallel-1)/parallel, 1))
	own := seconds(spec.Template.Spec.ActiveDeadlineSeconds)
	if spec.Completions == nil {
		share, own = share*time.Duration(parallel), own*time.Duration(parallel)
	}
	return min(cmp.Or(share, own), cmp.Or(own, share))
}

// runsAMonth is the mean over a year; 0 without a schedule.
func runsAMonth(schedule string) (runs float64) {
	s, err := cron.ParseStandard(schedule)
	if err != nil {
		return 0
	}
	from := time.Now().UTC()
	for at := s.Next(from); !at.IsZero() && at.Sub(from) <= 12*trial.Month; at = s.Next(at) {
		runs++
	}
	return runs / 12
}

// Object is the original as ReadJob returns it.
func (k *JobCopy) Object() objects.Object { return k.live }

// LastRuns reads the runs that the cluster still has: how long a Pod took in the longest that completed, and the OOM kills of all.
func (k *JobCopy) LastRuns(ctx context.Context) (longest time.Duration, kills []trial.LiveUse) {
	list, err := objects.ListAll(ctx, k.cluster.Typed.BatchV1().Jobs(k.original.Namespace).List)
	if err != nil {
		list = &batch.JobList{} // the Job's own status is known
	}
	var one batch.Job
	_ = kubernetes.Convert(map[string]any{"spec": k.live.Object["spec"]}, &one) // OpenJob has done the same
	parallel := max(int64(*cmp.Or(one.Spec.Parallelism, new(int32))), 1)
	turns := time.Duration(max((k.Completions+parallel-1)/parallel, 1))
	for _, run := range list.Items {
		if run.UID != k.live.GetUID() && !meta.IsControlledBy(&run, &k.live) {
			continue
		}
		var took time.Duration
		pods, _ := k.podsOf(ctx, meta.FormatLabelSelector(run.Spec.Selector)) // else the Job's times count, which include its waits
		for _, pod := range pods {
			kills = append(kills, oomKills(pod)...)
			for _, s := range pod.Status.ContainerStatuses {
				if ended := s.State.Terminated; ended != nil && pod.Status.Phase == core.PodSucceeded {
					took = max(took, ended.FinishedAt.Sub(ended.StartedAt.Time), time.Nanosecond)
				}
			}
		}
		if s := run.Status; took == 0 && s.StartTime != nil && s.CompletionTime != nil {
			took = s.CompletionTime.Sub(s.StartTime.Time) / turns
		}
		longest = max(longest, took)
	}
	scheduled, unknown := time.Parse(time.RFC3339, k.live.Text("status", "lastScheduleTime"))
	if ended, err := time.Parse(time.RFC3339, k.live.Text("status", "lastSuccessfulTime")); longest == 0 && err == nil && unknown == nil {
		longest = max(ended.Sub(scheduled), 0) / turns // the run itself is gone
	}
	return cmp.Or(longest, k.LastRun/turns), kills
}

// HasRun is true if the original has begun a run.
func (k *JobCopy) HasRun() bool {
	return k.live.Text("status", "lastScheduleTime") != "" || k.live.Text("status", "startTime") != ""
}

// LivePod is a Pod of the original's last run; nil if none is left.
func (k *JobCopy) LivePod(ctx context.Context) *core.Pod {
	selector, err := k.live.Selector()
	if pods, _ := k.podsOf(ctx, selector); err == nil && len(pods) > 0 { // else less is known
		return pods[0]
	}
	return nil
}

// Emptied names the volumes that are claims in the original, and empty in the copy although copy_patch does not say so.
func (k *JobCopy) Emptied() (names []string) {
	var patch core.PodTemplateSpec
	_ = json.Unmarshal([]byte(k.file.Workload.CopyPatch.Reveal()), &patch) // OpenCopy has read it, if there is a patch
	for _, v := range k.Template().Spec.Volumes {
		if v.PersistentVolumeClaim != nil && !slices.ContainsFunc(patch.Spec.Volumes, func(own core.Volume) bool { return own.Name == v.Name }) {
			names = append(names, v.Name)
		}
	}
	return names
}
