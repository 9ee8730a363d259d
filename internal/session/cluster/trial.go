package cluster

import (
	"cmp"
	"context"
	"fmt"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/trial"
)

// RunTrial implements trial.Runner. The error is kube.ErrDeployed if another version was deployed.
func (r *Run) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	if len(r.unreached) >= mostUnreached {
		return trial.Observation{}, fmt.Errorf("the load does not reach the copy, and may go to the live Pods: %s\n  %s", r.unreached[0].Text, r.reachAdvice())
	}
	if r.copy != nil {
		if err := r.copy.Exposed(ctx); err != nil {
			return trial.Observation{}, r.workload.Explained(err)
		}
	}
	if err := r.prepareLoad(ctx); err != nil {
		return trial.Observation{}, err
	}
	o, err := r.runWithSidecars(ctx, step)
	if err == nil && r.copy != nil {
		r.checkReached(&o)
		r.peers.add(r.Goal, step, o)
	}
	o.LeastWindow = r.LeastWindow()
	r.addNodes(ctx)
	r.addCores(&o)
	if r.floors != nil {
		r.floors.add(r.workload.Floors(ctx))
	}
	return o, r.workload.Explained(cmp.Or(r.workload.Redeployed(ctx), err)) // a deploy may be why there is an error
}

// runUnderAlarms ends also while Pods are replaced: with Live a limit that is too low harms users before there is any load.
func (r *Run) runUnderAlarms(ctx context.Context, step trial.Step) (trial.Observation, error) {
	if r.copy != nil {
		r.copy.SeePeers(r.watchPeers(step))
	}
	return runner.Alarmed(r.runner.RunTrial, r.alarms...)(ctx, step)
}
