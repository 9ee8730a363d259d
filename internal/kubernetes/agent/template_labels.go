package agent

import (
	"context"
	"maps"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/scenarios"
)

// LearnFrom takes Labels and AllowedImage from a workload, whose Pods the cluster accepts. The Pods that send the load
// run in loadNamespace.
func (s *TemplateSearch) LearnFrom(
	ctx context.Context, client *kubernetes.Client, w scenarios.Workload, loadNamespace string,
) error {
	workload, err := client.Workload(ctx, w.Namespace, w.Object)
	if err != nil {
		return err
	}
	pod, err := kubernetes.PodTemplate(workload)
	if err != nil {
		return err
	}
	s.Labels = harmlessLabels(ctx, client, workload, pod, loadNamespace)
	if len(pod.Spec.Containers) > 0 {
		s.AllowedImage = pod.Spec.Containers[0].Image
	}
	return nil
}

// harmlessLabels are those of the workload and its Pod. A label that selects Pods gets another value, or users would
// reach Plimsoll's Pods.
func harmlessLabels(ctx context.Context, client *kubernetes.Client,
	workload unstructured.Unstructured, pod corev1.PodTemplateSpec, loadNamespace string,
) map[string]string {
	selecting, err := selectingLabels(ctx, client, workload, loadNamespace)
	labels := map[string]string{}
	maps.Copy(labels, workload.GetLabels())
	maps.Copy(labels, pod.Labels)
	for key := range labels {
		if err != nil || selecting[key] { // if the selectors are not known, any label may be in one
			labels[key] = kubernetes.FieldManager
		}
	}
	return labels
}

// selectingLabels are the keys by which the workload selects its Pods, or any Service where Plimsoll's Pods run.
func selectingLabels(
	ctx context.Context, client *kubernetes.Client, workload unstructured.Unstructured, loadNamespace string,
) (map[string]bool, error) {
	selector, err := kubernetes.PodSelector(workload)
	if err != nil {
		return nil, err
	}
	keys := map[string]bool{}
	requirements, _ := selector.Requirements()
	for _, requirement := range requirements {
		keys[requirement.Key()] = true
	}
	for _, namespace := range []string{workload.GetNamespace(), loadNamespace} {
		services, err := client.Typed.CoreV1().Services(namespace).List(ctx, metav1.ListOptions{})
		if err != nil {
			return nil, err
		}
		for _, service := range services.Items {
			for key := range service.Spec.Selector {
				keys[key] = true
			}
		}
	}
	return keys, nil
}
