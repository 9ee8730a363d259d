package sidecar

import (
	"context"
	"encoding/json"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/procfs"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/observer/connections"
)

const (
	// jobLook is how often a Job's cgroups are read. The runtime removes a cgroup moments after its container has ended.
	jobLook = 20 * time.Millisecond
	// watching is the process name by which a sidecar shows Await that it is ready.
	watching = "plimsoll-ready"
)

// RunForJob is Run for containers that end. It also emits the first and the last sample of each.
func RunForJob(ctx context.Context, containers []string, options Options, emit func(row []byte) error) error {
	p := newPod("/proc", containers)
	defer p.close()
	if err := os.WriteFile("/proc/self/comm", []byte(watching), 0); err != nil {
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

// Await returns once so many sidecars of this Pod watch. As an init container it keeps a short Job from ending before they have started.
func Await(ctx context.Context, sidecars int) error {
	for sleep.For(ctx, jobLook) {
		processes, _ := procfs.AllProcs() // the next look may succeed
		if lists.Count(processes, isWatching) >= sidecars {
			return nil
		}
	}
	return ctx.Err()
}

// isWatching reports whether the process is a sidecar that has begun to watch.
func isWatching(p procfs.Proc) bool {
	name, _ := p.Comm() // the process may have ended
	return name == watching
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
