package session

import (
	"context"
	"encoding/json"
	"math"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/survey"
	"github.com/plimsoll/plimsoll/trial"
)

// fitAutoscalers completes the result with what its autoscalers need, as they were when the search began. pods share
// the stated load. It returns how many more Pods the HPA would have run in its history with the values of the result.
func (r *run) fitAutoscalers(result *trial.Result, pods int) (addedPods int) {
	var around autoscaling.Snapshot
	measured := autoscaling.FromTrials(r.contents.Header.File, r.contents.Trials, *result)
	if measured == nil || json.Unmarshal(r.contents.Header.Around, &around) != nil {
		return 0
	}
	set := autoscaling.Fit(around, measured)
	result.Autoscalers = set.Changes
	result.Conflicts = set.Conflicts
	if !result.Verified {
		return 0
	}
	result.Kept = autoscaling.KeptPods(around, measured, pods)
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
