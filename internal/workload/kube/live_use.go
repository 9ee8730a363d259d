package kube

import (
	"context"
	"fmt"
	"slices"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	metrics "k8s.io/metrics/pkg/apis/metrics/v1beta1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/trial"
)

// LiveUse is what the Pods of the user's own object use now. It lacks those that the metrics API has not seen yet.
func (k *deployed) LiveUse(ctx context.Context) (all []trial.LiveUse, err error) {
	pods, err := k.liveMetrics(ctx)
	for _, p := range pods {
		for _, c := range p.Containers {
			for resource, amount := range map[trial.Resource]int64{trial.CPU: int64(kubernetes.CPU(c.Usage)), trial.Memory: int64(kubernetes.Memory(c.Usage))} {
				all = append(all, trial.LiveUse{Limit: trial.Limit{Container: c.Name, Resource: resource}, Kind: trial.LiveUsage, Amount: max(amount, 1), Source: "live Pod " + p.Name})
			}
		}
	}
	return all, err
}

func (k *deployed) liveMetrics(ctx context.Context) ([]metrics.PodMetrics, error) {
	pods, err := k.livePods(ctx)
	if err != nil {
		return nil, err
	}
	list, err := k.cluster.Metrics.MetricsV1beta1().PodMetricses(k.original.Namespace).List(ctx, meta.ListOptions{})
	if err != nil {
		return nil, fmt.Errorf("read the metrics API: %w", err)
	}
	return slices.DeleteFunc(list.Items, func(m metrics.PodMetrics) bool {
		return !slices.ContainsFunc(pods, func(p *core.Pod) bool { return p.Name == m.Name })
	}), nil
}
