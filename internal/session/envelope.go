package session

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/opener"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/sizing/envelope"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// EnvelopeConfig is for the search over replicas and sizes. What is 0 or empty in Plan gets its default, except Headroom.
type EnvelopeConfig struct {
	Config
	// Plan has what the user may say: Peak, MaxRate, Headroom, Container, CPUs, MaxReplicas, Zones and Budget.
	Plan envelope.Plan
	// Resume continues the newest envelope of the same file and plan.
	Resume bool
}

// The default budgets: a trial in a cluster waits for the counters of kubelets.
const (
	DefaultEnvelopeTime        = 20 * time.Minute
	DefaultClusterEnvelopeTime = 90 * time.Minute
)

const (
	// mostReplicas keeps a slip of the finger from filling a cluster.
	mostReplicas = 200
	// localRoom is what replicas may have of each core of this machine: the load and the dependencies need the rest.
	localRoom scenarios.MilliCPU = 750
	// A trial on this machine is judged for localWindow. It warms up as long as the scenarios of the file, within these bounds.
	localWindow                             = 10 * time.Second
	leastEnvelopeWarmup, mostEnvelopeWarmup = 5 * time.Second, 30 * time.Second
	// A soak is as long as that of the file, within these bounds.
	leastEnvelopeSoak, mostEnvelopeSoak = time.Minute, 5 * time.Minute
)

// Envelope finds the cheapest replicas, CPU and memory for a peak. The result is nil if no trial could begin, and after a dry run.
func Envelope(ctx context.Context, c EnvelopeConfig, ask Ask, listen event.Listener) (*Result, error) {
	if err := c.validate(); err != nil {
		return nil, fault.BadInput(err)
	}
	s := newSession(c.Config, ask, listen)
	tested, err := s.ReadService(ctx)
	if err != nil {
		return nil, err
	}
	command := &envelopeSearch{EnvelopeConfig: c}
	if err := command.complete(&tested); err != nil {
		return nil, fault.BadInput(err)
	}
	if c.Resume {
		command.resumed, _, err = c.Reports.ToResume(runlog.Envelope, tested.Hash())
	} else {
		err = c.Reports.Create()
	}
	if err != nil {
		return nil, err
	}
	return s.run(ctx, &tested, command)
}

func (c EnvelopeConfig) validate() error {
	switch p := c.Plan; {
	case c.Cluster.Live:
		return errors.New("--live: an envelope runs other numbers of Pods, which only a copy may get; leave it out")
	case c.URL != "":
		return errors.New("the size of a service behind a URL can't be changed; name a workload or a scenario file, or use \"plimsoll capacity\"")
	case p.MaxReplicas != 0 && (p.MaxReplicas < 2 || p.MaxReplicas > mostReplicas):
		return fmt.Errorf("--max-replicas: %d given; allowed: 2 to %d", p.MaxReplicas, mostReplicas)
	case p.Zones != 0 && p.Zones < 2:
		return fmt.Errorf("--zones: %d given; one zone can be lost only of 2 or more", p.Zones)
	case !(p.Headroom >= 0 && p.Headroom <= 2):
		return errors.New("--headroom must be from 0% to 200%")
	case p.Budget < 0:
		return errors.New("--max-time must be above 0")
	}
	return nil
}

type envelopeSearch struct {
	EnvelopeConfig
	// planned are the loads of all replicas, up to the peak.
	planned []scenarios.Scenario
	// resumed is the folder of the run that goes on; empty: a new one begins.
	resumed string
	search  envelope.Search
}

// complete gives the plan its defaults, and the file the one scenario of an envelope.
func (c *envelopeSearch) complete(s *subject.Subject) error {
	p, file := &c.Plan, &s.File
	if p.Peak > 0 {
		subject.ConfirmRate(&file.Traffic)
	}
	p.Peak, p.Today = cmp.Or(p.Peak, file.PeakRate()*float64(s.Pods)), max(s.Pods, file.Workload.Replicas)
	p.MaxRate, p.Zones = cmp.Or(p.MaxRate, envelope.DefaultReach*p.Peak), cmp.Or(p.Zones, envelope.DefaultZones)
	p.MaxReplicas = cmp.Or(p.MaxReplicas, min(max(envelope.DefaultReplicas, p.Today), mostReplicas))
	switch {
	case p.Peak <= 0:
		return errors.New("the file has no load; --peak says what the Pods must carry")
	case p.MaxRate < p.Peak*(1+p.Headroom):
		return fmt.Errorf("--max-rate: %s is below the peak with its headroom, %s", units.Rate(p.MaxRate), units.Rate(p.Peak*(1+p.Headroom)))
	}
	switch file.Workload.Kind {
	case scenarios.Kubernetes:
		p.Budget = cmp.Or(p.Budget, DefaultClusterEnvelopeTime)
	case scenarios.Local:
		p.Room = scenarios.MilliCPU(runtime.NumCPU()) * localRoom
	}
	p.Budget = cmp.Or(p.Budget, DefaultEnvelopeTime)
	p.Window = max(localWindow, c.LeastWindow(file.Workload))
	p.Soak = leastEnvelopeSoak
	warmup := leastEnvelopeWarmup
	for _, scenario := range file.Scenarios {
		warmup = max(warmup, min(scenario.Warmup, mostEnvelopeWarmup))
		if scenario.Name == file.Tuning.Confirm {
			c.search.OpenSoak = scenario.AutoLength
			p.Soak = max(p.Soak, min(scenario.Duration()-scenario.Warmup, mostEnvelopeSoak))
		}
	}
	p.Reserve, file.SLOs = p.SoakTime(c.search.OpenSoak), steadySLOs(*file)
	c.planned = file.WithPeak(p.Peak).Scenarios
	file.Scenarios = []scenarios.Scenario{p.Scenario(warmup, p.MaxRate)}
	file.Tuning.Probe, file.Tuning.Confirm = envelope.ScenarioName, envelope.ScenarioName
	return nil
}

