package cluster

import (
	"cmp"
	"context"
	"slices"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/workload/kube/counters"
	"github.com/plimsoll/plimsoll/trial"
)

// RunTrial implements trial.Runner. The error is kube.ErrDeployed if another version was deployed.
func (b *tested) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	return runner.Alarmed(func(ctx context.Context, step trial.Step) (trial.Observation, error) {
		return b.evictions.outlast(ctx, step, b.runOnce)
	}, b.alarms.always...)(ctx, step)
}

func (b *tested) runOnce(ctx context.Context, step trial.Step) (trial.Observation, error) {
	if err := b.load.Prepare(ctx); err != nil { // its Pods start beside those of the trial
		return trial.Observation{}, b.workload.Explained(err)
	}
	o, err := b.trials.RunTrial(ctx, step)
	o.LeastWindow = b.counters.Traits().LeastWindow
	b.lengthenAfter(o)
	b.nodes.Add(ctx, &o)
	return o, b.workload.Explained(cmp.Or(b.workload.Redeployed(ctx), err)) // a deploy may be why there is an error
}

// lengthenAfter gives later trials the time that a kubelet needs. A short scenario keeps its length while that works.
func (tools instruments) lengthenAfter(o trial.Observation) {
	if tools.runner.LeastWindow == 0 && tools.counters.Traits().NeedsLongerThan(o) {
		tools.runner.LeastWindow = counters.MinWindow
		tools.notice("a kubelet samples only every 10 to 20 s, so each further trial is judged for a minute or more")
	}
}

// runUnderAlarms ends also while Pods are replaced: with Live a limit that is too low harms users before there is any load.
func (tools instruments) runUnderAlarms(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := runner.Alarmed(tools.runner.RunTrial, slices.Concat([]runner.Alarm{tools.workload.AwaitEvicted}, tools.alarms.onPods, tools.alarms.onCopy)...)(ctx, step)
	if err == nil && ctx.Err() == nil && o.Has(trial.NodeDisturbed) { // the failed requests may end a trial before the alarm does
		err = tools.workload.Evicted()
	}
	return o, err
}
