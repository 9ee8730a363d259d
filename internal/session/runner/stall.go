package runner

import (
	"context"
	"time"

	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// letRequestsWait changes the plan of a load with a stall, so that each request waits for as long as the trial may
// last, and as many wait as a gateway would admit. A cap that the user has set on the traffic still holds.
//
// The requests are evenly spaced. At random, a short stall could meet far fewer than usual, and the policy adds the
// margin for chance itself.
func (t *activeTrial) letRequestsWait(plan *loadgen.Plan) {
	traffic := &plan.Traffic
	traffic.Arrivals = scenarios.Uniform
	most := t.Goal.Tuning.PileUp.MaxInFlight * max(len(plan.Addresses), 1)
	if traffic.MaxInFlight == scenarios.DefaultMaxInFlight || traffic.MaxInFlight > most {
		traffic.MaxInFlight = most
	}
	if traffic.Protocol == scenarios.HTTP1 { // otherwise the requests would wait in the load generator
		traffic.Connections = 0
	}
	traffic.Timeout = min(t.scenario.Duration(), time.Hour)
	plan.Grace = drain
	plan.Uncounted = false
}

// followStall is called after each second of the load. It begins the stall after the warm-up, and reports whether the
// load may end, because the backlog is gone or because no stall can be made.
func (t *activeTrial) followStall(ctx context.Context, at time.Duration) (ends bool) {
	staller, ok := t.Workload.(workload.Staller)
	begins := t.scenario.Warmup + trial.StallLead
	switch {
	case !ok:
		return true
	case at < begins:
		return false
	case t.stall == nil:
		t.stall = &trial.StallRun{}
		if err := staller.BeginStall(ctx); err != nil {
			t.stall.NotMade = err.Error()
		}
	default:
		*t.stall = staller.StallSoFar(t.loadBegan)
	}
	isLate := t.stall.From == 0 && at > begins+trial.StallSlack
	t.enough = t.stall.NotMade != "" || isLate || t.stall.IsOver(t.seconds)
	return t.enough
}
