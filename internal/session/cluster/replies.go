package cluster

import (
	"context"
	"slices"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
)

// heard is send, but keeps the answers to single requests.
func heard(send runner.LoadFunc, answers *[]loadgen.Answer) runner.LoadFunc {
	return func(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
		result, err := send(ctx, plan)
		if plan.Once && !plan.Volley {
			*answers = append(*answers, result.Answers...)
		}
		return result, err
	}
}

// askingCopy is send, but before its first load the copy gets the requests that a live Pod has answered.
func askingCopy(r *testbed.Replies, send runner.LoadFunc) runner.LoadFunc {
	send, asked := heard(send, &r.Copy), false
	return func(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
		if !plan.Once && !asked {
			same := plan.Traffic
			same.Command, same.Hits = nil, slices.DeleteFunc(slices.Clone(same.Hits), func(h scenarios.Hit) bool {
				return !slices.ContainsFunc(r.Live, func(a loadgen.Answer) bool { return a.Hit == h.Name })
			})
			_ = runner.Hits(ctx, send, same, plan.Addresses, func(string) {}) // the trial judges a wrong answer
			asked = true
		}
		return send(ctx, plan)
	}
}
