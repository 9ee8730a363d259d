package evidence

import (
	"context"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/scenarios"
)

// CheckOneCluster returns an error if a query of the run would read the series of several clusters. A run calls it
// before it changes anything.
func (s Source) CheckOneCluster(ctx context.Context, file scenarios.File) error {
	if !s.HasPrometheus() {
		return nil
	}
	server := s.Metrics.Prometheus
	if err := server.Validate(); err != nil {
		return err
	}
	now := prometheus.Instant(time.Now())
	if err := server.OneClusterIn(ctx, s.Cluster.AbortWhen, now); err != nil {
		return fmt.Errorf("--abort-when: %w", err)
	}
	for _, slo := range file.SLOsOf() {
		if err := server.OneClusterIn(ctx, slo.Query, now); err != nil {
			return fmt.Errorf("the SLO %q: %w", slo.Text, err)
		}
	}
	// Unless production is ignored, Collector.ReadRequestCost checks the whole history of the workload.
	if !s.Ignored || !inCluster(file.Workload) {
		return nil
	}
	// The trials may get their metrics from Prometheus, and an alert has no series until it fires. Other errors are
	// left to the step that needs the cluster or Prometheus.
	if d, err := s.Cluster.ReadDeployed(ctx, file.Workload); err == nil {
		if err := s.Metrics.OneCluster(ctx, d.Workload, now); fault.KindOf(err) == fault.Input {
			return err
		}
	}
	return nil
}
