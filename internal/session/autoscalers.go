package session

import (
	"context"
	"encoding/json"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/survey"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// The trial above the peak is judged for abovePeakWindow, so that it adds less than 45 s to a search.
const abovePeakWindow = 35 * time.Second

// measuredFor returns what the trials have measured at the values of the result, and the objects that acted on the
// workload when the search began. measured is nil without values, and outside a cluster.
func (r *run) measuredFor(result trial.Result) (around autoscaling.Snapshot, measured *autoscaling.Measured) {
	measured = autoscaling.FromTrials(r.contents.Header.File, r.contents.Trials, result)
	if measured == nil || json.Unmarshal(r.contents.Header.Around, &around) != nil {
		return around, nil
	}
	if peak := r.totalPeak(); peak > 0 {
		measured.SetPeak(peak)
	}
	return around, measured
}

// totalPeak returns the peak load of all Pods together. It returns 0 if the rate is only assumed, for the workloads of
// an application, and for a search that only finds the diff of a check.
func (r *run) totalPeak() float64 {
	file := r.contents.Header.File
	isAssumed := slices.Contains(file.Traffic.Assumed, scenarios.AssumedRate)
	if isAssumed || r.subject.Application != nil || r.goal().FollowsCheck {
		return 0
	}
	return file.PeakRate() * float64(max(r.subject.Pods, 1))
}

// tryAbovePeak gives a Pod with confirmed values the most load that it may get after the loss of another Pod, or until
// its HPA has added a Pod. It runs no trial if one has shown that already, and returns the trial that it has run.
func (r *run) tryAbovePeak(ctx context.Context, result *trial.Step) (*trial.Trial, error) {
	values := *result.Result
	around, measured := r.measuredFor(values)
	goal := r.goal().Fitted(r.contents.Trials).HeldTo(values.Standard)
	if measured == nil || !values.Verified || r.totalPeak() == 0 || !goal.Shaped {
		return nil, nil
	}
	load := autoscaling.LoadToTry(around, measured) * float64(max(goal.Replicas, 1))
	if load == 0 {
		return nil, nil
	}
	rate := min(math.Ceil(load), trial.MostAbovePeak*r.contents.Header.File.PeakRate())
	step := goal.Timed(trial.Step{
		Purpose: trial.Scaling, Settings: values.Settings, Scenario: goal.Tuning.Probe, Rate: rate, For: abovePeakWindow,
		Fresh:  true,
		Reason: "do the SLOs hold after the loss of a Pod, and until a Pod is added? One trial at " + units.Rate(rate),
	})
	if last := r.contents.Trials[len(r.contents.Trials)-1]; r.leftWarmReplicas(last, values.Settings) {
		step.Settings = last.Step.Settings // other requests or heaps would take new replicas
		step.FullHeaps = last.Step.FullHeaps
		step = goal.OnWarmReplicas(step)
	}
	for repeats := 0; ; repeats++ {
		t, err := trial.RunTrial(ctx, goal, step.HeldTo(values.Standard), len(r.contents.Trials)+1, r, r.bed.Clock)
		if err != nil {
			return nil, err
		}
		err = r.record(event.TrialEnded{Trial: t, Next: result})
		if err != nil || ctx.Err() != nil || !t.OnBusyMachine() || repeats == trial.BusyRepeats {
			return &t, err
		}
	}
}

// leftWarmReplicas reports whether the replicas of the trial still run, and have the limits of the settings.
func (r *run) leftWarmReplicas(t trial.Trial, settings trial.Settings) bool {
	isOfThisRun := t.Number > r.goal().ResumedAt
	return isOfThisRun && t.Verdict.Judgement == trial.Pass && t.Step.Settings.SameLimits(settings)
}

// fitAutoscalers completes the result with the plan for its peak, and with what its autoscalers need. It returns how
// many more Pods the HPA would have run in its history with the values of the result.
func (r *run) fitAutoscalers(result *trial.Result) (addedPods int) {
	around, measured := r.measuredFor(*result)
	if measured == nil {
		return 0
	}
	if r.totalPeak() > 0 {
		result.Peak = autoscaling.PlanPeak(around, measured)
	}
	set := autoscaling.Fit(around, measured)
	result.Autoscalers = set.Changes
	result.Conflicts = set.Conflicts
	if !result.Verified {
		return 0
	}
	result.Kept = autoscaling.KeptPods(around, measured)
	if played := survey.Replay(r.history, around, measured); played.AddsPods() {
		return max(played.Added, int(math.Ceil(played.After-played.Before)), 1)
	}
	return 0
}

// coexist runs the trial with autoscalers at the confirmed result, and passes if there is none to run. A resumed search
// keeps the verdict of that trial, unless the verdict was inconclusive.
func (r *run) coexist(ctx context.Context, result trial.Result) (trial.Judgement, error) {
	measured := autoscaling.FromTrials(r.contents.Header.File, r.contents.Trials, result)
	if r.bed.Coexist == nil || measured == nil {
		return trial.Pass, nil
	}
	if measured.LeavesToVPA(r.bed.Snapshot()) {
		r.Tell.Notice("no trial with the autoscalers runs, because the VPA keeps setting the values; " +
			"--coexistence suggested tests one that is bounded")
		return trial.Pass, nil
	}
	var verdict autoscaling.Coexistence
	if json.Unmarshal(r.contents.Coexistence, &verdict) != nil || verdict.Judgement == trial.Inconclusive {
		if verdict = r.bed.Coexist(ctx, *measured); verdict.Judgement == "" {
			return trial.Pass, nil // no autoscaler
		}
	}
	return verdict.Judgement, r.record(event.Coexisted{Verdict: verdict})
}
