package session

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/external"
	"github.com/plimsoll/plimsoll/internal/workload/local"
	"github.com/plimsoll/plimsoll/internal/workload/sim"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func openSimulated(file scenarios.File) *testbed {
	model := sim.New(file)
	return &testbed{file: file, goal: trial.NewGoal(file), runner: model, simulated: true, boosts: true, clock: model.Elapsed,
		machine: runlog.ThisMachine, close: func() error { return nil }}
}

func (s *session) openLocal(ctx context.Context, file scenarios.File, p plan) (*testbed, error) {
	if q := file.Traffic.Queue; q != nil && slices.ContainsFunc(file.Workload.Containers, q.ReadsAnother) {
		risk := fmt.Errorf("the worker's command names a queue besides %s, so it may take real messages", q.Name)
		if !s.Cluster.AllowsConsumer() {
			return nil, fault.BadInput(fault.WithRemedy(risk, fault.Allow("remove that queue, or", "consumer")))
		}
		s.tell.Notice("warning: " + risk.Error())
	}
	w, err := local.New(file, local.Options{Notice: s.tell.Notice})
	if err != nil {
		return nil, err // whole sentences of their own
	}
	goal, err := trial.NewGoal(file).Within(w.Ranges()...)
	if err != nil {
		return nil, errors.Join(err, w.Close(ctx))
	}
	goal.Heaps, goal.FillsHeaps = w.Heaps(), true
	b := s.loadedFromHere(file, goal, w, local.TrialReader(), p)
	b.runner, b.known = patientHere(b.runner, goal, s.tell.Status), w.Configured()
	b.watchBusy = func() func(trial.Observation) *float64 {
		busy := local.WatchBusy()
		return func(o trial.Observation) *float64 { return busy(o.Start.Add(o.Warmup), o.Start.Add(o.Warmup+o.Window)) }
	}
	b.advise = func(limits trial.Settings) []trial.RuntimeAdvice {
		_, all := s.followed(file, limits)
		return all
	}
	b.follow = func(ctx context.Context, limits trial.Settings, soak func(*testbed) error) error {
		if b.close() != nil { // the processes must start anew. The run reports that error at its end
			return nil
		}
		changed, _ := s.followed(file, limits)
		with, err := s.open(ctx, subject{file: changed}, plan{})
		if err != nil {
			return err
		}
		return errors.Join(soak(with), with.close())
	}
	return b, nil
}

// openURL asks first: a rising load ends when the service fails.
func (s *session) openURL(ctx context.Context, file scenarios.File, p plan) (*testbed, error) {
	if !p.url {
		return nil, fault.BadInput(fmt.Errorf("limits of a workload of kind %q can't be changed or read; \"plimsoll load\" judges its response times",
			file.Workload.Kind))
	}
	s.tell.Notice(fmt.Sprintf("%s gets more and more requests, up to %s, until it fails. Do this only to a service that may fail",
		file.Traffic.URL, units.Rate(file.PeakRate())))
	if err := s.confirm(ctx); err != nil {
		return nil, err
	}
	unseen := func(observer.Target) (observer.Sample, error) { return observer.Sample{}, nil }
	return s.loadedFromHere(file, trial.NewGoal(file), external.External{}, unseen, p), nil
}

func (s *session) request(p plan) cluster.Request {
	p.Compared = recommends(p.command) && !s.Uncompared
	r := cluster.Request{Config: s.Cluster, Version: s.Version, Trials: p.Trials, Unattended: s.Yes, Again: s.again, Confirm: s.confirm, Tell: s.tell}
	r.OnlyCopy = r.OnlyCopy || len(s.Headers) > 0 // the user has given the token for the test
	if !s.discovery.Found {                       // the trials rely only on one that the user has named
		r.Prometheus = s.Prometheus
	}
	return r
}

func (s *session) openCluster(ctx context.Context, file scenarios.File, p plan) (*testbed, error) {
	c, err := cluster.Open(ctx, s.request(p), file)
	if err != nil {
		return nil, err
	}
	b := testbedOf(c)
	b.runner = patientOnNodes(c, c.Goal, c.Pause, s.tell.Status)
	return b, nil
}

func testbedOf(c *cluster.Testbed) *testbed {
	b := &testbed{file: c.File(), goal: c.Goal, runner: c, clock: stopwatch(), machine: c.Nodes.Machine, close: sync.OnceValue(c.Close),
		warnings: c.Warnings, notes: slices.Concat(c.Notes, hiddenStalls(c.File().Traffic)), watchBusy: func() func(trial.Observation) *float64 { return c.Nodes.Busy },
		boosts: c.Disposable, advise: c.Advise, coexist: c.Coexist, around: c.Snapshot, deployed: c, nodes: c.Nodes,
		known: c.Configured, hasPast: c.Age() > policy.EnoughPast, replies: c.Replies, emptyVolumes: c.EmptyVolumes}
	b.ownCalls = c.OwnCalls
	b.undeployed = !c.IsDeployed()
	b.replacedImages = c.ReplacedImages()
	if c.FollowAdvice != nil {
		b.follow = func(_ context.Context, limits trial.Settings, soak func(*testbed) error) error {
			c.FollowAdvice(c.Advise(limits))
			return soak(b)
		}
	}
	return b
}

// closeTime limits restoring on this machine: several times the grace that a replica has to stop.
const closeTime = time.Minute

// loadedFromHere is for workloads outside a cluster. read returns the counters of one container.
func (s *session) loadedFromHere(file scenarios.File, goal trial.Goal, w workload.Workload, read func(observer.Target) (observer.Sample, error), p plan) *testbed {
	watch := func(targets func() []observer.Target) runner.Watching { return observer.Start(targets(), read) }
	return &testbed{
		file: file, goal: goal, clock: stopwatch(), machine: runlog.ThisMachine, boosts: true, notes: hiddenStalls(file.Traffic),
		runner: &runner.Runner{Workload: w, File: file, Goal: goal, Watch: watch, Load: runner.Rehearsed(loadgen.Run),
			QueryExtreme: p.QueryExtreme, Progress: s.tell.Progress, SendsRare: p.Search},
		close: sync.OnceValue(func() error {
			ctx, cancel := context.WithTimeout(context.Background(), closeTime)
			defer cancel()
			if err := w.Close(ctx); err != nil {
				return fault.NotRestored(fmt.Errorf("the workload may not be cleaned up; the next run does it: %w", err))
			}
			return nil
		}),
	}
}

func stopwatch() func() time.Duration {
	began := time.Now()
	return func() time.Duration { return time.Since(began) }
}

// hiddenStalls is a note if another program measures the hits.
func hiddenStalls(t scenarios.Traffic) []string {
	if len(t.Command) == 0 {
		return nil
	}
	return []string{t.Command[0] + " measures requests from their actual start, so a stall of the service may hide"}
}
