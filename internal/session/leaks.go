package session

import (
	"context"
	"slices"

	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// followUpLeak runs the leak test after a search that has ended for steady growth, at the values of that search. The
// test tells a leak from a cache that fills slowly, and finds the place.
func (r *run) followUpLeak(ctx context.Context, trials []trial.Trial, values *trial.Result) error {
	goal := r.goal()
	if values.Leak == nil || goal.Application != nil {
		return nil
	}
	known := slices.Clone(trials[len(trials)-1:])
	for ctx.Err() == nil {
		step, more := goal.NextLeakTrial(known, nil)
		if !more {
			break
		}
		if values.Settings != nil {
			step.Settings = values.Settings
		}
		t, err := r.runExtra(ctx, r.bed, goal, step)
		if err != nil {
			return err
		}
		known = append(known, t)
	}
	tuner.AddLeakTest(values, goal.JudgeLeaks(known, nil, true))
	return nil
}
