package agent

import (
	"context"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// labelRun names the run of a DeadlineJob.
const labelRun = "plimsoll.dev/run"

// DeadlineJob is the Job of a kubernetes.Deadline. It never has a Pod, but policies check its template like any other.
type DeadlineJob struct {
	Client    *kubernetes.Client
	Namespace string
	Image     string
	Run       string
	Labels    map[string]string
	Template  PodTemplate // may be nil
	Notice    func(text string)
}

func (j DeadlineJob) Deadline(ctx context.Context) (kubernetes.Deadline, error) {
	job := newAgentJob(j.Client, j.Namespace, "deadline", j.Labels, j.Template, nil)
	job.labels[labelRun] = j.Run
	spec := Restricted(corev1.Container{Image: j.Image, Args: []string{"version"}, Resources: guardNeeds()})
	spec.AutomountServiceAccountToken = new(false)
	template, err := job.template(ctx, spec)
	return kubernetes.Deadline{Say: j.Notice, Job: &batchv1.Job{
		ObjectMeta: metav1.ObjectMeta{Name: "plimsoll-deadline", Labels: job.jobLabels()},
		Spec:       batchv1.JobSpec{Template: template},
	}}, err
}
