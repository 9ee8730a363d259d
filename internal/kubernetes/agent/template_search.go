package agent

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Adaptation is what Plimsoll's Pods need to pass the policies of a cluster.
type Adaptation struct {
	// Template includes the one that the user gave. It is nil if that one needs no change.
	Template PodTemplate
	// Repository is where Plimsoll's image has to come from. It is empty if the present image is accepted.
	Repository string
}

// TemplateSearch finds an Adaptation by dry runs, so it needs to understand no policy engine's messages.
type TemplateSearch struct {
	// Given and Image are those that the cluster refuses.
	Given PodTemplate
	Image string
	// Labels and AllowedImage are taken from a Pod that the cluster accepts. They may be empty.
	Labels       map[string]string
	AllowedImage string
	Accepts      func(template PodTemplate, image string) bool
}

// Run adds all that policies commonly ask for, and takes away what is not needed. It is nil if that is not enough.
func (s TemplateSearch) Run() (*Adaptation, error) {
	additions, image := s.additions(), s.Image
	template, err := s.Given.with(additions)
	if err != nil {
		return nil, err
	}
	var found Adaptation
	if !s.Accepts(template, image) {
		found.Repository = repositoryBeside(s.AllowedImage)
		image = found.Repository + ":1.0.0" // a dry run pulls nothing
		// Nobody can push beside an official image such as nginx.
		if !strings.Contains(s.AllowedImage, "/") || !s.Accepts(template, image) {
			return nil, nil
		}
	}
	for i := len(additions) - 1; i >= 0; i-- {
		fewer := slices.Delete(slices.Clone(additions), i, i+1)
		smaller, err := s.Given.with(fewer)
		if err != nil {
			return nil, err
		}
		if s.Accepts(smaller, image) {
			additions, template = fewer, smaller
		}
	}
	if len(additions) > 0 {
		found.Template = template
	}
	return &found, nil
}

// probe starts Plimsoll's own program, whose path depends on the image. Its Pods serve no port.
const probe = `{"spec": {"containers": [{"name": %q, %q: {
	"exec": {"command": ["/proc/1/exe", "version"]}, "periodSeconds": 300, "timeoutSeconds": 60}}]}}`

// additions are taken away from the end. So where any probe will do, the one stays that can't end a Pod.
func (s TemplateSearch) additions() (all []PodTemplate) {
	for _, key := range slices.Sorted(maps.Keys(s.Labels)) {
		all = append(all, fmt.Appendf(nil, `{"metadata": {"labels": {%q: %q}}}`, key, s.Labels[key]))
	}
	for _, kind := range []string{"readinessProbe", "livenessProbe"} {
		all = append(all, fmt.Appendf(nil, probe, Container, kind))
	}
	return all
}

// with returns one template that does all of the additions, and then what t does.
func (t PodTemplate) with(additions []PodTemplate) (PodTemplate, error) {
	patches := []strategicpatch.JSONMap{{}}
	for _, text := range append(slices.Clone(additions), t) {
		if text == nil {
			continue
		}
		var patch strategicpatch.JSONMap
		if err := json.Unmarshal(text, &patch); err != nil {
			return nil, fmt.Errorf("read the Pod template: %w", err)
		}
		patches = append(patches, patch)
	}
	schema, err := strategicpatch.NewPatchMetaFromStruct(corev1.PodTemplateSpec{})
	if err != nil {
		return nil, err
	}
	merged, err := strategicpatch.MergeStrategicMergeMapPatchUsingLookupPatchMeta(schema, patches...)
	if err != nil {
		return nil, fmt.Errorf("add to the Pod template: %w", err)
	}
	return json.Marshal(merged)
}

// repositoryBeside is registry.example/shop/plimsoll for registry.example/shop/web:3.
func repositoryBeside(image string) string {
	return image[:strings.LastIndex(image, "/")+1] + "plimsoll"
}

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
