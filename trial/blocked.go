package trial

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/units"
)

// Peer is somebody to whom the replicas opened TCP connections.
type Peer struct {
	// Address is host:port.
	Address string `json:"address"`
	// Connections is the most at one time. On average, Waiting of them had sent something and got no reply yet.
	Connections int     `json:"connections"`
	Waiting     float64 `json:"mean_awaiting_reply"`
	// Idle connections seemed to wait even without load, so they say nothing.
	Idle int `json:"idle_connections,omitempty"`
}

// Cause is what holds a service up if no limit does.
type Cause string

const (
	Thread     Cause = "thread"     // one does all the work
	Dependency Cause = "dependency" // it waits for a Peer
	Inside     Cause = "lock"       // it waits for nobody: a lock, a pool, its disk
	Unseen     Cause = ""
)

// Blocked finds out what held up a service that failed without a limit to blame, and says it in a clause.
func (t Trial) Blocked() (Cause, string) {
	const unseen = "a lock, a pool, a dependency?"
	o := t.Observation
	for _, c := range o.Containers {
		if c.CPU != nil && *c.CPU > 0.93 && *c.CPU < 1.05 && (c.CPULimit == 0 || c.CPULimit >= 1500) {
			return Thread, c.Container + " uses one core and may use more, as if one thread did all the work"
		}
	}
	if o.Peers == nil || !slices.Contains([]Mode{HighLatency, Saturation, DroppedHits}, t.Verdict.Mode) {
		return Unseen, unseen
	}
	hits, waiting, connections, unclear := o.inFlight(), 0.0, 0.0, false
	for _, p := range o.Peers {
		all := float64(p.Connections)
		count := units.Count(p.Connections, "connection")
		switch {
		case hits > 0 && p.Waiting >= hits/2:
			return Dependency, fmt.Sprintf("it waits for %s: on average, %s of %s had no reply yet", p.Address, units.Number(p.Waiting), count)
		case all > 0 && p.Waiting >= 0.8*all:
			return Dependency, fmt.Sprintf("%s to %s, busy %s of the time: it is slow, or the pool is too small", count, p.Address, units.Percent(p.Waiting/all))
		}
		waiting, connections, unclear = waiting+p.Waiting, connections+all, unclear || p.Idle > 0
	}
	if unclear || waiting > connections/5 || waiting > hits/10 {
		return Unseen, unseen
	}
	return Inside, "a lock, a pool or a disk: it hardly waits for other services"
}

// inFlight is the mean number of hits in the window; 0: not known.
func (o Observation) inFlight() float64 {
	sum, n := int64(0), 0
	for _, s := range o.Seconds {
		if s.At > o.Warmup {
			sum += s.InFlight
			n++
		}
	}
	return float64(sum) / float64(max(n, 1))
}
