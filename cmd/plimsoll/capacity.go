package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/capacity"
	"github.com/plimsoll/plimsoll/internal/runlog"
	"github.com/plimsoll/plimsoll/internal/units"
	"github.com/plimsoll/plimsoll/internal/workload/external"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

type capacityOptions struct {
	subject       subjectOptions
	MaxRate, Peak string
	// Hits is the name of hits per second in the custom-metrics API.
	Hits      string
	Zones     int
	OnLatency bool
	Time      time.Duration
	outputs   outputs
	live      liveOptions
	Cluster   clusterOptions
}

func (a *app) capacityCommand() *cobra.Command {
	var o capacityOptions
	c := &cobra.Command{
		Use:   "capacity [deploy/NAME | FILE | URL]",
		Short: "Find how many hits one Pod can handle, and write an HPA for it",
		Long: `Raises the rate until an SLO fails twice or the CPU limit is used up, and then holds a rate just below for a minute.
It tests the present requests and limits. In a cluster it loads a copy that gets no live traffic, as check does.
If the copy starts slowly, it also tries a start with more CPU.

It says what gave way first (CPU, memory, a lock or a dependency, the load generator), how many Pods a peak needs,
and which HPA or ScaledObject fits.

Exits 1 if even the lowest rate fails, and 3 if the capacity could not be measured.`,
		Example: `  plimsoll capacity deploy/web --path /orders
  plimsoll capacity deploy/web --peak 2000/s --zones 3         how many Pods for the peak?
  plimsoll capacity deploy/web -o hpa > hpa.yaml
  plimsoll capacity -f scenarios.yaml --slo 'p99 < 100ms'
  plimsoll capacity http://127.0.0.1:8080/ --max-rate 1000/s`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error { return a.capacity(c.Context(), o, args) },
	}
	f := c.Flags()
	o.subject.register(f)
	f.Lookup("rate").Usage = "first `rate` to try, in hits over all replicas, such as 200/s (default: the peak of the file)"
	f.StringVar(&o.MaxRate, "max-rate", "", "highest `rate` to try, in hits over all replicas (default 5000/s, or ten times the first rate)")
	f.StringVar(&o.Peak, "peak", "", "also tell how many Pods this `rate` needs, such as 2000/s")
	f.IntVar(&o.Zones, "zones", 0, "with --peak: `number` of zones, of which one may be lost")
	f.StringVar(&o.Hits, "hits-metric", autoscaling.HitsMetric, "`name` of hits per second in the custom-metrics API, for -o hpa-hits")
	f.BoolVar(&o.OnLatency, "latency-trigger", false, "let the ScaledObject also add Pods if p99 nears its SLO while the Pods are busy")
	f.DurationVar(&o.Time, "max-time", 40*time.Minute, "time limit for all trials")
	o.live.register(f)
	o.outputs.register(c, capacityFormats())
	o.Cluster.register(f)
	o.Cluster.asIs, o.Cluster.first = true, func(g trial.Goal) trial.Settings { return g.Before }
	o.Cluster.expects = capacityOutlook
	return c
}

// capacityOutlook is twice the rate three times, a failure with its repeat, three halvings and the hold. Most trials keep their Pods.
func capacityOutlook(g trial.Goal) outlook {
	const trials = 10
	return outlook{trials, trials*g.Scenarios[len(g.Scenarios)-1].Duration() + 2*aroundTrial}
}

// autoscalerFormats write one manifest that fits the capacity.
func autoscalerFormats() map[string]func(autoscaling.Combination) *autoscaling.Patch {
	return map[string]func(autoscaling.Combination) *autoscaling.Patch{
		"hpa":      func(k autoscaling.Combination) *autoscaling.Patch { return k.OnCPU },
		"hpa-hits": func(k autoscaling.Combination) *autoscaling.Patch { return k.OnHits },
		"vpa":      func(k autoscaling.Combination) *autoscaling.Patch { return k.VPA },
		"keda":     func(k autoscaling.Combination) *autoscaling.Patch { return k.OnQuery },
	}
}

