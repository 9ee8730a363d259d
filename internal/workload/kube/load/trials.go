package load

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
)

// ForTrials is send for the trials: a broken instrument costs one trial and not the run. The waiting hits, which the live Pods did not
// get, are tried before the first load.
func ForTrials(send runner.LoadFunc, waiting []scenarios.Hit, notice func(string)) runner.LoadFunc {
	broken := func(err error) (loadgen.Result, error) {
		if errors.As(err, new(kubernetes.Evicted)) { // the trial begins again
			return loadgen.Result{}, err
		}
		return loadgen.Result{Started: time.Now(), Invalid: []string{err.Error()}}, nil
	}
	return func(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
		first := plan.Traffic
		first.Command = nil
		first.Hits = slices.DeleteFunc(slices.Clone(first.Hits), func(h scenarios.Hit) bool { // routes may have changed
			return !slices.ContainsFunc(waiting, func(w scenarios.Hit) bool { return w.Name == h.Name })
		})
		err := runner.Hits(ctx, send, first, plan.Addresses, func(text string) { notice("✓ " + text) })
		switch {
		case err == nil:
			waiting = nil
		case errors.Is(err, runner.ErrUnexpected):
			return loadgen.Result{}, err
		case errors.Is(err, runner.ErrNoReply): // the hit may have killed the copy: the trial judges that
			notice(err.Error())
		default:
			return broken(err)
		}
		result, err := send(ctx, plan)
		if err != nil {
			return broken(err)
		}
		return result, nil
	}
}
