package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// settleWithin is the time for a workload to become Ready: it may have been rolled out just now.
const settleWithin = 30 * time.Second

// deployWithin is the same if another version was deployed during the run.
const deployWithin = 5 * time.Minute

// settled waits until the live workload is Ready. The error says why it is not.
func (r *clusterRun) settled(ctx context.Context) error {
	for began := time.Now(); ; {
		why, err := r.workload.Unready(ctx)
		if err != nil || why == "" {
			return err
		}
		if waited := time.Since(began); waited > deployWithin || waited > settleWithin && !r.agreed {
			return errors.New(why + "\nNothing was started: a test needs a workload that works")
		}
		select {
		case <-ctx.Done():
			return errors.New(trial.Interruption(ctx))
		case <-time.After(time.Second):
		}
	}
}

// rehearse tries all that a trial needs on the Pods as they are, before any change.
func (r *clusterRun) rehearse(ctx context.Context) error {
	live, err := r.workload.Live(ctx)
	if err != nil {
		return err
	}
	traffic := r.workload.File().Traffic
	traffic.Hits, _ = r.harmless(traffic)
	x := runner.Rehearsal{Traffic: traffic, Instances: live, Load: r.send, Watch: r.watch, Say: func(text string) { r.app.notice("✓ " + text) }}
	if r.counters == metricsServer {
		x.Watch = nil // the user chose it, although no trial can pass
	}
	if err = x.Run(ctx); errors.Is(err, runner.ErrNoReply) {
		for _, barrier := range r.workload.Barriers(ctx) {
			err = fmt.Errorf("%w\n  Likely: %s", err, barrier)
		}
	}
	return err
}

// harmless splits the hits into those that may go to Pods that serve users, and the others. Pods under test get all
// hits anyway. If a copy is tested, one GET is no more to live Pods than a readiness probe; what may write waits for
// the copy.
func (r *clusterRun) harmless(traffic scenarios.Traffic) (now, later []scenarios.Hit) {
	around := traffic.Login != nil || len(traffic.Setup)+len(traffic.Teardown) > 0 // these may write too
	for _, h := range traffic.Hits {
		if r.Live || !around && traffic.Protocol != scenarios.GRPCP && slices.Contains([]string{"", "GET", "HEAD"}, h.Method) {
			now = append(now, h)
		} else {
			later = append(later, h)
		}
	}
	return now, later
}

// trialLoad is the load of the trials. A broken instrument costs one trial and not the run. Hits that waited for the
// copy are tried before its first load.
func (r *clusterRun) trialLoad(traffic scenarios.Traffic) runner.LoadFunc {
	_, waiting := r.harmless(traffic)
	broken := func(err error) (loadgen.Result, error) {
		return loadgen.Result{Started: time.Now(), Invalid: []string{err.Error()}}, nil
	}
	return func(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
		first := plan.Traffic
		first.Hits, first.Command = waiting, nil
		err := runner.Hits(ctx, r.send, first, plan.Addresses, func(text string) { r.app.notice("✓ " + text) })
		switch {
		case err == nil:
			waiting = nil
		case errors.Is(err, runner.ErrUnexpected):
			return loadgen.Result{}, err
		case errors.Is(err, runner.ErrNoReply): // the hit may have killed the copy: the trial judges that
			r.app.notice(err.Error())
		default:
			return broken(err)
		}
		result, err := r.send(ctx, plan)
		if err != nil {
			return broken(err)
		}
		return result, nil
	}
}
