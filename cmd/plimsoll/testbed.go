package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/sim"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/local"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// testbed is a workload with its runner.
type testbed struct {
	// file is the scenario file, completed from the workload.
	file      scenarios.File
	goal      trial.Goal
	runner    trial.Runner
	simulated bool
	// clock is real time, or a simulation's virtual time.
	clock func() time.Duration
	// watch makes the runner report progress to v.
	watch func(v *view)
	// cluster is the workload, if it is in a cluster.
	cluster *kube.Kube
	// around is what may act on a workload in a cluster; nil elsewhere.
	around []byte
	// build identifies what a workload in a cluster runs, and nodes are those that its Pods ran on so far; nil elsewhere.
	build string
	nodes func() []autoscaling.Node
	// beside runs the trial beside autoscalers with derived settings; nil if there is none to run.
	beside func(context.Context, autoscaling.Measured, *terminal) autoscaling.Coexistence
	// warnings, known before the first trial, say what the result will lack.
	warnings []string
	// raise lifts a result to what the live Pods use; nil if there is no need.
	raise func(*trial.Result)
	// close restores everything. Its error is an exitError with code 4.
	close func() error
}

// closeTime limits restoring: several times the grace that a replica has to stop.
const closeTime = time.Minute

func (a *app) open(ctx context.Context, file scenarios.File, o clusterOptions) (*testbed, error) {
	worst, err := o.metrics.worst(file)
	if err != nil {
		return nil, err
	}
	switch file.Workload.Kind {
	case scenarios.Local:
		w, err := local.New(file, local.Options{Notice: a.notice})
		if err != nil {
			return nil, err // whole sentences of their own
		}
		goal, err := trial.NewGoal(file).Within(w.Ranges()...)
		if err != nil {
			return nil, errors.Join(err, w.Close(ctx))
		}
		return testbedOf(file, goal, w, local.Read, worst), nil
	case scenarios.Simulated:
		return openSimulated(file), nil
	case scenarios.Kubernetes:
		return a.openKubernetes(ctx, file, o)
	default:
		return nil, usage(fmt.Errorf("limits of a workload of kind %q can't be changed or read; \"plimsoll load\" judges its response times",
			file.Workload.Kind))
	}
}

// testbedOf is for workloads that need no rights and no consent. read returns the counters of one container.
func testbedOf(file scenarios.File, goal trial.Goal, w workload.Workload, read func(observer.Target) (observer.Sample, error), worst runner.QueryExtreme) *testbed {
	watch := func(targets func() []observer.Target) runner.Watching { return observer.Start(targets(), read) }
	one := &runner.Runner{Workload: w, File: file, Goal: goal, Watch: watch, Load: runner.Rehearsed(loadgen.Run), QueryExtreme: worst}
	began := time.Now()
	return &testbed{
		file:     file,
		goal:     goal,
		runner:   one,
		clock:    func() time.Duration { return time.Since(began) },
		watch:    func(v *view) { one.Progress = v.progress },
		warnings: hiddenStalls(file.Traffic),
		close: func() error {
			ctx, cancel := context.WithTimeout(context.Background(), closeTime)
			defer cancel()
			if err := w.Close(ctx); err != nil {
				return exitError{exitNotRestored, fmt.Errorf("the workload may not be cleaned up; the next run does it: %w", err)}
			}
			return nil
		},
	}
}

func openSimulated(file scenarios.File) *testbed {
	runner := sim.New(file)
	return &testbed{
		file:      file,
		goal:      trial.NewGoal(file),
		runner:    runner,
		simulated: true,
		clock:     runner.Elapsed,
		watch:     func(*view) {},
		close:     func() error { return nil },
	}
}
