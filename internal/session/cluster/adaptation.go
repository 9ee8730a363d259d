package cluster

import (
	"context"
	"maps"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/preflight"
	"github.com/plimsoll/plimsoll/scenarios"
)

// adaptation looks for what makes the cluster accept Plimsoll's Pods. The workload shows what its policies allow.
func (c connection) adaptation(
	ctx context.Context, file scenarios.File, report preflight.Report,
) (*preflight.Adaptation, error) {
	search := agent.TemplateSearch{Given: c.template, Image: c.image()}
	search.Accepts = func(template agent.PodTemplate, image string) bool {
		adapted := c
		adapted.template, adapted.Image = template, image
		return len(adapted.refusedPods(ctx, file, report)) == 0
	}
	if w := file.Workload; w.Object != "" {
		workload, err := c.client.Workload(ctx, w.Namespace, w.Object)
		if err != nil {
			return nil, err
		}
		pod, err := kubernetes.PodTemplate(workload)
		if err != nil {
			return nil, err
		}
		search.Labels = c.harmlessLabels(ctx, workload, pod)
		if len(pod.Spec.Containers) > 0 {
			search.AllowedImage = pod.Spec.Containers[0].Image
		}
	}
	found, err := search.Run()
	if err != nil || found == nil {
		return nil, err
	}
	adaptation := &preflight.Adaptation{Repository: found.Repository}
	if found.Template != nil {
		text, err := yaml.JSONToYAML(found.Template)
		if err != nil {
			return nil, err
		}
		adaptation.PodTemplate = string(text)
	}
	return adaptation, nil
}

// harmlessLabels are those of the workload and its Pod. A label that selects Pods gets another value, or users would
// reach Plimsoll's Pods.
func (c connection) harmlessLabels(
	ctx context.Context, workload unstructured.Unstructured, pod corev1.PodTemplateSpec,
) map[string]string {
	selecting, err := c.selectingLabels(ctx, workload)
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
func (c connection) selectingLabels(ctx context.Context, workload unstructured.Unstructured) (map[string]bool, error) {
	selector, err := kubernetes.PodSelector(workload)
	if err != nil {
		return nil, err
	}
	keys := map[string]bool{}
	requirements, _ := selector.Requirements()
	for _, requirement := range requirements {
		keys[requirement.Key()] = true
	}
	for _, namespace := range []string{workload.GetNamespace(), c.Load.In(workload.GetNamespace())} {
		services, err := c.client.Typed.CoreV1().Services(namespace).List(ctx, metav1.ListOptions{})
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
