package scan

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/scenarios"
)

// VPA is a VerticalPodAutoscaler, and the workload that it names.
type VPA struct {
	Namespace  string `json:"namespace"`
	Name       string `json:"name"`
	TargetKind string `json:"target_kind"`
	TargetName string `json:"target_name"`
}

func (v VPA) targets(w Workload) bool {
	return v.Namespace == w.Namespace && v.TargetKind == w.Kind && v.TargetName == w.Name
}

// TargetVersion is the apiVersion of the target; empty for a kind that gets no VPA from us.
func (v VPA) TargetVersion() string {
	const apps = "apps/v1"
	return map[string]string{"Deployment": apps, "StatefulSet": apps, "DaemonSet": apps, "Rollout": "argoproj.io/v1alpha1"}[v.TargetKind]
}

// HasVPA is true also if that VPA recommends nothing yet.
func (r Reading) HasVPA(w Workload) bool {
	return slices.ContainsFunc(r.VPAs, func(v VPA) bool { return v.targets(w) })
}

// MissingVPAs has a VPA for each workload without one. Their names are free: applying them replaces no VPA.
func (r Reading) MissingVPAs() []VPA {
	taken := map[[2]string]bool{}
	for _, v := range r.VPAs {
		taken[[2]string{v.Namespace, v.Name}] = true
	}
	var all []VPA
	for _, w := range r.Workloads {
		v := VPA{Namespace: w.Namespace, Name: w.Name, TargetKind: w.Kind, TargetName: w.Name}
		if v.TargetVersion() == "" || r.HasVPA(w) {
			continue
		}
		for n := 2; taken[[2]string{v.Namespace, v.Name}]; n++ {
			v.Name = fmt.Sprintf("%s-%d", w.Name, n)
		}
		taken[[2]string{v.Namespace, v.Name}] = true
		all = append(all, v)
	}
	return all
}

// readVPAs adds the VPAs, and what they recommend, to the workloads of r.
func (r *Reading) readVPAs(ctx context.Context, c *kubernetes.Client) {
	list, err := c.Dynamic.Resource(kubernetes.VPAs).Namespace(r.Namespace).List(ctx, metav1.ListOptions{})
	switch {
	case err == nil:
		r.addVPAs(list.Items)
	case c.Lacks(ctx, kubernetes.VPAs, err):
		r.VPANotInstalled = true
	default:
		r.Unread = append(r.Unread, fmt.Sprintf("recommendations: the VPAs could not be listed: %v", err))
	}
}

func (r *Reading) addVPAs(objects []unstructured.Unstructured) {
	r.VPAs = []VPA{}
	for _, o := range objects {
		v := VPA{Namespace: o.GetNamespace(), Name: o.GetName()}
		v.TargetKind, v.TargetName = kubernetes.Target(o)
		r.VPAs = append(r.VPAs, v)
		var read struct {
			Status struct {
				Recommendation struct {
					ContainerRecommendations []recommendation `json:"containerRecommendations"`
				} `json:"recommendation"`
			} `json:"status"`
		}
		if err := kubernetes.Convert(o.Object, &read); err != nil {
			r.Unread = append(r.Unread, fmt.Sprintf("recommendations of VPA %s in namespace %s: %v", v.Name, v.Namespace, err))
		} else if i := slices.IndexFunc(r.Workloads, v.targets); i >= 0 {
			for _, one := range read.Status.Recommendation.ContainerRecommendations {
				one.addTo(r.Workloads[i].Containers)
			}
		}
	}
}

type recommendation struct {
	ContainerName string              `json:"containerName"`
	Target        corev1.ResourceList `json:"target"`
}

// addTo keeps the larger value, if two VPAs name one workload. A VPA may control only one resource.
func (r recommendation) addTo(containers []Container) {
	i := slices.IndexFunc(containers, func(c Container) bool { return c.Name == r.ContainerName })
	if i < 0 {
		return
	}
	c := &containers[i]
	c.VPACPU, c.VPAMemory = larger(c.VPACPU, kubernetes.CPU(r.Target)), larger(c.VPAMemory, kubernetes.Memory(r.Target))
}

// larger takes 0 for "not given".
func larger[T scenarios.MilliCPU | scenarios.Bytes](known *T, given T) *T {
	if given > 0 && (known == nil || given > *known) {
		return &given
	}
	return known
}
