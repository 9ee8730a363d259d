package session

import (
	"context"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/scenarios"
)

// oneCluster fails before anything is changed if the run would read the series of several clusters.
func (s *session) oneCluster(ctx context.Context, file scenarios.File) error {
	if s.Prometheus.URL == "" {
		return nil
	}
	if err := s.Prometheus.Validate(); err != nil {
		return err
	}
	now := prometheus.Instant(time.Now())
	if err := s.Prometheus.OneClusterIn(ctx, s.Cluster.AbortWhen, now); err != nil {
		return fmt.Errorf("--abort-when: %w", err)
	}
	for _, slo := range file.SLOsOf() {
		if err := s.Prometheus.OneClusterIn(ctx, slo.Query, now); err != nil {
			return fmt.Errorf("the SLO %q: %w", slo.Text, err)
		}
	}
	if !s.Uncompared || !s.kindOf(file.Workload).deployed { // readPast looks at the whole history
		return nil
	}
	// The trials may get their metrics from Prometheus, and an alert has no series until it fires. Other errors are left to the step
	// that needs the cluster or Prometheus.
	if d, err := s.Cluster.ReadDeployed(ctx, file.Workload); err == nil {
		if err := s.metrics().OneCluster(ctx, d.Workload, now); fault.KindOf(err) == fault.Input {
			return err
		}
	}
	return nil
}
