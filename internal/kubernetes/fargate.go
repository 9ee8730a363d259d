package kubernetes

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// OnFargate is true for a Pod, or the template of one, that runs on EKS Fargate. A webhook of EKS gives such a Pod the
// label and the scheduler, and the names of its nodes all begin alike. None of this needs a right to read nodes.
func OnFargate(meta metav1.ObjectMeta, spec corev1.PodSpec) bool {
	_, hasProfile := meta.Labels["eks.amazonaws.com/fargate-profile"]
	return hasProfile || spec.SchedulerName == "fargate-scheduler" || strings.HasPrefix(spec.NodeName, "fargate-ip-")
}
