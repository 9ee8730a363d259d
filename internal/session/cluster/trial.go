package cluster

import (
	"cmp"
	"context"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/trial"
)

// RunTrial implements trial.Runner. The error is kube.ErrDeployed if another version was deployed.
func (r *Run) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	if c, isCopy := r.workload.Subject.(*kube.Copy); isCopy {
		c.SeePeers(r.peers.watchFor(step))
	}
	o, err := r.runUnderAlarms(ctx, step)
	if err == nil {
		r.peers.add(r.Goal, step, o)
	}
	r.addNodes(ctx)
	if r.floors != nil {
		r.floors.add(r.workload.Floors(ctx))
	}
	return o, cmp.Or(r.workload.Redeployed(ctx), err) // a deploy may be why there is an error
}

// runUnderAlarms ends also while Pods are replaced: with Live a limit that is too low harms users before there is any load.
func (r *Run) runUnderAlarms(ctx context.Context, step trial.Step) (trial.Observation, error) {
	return runner.Alarmed(r.runner.RunTrial, r.alarms...)(ctx, step)
}
