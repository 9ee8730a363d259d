package evidence

import (
	"context"
	"errors"
	"fmt"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/trial"
)

// nearPeak is the share of production's peak rate below which a run warns that its load is too light.
const nearPeak = 0.9

// requestCost is what Prometheus has recorded of a workload's requests and their usage, until the run began.
type requestCost struct {
	usage production.Usage
	// covered is the share of production's requests whose routes the run sends to. It is nil if that is not known.
	covered *float64
}

// Remarks are the sentences that a reading adds to the result of a run. Only the warnings have a remedy.
type Remarks struct {
	Warnings, Notes []string
}

// ReadRequestCost reads from Prometheus what a request costs in production, for CompareRequestCost. It must be called
// before the first trial, because with --live the load of a trial becomes part of the history.
//
// If Prometheus has no such cost, the run goes on, and the remarks say why. An error is returned for flags that are
// wrong or missing, as they are if Prometheus holds several clusters, and if a Prometheus that the user has named
// gives no answer.
func (c *Collector) ReadRequestCost(ctx context.Context, command runlog.Command, isSearch bool) (Remarks, error) {
	source := c.source
	canCompare := source.HasPrometheus() && !source.Ignored
	if !c.tested.isLive() || !canCompare {
		return Remarks{}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, HistoryTimeout)
	defer cancel()
	cost := &requestCost{}
	reader, err := source.openRequestMetrics(ctx, c.tested.File.Workload)
	if err == nil {
		cost.usage, err = reader.Usage(ctx)
	}
	lacksUsage := err == nil && len(cost.usage.Groups) == 0
	if lacksUsage && source.Discovery.Found {
		err = errors.New("it has no CPU usage of the present image")
	}
	if err != nil {
		return c.explainUnreadCost(err, isSearch)
	}
	hits := c.tested.File.Traffic.Hits
	mix, err := reader.Mix(ctx)
	hasRoutes := err == nil && mix != nil
	if hasRoutes && len(hits) > 0 {
		cost.covered = new(mix.Covered(hits))
	}
	c.cost = cost
	return Remarks{Warnings: c.warnOfLightLoad(command, cost.usage.Peak)}, nil
}

// explainUnreadCost turns the error of reading the cost of a request into a note or a warning. It returns the error
// itself if the user has to correct a flag, or has asked for a comparison that has failed.
func (c *Collector) explainUnreadCost(err error, isSearch bool) (Remarks, error) {
	// Without a metric of the requests, a search can still use the history of CPU and memory.
	hasOnlyUsage := errors.Is(err, production.ErrNoSource) && isSearch && c.source.Metrics.Histogram == ""
	if c.source.Discovery.Found || hasOnlyUsage {
		note := "the cost of a request was not compared with Prometheus: " + err.Error()
		return Remarks{Notes: []string{note}}, nil
	}
	if fault.KindOf(err) == fault.Input {
		return Remarks{}, err
	}
	unread := fmt.Errorf("not compared with production: %w; correct that, or pass --ignore-production", err)
	if errors.Is(err, production.ErrNoSource) && c.source.Metrics.Histogram == "" {
		return Remarks{Warnings: []string{unread.Error()}}, nil
	}
	return Remarks{}, unread
}

// warnOfLightLoad returns a warning if "tune" or "check" sends clearly fewer requests than production has had at its
// peak. Otherwise it returns nil.
func (c *Collector) warnOfLightLoad(command runlog.Command, peak production.Peak) []string {
	rate := c.tested.File.PeakRate() * float64(c.tested.Pods)
	hasFixedRate := command == runlog.Tune || command == runlog.Check
	if hasFixedRate && rate < nearPeak*peak.Rate {
		const text = "%s, and this run sends %s at most; --rate production tests the peak"
		return []string{fmt.Sprintf(text, peak, units.Rate(rate))}
	}
	return nil
}

// CompareRequestCost compares what a request has cost in the test with what ReadRequestCost has read of production.
// It returns nil if nothing was read.
func (c *Collector) CompareRequestCost(test production.Test) *trial.Production {
	if c.cost == nil {
		return nil
	}
	test.Covered = c.cost.covered
	return c.cost.usage.Compare(test)
}
