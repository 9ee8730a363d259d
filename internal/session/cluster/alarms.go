package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	kubelets "github.com/plimsoll/plimsoll/observer/kube"
)

// unanswered is how long --abort-when may stay unknown: a user who asked for protection must have it.
const unanswered = 30 * time.Second

// alarms end a trial at once. They end the run too, unless the error is kubernetes.Evicted.
type alarms struct {
	// onPods watch the live Pods during a trial, and onCopy the copy. always also watch the pause before a trial is repeated.
	onPods, onCopy, always []runner.Alarm
	production             *kube.Production
}

// set watches the live Pods, the Lease, and the condition of AbortWhen. It fails if the condition can't be read or is true already.
func (a *alarms) set(ctx context.Context, r Request, w *kube.Kube) error {
	production, err := w.Production(ctx)
	if err != nil {
		return err
	}
	a.onPods, a.always, a.production = []runner.Alarm{production.Disturbed}, []runner.Alarm{w.AwaitLapse}, production
	return a.setAbortWhen(ctx, r)
}

func (a *alarms) setAbortWhen(ctx context.Context, r Request) error {
	if r.AbortWhen == "" {
		return nil
	}
	prometheus := r.Prometheus.Client(3 * time.Second)
	is, err := prometheus.True(ctx, r.AbortWhen)
	if err == nil && is {
		err = errors.New("the condition is already true")
	}
	if err != nil {
		return fmt.Errorf("--abort-when: %w", err)
	}
	a.always = append(a.always, func(ctx context.Context) error { return r.whenTrue(ctx, prometheus) })
	return nil
}

// whenTrue waits until the condition of --abort-when is true.
func (r Request) whenTrue(ctx context.Context, prometheus *kubelets.Prometheus) error {
	for answered := time.Now(); sleep.For(ctx, time.Second); {
		is, err := prometheus.True(ctx, r.AbortWhen)
		switch {
		case err == nil && is:
			return errors.New("--abort-when is true: " + r.AbortWhen)
		case err == nil:
			answered = time.Now()
		case time.Since(answered) > unanswered && ctx.Err() == nil:
			return fmt.Errorf("--abort-when can't be read: %w", err)
		}
	}
	return nil
}
