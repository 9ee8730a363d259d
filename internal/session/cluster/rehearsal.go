package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
)

// rehearse tries all that a trial needs on the Pods as they are, before any change.
func (r *Run) rehearse(ctx context.Context) error {
	live, err := r.workload.Live(ctx)
	if err != nil {
		return err
	}
	traffic := r.workload.File().Traffic
	if traffic.Hits, _ = r.harmless(traffic); r.OnlyCopy {
		traffic.Command = nil
	}
	x := runner.Rehearsal{Traffic: traffic, Instances: live, Load: r.send, Watch: r.runner.Watch, Say: func(text string) { r.Tell.Notice("✓ " + text) }}
	x.FallBack = r.countersFallBack
	if r.counters == fromMetricsServer || r.counters == fromSidecar {
		x.Watch = nil // the user chose the first, although no trial can pass; the live Pods have no sidecar
	}
	if err = x.Run(ctx); errors.Is(err, runner.ErrNoReply) {
		for _, barrier := range r.workload.Barriers(ctx) {
			err = fmt.Errorf("%w\n  Likely: %s", err, barrier)
		}
	}
	return err
}

// harmless splits the hits into those that may go to Pods that serve users, and the others. Pods under test get all
// hits anyway. If a copy is tested, one GET is no more to live Pods than a readiness probe; what may write waits for
// the copy. So does all that comes from within a mesh, which may refuse a hit to the address of a Pod, and all that is meant for a
// patched copy, whose database is not the live one.
func (r *Run) harmless(traffic scenarios.Traffic) (now, later []scenarios.Hit) {
	around := traffic.Login != nil || len(traffic.Setup)+len(traffic.Teardown) > 0 // these may write too
	for _, h := range traffic.Hits {
		if r.Live || !r.OnlyCopy && !around && !r.patched && !r.template.InMesh() && traffic.Protocol != scenarios.GRPCP && slices.Contains([]string{"", "GET", "HEAD"}, h.Method) {
			now = append(now, h)
		} else {
			later = append(later, h)
		}
	}
	return now, later
}

// trialLoad is the load of the trials. A broken instrument costs one trial and not the run. Hits that waited for the
// copy are tried before its first load.
func (r *Run) trialLoad(traffic scenarios.Traffic) runner.LoadFunc {
	_, waiting := r.harmless(traffic)
	broken := func(err error) (loadgen.Result, error) {
		return loadgen.Result{Started: time.Now(), Invalid: []string{err.Error()}}, nil
	}
	return func(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
		first := plan.Traffic
		first.Hits, first.Command = waiting, nil
		err := runner.Hits(ctx, r.send, first, plan.Addresses, func(text string) { r.Tell.Notice("✓ " + text) })
		switch {
		case err == nil:
			waiting = nil
		case errors.Is(err, runner.ErrUnexpected):
			return loadgen.Result{}, err
		case errors.Is(err, runner.ErrNoReply): // the hit may have killed the copy: the trial judges that
			r.Tell.Notice(err.Error())
		default:
			return broken(err)
		}
		result, err := r.send(ctx, plan)
		if err != nil {
			return broken(err)
		}
		return result, nil
	}
}
