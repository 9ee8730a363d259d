package sidecar

import (
	"context"
	"encoding/json"
	"slices"
	"sync/atomic"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/observer/connections"
)

// jobLook is how often a Job's cgroups are read. The runtime removes a cgroup moments after its container has ended.
const jobLook = 20 * time.Millisecond

// RunForJob is Run for containers that end. It also emits the first and the last sample of each.
func RunForJob(ctx context.Context, containers []string, options Options, emit func(row []byte) error) error {
	p := newPod("/proc", containers)
	defer p.close()
	if err := announce(); err != nil {
		return err
	}
	began, written, before := time.Now(), -time.Second, make([]reading, len(containers))
	var sockets connections.Sockets
	var hosts atomic.Pointer[Hosts]
	go lookUp(ctx, options.LookUp, &hosts)
	for more := true; more; {
		more = sleep.For(ctx, jobLook)
		now := p.read(began)
		r := row{Readings: slices.Clone(now), Written: time.Since(began)}
		due := r.Written-written >= time.Second || !more
		for i, c := range now {
			if c.Sample == nil && before[i].Sample != nil && before[i].At > written {
				r.Readings[i].Sample, r.Readings[i].At = before[i].Sample, before[i].At
			}
			due = due || c.Problem != before[i].Problem || c.Ended != before[i].Ended
		}
		if before = now; !due {
			continue
		}
		r.Hosts = hosts.Swap(nil)
		if options.Connections {
			r.addConnections(&sockets, true)
		}
		text, err := json.Marshal(r)
		if err == nil {
			err = emit(text)
		}
		if err != nil {
			return err
		}
		written = r.Written
	}
	return nil
}

// StopAfterJob is Stop for a Pod whose sidecars may have ended. It waits for the last samples of the containers that have ended.
func (w *Watch) StopAfterJob(ctx context.Context, ended []string) []observer.Series {
	ctx, cancel := context.WithTimeout(ctx, lastRowWithin)
	end := time.Now()
	behind := func(s observer.Series) bool {
		return slices.Contains(ended, s.Container) && s.Ended == 0 && (len(s.Samples) > 0 || time.Since(end) < steadyFor)
	}
	for slices.ContainsFunc(w.Series(), behind) && sleep.For(ctx, look) {
	}
	cancel()
	return w.Stop(ctx)
}

// RunsAs is the last user other than root that kept the sidecar from reading t; nil if there is none. Every container starts as root.
func (l *Logs) RunsAs(t observer.Target) *User {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range slices.Backward(l.logOf(t).rows) {
		if user := r.of(t.Container).RunsAs; user != nil && user.UID != 0 {
			return user
		}
	}
	return nil
}
