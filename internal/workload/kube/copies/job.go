package copies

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

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// SuspendedJob returns a new, suspended Job with this name and the spec of o, which comes from deployed.ReadJob. The
// new Job has no label by which another tool would start or prune it.
func SuspendedJob(o objects.Object, name string) objects.Object {
	spec := o.DeepCopy().Object["spec"].(map[string]any)
	delete(spec, "selector")
	delete(spec, "manualSelector")
	spec["suspend"] = true
	labels := inheritedLabels(o.GetLabels(), name)
	maps.DeleteFunc(labels, func(key, _ string) bool {
		return key == deployed.CopyLabel || key == "app.kubernetes.io/managed-by" ||
			strings.HasPrefix(key, "kueue.x-k8s.io/")
	})
	next := objects.Of(map[string]any{"apiVersion": "batch/v1", "kind": deployed.Job.Name, "spec": spec})
	next.SetName(name)
	next.SetLabels(labels)
	return next
}

// JobCopy is the copy of a Job or a CronJob. Each call of Start creates a Job with one Pod, which is never restarted.
type JobCopy struct {
	*Copy
	// Completions is the number of Pods in a run of the original. It is 1 if the Pods share one piece of work, all of
	// which the copy does. LastRun is how long the last run of the original took, or 0 if that is not known.
	Completions int64
	LastRun     time.Duration
	// pod is the newest state of the running Pod; nil between runs.
	pod atomic.Pointer[core.Pod]
}

// OpenJob reads the Job or CronJob that the file names, and plans its copy. It changes nothing in the cluster.
func OpenJob(
	ctx context.Context, client *kubernetes.Client, file scenarios.File, options kube.Options,
) (*JobCopy, error) {
	_, name, _ := strings.Cut(file.Workload.Object, "/")
	c, err := OpenCopy(ctx, client, file, deployed.CopyName(name), options)
	if err != nil {
		return nil, err
	}
	var live batch.Job
	if err := kubernetes.Convert(map[string]any{"spec": c.Initial.Object["spec"]}, &live); err != nil {
		return nil, fmt.Errorf("read %s: %w", c.Original(), err)
	}
	k := &JobCopy{Copy: c, Completions: int64(*cmp.Or(live.Spec.Completions, new(int32(1))))}
	began, _ := time.Parse(time.RFC3339, c.Initial.Text("status", "startTime"))
	if ended, err := time.Parse(time.RFC3339, c.Initial.Text("status", "completionTime")); err == nil {
		k.LastRun = ended.Sub(began)
	}
	own := *file.Job
	own.PodsAMonth = float64(k.Completions) * runsAMonth(c.Initial.Text("spec", "schedule"))
	own.Deadline = deadlineOf(live.Spec, k.Completions)
	completed := k.File()
	completed.Job = &own
	k.SetFile(completed)
	k.SetTarget(deployed.Target{Kind: deployed.Job, Namespace: c.Target().Namespace, Object: c.Target().Object})

	template := objects.Path{"spec", "template"}.At(c.manifest.Object).(map[string]any)
	pod := template["spec"].(map[string]any)
	pod["restartPolicy"] = string(core.RestartPolicyNever)
	delete(pod, "activeDeadlineSeconds") // the trial judges it
	for _, container := range objects.ContainersAt(pod) {
		container["terminationMessagePolicy"] = string(core.TerminationMessageFallbackToLogsOnError)
		delete(container, "restartPolicyRules")
	}
	for _, container := range objects.MapsAt(pod, "containers") {
		delete(container, "restartPolicy")
	}
	k.manifest.SetGroupVersionKind(batch.SchemeGroupVersion.WithKind(deployed.Job.Name))
	k.manifest.Object["spec"] = map[string]any{"template": template, "backoffLimit": int64(0), "completions": int64(1),
		"completionMode": cmp.Or(c.Initial.Text("spec", "completionMode"), string(batch.NonIndexedCompletion))}
	return k, nil
}

