package prometheus

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/VictoriaMetrics/metricsql"

	"github.com/plimsoll/plimsoll/internal/fault"
)

// ClusterLabels name a cluster in Thanos, Mimir, the managed services, OpenTelemetry and Istio.
func ClusterLabels() []string {
	return []string{"cluster", "cluster_name", "cluster_id", "clusterName", "k8s_cluster", "k8s_cluster_name", "kube_cluster", "kube_cluster_name",
		"kubernetes_cluster", "destination_cluster", "__tenant_id__"}
}

// PlaceLabels tell clusters apart on the series of a kubelet. On those of a program, some may describe a request.
func PlaceLabels() []string {
	return append(ClusterLabels(), "project_id", "location", "region", "datacenter", "env", "environment", "tenant_id")
}

// ClustersError means that the series of a workload come from several clusters.
type ClustersError struct {
	Label  string
	Values []string
}

func (e ClustersError) Error() string {
	const shown = 5
	return fmt.Sprintf("this Prometheus has the workload's series from %d clusters, which the label %s tells apart: %q", len(e.Values), e.Label, e.Values[:min(len(e.Values), shown)])
}

// OneCluster fails with a ClustersError if one of labels has several values among the series of selector. A label that the user's
// Selector names is their choice. The steps of hours are an hour apart.
func (c Config) OneCluster(ctx context.Context, selector string, hours Span, labels []string) error {
	all, err := c.History()(ctx, fmt.Sprintf("count by (%s) (last_over_time(%s[1h]))", strings.Join(labels, ","), selector), hours)
	if err != nil {
		return err
	}
	return c.OneClusterAmong(all, labels)
}

// Chooses is true if the user's Selector names that label.
func (c Config) Chooses(label string) bool {
	chosen, _ := parseMatchers(c.Selector) // no query passes with a wrong one
	return names(chosen, label)
}

// OneClusterAmong is OneCluster for series that are read already.
func (c Config) OneClusterAmong(all []Series, labels []string) error {
	for _, label := range slices.DeleteFunc(labels, c.Chooses) {
		var values []string
		for _, s := range all {
			if v := s.Labels[label]; v != "unknown" { // Istio writes that for a call that reached no Pod
				values = append(values, v)
			}
		}
		if values = slices.Compact(slices.Sorted(slices.Values(values))); len(values) > 1 {
			remedy := fmt.Sprintf("; choose one with --prometheus-selector %s=NAME", label)
			if values[0] == "" { // a Prometheus that gets the series of other clusters does not label its own
				remedy += fmt.Sprintf(`, or '%[1]s=""' for the series without it. If all are one cluster, give '%[1]s=~".*"'`, label)
			}
			return fault.WithRemedy(fault.BadInput(ClustersError{label, values}), fault.Remedy{Flag: "--prometheus-selector", Text: remedy})
		}
	}
	return nil
}

// OneClusterIn is OneCluster for each series that a query reads. An empty query reads none.
func (c Config) OneClusterIn(ctx context.Context, query string, hours Span) (err error) {
	if parsed, invalid := metricsql.Parse(query); invalid == nil { // else Prometheus says what is wrong
		metricsql.VisitAll(parsed, func(e metricsql.Expr) {
			if series, ok := e.(*metricsql.MetricExpr); ok && err == nil {
				chosen := slices.Concat(series.LabelFilterss...)
				labels := slices.DeleteFunc(ClusterLabels(), func(l string) bool { return names(chosen, l) })
				err = c.OneCluster(ctx, string(series.AppendString(nil)), hours, labels)
			}
		})
	}
	return err
}

// OneClusterInNamespace is OneCluster for the containers that run in a namespace now.
func (c Config) OneClusterInNamespace(ctx context.Context, namespace string) error {
	return c.OneCluster(ctx, "container_memory_working_set_bytes{"+Is("namespace", namespace)+"}", Instant(time.Now()), ClusterLabels())
}

// Scope names what the queries see, for a message about a missing series.
func (c Config) Scope() string {
	if c.Selector == "" {
		return "this Prometheus"
	}
	return "the series of --prometheus-selector " + c.Selector
}
