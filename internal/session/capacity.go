package session

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/opener"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/sizing/capacity"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// CapacityConfig is for the search for the highest rate. Config.Rate is the first rate that is tried.
type CapacityConfig struct {
	Config
	// MaxRate is the highest rate to try, and Peak one for which the number of Pods is wanted: in hits per second over all replicas.
	// 0: not given.
	MaxRate, Peak float64
	// RateLimit caps MaxRate and its default; 0: no cap.
	RateLimit float64
	// Zones is how many there are, of which one may be lost; 0: not asked for.
	Zones int
	// HitsMetric is the name of hits per second in the custom-metrics API; empty: the usual one.
	HitsMetric string
	// OnLatency lets a ScaledObject also add Pods if p99 nears its SLO.
	OnLatency bool
	// MaxTime limits all trials; 0: DefaultCapacityTime.
	MaxTime time.Duration
}

// DefaultCapacityTime is twice what the trials take in a cluster.
const DefaultCapacityTime = 40 * time.Minute

// Capacity finds how many hits one Pod handles at its present limits. The result is nil if no trial could begin, and after a dry run.
func Capacity(ctx context.Context, c CapacityConfig, ask Ask, listen event.Listener) (*Result, error) {
	s := newSession(c.Config, ask, listen)
	tested, err := s.ReadService(ctx)
	if err != nil {
		return nil, err
	}
	c.MaxTime, c.HitsMetric = cmp.Or(c.MaxTime, DefaultCapacityTime), cmp.Or(c.HitsMetric, autoscaling.HitsMetric)
	climb := &climb{CapacityConfig: c, planned: tested.File}
	if tested.Raised > 0 { // Rate says only where to begin
		climb.planned = tested.File.WithPeak(tested.File.PeakRate() / tested.Raised)
	}
	if err := climb.setRates(&tested); err != nil {
		return nil, fault.BadInput(err)
	}
	if err := c.Reports.Create(); err != nil {
		return nil, err
	}
	return s.run(ctx, &tested, climb)
}

type climb struct {
	CapacityConfig
	// planned has the loads that the workload is to get. start is the index of the first rate that is tried.
	planned scenarios.File
	start   int
}

// setRates replaces the scenarios of s by the rates to try.
func (c *climb) setRates(s *subject.Subject) error {
	file := &s.File
	file.SLOs = steadySLOs(*file)
	first, most := file.PeakRate(), c.MaxRate/float64(s.Pods)
	switch {
	case first <= 0:
		return errors.New("the file has no load; --rate says where to begin")
	case c.Zones != 0 && (c.Zones < 2 || c.Peak == 0):
		return errors.New("--zones needs --peak, and a number of 2 or more")
	case c.OnLatency && !slices.ContainsFunc(file.SLOs, isP99):
		return errors.New("--latency-trigger needs an SLO on p99; add one, such as --slo 'p99 < 300ms'")
	case most == 0:
		most = max(5000/float64(s.Pods), 10*first)
	}
	if c.RateLimit > 0 {
		most = min(most, c.RateLimit/float64(s.Pods))
	}
	window := max(capacity.RateTime, c.LeastWindow(file.Workload))
	file.Scenarios, c.start = capacity.Rates(min(first, most), most, *file, window)
	return nil
}

// steadySLOs are those that a constant load must meet: of the file, of its probe and of its soak. A spike may have looser ones.
func steadySLOs(file scenarios.File) []scenarios.SLO {
	return file.SLOsOf(file.Tuning.Probe, file.Tuning.Confirm)
}

func isP99(slo scenarios.SLO) bool { return slo.IsOverall(0.99) }

func (c *climb) plan() opener.Plan {
	expect := func(g trial.Goal) cluster.Estimate {
		trials, load := capacity.Expect(g)
		return cluster.Estimate{Trials: trials, Time: load + 2*cluster.RolloutTime} // most trials keep their Pods
	}
	trials := cluster.Trials{Budget: c.MaxTime, Stretch: true, Expect: expect}
	return opener.Plan{Command: runlog.Capacity, TakesURL: true, Trials: trials}
}

func (c *climb) openLog(_ context.Context, r *run) error { return r.newLog() }

func (c *climb) runTrials(ctx context.Context, r *run) (Result, error) {
	search := capacity.Search{Goal: r.bed.Goal, Start: c.start, Boosts: r.bed.Boosts}
	trials, err := r.measure(ctx, c.MaxTime, search.Run)
	found := search.Conclude(trials, err)
	if found.Held { // only the start with more CPU was left
		err = nil
	}
	found.ForPeak(c.Peak, c.Zones)
	report := reportdir.CapacityReport(r.contents, &found)
	warnings, notes := r.remarks()
	report.Warnings = slices.Concat(warnings, trial.Warnings(trials...))
	report.Notes = slices.Concat(notes, trial.Notes(trials...))
	file := r.bed.File
	file.Scenarios = c.planned.Scenarios
	if m := found.Measured(file, trials, c.OnLatency); m != nil && found.Held {
		m.StatedPeak = cmp.Or(m.StatedPeak, file.PeakRate()*float64(r.subject.Pods)) // a copy got its share
		around := r.bed.Snapshot()
		found.Autoscalers = autoscaling.Combine(around, m, c.HitsMetric)
		if report.Compat != nil {
			report.Compat.Report = autoscaling.Evaluate(around, m)
		}
	}
	r.reviewReport(ctx, trials, &report).decideJudgement(&found.Judgement, &found.Why)
	return Result{Judgement: found.Judgement, Report: report}, err
}