// deadlineOf returns how long one Pod of a Job with this many Pods may run, or 0 if there is no deadline. Pods that run
// one after the other share the Job's deadline. In a Job without completions the Pods share their work, so the single
// Pod that does all the work gets the time of all Pods.
func deadlineOf(spec batch.JobSpec, pods int64) time.Duration {
	parallel := max(int64(*cmp.Or(spec.Parallelism, new(int32))), 1)
	seconds := func(n *int64) time.Duration { return time.Duration(*cmp.Or(n, new(int64))) * time.Second }
	share := seconds(spec.ActiveDeadlineSeconds) / time.Duration(max((pods+parallel-1)/parallel, 1))
	own := seconds(spec.Template.Spec.ActiveDeadlineSeconds)
	if spec.Completions == nil {
		share = share * time.Duration(parallel)
		own = own * time.Duration(parallel)
	}
	return min(cmp.Or(share, own), cmp.Or(own, share))
}

// runsAMonth returns how often a cron schedule fires in a month, as the mean over the next year. It returns 0 if the
// schedule is empty or invalid.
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

// LastRuns reads the runs of the original that the cluster still has. It returns how long one Pod took in the longest
// completed run, or 0 if that is not known, and the OOM kills of all runs.
func (k *JobCopy) LastRuns(ctx context.Context) (longest time.Duration, kills []trial.LiveUse) {
	list, err := objects.ListAll(ctx, k.Client().Typed.BatchV1().Jobs(k.Original().Namespace).List)
	if err != nil {
		list = &batch.JobList{} // the Job's own status is known
	}
	var one batch.Job
	_ = kubernetes.Convert(map[string]any{"spec": k.Initial.Object["spec"]}, &one) // OpenJob has done the same
	parallel := max(int64(*cmp.Or(one.Spec.Parallelism, new(int32))), 1)
	turns := time.Duration(max((k.Completions+parallel-1)/parallel, 1))
	for _, run := range list.Items {
		if run.UID != k.Initial.GetUID() && !meta.IsControlledBy(&run, &k.Initial) {
			continue
		}
		var took time.Duration
		// Without Pods the times of the Job count, which include its waits.
		pods, _ := k.ListPods(ctx, meta.FormatLabelSelector(run.Spec.Selector))
		for _, pod := range pods {
			kills = append(kills, deployed.OOMKills(pod)...)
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
	scheduled, unknown := time.Parse(time.RFC3339, k.Initial.Text("status", "lastScheduleTime"))
	ended, err := time.Parse(time.RFC3339, k.Initial.Text("status", "lastSuccessfulTime"))
	if longest == 0 && err == nil && unknown == nil {
		longest = max(ended.Sub(scheduled), 0) / turns // the run itself is gone
	}
	return cmp.Or(longest, k.LastRun/turns), kills
}

// LivePod returns a Pod of the original's last run, or nil if none is left.
func (k *JobCopy) LivePod(ctx context.Context) *core.Pod {
	selector, err := k.Initial.Selector()
	if pods, _ := k.ListPods(ctx, selector); err == nil && len(pods) > 0 { // else less is known
		return pods[0]
	}
	return nil
}

// Emptied returns the names of the volumes that are PersistentVolumeClaims in the original and empty in the copy,
// without the volumes that workload.copy_patch sets.
func (k *JobCopy) Emptied() (names []string) {
	var patch core.PodTemplateSpec
	// OpenCopy has already parsed the patch, if there is one.
	_ = json.Unmarshal([]byte(k.File().Workload.CopyPatch.Reveal()), &patch)
	for _, v := range k.Template().Spec.Volumes {
		isPatched := slices.ContainsFunc(patch.Spec.Volumes, func(own core.Volume) bool { return own.Name == v.Name })
		if v.PersistentVolumeClaim != nil && !isPatched {
			names = append(names, v.Name)
		}
	}
	return names
}
