package session

import (
	"slices"

	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/trial"
)

// finishLive says what production means for the values of an answer.
func (r *run) finishLive(trials []trial.Trial, a answer) {
	values := a.values()
	values.OnlyTested = slices.ContainsFunc(values.Parts, func(p trial.Result) bool { return p.OnlyTested })
	if len(r.members) > 0 || values.Settings == nil {
		return
	}
	review := r.live.Review(live.Tested{
		Trials: trials, Values: values.Settings, Scaled: values.Replicas > 0, Heavier: r.missingRoutes(),
	})
	if review.Doubt != "" {
		a.doubt(review.Doubt)
	}
	values.OnlyTested = review.OnlyTested
	values.Warnings = append(values.Warnings, review.Warnings...)
	values.Notes = append(values.Notes, review.Notes...)
	if note := r.costOfARequest(trials); note != "" && values.Verified {
		values.Notes = append(values.Notes, note)
	}
}
