package session

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/scenarios"
)

// ProductionRate as Config.Rate takes the peak of the live workload.
const ProductionRate = "production"

// historyTime limits all queries for the history of a workload.
const historyTime = 5 * time.Minute

// openHistory is for a workload in a cluster, and needs a Prometheus.
func (c Config) openHistory(ctx context.Context, w scenarios.Workload) (*production.Reader, error) {
	if err := c.Prometheus.Validate(); err != nil {
		return nil, err
	}
	d, err := c.Cluster.ReadDeployed(ctx, w)
	if err != nil {
		return nil, err
	}
	return production.Open(ctx, c.metrics(), d.Live, c.historyEnd())
}

func (c Config) metrics() production.Metrics {
	return production.Metrics{Prometheus: c.Prometheus, RateQuery: c.RateQuery, Histogram: c.Histogram}
}

// InitFromProduction writes the scenario file of an object with the peak rate and the routes that Prometheus knows. The notes are
// for the user.
func InitFromProduction(ctx context.Context, c Config, w scenarios.Workload, g scenarios.Guess) (text []byte, notes []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, historyTime)
	defer cancel()
	history, err := c.openHistory(ctx, w)
	if err != nil {
		return nil, nil, err
	}
	return history.ScenarioFile(ctx, w, g)
}

// productionRate is the peak of w, and the number of Pods that share it.
func (s *session) productionRate(ctx context.Context, w scenarios.Workload) (rate float64, replicas int, err error) {
	if s.findPrometheus(ctx, w); !s.kindOf(w).deployed || s.Prometheus.URL == "" {
		return 0, 0, fault.BadInput(errors.New(strings.TrimSuffix("--rate production needs a workload in a cluster, and --prometheus-url: "+s.noPrometheus, ": ")))
	}
	ctx, cancel := context.WithTimeout(ctx, historyTime)
	defer cancel()
	history, err := s.openHistory(ctx, w)
	if err != nil {
		return 0, 0, fmt.Errorf("--rate production: %w", err)
	}
	peak, err := history.Peak(ctx)
	if err != nil {
		return 0, 0, fmt.Errorf("--rate production: %w", err)
	}
	if replicas = w.Replicas; s.kindOf(w).onePod {
		replicas = history.Sharing(peak, replicas)
	}
	s.tell.Notice(fmt.Sprintf("%s: this run tests %s for %s", peak, units.Rate(peak.Tested()), units.Count(max(replicas, 1), "replica")))
	return peak.Tested(), replicas, nil
}

// past is what production has done until the run began.
type past struct {
	usage production.Usage
	// covered is the share of its hits whose routes the run sends to; nil: not known.
	covered *float64
}

// readPast reads it before the first trial, whose load would be part of the history with --live. If it can't, the run goes on, and says so.
// It stops only for flags that are wrong or missing, as they are if Prometheus holds several clusters.
func (r *run) readPast(ctx context.Context, p plan) error {
	b := r.bed
	if b.deployed == nil || b.undeployed || r.Prometheus.URL == "" || r.Uncompared || p.before {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, historyTime)
	defer cancel()
	found := &past{}
	history, err := r.openHistory(ctx, b.file.Workload)
	if err == nil {
		found.usage, err = history.Usage(ctx)
	}
	if err == nil && r.foundPrometheus && len(found.usage.Groups) == 0 {
		err = errors.New("it has no CPU usage of the present image")
	}
	onlyUsage := errors.Is(err, production.ErrNoSource) && p.Search && r.Histogram == ""
	if err != nil && (r.foundPrometheus || onlyUsage) { // the history of its usage still counts
		b.notes = append(b.notes, "the cost of a request was not compared with Prometheus: "+err.Error())
		return nil
	}
	if fault.KindOf(err) == fault.Input {
		return err
	}
	if err != nil {
		b.warnings = append(b.warnings, "not compared with production: "+err.Error()+"; correct that, or pass --ignore-production")
		return nil
	}
	if mix, err := history.Mix(ctx); err == nil && mix != nil && len(b.file.Traffic.Hits) > 0 {
		found.covered = new(mix.Covered(b.file.Traffic.Hits))
	}
	r.past = found
	rate, peak := b.file.PeakRate(), found.usage.Peak
	if all := rate * float64(r.subject.pods); (p.command == runlog.Tune || p.command == runlog.Check) && all < 0.9*peak.Rate {
		text := fmt.Sprintf("%s, and this run sends %s at most; --rate production tests the peak", peak, units.Rate(all))
		b.warnings = append(b.warnings, text)
	}
	return nil
}
