package scan

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	batch "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
)

// readJobs adds the Jobs and CronJobs, which mostly have no running Pod. The runs of a CronJob become one workload.
func readJobs(ctx context.Context, c *kubernetes.Client, reading *ranking.Reading, pods []corev1.Pod) {
	api := c.Typed.BatchV1()
	crons, cronsErr := kubernetes.Paged(ctx, api.CronJobs(reading.Namespace).List, "")
	jobs, err := kubernetes.Paged(ctx, api.Jobs(reading.Namespace).List, "!plimsoll.dev/copy,!plimsoll.dev/workload")
	if err = cmp.Or(cronsErr, err); err != nil {
		reading.Unread = append(reading.Unread, fmt.Sprintf("Jobs and CronJobs that do not run now: %v", err))
		return
	}
	reading.Workloads = withJobs(reading.Workloads, crons.Items, jobs.Items, pods)
}

func withJobs(all []ranking.Workload, crons []batch.CronJob, jobs []batch.Job, pods []corev1.Pod) []ranking.Workload {
	running := map[[2]string]ranking.Workload{}
	all = slices.DeleteFunc(all, func(w ranking.Workload) bool {
		if w.Kind == "Job" {
			running[[2]string{w.Namespace, w.Name}] = w
		}
		return w.Kind == "Job"
	})
	index := map[types.UID]int{} // of the workload that a Job or a CronJob belongs to
	for _, c := range crons {
		index[c.UID], all = len(all), append(all, idle("CronJob", c.ObjectMeta, c.Spec.JobTemplate.Spec))
		all[len(all)-1].Schedule = c.Spec.Schedule
	}
	slices.SortStableFunc(jobs, func(a, b batch.Job) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	for _, j := range jobs {
		at, scheduled := index[controllerOf(&j)]
		if !scheduled {
			at, all = len(all), append(all, idle("Job", j.ObjectMeta, j.Spec))
		}
		index[j.UID] = at
		if now, runs := running[[2]string{j.Namespace, j.Name}]; runs {
			all[at].Replicas, all[at].Containers = all[at].Replicas+now.Replicas, now.Containers
		}
		if s := j.Status; s.StartTime != nil && s.CompletionTime != nil {
			all[at].LastRun = new(s.CompletionTime.Sub(s.StartTime.Time))
		}
	}
	for _, p := range pods {
		if at, ofJob := index[controllerOf(&p)]; ofJob && p.Status.Phase != corev1.PodRunning {
			addEviction(&all[at], &p)
			for _, s := range kubernetes.ContainerStatuses(&p) {
				if i := slices.IndexFunc(all[at].Containers, func(c ranking.Container) bool { return c.Name == s.Name }); i >= 0 {
					countKill(&all[at].Containers[i], cmp.Or(s.LastTerminationState.Terminated, s.State.Terminated))
				}
			}
		}
	}
	return sorted(all)
}

func controllerOf(o meta.Object) types.UID {
	return cmp.Or(meta.GetControllerOf(o), &meta.OwnerReference{}).UID
}

// idle is a workload without a running Pod.
func idle(kind string, o meta.ObjectMeta, spec batch.JobSpec) ranking.Workload {
	containers := unmeasured(spec.Template.Spec)
	return ranking.Workload{Namespace: o.Namespace, Kind: kind, Name: o.Name, Containers: containers}
}

// unmeasured are containers of which only the requests and limits are known.
func unmeasured(spec corev1.PodSpec) (all []ranking.Container) {
	for _, c := range kubernetes.LongRunning(spec) {
		r := kubernetes.Resources(c.Resources)
		r.CPURequest, r.MemoryRequest = cmp.Or(r.CPURequest, r.CPULimit), cmp.Or(r.MemoryRequest, r.MemoryLimit) // as in its Pods
		all = append(all, ranking.Container{Name: c.Name, Resources: r})
	}
	return all
}
