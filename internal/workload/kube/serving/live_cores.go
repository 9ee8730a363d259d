package serving

import (
	"context"
	"slices"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// Cores is the CPU that all its Pods use now, by the metrics API.
func (d Deployed) Cores(ctx context.Context) (cores float64, err error) {
	list, err := kubernetes.Paged(ctx, d.client.Metrics.MetricsV1beta1().PodMetricses(d.Namespace).List, "")
	if err != nil {
		return 0, err
	}
	for _, m := range list.Items {
		if !slices.ContainsFunc(d.present.Pods, func(p *core.Pod) bool { return p.Name == m.Name }) {
			continue
		}
		for _, c := range m.Containers {
			cores += kubernetes.CPU(c.Usage).Cores()
		}
	}
	return cores, nil
}
