package agent

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// deploy/rbac.yaml lets GuardAccount restore a workload.
const (
	guard        = "guard"
	GuardAccount = "plimsoll-guard"
)

// GuardJob restores a workload if the run that works on it dies.
type GuardJob struct {
	Client    *kubernetes.Client
	Namespace string   // of the workload and of GuardAccount
	Image     string   // with this version of plimsoll
	Args      []string // of the agent
	AtMost    time.Duration
	Labels    map[string]string
	Template  PodTemplate // may be nil
	Notice    func(text string)
}

// Start returns once the guard watches. Without end, the guard ends soon after the run.
func (j *GuardJob) Start(ctx context.Context) (end func() error, err error) {
	job := newAgentJob(j.Client, j.Namespace, guard, j.Labels, j.Template, j.Notice)
	job.retries, job.keep = 5, 0
	if err := job.create(ctx, j.pod(), j.AtMost, nil); err != nil {
		return nil, fmt.Errorf("start a guard Job in namespace %s: %w", j.Namespace, err)
	}
	pod, err := job.awaitStart(ctx)
	if err == nil {
		log := &podLog{client: j.Client, namespace: j.Namespace, pod: pod.Name, silent: readSilent, lost: readLost}
		watching := false
		var how string
		how, err = log.follow(ctx, func([]byte) (bool, error) { watching = true; return true, nil })
		if err == nil && !watching {
			err = fmt.Errorf("it ended: %s", how+printed(log.other))
		}
	}
	if err != nil {
		_ = job.remove() // it ends by itself
		return nil, fmt.Errorf("guard Job %s/%s: %w", j.Namespace, job.name, err)
	}
	return job.remove, nil
}

// Refused is as for LoadJob.
func (j *GuardJob) Refused(ctx context.Context) error {
	return newAgentJob(j.Client, j.Namespace, guard, j.Labels, j.Template, nil).refused(ctx, j.pod())
}

func (j *GuardJob) pod() corev1.PodSpec {
	spec := Restricted(corev1.Container{
		Image: j.Image, Args: append([]string{"agent", guard}, j.Args...), Resources: guardNeeds(),
	})
	spec.ServiceAccountName = GuardAccount
	spec.TerminationGracePeriodSeconds = new(int64(1))
	return spec
}
