package verify

import (
	"cmp"

	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// hasRecommendedValues reports whether current has each request and limit that the search in report has recommended.
func hasRecommendedValues(current trial.Settings, report reports.Run) bool {
	recommended := report.Result.Result.Settings
	for _, l := range report.Goal.Limits {
		sameLimit := current.Limit(l.Limit) == recommended.Limit(l.Limit)
		sameRequest := current.Request(l.Limit) == recommended.Request(l.Limit)
		if !sameLimit || !sameRequest {
			return false
		}
	}
	return true
}

// predictionOf returns what the search in report expects of its values in production: the figures of a trial, the
// number of Pods, and the saving. It returns nil unless the search has recommended values.
func predictionOf(report reports.Run) *production.Prediction {
	if report.Result == nil {
		return nil
	}
	result := report.Result.Result
	if result == nil || result.Settings == nil {
		return nil
	}
	goal := report.Goal
	p := &production.Prediction{Pods: max(goal.Pods, goal.Replicas, 1), Reserved: goal.Reserved}
	for _, t := range report.Trials { // the last soak that passed, or else the last trial that passed
		isPreferred := t.Step.Soak() || !p.Soak.Step.Soak()
		if t.Verdict.Judgement == trial.Pass && isPreferred {
			p.Soak = t
		}
	}
	podsBefore := p.Pods
	if kept := result.Kept; kept != nil {
		podsBefore = kept.Before
		p.Pods = kept.After
	}
	p.Pods = cmp.Or(result.Replicas, p.Pods)
	price := func(s trial.Settings) float64 {
		return production.Price(policy.Scheduled(goal.Reserved, s), report.File.Tuning.Prices)
	}
	p.Saving = float64(podsBefore)*price(goal.Before) - float64(p.Pods)*price(result.Settings)
	return p
}
