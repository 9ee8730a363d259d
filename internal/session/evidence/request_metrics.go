package evidence

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/scenarios"
)

// openRequestMetrics returns a reader for the request metrics that Prometheus has of w. The workload must be in a
// cluster, and s must have a Prometheus.
func (s Source) openRequestMetrics(ctx context.Context, w scenarios.Workload) (*production.Reader, error) {
	if err := s.Metrics.Prometheus.Validate(); err != nil {
		return nil, err
	}
	d, err := s.Cluster.ReadDeployed(ctx, w)
	if err != nil {
		return nil, err
	}
	return production.Open(ctx, s.Metrics, d.Live, s.historyEnd())
}

// GenerateScenarioFile returns the text of a scenario file for w, with the peak rate and the routes that Prometheus
// has recorded. The notes are for the user.
func (s Source) GenerateScenarioFile(ctx context.Context, w scenarios.Workload, g scenarios.Guess,
) (text []byte, notes []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, HistoryTimeout)
	defer cancel()
	reader, err := s.openRequestMetrics(ctx, w)
	if err != nil {
		return nil, nil, err
	}
	return reader.ScenarioFile(ctx, w, g)
}

// ReadPeakRate returns the requests per second that "--rate production" tests, and the number of replicas that share
// them. It tells the user both. If testsOnePod is false, the workload itself is tested, and keeps its replicas.
func (s Source) ReadPeakRate(ctx context.Context, w scenarios.Workload, testsOnePod bool, tell event.Listener,
) (rate float64, replicas int, err error) {
	if !inCluster(w) || !s.HasPrometheus() {
		text := "--rate production needs a workload in a cluster, and --prometheus-url: " + s.Discovery.WhyNone
		return 0, 0, fault.BadInput(errors.New(strings.TrimSuffix(text, ": ")))
	}
	ctx, cancel := context.WithTimeout(ctx, HistoryTimeout)
	defer cancel()
	reader, err := s.openRequestMetrics(ctx, w)
	if err != nil {
		return 0, 0, fmt.Errorf("--rate production: %w", err)
	}
	peak, err := reader.Peak(ctx)
	if err != nil {
		return 0, 0, fmt.Errorf("--rate production: %w", err)
	}
	replicas = w.Replicas
	if testsOnePod {
		replicas = reader.Sharing(peak, replicas)
	}
	tell.Notice(fmt.Sprintf("%s: this run tests %s for %s",
		peak, units.Rate(peak.Tested()), units.Count(max(replicas, 1), "replica")))
	return peak.Tested(), replicas, nil
}
