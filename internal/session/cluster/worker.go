package cluster

import (
	"context"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/scenarios"
)

// checkIsolated refuses the copy of a worker before it exists: it would take real messages as soon as it starts.
func (s *copied) checkIsolated() error {
	q := s.file.Traffic.Queue
	if q == nil {
		return nil
	}
	switch doubt, err := kube.Isolation(*q, s.workload.Template().Spec, s.workload.Pod().Spec); {
	case err != nil:
		return fault.BadInput(fmt.Errorf("a copy of %s would take real messages: %w (docs/workers.md)", s.workload.Original(), err))
	case doubt == "":
	case slices.Contains(s.Allow, allowConsumer):
		s.Tell.Notice("WARNING: the copy may take real messages: " + doubt)
	default:
		return refuse(allowConsumer, fmt.Sprintf("a copy of %s may take real messages: %s", s.workload.Original(), doubt))
	}
	return nil
}

// queued is the lifecycle of a worker's copy. It claims the test queue before the copy exists. It releases the queue when the copy,
// which would declare it again, is gone, and the load's Pod is still there.
type queued struct {
	expiring
	// release is nil if nothing is claimed.
	release func(context.Context) error
}

func (q *queued) claim(ctx context.Context) (err error) {
	q.release, err = runner.ClaimQueue(ctx, q.load.Run, q.File().Traffic)
	return err
}

func (q *queued) Close(ctx context.Context) error {
	if q.release != nil {
		_ = q.DeleteFirst(ctx) // Close tries again, and reports
		if err := q.release(ctx); err != nil {
			q.run.Tell.Notice("warning: " + err.Error())
		}
	}
	return q.expiring.Close(ctx)
}

// protectQueue sends nothing to the live Pods. It needs none, unless the metrics have to be tried on them: KEDA scales to zero.
func protectQueue(t *takeover, copy expiring, tools instruments) {
	q, rehearse := &queued{expiring: copy}, t.rehearse
	t.workload, t.rehearse = q, func(ctx context.Context) error {
		if err := q.claim(ctx); err != nil || !tools.counters.Traits().ReadsLivePods {
			return err
		}
		return rehearse(ctx)
	}
}

func sentMessages(file scenarios.File) string {
	q := file.Traffic.Queue
	where, _ := q.HostPort()
	if q.InPod {
		where = "the copy's own broker"
	}
	return fmt.Sprintf("messages to queue %s of %s, at up to %s", q.Name, where, units.Rate(file.PeakRate()))
}
