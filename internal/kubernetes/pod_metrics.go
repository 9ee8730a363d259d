package kubernetes

import (
	"context"
	"encoding/json"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/metrics/pkg/apis/metrics/v1beta1"
)

// PodMetrics returns the usage of the Pods in a namespace from metrics.k8s.io. It asks for version v1 if the cluster
// does not serve v1beta1, which the chart of metrics-server can turn off. Both versions have the same fields.
func (c *Client) PodMetrics(ctx context.Context, namespace string) (*v1beta1.PodMetricsList, error) {
	list, err := Paged(ctx, c.Metrics.MetricsV1beta1().PodMetricses(namespace).List, "")
	if !apierrors.IsNotFound(err) {
		return list, err
	}
	stable, err := Paged(ctx, c.Metrics.MetricsV1().PodMetricses(namespace).List, "")
	if err != nil {
		return nil, err
	}
	text, _ := json.Marshal(stable.Items) // the items were read from JSON
	list = &v1beta1.PodMetricsList{}
	return list, json.Unmarshal(text, &list.Items)
}
