package agent

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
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
