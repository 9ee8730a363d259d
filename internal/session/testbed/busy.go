package testbed

import (
	"context"

	"github.com/plimsoll/plimsoll/trial"
)

// WithBusy returns a runner that adds to each observation of runner how full the machines under the replicas were.
func (b *Testbed) WithBusy(runner trial.Runner) trial.Runner {
	if b.WatchBusy == nil {
		return runner
	}
	return withBusy{runner, b.WatchBusy}
}

type withBusy struct {
	trial.Runner
	watch func() func(trial.Observation) *float64
}

// RunTrial implements trial.Runner.
func (w withBusy) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	busy := w.watch()
	o, err := w.Runner.RunTrial(ctx, step)
	o.Busy = busy(o)
	return o, err
}
