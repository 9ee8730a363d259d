package session

import (
	"slices"

	"github.com/plimsoll/plimsoll/internal/session/learn"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// lackIn returns what a flag could give to a copy that has answered as o shows. differs is true if the copy does not
// act like the live Pods.
func (r *run) lackIn(o trial.Observation, differs bool) trial.Lack {
	kinds := o.Refused
	if o.Load != nil {
		kinds = o.Load.Kinds
	}
	login := learn.MissingLogin(r.bed.File.Traffic, kinds)
	switch {
	case login != "", !differs:
		return login
	case len(r.bed.EmptyVolumes) > 0:
		return trial.LacksData
	case slices.ContainsFunc(kinds, func(k trial.KindLoad) bool { return k.OK < k.Hits }):
		return "" // these replies have another cause
	}
	return r.LoggedLack(r.bed.File.Traffic)
}

// lackOf returns what a flag could give to the trials, or "" if they have passed with real paths.
func (r *run) lackOf(passed bool, trials []trial.Trial) trial.Lack {
	if len(trials) == 0 || passed && !slices.Contains(r.bed.File.Traffic.Assumed, scenarios.AssumedPath) {
		return ""
	}
	last := trials[len(trials)-1].Observation
	lack := r.lackIn(last, last.Has(trial.UnlikeLive) || last.Has(trial.HitsRefused))
	if lack != "" || !passed {
		return lack
	}
	if r.Learned != nil && r.Learned.Lack != "" {
		return r.Learned.Lack
	}
	return r.LoggedLack(r.bed.File.Traffic)
}

// withLoginLack returns err with trial.LacksLogin if the first requests were refused for lack of a log-in.
func withLoginLack(err error, t scenarios.Traffic) error {
	return subject.WithLack(err, learn.MissingLogin(t, runner.Refusals(err)))
}
