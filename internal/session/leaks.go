package session

import (
	"context"

	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// testForLeaks runs the leak test that follows a search, and puts its verdict into the values.
func (r *run) testForLeaks(ctx context.Context, trials []trial.Trial, values *trial.Result) (err error) {
	*values, err = tuner.FollowUp(ctx, r.goal(), trials, *values, func(step trial.Step) (trial.Trial, error) {
		t, err := r.runExtra(ctx, r.bed, r.goal(), step)
		if err == nil {
			r.Tell.Status("     leak test: " + t.Verdict.Why)
		}
		return t, err
	})
	return err
}
