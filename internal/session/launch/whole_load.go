package launch

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// launchWindow is the least judged time of a trial with several Pods.
	launchWindow = time.Minute
	// launchAttempts is how often a rate is tried: one slow trial may be chance.
	launchAttempts = 2
	// launchRefinements is how many rates are tried between the highest that passed and the lowest that failed.
	launchRefinements = 2
)

// TryWholeLoad adds to a confirmed result what the whole launch needs, and whether several Pods carry it. One Pod
// can't show that, because all Pods share their dependencies.
func TryWholeLoad(ctx context.Context, r Run, result *trial.Result) error {
	planned := r.Log.Header.Goal.Launch
	measured := autoscaling.FromTrials(r.Log.Header.File, r.Log.Trials, *result)
	if planned == nil || measured == nil || !result.Verified || result.Peak == nil {
		return nil
	}
	found := autoscaling.ForLaunch(r.Bed.Snapshot(), measured, *result.Peak)
	found.Passed = planned.Rate / float64(planned.Pods)
	result.Launch = &found
	result.Kept = &trial.KeptPods{Before: max(r.Log.Header.Goal.Pods, 1), After: found.Pods}
	load := wholeLoad{run: r, result: result, perPod: planned.Rate / float64(found.Pods)}
	err := load.raiseTo(ctx, planned.Rate)
	if err != nil {
		found.Judgement = trial.Inconclusive
		found.Why = fault.Cause(err)
	}
	return err
}

// wholeLoad runs the trials in which several Pods at the confirmed values share a load.
type wholeLoad struct {
	run    Run
	result *trial.Result
	// perPod is the most that one Pod gets.
	perPod float64
}

// raiseTo doubles the load until it reaches the rate, so that a shared database that gives out is not sent far more
// than it can carry. After a failure, it narrows down the highest rate that passes.
func (w wholeLoad) raiseTo(ctx context.Context, rate float64) error {
	found := w.result.Launch
	found.Judgement = trial.Pass
	failed := 0.0
	for refined := 0; found.Passed < rate*(1-1e-9) && refined < launchRefinements; {
		next := min(2*found.Passed, rate)
		if failed > 0 {
			next = (found.Passed + failed) / 2
			refined++
		}
		t, err := w.try(ctx, next)
		switch {
		case err != nil:
			return err
		case t.Verdict.Judgement == trial.Pass:
			found.Passed = next
		case t.Verdict.Judgement == trial.Fail:
			failed = next
			found.Judgement = trial.Fail
			found.Why = fmt.Sprintf("at %s, %s", units.Rate(next), whatGaveOut(t))
		case failed == 0:
			found.Judgement = trial.Inconclusive
			found.Why = fmt.Sprintf("the trial at %s could not be judged: %s", units.Rate(next), t.Verdict.Why)
			return nil
		}
	}
	return nil
}

// try runs one rate on as many Pods as it needs, and repeats a trial that does not pass.
func (w wholeLoad) try(ctx context.Context, rate float64) (t trial.Trial, err error) {
	r := w.run
	goal := r.Log.Header.Goal.Fitted(r.Log.Trials).HeldTo(w.result.Standard)
	goal.Replicas = int(math.Ceil(rate/w.perPod - 1e-9))
	probe := goal.Scenario(goal.Tuning.Probe)
	step := trial.Step{
		Purpose: trial.Rate, Settings: w.result.Settings, Scenario: probe.Name, Replicas: goal.Replicas, Fresh: true,
		Rate: rate, For: max(launchWindow, probe.Duration()-probe.Warmup),
		Reason: fmt.Sprintf("the launch: %s on %s", units.Rate(rate), units.Count(goal.Replicas, "Pod")),
	}
	step = goal.Timed(step).HeldTo(w.result.Standard)
	for range launchAttempts {
		t, err = r.RunExtra(ctx, r.Bed, goal, step)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return t, fmt.Errorf("%s: %w", step.Reason, err)
		}
		r.Tell.Status(fmt.Sprintf("     %s: %s; %s", step.Reason, t.Verdict.Judgement, t.Verdict.Why))
		if t.Verdict.Judgement == trial.Pass {
			break
		}
		r.letDependenciesRecover(ctx)
	}
	return t, nil
}

// whatGaveOut says why several Pods failed with a share that one Pod alone has carried.
func whatGaveOut(t trial.Trial) string {
	// The connections of one Pod were watched, and the requests in flight are those of all Pods.
	peers := slices.Clone(t.Observation.Peers)
	for i := range peers {
		peers[i].Waiting *= float64(t.Step.Replicas)
		peers[i].Connections *= t.Step.Replicas
	}
	t.Observation.Peers = peers
	if cause, why := t.Blocked(); cause == trial.Dependency {
		return "a dependency gave out: " + why
	}
	if len(peers) == 0 || t.Verdict.Culprit != nil {
		return t.Verdict.Why
	}
	addresses := lists.Map(peers, func(p trial.Peer) string { return p.Address })
	return t.Verdict.Why + "; what all Pods share is " + strings.Join(addresses, " and ")
}
