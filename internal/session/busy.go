package session

import (
	"context"

	"github.com/plimsoll/plimsoll/trial"
)

// withBusy runs trials, and adds how full the machines under the replicas were.
type withBusy struct{ *testbed }

func (b withBusy) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	if b.watchBusy == nil {
		return b.runner.RunTrial(ctx, step)
	}
	busy := b.watchBusy()
	o, err := b.runner.RunTrial(ctx, step)
	o.Busy = busy(o)
	return o, err
}
