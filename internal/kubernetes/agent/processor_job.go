package agent

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// processorWithin is short: a result is whole without the name of the processor.
const processorWithin = 20 * time.Second

// ProcessorJob asks a node for the model of its processor, which the API of Kubernetes does not tell.
type ProcessorJob struct {
	Client    *kubernetes.Client
	Namespace string
	Image     string // with this version of plimsoll
	Labels    map[string]string
	Template  PodTemplate // may be nil
	// Tolerations are those of the Pods that run on the node.
	Tolerations []corev1.Toleration
}

// Run returns "" if the Pod does not start in time, or the node does not tell. Job and Pod are always deleted.
func (j ProcessorJob) Run(ctx context.Context, node string) (model string, err error) {
	ctx, cancel := context.WithTimeout(ctx, processorWithin)
	defer cancel()
	spec := Restricted(corev1.Container{Image: j.Image, Args: []string{"agent", "processor"}, Resources: needs("10m", "500m", "48Mi", "128Mi")})
	spec.NodeName, spec.Tolerations, spec.AutomountServiceAccountToken = node, j.Tolerations, new(false)
	job := newAgentJob(j.Client, j.Namespace, "processor", j.Labels, j.Template, nil)
	job.within = processorWithin
	if job.create(ctx, spec, 0, nil) != nil && ctx.Err() == nil {
		return "", nil
	}
	if pod, err := job.awaitStart(ctx); err == nil {
		log := &podLog{client: j.Client, namespace: j.Namespace, pod: pod.Name, silent: readSilent, lost: readLost}
		_, _ = log.follow(ctx, func(row []byte) (bool, error) { // without a row it is not known
			model = string(row[:min(len(row), 200)])
			return true, nil
		})
	}
	return model, job.remove()
}
