package agent

import (
	"cmp"
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// deploy/rbac.yaml lets ReaderAccount read the metrics of nodes.
const ReaderAccount = "plimsoll-reader"

const (
	// Rows come every 5 seconds.
	readSilent = 20 * time.Second
	readLost   = time.Minute
)

// ReadJob reads kubelets from a Pod, which can reach them.
type ReadJob struct {
	Client    *kubernetes.Client
	Namespace string   // also of ReaderAccount
	Image     string   // with this version of plimsoll
	Args      []string // of the agent
	AtMost    time.Duration
	Labels    map[string]string
	Template  PodTemplate // may be nil
	Started   func(where string)
	Notice    func(text string) // gets what its Pod waits for; may be nil
	Each      func(row []byte, received time.Time) error
}

// Run returns nil when ctx is cancelled. Job and Pod are always deleted.
func (j *ReadJob) Run(ctx context.Context) error {
	job := newAgentJob(j.Client, j.Namespace, "read", j.Labels, j.Template, j.Notice)
	err := j.read(ctx, job)
	if ctx.Err() != nil {
		err = nil
	}
	return cmp.Or(err, job.remove())
}

// Refused is as for LoadJob.
func (j *ReadJob) Refused(ctx context.Context) error {
	return newAgentJob(j.Client, j.Namespace, "read", j.Labels, j.Template, nil).refused(ctx, j.pod())
}

func (j *ReadJob) read(ctx context.Context, job *agentJob) error {
	if err := job.create(ctx, j.pod(), j.AtMost, nil); err != nil {
		return fmt.Errorf("start a reader Job in namespace %s: %w", j.Namespace, err)
	}
	pod, err := job.awaitStart(ctx)
	if err != nil {
		return fmt.Errorf("reader Job %s/%s: %w", j.Namespace, job.name, err)
	}
	j.Started(whereRuns(pod))
	log := &podLog{client: j.Client, namespace: j.Namespace, pod: pod.Name, silent: readSilent, lost: readLost}
	end, err := log.follow(ctx, func(content []byte) (bool, error) { return false, j.Each(content, time.Now()) })
	if err == nil {
		err = fmt.Errorf("it ended: %s", end+printed(log.other))
	}
	return fmt.Errorf("reader Job %s/%s: %w", j.Namespace, job.name, err)
}

func (j *ReadJob) pod() corev1.PodSpec {
	spec := Restricted(corev1.Container{
		Image: j.Image, Args: append([]string{"agent", "read"}, j.Args...), Resources: readerNeeds(),
	})
	spec.ServiceAccountName = ReaderAccount
	spec.TerminationGracePeriodSeconds = new(int64(2))
	return spec
}
