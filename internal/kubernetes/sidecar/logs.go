package sidecar

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/observer/connections"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Logs holds the rows of the sidecars in the Pods under test. It follows a log for as long as its Pod is under test, which may be for
// several trials. The caller calls Close.
type Logs struct {
	// Follow passes each row of a sidecar once and in order, until ctx is done.
	Follow func(ctx context.Context, pod observer.Pod, sidecar string, each func(row []byte))
	// SidecarOf names the sidecar that reads a container.
	SidecarOf func(container string) string

	mu        sync.Mutex
	logs      map[logName]*log
	following sync.WaitGroup
}

type logName struct{ pod, sidecar string } // the Pod by its UID

type log struct {
	end  context.CancelFunc
	rows []row
	// began is when the sidecar started, by this machine's clock. A row takes time to arrive, so the earliest estimate is the best.
	began time.Time
	// endedBefore counts, by container, the instances that ended in earlier trials.
	endedBefore map[string]int
	// damage is about the last row that could not be decoded.
	damage error
	// contacts says of each peer whether it has answered. It is nil until a row has shown them.
	contacts map[netip.AddrPort]bool
	hosts    Hosts
}

func (g *log) add(text []byte, arrived time.Time) {
	var r row
	if err := json.Unmarshal(text, &r); err != nil {
		g.damage = err
		return
	}
	if began := arrived.Add(-r.Written); g.began.IsZero() || began.Before(g.began) {
		g.began = began
	}
	g.rows = append(g.rows, r)
	g.addContacts(r)
	g.addHosts(r)
	g.namePeers(r)
}

// forget begins a trial. It keeps the newest row, which is the first sample of that trial.
func (g *log) forget() {
	g.rows = slices.Clone(g.rows[max(len(g.rows)-1, 0):])
	for _, r := range g.rows {
		for _, c := range r.Readings {
			g.endedBefore[c.Container] = c.Ended
		}
	}
}

func (r row) of(container string) reading {
	found, _ := lists.Find(r.Readings, func(c reading) bool { return c.Container == container })
	return found
}

// follow reads the logs of these targets, and no others. A sidecar runs once any other container of its Pod does.
func (l *Logs) follow(targets []observer.Target) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for name, g := range l.logs {
		if !slices.ContainsFunc(targets, func(t observer.Target) bool { return t.Pod.UID == name.pod }) {
			g.end()
			delete(l.logs, name)
		}
	}
	for _, t := range targets {
		name := logName{t.Pod.UID, l.SidecarOf(t.Container)}
		if t.Pod.ContainerID == "" || l.logs[name] != nil {
			continue
		}
		ctx, end := context.WithCancel(context.Background())
		g := &log{end: end, endedBefore: map[string]int{}}
		if l.logs == nil {
			l.logs = map[logName]*log{}
		}
		l.logs[name] = g
		l.following.Go(func() {
			l.Follow(ctx, t.Pod, name.sidecar, func(text []byte) {
				arrived := time.Now()
				l.mu.Lock()
				defer l.mu.Unlock()
				g.add(text, arrived)
			})
		})
	}
}

// SetSidecars sets SidecarOf from the name of the sidecar of each container, also while logs are followed.
func (l *Logs) SetSidecars(of map[string]string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.SidecarOf = func(container string) string { return of[container] }
}

// Close ends the reading.
func (l *Logs) Close() {
	l.follow(nil)
	l.following.Wait()
}

// logOf is empty if none is read. The caller holds the lock.
func (l *Logs) logOf(t observer.Target) *log {
	if g := l.logs[logName{t.Pod.UID, l.SidecarOf(t.Container)}]; g != nil {
		return g
	}
	return &log{}
}

func (l *Logs) series(t observer.Target) observer.Series {
	l.mu.Lock()
	defer l.mu.Unlock()
	g, s := l.logOf(t), observer.Series{Target: t, Source: Source}
	var last reading
	var mapped, charged scenarios.Bytes
	for _, r := range g.rows {
		if last = r.of(t.Container); last.Sample != nil {
			sample := *last.Sample
			sample.At = g.began.Add(last.At)
			s.Samples, mapped = append(s.Samples, sample), max(mapped, last.Mapped)
			if sample.MappedFile != nil {
				charged = max(charged, *sample.MappedFile)
			}
		}
		if r.Received != nil {
			s.Network = append(s.Network, observer.NetworkSample{At: g.began.Add(r.Written), Received: *r.Received})
		}
	}
	if mapped > charged { // also its program: after a reboot, the first Pod on a node pays for that
		s.MappedBeside = &mapped
	}
	s.Ended = last.Ended - g.endedBefore[t.Container]
	switch {
	case g.damage != nil:
		s.Problems = []string{fmt.Sprintf("the sidecar's rows are not of this version of plimsoll: %v", g.damage)}
	case last.Problem != "":
		s.Problems = []string{last.Problem}
	}
	return s
}

// heard is when the newest row about t was written; zero: there is none.
func (l *Logs) heard(t observer.Target) time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	g := l.logOf(t)
	if len(g.rows) == 0 {
		return time.Time{}
	}
	return g.began.Add(g.rows[len(g.rows)-1].Written)
}

// leastRows say something about connections.
const leastRows = 3

// Peers sums up the connections of t's Pod between two times. ready is before the load: what waited then is idle. For a trial that
// was lost in its first seconds, the end of the warm-up counts too.
func (l *Logs) Peers(t observer.Target, ready, from, to time.Time) []trial.Peer {
	l.mu.Lock()
	defer l.mu.Unlock()
	g := l.logOf(t)
	var seen []connections.Moment
	for _, r := range g.rows {
		if r.Connections == nil {
			continue
		}
		m := connections.Moment{At: g.began.Add(r.Written), Connections: r.Connections}
		if m.At.Before(ready) {
			seen = seen[:0]
		}
		seen = append(seen, m)
	}
	if n := len(seen); n > leastRows && seen[n-leastRows].At.Before(from) {
		from = seen[n-leastRows].At
	}
	return connections.Peers(seen, from, to)
}
