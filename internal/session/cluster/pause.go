package cluster

import (
	"context"
	"errors"
	"time"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/sleep"
)

// Pause waits between two trials, within the budget. The alarms stay on, because the Pods keep the limits of the last trial.
func (b *tested) Pause(ctx context.Context, length time.Duration) error {
	wait := func(ctx context.Context) error {
		sleep.For(ctx, min(length, time.Until(b.evictions.budgetEnds)))
		return nil
	}
	err := under(ctx, b.alarms.always, func(ctx context.Context) error {
		if err := under(ctx, b.alarms.onPods, wait); !errors.As(err, new(kubernetes.Evicted)) {
			return err
		}
		return b.evictions.awaitLive(ctx)
	})
	if ctx.Err() != nil { // the caller sees the interruption itself
		return nil
	}
	return err
}

// under ends a wait at the first alarm.
func under(ctx context.Context, alarms []runner.Alarm, wait func(context.Context) error) error {
	_, err := runner.Alarmed(func(ctx context.Context, _ any) (any, error) { return nil, wait(ctx) }, alarms...)(ctx, nil)
	return err
}
