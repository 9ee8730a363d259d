package session

import (
	"context"

	"github.com/plimsoll/plimsoll/internal/workload/local"
	"github.com/plimsoll/plimsoll/trial"
)

// withBusy runs trials, and adds how full the machines under the replicas were.
type withBusy struct{ *testbed }

func (b withBusy) RunTrial(ctx context.Context, step trial.Step) (o trial.Observation, err error) {
	switch {
	case b.simulated:
		return b.runner.RunTrial(ctx, step)
	case b.cluster != nil:
		o, err = b.runner.RunTrial(ctx, step)
		o.Busy = b.cluster.Busy(o)
		return o, err
	}
	busy := local.WatchBusy()
	o, err = b.runner.RunTrial(ctx, step)
	from := o.Start.Add(o.Warmup)
	o.Busy = busy(from, from.Add(o.Window))
	return o, err
}
