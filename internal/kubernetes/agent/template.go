package agent

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/manifest"
)

// Container is the name of Plimsoll's container in each of its Pods.
const Container = "plimsoll"

// PodTemplate changes every Pod that Plimsoll makes for itself: pull secrets, tolerations, labels, resources. It is a
// strategic merge patch in JSON; nil changes nothing.
type PodTemplate []byte

// ReadPodTemplate reads a Pod in YAML, of which it needs only what is to be changed. A null removes a value.
func ReadPodTemplate(text []byte) (PodTemplate, error) {
	text, err := manifest.Single(text)
	if err != nil {
		return nil, err
	}
	var pod corev1.Pod
	if err := yaml.UnmarshalStrict(text, &pod); err != nil {
		return nil, err
	}
	if pod.Kind != "" && pod.Kind != "Pod" {
		return nil, fmt.Errorf("kind: %q given; allowed: Pod", pod.Kind)
	}
	for _, c := range pod.Spec.Containers {
		if c.Name != Container && c.Image == "" {
			return nil, fmt.Errorf("spec.containers: %q given, without an image; the container of Plimsoll's Pods is named %q", c.Name, Container)
		}
	}
	return text, nil
}

// InMesh is true if it puts Plimsoll's Pods into a service mesh.
func (t PodTemplate) InMesh() bool {
	var pod corev1.Pod
	return json.Unmarshal(t, &pod) == nil && kubernetes.InMesh(&pod)
}

// labels are those that it sets.
func (t PodTemplate) labels() map[string]string {
	var pod struct {
		Metadata struct{ Labels map[string]*string }
	}
	_ = json.Unmarshal(t, &pod) // a nil template has none
	set := map[string]string{}
	for key, value := range pod.Metadata.Labels {
		if value != nil {
			set[key] = *value
		}
	}
	return set
}

// ownContainer is c as a Pod of Plimsoll's would have it, and that Pod.
func (t PodTemplate) ownContainer(c corev1.Container) (corev1.Container, corev1.PodSpec, error) {
	pod, err := t.Merge(corev1.PodTemplateSpec{Spec: Restricted(c)})
	if err != nil {
		return c, pod.Spec, err
	}
	at := slices.IndexFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == Container })
	if at < 0 {
		return c, pod.Spec, fmt.Errorf("the Pod template removes container %s", Container)
	}
	return pod.Spec.Containers[at], pod.Spec, nil
}

// guestContainer returns a container for a Pod of the user, and the pull secrets of its image. The container has the
// image and the user of Plimsoll's own Pods. It has no resources, because an ephemeral container may have none.
func (t PodTemplate) guestContainer(name, image string, args ...string,
) (corev1.Container, []corev1.LocalObjectReference, error) {
	c, pod, err := t.ownContainer(corev1.Container{Image: image, Args: args})
	if err != nil {
		return corev1.Container{}, nil, err
	}
	own := cmp.Or(c.SecurityContext, &corev1.SecurityContext{})
	all := cmp.Or(pod.SecurityContext, &corev1.PodSecurityContext{})
	own.RunAsNonRoot = cmp.Or(own.RunAsNonRoot, all.RunAsNonRoot)
	own.RunAsUser = cmp.Or(own.RunAsUser, all.RunAsUser)
	own.SeccompProfile = cmp.Or(own.SeccompProfile, all.SeccompProfile)
	return corev1.Container{
		Name: name, Image: c.Image, ImagePullPolicy: c.ImagePullPolicy, Args: c.Args,
		TerminationMessagePolicy: c.TerminationMessagePolicy, SecurityContext: own,
	}, pod.ImagePullSecrets, nil
}

// Merge keeps what Plimsoll finds its Pods by, and the account whose rights they need.
func (t PodTemplate) Merge(pod corev1.PodTemplateSpec) (corev1.PodTemplateSpec, error) {
	if t == nil {
		return pod, nil
	}
	ours, err := json.Marshal(pod)
	if err != nil {
		return pod, err
	}
	text, err := strategicpatch.StrategicMergePatch(ours, t, corev1.PodTemplateSpec{})
	var merged corev1.PodTemplateSpec
	if err == nil {
		err = json.Unmarshal(text, &merged)
	}
	if err != nil {
		return pod, fmt.Errorf("merge the Pod template: %w", err)
	}
	if merged.Labels == nil { // the user's template may remove all
		merged.Labels = map[string]string{}
	}
	merged.Labels[labelManaged], merged.Labels[labelComponent] = pod.Labels[labelManaged], pod.Labels[labelComponent]
	if account := pod.Spec.ServiceAccountName; account != "" {
		merged.Spec.ServiceAccountName = account
	}
	return merged, nil
}

// YAML returns the template as a user would write it.
func (t PodTemplate) YAML() ([]byte, error) { return yaml.JSONToYAML(t) }
