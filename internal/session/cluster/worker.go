package cluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/sidecar"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/workload/kube/counters"
	"github.com/plimsoll/plimsoll/scenarios"
)

// checkWorker refuses the copy of a worker before it exists, because it would take real messages as soon as it starts.
// A fence removes any doubt about that.
func (i inspection) checkWorker() error {
	worker := i.boundary.copy
	if worker == nil || i.file.Traffic.Queue == nil {
		return nil
	}
	switch doubt, err := worker.Isolation(); {
	case err != nil:
		return fault.BadInput(fmt.Errorf("a copy of %s would take real messages: %w (docs/workers.md)",
			worker.Original(), err))
	case doubt == "", i.boundary.IsFenced():
	case i.AllowsConsumer():
		i.Tell.Notice("WARNING: the copy may take real messages: " + doubt)
	default:
		return refuse(allow.Consumer, fmt.Sprintf("a copy of %s may take real messages: %s", worker.Original(), doubt))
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

// liveBrokerAlarm returns the alarm for a worker's copy whose sidecar sees the live broker, which no setting may show.
// It looks from the start of the Pod on, because a worker needs no load to take messages.
func (s *copied) liveBrokerAlarm(c *counters.Counters) runner.Alarm {
	liveBroker := s.workload.LiveBroker()
	var said sync.Once
	warn := func(text string) { said.Do(func() { s.Tell.Notice("WARNING: " + text) }) }
	return func(ctx context.Context) error {
		if s.boundary.IsFenced() { // the copy's attempts take no message, and a connection is a breach
			return nil
		}
		var seen sidecar.Contacts
		for next := time.Tick(100 * time.Millisecond); ctx.Err() == nil && c.Peers() != nil; <-next {
			seen = c.AllContacts()
			address := cmp.Or(lists.Map(seen.All, liveBroker)...)
			if address == "" {
				continue
			}
			err := fmt.Errorf("the copy of %s connects to the live broker at %s, and may have taken real messages: "+
				"find that address in its code, image or files, and lead it to the test broker in copy_patch",
				s.workload.Original(), address)
			if !slices.Contains(s.Allow, allow.Broker) {
				return fault.WithRemedy(err, fault.Allow("if it reads no queue there,", allow.Broker))
			}
			warn(err.Error())
		}
		if !seen.Known {
			warn("no sidecar has shown the copy's connections, so Plimsoll does not know whether it connects to the " +
				"live broker")
		}
		return nil
	}
}
