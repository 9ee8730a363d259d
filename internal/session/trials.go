package session

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/evidence"
	"github.com/plimsoll/plimsoll/internal/session/learn"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/trial"
)

// RunTrial implements trial.Runner. It runs one trial on the testbed, and adds to the observation what production has
// shown, and whether the copy does the work of the live Pods.
func (r *run) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	if !r.comparesWithProduction() {
		return r.runWithWorkingRoutes(ctx, step)
	}
	collectors := r.collectorsOfCopies()
	stopPolling := evidence.PollUsage(ctx, collectors)
	o, err := r.runWithWorkingRoutes(ctx, step)
	stopPolling()
	r.addToEvidence(o)
	if ctx.Err() == nil {
		for _, c := range collectors {
			c.ReadAfterTrial(ctx, step)
		}
	}
	o.Live = r.liveFacts()
	isOverloaded := step.Purpose == trial.Stalled || step.Purpose == trial.LiveData || step.Purpose == trial.Age
	if err == nil && ctx.Err() == nil && !isOverloaded {
		r.compareCopyWithLive(ctx, &o)
	}
	return o, err
}

// runWithWorkingRoutes runs a trial on the testbed. If the copy refuses routes that were learned from the live Pods,
// the trial is repeated without those routes.
func (r *run) runWithWorkingRoutes(ctx context.Context, step trial.Step) (trial.Observation, error) {
	for {
		o, err := sparingRunner{r.bed.Runner, &r.spared, r.Tell}.RunTrial(ctx, step)
		fitsRoutes := r.Learned != nil && !r.Learned.Fitted && step.Purpose != trial.Stalled
		if err != nil || ctx.Err() != nil || !fitsRoutes {
			return o, err
		}
		shown := learn.Trial{Observation: o, Copy: r.describeCopy(o), Lack: r.lackIn(o, true)}
		shown.AtMaxLimits = r.goal().AllAtMax(step.Settings)
		refusal, changed := r.Learned.Fit(shown, r.Tell)
		if refusal != nil {
			r.bed.Notes = append(r.bed.Notes, refusal.Changes...)
			o.Invalid = []trial.Doubt{refusal.Doubt}
		}
		if !changed {
			return o, nil
		}
		if err := r.takeFittedRoutes(ctx); err != nil {
			return o, err
		}
		step.Fresh = true
	}
}

// takeFittedRoutes gives the run and its log the learned routes that are left.
func (r *run) takeFittedRoutes(ctx context.Context) error {
	if err := r.TakeFittedRoutes(r.subject); err != nil {
		return err
	}
	file := r.bed.File
	fitted := r.subject.File.Traffic
	file.Traffic.Hits = fitted.Hits
	file.Traffic.Assumed = fitted.Assumed
	r.setLoad(file)
	return errors.Join(r.coverAssumedTraffic(ctx), r.rewriteHeader())
}

// trialLoop chooses and runs the trials of a command that changes no limit.
type trialLoop func(context.Context, trial.Runner, func() time.Duration, trial.Recorder) ([]trial.Trial, error)

// measure runs the trials of loop within the budget. The error says why they ended early.
func (r *run) measure(ctx context.Context, budget time.Duration, loop trialLoop) ([]trial.Trial, error) {
	if !r.bed.Simulated {
		limited, cancel := context.WithTimeoutCause(ctx, budget, fmt.Errorf("the time ran out (--max-time %v)", budget))
		defer cancel()
		ctx = limited
	}
	all, err := loop(ctx, r, r.bed.Clock, func(t trial.Trial) error { return r.record(event.TrialEnded{Trial: t}) })
	r.contents.Header.Machine = r.bed.Machine()
	return all, errors.Join(err, r.record(event.TrialsEnded{}))
}

// runExtra runs and records a trial that is no part of the search, but tests its result.
func (r *run) runExtra(ctx context.Context, bed *testbed.Testbed, goal trial.Goal, step trial.Step,
) (trial.Trial, error) {
	runner := bed.Runner
	if bed == r.bed {
		runner = r
	}
	number := len(r.contents.Trials) + len(r.contents.Extra) + 1
	t, err := trial.RunTrial(ctx, goal, step, number, runner, bed.Clock)
	if err != nil {
		return t, err
	}
	return t, r.record(event.TrialEnded{Trial: t, Extra: true})
}
