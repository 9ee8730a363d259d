package session

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/queue/brokers"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
)

// openWorker adds to the result what was measured. It claims the queue of a local worker; a cluster has its own order for that.
func (s *session) openWorker(ctx context.Context, worker subject, p plan) (_ *testbed, err error) {
	file, kind := worker.file, s.kindOf(worker.file.Workload)
	var release func(context.Context) error
	if !kind.deployed {
		if release, err = runner.ClaimQueue(ctx, loadgen.Run, file.Traffic); err != nil {
			return nil, fmt.Errorf("nothing was started: %w", err)
		}
	}
	b, err := kind.open(s, ctx, file, p)
	if err != nil {
		return nil, err
	}
	done, gap := file.Traffic.Queue.Measured()
	b.notes = append(b.notes, "each request here is a message, timed from its planned instant until "+done)
	if gap != "" {
		b.warnings = append(b.warnings, gap)
	}
	if q := file.Traffic.Queue; q.Partitions > 0 {
		b.notes = append(b.notes, "the test topic has "+units.Count(q.Partitions, "partition"))
	} else if brokers.Of(q.Broker).Partitioned {
		b.warnings = append(b.warnings, "the test topic has the broker's default of partitions, often 1: set traffic.queue.partitions to those that one live Pod reads")
	} else if patch := file.Workload.CopyPatch.Reveal(); strings.Contains(patch, "plimsoll:sidekiq") && !strings.Contains(patch, "active_job") {
		b.warnings = append(b.warnings, "the hook in copy_patch counts a Rails job that is retried or discarded as done: take the new one from \"plimsoll init --worker sidekiq\"")
	}
	if stop := b.close; release != nil {
		b.close = sync.OnceValue(func() error {
			stopped := stop()
			if err := release(context.Background()); err != nil {
				s.tell.Notice("warning: " + err.Error())
			}
			return stopped
		})
	}
	return b, nil
}

// noPort says what to do about an object that no request can reach.
func noPort(object, path string, g scenarios.WorkerGuess) error {
	kinds := ""
	if g.Kind == "" {
		kinds = "\n     KIND is one of " + strings.Join(scenarios.WorkerKinds(), ", ")
	}
	name, _, _ := strings.Cut(object, " ")
	return fault.BadInput(fmt.Errorf(`%[5]s has no port that requests could go to. If it reads a queue:
  1. plimsoll init %[1]s --worker %[3]s -o %[2]s%[4]s
  2. In that file, replace each CHANGE_ME and set the rate. It gives the copy a broker of its own
  3. Run this command again
If it serves requests, "plimsoll init %[1]s -o %[2]s" writes a file in which you can set the port`, object, path, cmp.Or(g.Kind, "KIND"), kinds, name))
}
