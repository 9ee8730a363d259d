package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	kubelets "github.com/plimsoll/plimsoll/observer/kube"
)

// unanswered is how long --abort-when may stay unknown: a user who asked for protection must have it.
const unanswered = 30 * time.Second

// setAlarms watches the live Pods, the Lease, and the condition of AbortWhen. It fails if the condition can't be read or is true already.
func (r *Run) setAlarms(ctx context.Context) error {
	production, err := r.workload.Production(ctx)
	if err != nil {
		return err
	}
	r.alarms = []runner.Alarm{production.Harmed, r.workload.AwaitLapse}
	if r.AbortWhen == "" {
		return nil
	}
	prometheus := r.Prometheus.Client(3 * time.Second)
	is, err := prometheus.True(ctx, r.AbortWhen)
	if err == nil && is {
		err = errors.New("it is true already")
	}
	if err != nil {
		return fmt.Errorf("--abort-when: %w", err)
	}
	r.alarms = append(r.alarms, func(ctx context.Context) string { return r.whenTrue(ctx, prometheus) })
	return nil
}

// whenTrue waits until the condition of --abort-when is true.
func (r *Run) whenTrue(ctx context.Context, prometheus *kubelets.Prometheus) string {
	next := time.NewTicker(time.Second)
	defer next.Stop()
	for answered := time.Now(); ; {
		select {
		case <-ctx.Done():
			return ""
		case <-next.C:
		}
		is, err := prometheus.True(ctx, r.AbortWhen)
		switch {
		case err == nil && is:
			return "--abort-when is true: " + r.AbortWhen
		case err == nil:
			answered = time.Now()
		case time.Since(answered) > unanswered && ctx.Err() == nil:
			return "--abort-when can't be read: " + err.Error()
		}
	}
}
