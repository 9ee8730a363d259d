package opener

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/external"
	"github.com/plimsoll/plimsoll/internal/workload/sim"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Simulate returns the testbed of the model that file describes.
func Simulate(file scenarios.File) *testbed.Testbed {
	model := sim.New(file)
	return &testbed.Testbed{File: file, Goal: trial.NewGoal(file), Runner: model, Simulated: true, Boosts: true,
		Clock: model.Elapsed, Machine: runlog.ThisMachine, Close: func() error { return nil }}
}

// openURL asks first: a rising load ends when the service fails.
func (o Opener) openURL(ctx context.Context, file scenarios.File, p Plan) (*testbed.Testbed, error) {
	if !p.TakesURL {
		return nil, fault.BadInput(fmt.Errorf("limits of a workload of kind %q can't be changed or read; "+
			"\"plimsoll load\" judges its response times", file.Workload.Kind))
	}
	o.Tell.Notice(fmt.Sprintf("%s gets more and more requests, up to %s, until it fails. "+
		"Do this only to a service that may fail", file.Traffic.URL, units.Rate(file.PeakRate())))
	if err := o.Confirm(ctx); err != nil {
		return nil, err
	}
	unseen := func(observer.Target) (observer.Sample, error) { return observer.Sample{}, nil }
	return o.LoadedFromHere(file, trial.NewGoal(file), external.External{}, unseen, p), nil
}

// closeTime limits restoring on this machine: several times the grace that a replica has to stop.
const closeTime = time.Minute

// LoadedFromHere is for workloads outside a cluster. read returns the counters of one container.
func (o Opener) LoadedFromHere(file scenarios.File, goal trial.Goal, w workload.Workload,
	read func(observer.Target) (observer.Sample, error), p Plan) *testbed.Testbed {
	watch := func(targets func() []observer.Target) runner.Watching { return observer.Start(targets(), read) }
	load := runner.Rehearsed(runner.Quoting(loadgen.Run, o.onReply()))
	sender := &runner.Runner{Workload: w, File: file, Goal: goal, Watch: watch, Load: load,
		QueryExtreme: p.QueryExtreme, Progress: o.Tell.Progress, SendsRare: p.Search}
	return &testbed.Testbed{
		File: file, Goal: goal, Runner: sender, Sender: sender, Clock: testbed.Stopwatch(), Machine: runlog.ThisMachine,
		Boosts: true, Notes: testbed.HiddenStalls(file.Traffic),
		Close: sync.OnceValue(func() error {
			ctx, cancel := context.WithTimeout(context.Background(), closeTime)
			defer cancel()
			if err := w.Close(ctx); err != nil {
				const text = "the workload may not be cleaned up; the next run does it: %w"
				return fault.NotRestored(fmt.Errorf(text, err))
			}
			return nil
		}),
	}
}
