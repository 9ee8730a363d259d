package cluster

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// checkIsolated refuses the copy of a worker before it exists: it would take real messages as soon as it starts.
func (s *copied) checkIsolated() error {
	if s.file.Traffic.Queue == nil {
		return nil
	}
	switch doubt, err := s.workload.Isolation(); {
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

// watchedWorker is the copy of a worker, whose sidecar sees what no setting shows.
type watchedWorker struct {
	counted
	request    Request
	liveBroker func(netip.AddrPort) string
	// replacing is held while the Pods of the trial change.
	replacing sync.Mutex
	said      sync.Once
}

func (w *watchedWorker) Apply(ctx context.Context, settings trial.Settings, fresh bool) (bool, error) {
	w.replacing.Lock()
	defer w.replacing.Unlock()
	return w.counted.Apply(ctx, settings, fresh)
}

// awaitLiveBroker is an alarm. It looks from the start of the Pod on, because a worker needs no load to take messages.
func (w *watchedWorker) awaitLiveBroker(ctx context.Context) error {
	warn := func(text string) { w.said.Do(func() { w.request.Tell.Notice("WARNING: " + text) }) }
	var peers []netip.AddrPort
	seen := false
	for next := time.Tick(100 * time.Millisecond); ctx.Err() == nil && w.counters.Peers() != nil; <-next {
		w.replacing.Lock()
		peers, seen = w.counters.Contacts(w.Instances())
		w.replacing.Unlock()
		for _, peer := range peers {
			address := w.liveBroker(peer)
			if address == "" {
				continue
			}
			err := fmt.Errorf("the copy of %s connects to the live broker at %s, and may have taken real messages: find that address in "+
				"its code, image or files, and lead it to the test broker in copy_patch", w.Original(), address)
			if !slices.Contains(w.request.Allow, allowBroker) {
				return fault.WithRemedy(err, fault.Allow("if it reads no queue there,", allowBroker))
			}
			warn(err.Error())
		}
	}
	if !seen {
		warn("no sidecar has shown the copy's connections, so Plimsoll does not know whether it connects to the live broker")
	}
	return nil
}