func (c *envelopeSearch) plan() opener.Plan {
	return opener.Plan{Command: runlog.Envelope, Trials: cluster.Trials{Budget: c.Plan.Budget, Stretch: true,
		Expect: func(g trial.Goal) cluster.Estimate {
			fitted, _ := c.Plan.Fitted(g) // openLog reports the error
			trials := fitted.Expect()
			return cluster.Estimate{Trials: trials, Time: min(time.Duration(trials)*(g.Scenarios[0].Duration()+cluster.RolloutTime)+c.Plan.Reserve, c.Plan.Budget),
				Pods: c.Plan.MaxReplicas, Dependencies: c.Plan.Dependencies()}
		}}}
}

func (c *envelopeSearch) openLog(_ context.Context, r *run) (err error) {
	if c.search.Plan, err = c.Plan.Fitted(r.bed.Goal); err != nil {
		return fault.BadInput(err)
	}
	if c.resumed != "" {
		return c.resume(r)
	}
	if r.contents.Header.Plan, err = json.Marshal(c.search.Plan); err != nil {
		return err
	}
	return r.newLog()
}

// resume keeps the plan of the log. Its budget shares out the points as before; that of this run limits the time from now on.
func (c *envelopeSearch) resume(r *run) error {
	asked := c.search.Plan
	if err := r.resumeLog(c.resumed); err != nil {
		return err
	}
	err := json.Unmarshal(r.contents.Header.Plan, &c.search.Plan)
	asked.Budget, asked.Reserve = c.search.Plan.Budget, c.search.Plan.Reserve
	if now, _ := json.Marshal(asked); err != nil || !slices.Equal(now, r.contents.Header.Plan) { // a plan holds only numbers and text
		return errors.Join(fault.BadInput(fmt.Errorf("--resume: %s was begun with another peak, other sizes or other bounds; "+
			"give the flags that you gave then, or leave out --resume to start over", c.resumed)), r.log.Close())
	}
	return nil
}

func (c *envelopeSearch) runTrials(ctx context.Context, r *run) (Result, error) {
	c.search.Goal = r.contents.Header.Goal
	p := c.search.Plan
	r.Tell.Status(fmt.Sprintf("about %s: one Pod of %s, then up to %s, at up to %s",
		units.Count(p.Expect(), "trial"), sizesText(p.CPUs), units.Count(p.MaxReplicas, "replica"), units.Rate(p.MaxRate)))
	trials, err := r.measure(ctx, c.Plan.Budget, func(ctx context.Context, runner trial.Runner,
		clock func() time.Duration, record trial.Recorder) ([]trial.Trial, error) {
		return c.search.Run(ctx, r.contents.Trials, r.bed.WithBusy(runner), clock, record)
	})
	found, result := c.search.Conclude(trials, err)
	if result.Verified {
		confirming := trials[found.Trial-1 : found.Trial] // the other trials are of other Pods
		r.reviewValues(ctx, confirming, &result).decideValues(&result)
		if !result.Verified {
			found.Judgement, found.Why = trial.Inconclusive, result.Why
		}
	}
	judgement := found.Judgement
	m := found.Measured(result, trials, c.planned)
	m.SetTraffic(r.bed.File)
	around := r.bed.Snapshot()
	found.Autoscalers, found.ScaledBy = autoscaling.Combine(around, m, autoscaling.HitsMetric), autoscaling.ScaledBy(around)
	var set autoscaling.Set
	if m != nil && r.bed.Deployed != nil {
		set = autoscaling.Fit(around, m)
		if result.Autoscalers, result.Conflicts = set.Changes, set.Conflicts; result.Verified && result.Breaks() {
			judgement = trial.Fail
		}
	}
	report := reportdir.EnvelopeReport(r.contents, found, result)
	report.Warnings, report.Notes = r.remarks()
	if report.Compat != nil && m != nil {
		report.Compat.Report = set.Report
	}
	return Result{Judgement: judgement, Report: report}, err
}

func sizesText(all []scenarios.MilliCPU) string {
	texts := lists.Map(all, func(cpu scenarios.MilliCPU) string { return trial.CPU.Text(int64(cpu)) })
	return strings.Join(texts, ", ")
}
