package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/trial"
)

// After mostEvictions, a trial is inconclusive: something may evict its Pods every time.
const mostEvictions = 6

// evictions repeats a trial during which a live Pod, the copy or the load was evicted. That is routine in a cluster, so it costs time
// and does not count as a trial.
type evictions struct {
	goal trial.Goal
	// budgetEnds is when the time for all trials is over.
	budgetEnds time.Time
	// awaitLive returns once the live Pods that left are replaced.
	awaitLive func(context.Context) error
	say       func(string)
}

func (e evictions) outlast(ctx context.Context, step trial.Step, run func(context.Context, trial.Step) (trial.Observation, error)) (trial.Observation, error) {
	began, lost := time.Now(), time.Duration(0)
	for n := 1; ; n++ {
		o, err := run(ctx, step)
		evicted, is := errors.AsType[kubernetes.Evicted](err)
		if o.LostToEvictions = lost; !is {
			return o, err
		}
		err = e.awaitLive(ctx)
		lost = time.Since(began)
		doubted := func(kind trial.DoubtKind, text string) (trial.Observation, error) {
			return trial.Observation{Start: began, LostToEvictions: lost, Invalid: []trial.Doubt{{Kind: kind, Text: text}}}, nil
		}
		left, load := time.Until(e.budgetEnds), step.Load(e.goal.Scenario(step.Scenario))
		switch {
		case ctx.Err() != nil:
			return doubted(trial.StoppedByUser, trial.Interruption(ctx))
		case err != nil:
			return trial.Observation{}, fmt.Errorf("the run was stopped, because %w", err)
		case n == mostEvictions:
			return doubted(trial.NodeDisturbed, fmt.Sprintf("%v, and %d other evictions came before", evicted, n-1))
		case left < load.Duration():
			return doubted(trial.NodeDisturbed, fmt.Sprintf("%v, and the time limit leaves no room to repeat the trial", evicted))
		case step.Settle != nil:
			step.Settle = new(*step.Settle)
			step.Settle.Most = min(step.Settle.Most, (left - load.Warmup).Truncate(time.Second))
		}
		e.say("the trial begins again, because " + evicted.Error())
	}
}
