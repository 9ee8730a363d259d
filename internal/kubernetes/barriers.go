package kubernetes

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networking "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Barriers says what may keep a load from Pods like this one, and what to do about it.
func Barriers(ctx context.Context, c *Client, pod *corev1.Pod) []string {
	var all []string
	if proxy, inject := mesh(pod); proxy != "" {
		all = append(all, fmt.Sprintf("its Pods are in a service mesh (%s), which may allow only Pods of its own. "+
			"A --pod-template with %s adds the load's Pod to it", proxy, inject))
	}
	list, err := c.Typed.NetworkingV1().NetworkPolicies(pod.Namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return all
	}
	var names []string
	for _, p := range list.Items {
		if isolates(p, pod.Labels) {
			names = append(names, p.Name)
		}
	}
	if len(names) > 0 {
		all = append(all, fmt.Sprintf("NetworkPolicy %s decides who may reach its Pods. Allow those with the label app.kubernetes.io/managed-by: plimsoll",
			strings.Join(names, ", ")))
	}
	return all
}

// InMesh is true if the Pod has the proxy of a service mesh, or asks for one.
func InMesh(pod *corev1.Pod) bool {
	proxy, _ := mesh(pod)
	return proxy != "" || pod.Labels["sidecar.istio.io/inject"] == "true" || pod.Annotations["linkerd.io/inject"] == "enabled"
}

// mesh names the proxy in the Pod, and what puts one into another Pod.
func mesh(pod *corev1.Pod) (proxy, inject string) {
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		switch c.Name {
		case "istio-proxy":
			return c.Name, `the label sidecar.istio.io/inject: "true"`
		case "linkerd-proxy":
			return c.Name, "the annotation linkerd.io/inject: enabled"
		}
	}
	return "", ""
}

// isolates is true if the policy applies to incoming connections of Pods with these labels.
func isolates(p networking.NetworkPolicy, pod map[string]string) bool {
	return Selects(&p.Spec.PodSelector, pod) &&
		(len(p.Spec.PolicyTypes) == 0 || slices.Contains(p.Spec.PolicyTypes, networking.PolicyTypeIngress))
}