func capacityFormats() []string {
	all := []string{"html", "json", "markdown", "table"}
	for name := range autoscalerFormats() {
		all = append(all, name)
	}
	slices.Sort(all)
	return all
}

// writeAutoscaler is a format.
func writeAutoscaler(pick func(autoscaling.Combination) *autoscaling.Patch) format {
	return func(w io.Writer, r reports.Run) error {
		if r.Capacity == nil || r.Capacity.Autoscalers == nil {
			return errors.New("no rate held for a minute, so no autoscaler is suggested")
		}
		if slices.Contains(r.File.Traffic.Assumed, scenarios.AssumedPath) {
			return errors.New("no autoscaler is written: the hits went to the health check, which does less than the service; run it again with --path")
		}
		k := *r.Capacity.Autoscalers
		switch patch := pick(k); {
		case patch != nil:
			_, err := io.WriteString(w, reports.WithCommand(*patch))
			return err
		case k.OnQuery == nil:
			return errors.New("a DaemonSet has one Pod on each node, so no autoscaler can add any")
		case k.OnHits == nil:
			return errors.New("a ScaledObject scales it already, and a second HPA would conflict with it; -o keda changes the ScaledObject")
		}
		return errors.New("the CPU time of a hit is not known, so no CPU target can be given; -o hpa-hits needs none")
	}
}

// rates are the first and the highest rate for the Pods under test, and the peak of all; 0 if not given.
func (o capacityOptions) rates(s subject) (first, most, peak float64, err error) {
	for _, r := range []struct {
		flag, text string
		to         *float64
	}{{"--max-rate", o.MaxRate, &most}, {"--peak", o.Peak, &peak}} {
		if r.text == "" {
			continue
		}
		if *r.to, err = scenarios.ParseRate(r.text); err != nil || *r.to <= 0 {
			return 0, 0, 0, fmt.Errorf("%s: %q given; write it like 200/s or 90/m", r.flag, r.text)
		}
	}
	first, most = peakRate(s.file.Scenarios), most/float64(s.pods)
	switch {
	case first <= 0:
		return 0, 0, 0, errors.New("the file has no load; --rate says where to begin")
	case most == 0:
		most = max(5000/float64(s.pods), 10*first)
	case most < first:
		first = most
	}
	if o.Zones != 0 && (o.Zones < 2 || peak == 0) {
		return 0, 0, 0, errors.New("--zones needs --peak, and a number of 2 or more")
	}
	return first, most, peak, nil
}

func (a *app) capacity(ctx context.Context, o capacityOptions, args []string) error {
	if err := o.outputs.validate(); err != nil {
		return err
	}
	s, err := o.subject.read(ctx, a, args, o.Cluster)
	if err != nil {
		return err
	}
	first, most, peak, err := o.rates(s)
	if err != nil {
		return usage(err)
	}
	if err := os.MkdirAll(a.settings.ReportDir, 0o755); err != nil {
		return usage(fmt.Errorf("--report-dir: %w", err))
	}
	planned, start := s.file, 0
	if s.raised > 0 { // --rate says only where to begin
		planned = planned.WithPeak(peakRate(planned.Scenarios) / s.raised)
	}
	for _, probe := range s.file.Scenarios {
		if probe.Name == s.file.Tuning.Probe { // the load that the rates stand for
			s.file.SLOs = append(slices.Clone(s.file.SLOs), probe.SLOs...)
		}
	}
	if o.OnLatency && !slices.ContainsFunc(s.file.SLOs, isP99) {
		return usage(errors.New("--latency-trigger needs an SLO on p99; add one, such as --slo 'p99 < 300ms'"))
	}
	least := capacity.RateTime
	if s.file.Workload.Kind == scenarios.Kubernetes {
		least = shortest
	}
	s.file.Scenarios, start = capacity.Rates(first, most, s.file, least)
	b, err := a.openRates(ctx, s.file, o.Cluster)
	if err != nil {
		return err
	}
	if err := a.newRun(); err != nil {
		return errors.Join(err, b.close())
	}
	s.save(a)
	defer a.unfollow()
	run, err := a.climb(ctx, o, s, b, start)
	err = errors.Join(err, b.close())
	if run.Capacity == nil {
		return err
	}
	c := run.Capacity
	c.ForPeak(peak, o.Zones)
	file := b.file
	file.Scenarios = planned.Scenarios
	if m := c.Measured(file, run.Trials, o.OnLatency); m != nil && c.Held {
		if s.file.Workload.Kind == scenarios.Kubernetes && !o.Cluster.Live { // a copy got its share
			m = m.Over(s.pods)
		}
		around := aroundOf(b)
		c.Autoscalers = autoscaling.Combine(around, m, o.Hits)
		if run.Compat != nil {
			run.Compat.Report = autoscaling.Evaluate(around, m)
		}
	}
	return errors.Join(judged(c.Judgement), err, a.deliver(run, o.outputs.of(s.path)))
}

