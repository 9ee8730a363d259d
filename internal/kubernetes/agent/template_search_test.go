package agent

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func TestTemplateSearch(t *testing.T) {
	hasTeam := func(pod corev1.PodTemplateSpec) bool { return pod.Labels["team"] != "" }
	hasProbe := func(pod corev1.PodTemplateSpec) bool {
		c := pod.Spec.Containers[0]
		return c.LivenessProbe != nil || c.ReadinessProbe != nil
	}
	isFromShop := func(pod corev1.PodTemplateSpec) bool {
		return strings.HasPrefix(pod.Spec.Containers[0].Image, "registry.example:5000/shop/")
	}
	for _, c := range []struct {
		name, given string
		policy      func(corev1.PodTemplateSpec) bool
		// has and lacks are parts of the template. It is nil if has is empty.
		has, lacks []string
		repository string
	}{
		{name: "a label", policy: hasTeam, has: []string{"team: shop"}, lacks: []string{"tier", "Probe"}},
		{name: "any probe", policy: hasProbe, has: []string{"readinessProbe"}, lacks: []string{"liveness", "team"}},
		{name: "a registry", policy: isFromShop, repository: "registry.example:5000/shop/plimsoll"},
		{
			name:   "the user's template stays",
			given:  "spec: {securityContext: {runAsUser: null}, containers: [{name: plimsoll, workingDir: /tmp}]}",
			policy: hasProbe, has: []string{"runAsUser: null", "workingDir: /tmp", "readinessProbe"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			found := searchTemplate(t, c.given, c.policy)
			if found == nil {
				t.Fatal("it found nothing")
			}
			if found.Repository != c.repository || (found.Template == nil) != (c.has == nil) {
				t.Fatalf("repository %q, template %s", found.Repository, found.Template)
			}
			text, err := yaml.JSONToYAML(found.Template)
			if err != nil {
				t.Fatal(err)
			}
			for _, part := range c.has {
				if !strings.Contains(string(text), part) {
					t.Errorf("it lacks %q:\n%s", part, text)
				}
			}
			for _, part := range c.lacks {
				if strings.Contains(string(text), part) {
					t.Errorf("it has %q:\n%s", part, text)
				}
			}
		})
	}
}

func TestTemplateSearchProposesNothingThatIsRefused(t *testing.T) {
	if found := searchTemplate(t, "", func(corev1.PodTemplateSpec) bool { return false }); found != nil {
		t.Errorf("it found %+v", found)
	}
}

func searchTemplate(t *testing.T, given string, policy func(corev1.PodTemplateSpec) bool) *Adaptation {
	t.Helper()
	search := TemplateSearch{
		Image: "plimsoll:1", AllowedImage: "registry.example:5000/shop/web:3",
		Labels: map[string]string{"team": "shop", "tier": "web"},
		Accepts: func(template PodTemplate, image string) bool {
			pod, err := template.Merge(corev1.PodTemplateSpec{Spec: Restricted(corev1.Container{Image: image})})
			if err != nil {
				t.Fatal(err)
			}
			return policy(pod)
		},
	}
	var err error
	if given != "" {
		if search.Given, err = ReadPodTemplate([]byte(given)); err != nil {
			t.Fatal(err)
		}
	}
	found, err := search.Run()
	if err != nil {
		t.Fatal(err)
	}
	return found
}
