package opener

import (
	"context"
	"fmt"
	"strings"
	"sync"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/queue/brokers"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/loadgen"
)

// openWorker opens a workload that reads a queue, and notes what its trials measure. It claims the queue of a local
// worker first. A cluster does that in its own order.
func (o Opener) openWorker(ctx context.Context, worker subject.Subject, p Plan) (_ *testbed.Testbed, err error) {
	file := worker.File
	var release func(context.Context) error
	if !worker.InCluster() {
		if release, err = runner.ClaimQueue(ctx, loadgen.Run, file.Traffic); err != nil {
			return nil, fmt.Errorf("nothing was started: %w", err)
		}
	}
	b, err := o.openService(ctx, file, p)
	if err != nil {
		return nil, err
	}
	done, gap := file.Traffic.Queue.Measured()
	b.Notes = append(b.Notes, "each request here is a message, timed from its planned instant until "+done)
	if gap != "" {
		b.Warnings = append(b.Warnings, gap)
	}
	patch := file.Workload.CopyPatch.Reveal()
	if q := file.Traffic.Queue; q.Partitions > 0 {
		b.Notes = append(b.Notes, "the test topic has "+units.Count(q.Partitions, "partition"))
	} else if brokers.Of(q.Broker).Partitioned {
		b.Warnings = append(b.Warnings, "the test topic has the broker's default of partitions, often 1: "+
			"set traffic.queue.partitions to those that one live Pod reads")
	} else if strings.Contains(patch, "plimsoll:sidekiq") && !strings.Contains(patch, "active_job") {
		b.Warnings = append(b.Warnings, "the hook in copy_patch counts a Rails job that is retried or discarded "+
			"as done: take the new one from \"plimsoll init --worker sidekiq\"")
	}
	if stop := b.Close; release != nil {
		b.Close = sync.OnceValue(func() error {
			stopped := stop()
			if err := release(context.Background()); err != nil {
				o.Tell.Notice("warning: " + err.Error())
			}
			return stopped
		})
	}
	return b, nil
}
