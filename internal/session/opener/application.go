package opener

import (
	"context"
	"slices"

	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
)

// openApplication opens the copies of several workloads, which share the time and the trials of the entry.
func (o Opener) openApplication(ctx context.Context, entry subject.Subject, p Plan) (*testbed.Testbed, error) {
	files := slices.Clone(entry.Application.Files)
	for i := range files {
		t := &files[i].Tuning
		t.Start = entry.File.Tuning.Start
		t.MaxTrials = entry.File.Tuning.MaxTrials
		t.MaxTime = entry.File.Tuning.MaxTime
	}
	p.Replicas = 0 // the plan has those of each workload
	return o.onNodes(cluster.OpenApplication(ctx, o.Request(p), entry.Application.Application, files))
}
