package fleet

import (
	"context"

	"golang.org/x/sync/errgroup"

	"github.com/plimsoll/plimsoll/internal/store/runlog"
)

// readUntouched reads the live Pods of each workload whose search comes after another. The user has agreed to that.
func (r *batch) readUntouched(ctx context.Context) {
	var group errgroup.Group
	group.SetLimit(learnedAtOnce)
	isFirst := true
	for i := range r.members {
		if !r.due(i) || r.command != runlog.Tune {
			continue
		}
		if m := &r.members[i]; !isFirst {
			group.Go(func() error {
				m.untouched = r.configOf(*m).Production().ReadUntouched(ctx, m.file)
				return nil
			})
		}
		isFirst = false
	}
	_ = group.Wait() // none fails
}
