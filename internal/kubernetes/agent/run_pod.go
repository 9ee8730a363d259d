package agent

import corev1 "k8s.io/api/core/v1"

// Restricted is a Pod as those of the agents are, for the Job of a LoadTestRun. The restricted Pod Security Standard admits it.
func Restricted(c corev1.Container) corev1.PodSpec { return restricted(c) }

// Merge adapts such a Pod. It keeps its ServiceAccount.
func (t PodTemplate) Merge(pod corev1.PodTemplateSpec) (corev1.PodTemplateSpec, error) {
	return t.merge(pod)
}
