package scan

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/scenarios"
)

// readVPAs adds the VPAs, and what they recommend, to the workloads of r.
func readVPAs(ctx context.Context, c *kubernetes.Client, r *ranking.Reading) {
	list, err := kubernetes.Paged(ctx, c.Dynamic.Resource(kubernetes.VPAs).Namespace(r.Namespace).List, "")
	switch {
	case err == nil:
		addVPAs(r, list.Items)
	case c.Lacks(ctx, kubernetes.VPAs, err):
		r.VPANotInstalled = true
	default:
		r.Unread = append(r.Unread, fmt.Sprintf("recommendations: the VPAs could not be listed: %v", err))
	}
}

func addVPAs(r *ranking.Reading, objects []unstructured.Unstructured) {
	r.VPAs = []ranking.VPA{}
	for _, o := range objects {
		v := ranking.VPA{Namespace: o.GetNamespace(), Name: o.GetName()}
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
		} else if i := slices.IndexFunc(r.Workloads, v.Targets); i >= 0 {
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
func (r recommendation) addTo(containers []ranking.Container) {
	i := slices.IndexFunc(containers, func(c ranking.Container) bool { return c.Name == r.ContainerName })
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