func isP99(slo scenarios.SLO) bool { return slo.Metric == metric.ResponseTime && slo.Quantile == 0.99 }

// openRates also takes a URL, after asking: a rising load ends when the service fails.
func (a *app) openRates(ctx context.Context, file scenarios.File, o clusterOptions) (*testbed, error) {
	if file.Workload.Kind != scenarios.External {
		return a.open(ctx, file, o)
	}
	a.notice(fmt.Sprintf("%s gets more and more hits, up to %s, until it fails. Do this only to a service that may fail",
		withoutPassword(file.Traffic.URL), units.Rate(peakRate(file.Scenarios))))
	if err := a.agreed(ctx, o.Yes); err != nil {
		return nil, err
	}
	worst, err := o.metrics.worst(file)
	if err != nil {
		return nil, err
	}
	unseen := func(observer.Target) (observer.Sample, error) { return observer.Sample{}, nil }
	return testbedOf(file, trial.NewGoal(file), external.External{}, unseen, worst), nil
}

// climb runs the trials. Its report has only the rates that were tried.
func (a *app) climb(ctx context.Context, o capacityOptions, s subject, b *testbed, start int) (reports.Run, error) {
	test := capacity.Search{Goal: b.goal, Start: start, Boosts: !o.Cluster.Live}
	if !b.simulated {
		limited, cancel := context.WithTimeoutCause(ctx, o.Time, fmt.Errorf("the time ran out (--max-time %v)", o.Time))
		defer cancel()
		ctx = limited
	}
	header := newHeader(s.text, b)
	if err := a.follow(o.live, reportRun(runlog.Contents{Header: header})); err != nil {
		return reports.Run{}, err
	}
	view := newView(a, b.goal)
	b.watch(view)
	defer view.end()
	view.beginCapacity(header, o.Time)
	trials, stopped := test.Run(ctx, b.runner, b.clock, view.recordCheck)
	view.end()
	result := test.Conclude(trials, stopped)
	if result.Held { // only the start with more CPU was left
		stopped = nil
	}
	tried := slices.DeleteFunc(slices.Clone(b.goal.Scenarios), func(s scenarios.Scenario) bool {
		return !slices.ContainsFunc(trials, func(t trial.Trial) bool { return t.Step.Scenario == s.Name })
	})
	header.Machine, header.File.Scenarios, header.Goal.Scenarios = machineOf(b), tried, tried
	run := reportRun(runlog.Contents{Header: header, Trials: trials})
	run.Capacity, run.Warnings = &result, b.warnings
	return run, stopped
}

// aroundOf is what acts on the workload. Outside a cluster it is taken for a Deployment of the same name.
func aroundOf(b *testbed) autoscaling.Snapshot {
	var s autoscaling.Snapshot
	if json.Unmarshal(b.around, &s) != nil || s.Workload.Name == "" {
		s = autoscaling.Snapshot{Workload: autoscaling.Workload{Ref: autoscaling.Ref{APIVersion: "apps/v1", Kind: "Deployment", Name: b.file.Workload.Name}}}
	}
	return s
}
