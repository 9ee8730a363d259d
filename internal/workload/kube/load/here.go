package load

import (
	"context"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/loadgen"
)

// here sends the load from this process, so it has nothing to start or to remove.
type here struct{ toURL bool }

func (here) Expire(string, func(string) (*kubernetes.Lease, error)) error { return nil }
func (here) Prepare(context.Context) error                                { return nil }
func (here) Close() error                                                 { return nil }

func (h here) Run(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
	if h.toURL {
		plan.Addresses = nil
	}
	return loadgen.Run(ctx, plan)
}
