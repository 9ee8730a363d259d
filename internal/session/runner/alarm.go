package runner

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/plimsoll/plimsoll/loadgen"
)

// Alarm returns why the load has to stop, or nil once ctx is done.
type Alarm func(ctx context.Context) (why error)

type LoadFunc = func(context.Context, loadgen.Plan) (loadgen.Result, error)

// Alarmed ends a trial or a load at the first alarm, with an error: the cause is not the workload
// under test.
func Alarmed[In, Out any](do func(context.Context, In) (Out, error), alarms ...Alarm) func(context.Context, In) (Out, error) {
	return func(ctx context.Context, in In) (Out, error) {
		doing, end := context.WithCancelCause(ctx)
		var watching sync.WaitGroup
		for _, alarm := range alarms {
			watching.Go(func() {
				if why := alarm(doing); why != nil {
					end(fmt.Errorf("the run was stopped, because %w", why))
				}
			})
		}
		result, err := do(doing, in)
		end(nil) // no effect after an alarm
		watching.Wait()
		if cause := context.Cause(doing); ctx.Err() == nil && !errors.Is(cause, context.Canceled) {
			var none Out
			return none, cause
		}
		return result, err
	}
}
