// Package opener makes a workload ready for trials, wherever the workload runs, and restores it afterwards. Start with
// Opener.Open.
package opener

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// Plan says what the trials of a command will do, before anything is touched.
type Plan struct {
	cluster.Trials
	Command runlog.Command
	// TakesURL is true if the command can test a service that it only sends hits to.
	TakesURL bool
}

// Recommends reports whether the command ends with recommended requests and limits.
func (p Plan) Recommends() bool { return p.Command == runlog.Tune || p.Command == runlog.Envelope }

// SearchPlan returns the plan of tune for a load that so many Pods share.
func SearchPlan(pods int) Plan {
	expect := func(g trial.Goal) cluster.Estimate {
		trials, load := tuner.Expect(g)
		total := load + time.Duration(trials)*cluster.AroundTrial(g)
		estimate := cluster.Estimate{Trials: trials, Time: min(total, g.Tuning.MaxTime)}
		estimate.TestsLeaks = g.Shaped && g.Job == nil && g.MayGoOn(g.Tuning.Confirm)
		return estimate
	}
	return Plan{Command: runlog.Tune, Trials: cluster.Trials{Search: true, Replicas: pods, Expect: expect}}
}

// Opener opens workloads for one user.
type Opener struct {
	subject.Config
	Tell event.Listener
	// Secrets is the run's filter.
	Secrets *redact.Filter
	// Confirm returns nil if the user agrees to what the last notice said.
	Confirm func(context.Context) error
	// Again is true if the user has agreed to the same plan for the version that was deployed before.
	Again bool
}

// Open shows the plan, asks if the plan needs agreement, and returns the workload ready for its first trial. This is
// the one place that tells a service, a worker, a Job and an application apart.
func (o Opener) Open(ctx context.Context, s subject.Subject, p Plan) (_ *testbed.Testbed, err error) {
	if p.QueryExtreme, err = o.queryExtreme(s.File); err != nil {
		return nil, fault.BadInput(err)
	}
	if err := o.Production().CheckOneCluster(ctx, s.File); err != nil {
		return nil, err
	}
	switch {
	case s.Application != nil:
		return o.openApplication(ctx, s, p)
	case s.File.Job != nil:
		return o.openJob(ctx, s, p)
	case s.File.Traffic.Queue != nil:
		return o.openWorker(ctx, s, p)
	}
	return o.openService(ctx, s.File, p)
}

// openService opens a workload that takes a load, wherever the workload runs.
func (o Opener) openService(ctx context.Context, file scenarios.File, p Plan) (*testbed.Testbed, error) {
	switch file.Workload.Kind {
	case scenarios.Simulated:
		return Simulate(file), nil
	case scenarios.Local:
		return o.openLocal(ctx, file, p)
	case scenarios.Docker:
		return o.openDocker(ctx, file, p)
	case scenarios.Kubernetes:
		return o.onNodes(cluster.Open(ctx, o.Request(p), file))
	}
	return o.openURL(ctx, file, p)
}

// Request returns what a run with the plan p asks of a cluster.
func (o Opener) Request(p Plan) cluster.Request {
	p.Compared = p.Recommends() && !o.Uncompared
	r := cluster.Request{
		Config: o.Cluster, Version: o.Version, Trials: p.Trials, Unattended: o.Yes, Again: o.Again,
		Confirm: o.Confirm, Tell: o.Tell, Secrets: o.Secrets, OnReply: o.onReply(),
	}
	r.OnlyCopy = r.OnlyCopy || len(o.Headers) > 0 // the user has given the token for the test
	if !o.Discovery.Found {                       // the trials rely only on a Prometheus that the user has named
		r.Prometheus = o.Prometheus
	}
	return r
}

// onReply returns the function that shows unexpected replies without the run's secrets, or nil if none may be shown.
func (o Opener) onReply() loadgen.ReplyFunc {
	if o.OnReply == nil {
		return nil
	}
	return func(q loadgen.Quote) {
		q.Text = o.Secrets.Foreign(q.Text)
		o.OnReply(q)
	}
}

// queryExtreme returns the function that answers the SLOs on PromQL queries, or nil if the file has none.
func (o Opener) queryExtreme(file scenarios.File) (runner.QueryExtreme, error) {
	slos := file.SLOsOf()
	at := slices.IndexFunc(slos, func(slo scenarios.SLO) bool { return slo.Query != "" })
	switch {
	case at < 0:
		return nil, nil
	case file.Workload.Kind == scenarios.Simulated:
		return nil, fmt.Errorf("a simulated workload has no metrics in Prometheus; remove the SLO %q", slos[at].Text)
	case o.Prometheus.URL == "":
		return nil, fmt.Errorf("the SLO %q needs --prometheus-url", slos[at].Text)
	}
	return o.Prometheus.Client(prometheus.Timeout).QueryExtreme, nil
}

// openApplication opens the copies of several workloads, which share the time and the trials of the entry.
func (o Opener) openApplication(ctx context.Context, entry subject.Subject, p Plan) (*testbed.Testbed, error) {
	files := slices.Clone(entry.Application.Files)
	for i := range files {
		t := &files[i].Tuning
		t.Start = entry.File.Tuning.Start
		t.MaxTrials = entry.File.Tuning.MaxTrials
		t.MaxTime = entry.File.Tuning.MaxTime
	}
	p.Replicas = 0 // the plan has those of each workload
	return o.onNodes(cluster.OpenApplication(ctx, o.Request(p), entry.Application.Application, files))
}
