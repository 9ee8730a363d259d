package local

import (
	"slices"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload"
)

// A replica that ended crashLoop times without being Ready will never be.
const crashLoop = 3

// state is what is known of one replica. It is safe for several goroutines.
type state struct {
	replica int

	mu         sync.Mutex
	containers map[*container]*containerState
	// started is when the replica was started, readyAt when it was first Ready; may be zero.
	started, readyAt time.Time
	// ready: its probe passed after the last end of a container.
	ready bool
	// unready counts those ends. A probe sent before one proves nothing.
	unready int
	// refusal is why the last probe before it was Ready failed.
	refusal string
	exits   []workload.Exit
	// changed is closed, and replaced, at every change.
	changed chan struct{}
}

type containerState struct {
	starts   int
	running  bool
	liveness bool   // being killed for its liveness probe
	oomKills *int64 // when it was started
}

func newState(replica int, containers []*container) *state {
	s := &state{replica: replica, started: time.Now(), containers: map[*container]*containerState{}, changed: make(chan struct{})}
	for _, c := range containers {
		s.containers[c] = &containerState{}
	}
	return s
}

// notify wakes whoever waits for a change. The caller holds mu.
func (s *state) notify() {
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s *state) starting(c *container) {
	kills := c.group.oomKills()
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.containers[c]
	l.running, l.liveness, l.oomKills = true, false, kills
	l.starts++
	s.notify()
}

// ended notes an end of c that nobody asked for.
func (s *state) ended(c *container, code int, lines []string) {
	kills := c.group.oomKills()
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.containers[c]
	s.exits = append(s.exits, workload.Exit{Container: c.spec.Name, Replica: s.replica, At: time.Now(),
		Reason: reasonFor(code, l.oomKills, kills, l.liveness), Code: code, BeforeReady: !s.ready, Output: lines})
	l.running, s.ready = false, false
	s.unready++
	s.notify()
}

// failsLiveness notes that every container is about to be killed.
func (s *state) failsLiveness() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.containers {
		l.liveness = true
	}
}

// probing returns what to pass to passed if the next probe passes.
func (s *state) probing() (unready int, ready bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.unready, s.ready
}

// passed makes the replica Ready, unless a container has ended since the probe was sent or is not running.
func (s *state) passed(unready int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.containers {
		if !l.running {
			return
		}
	}
	if s.ready || unready != s.unready {
		return
	}
	s.ready, s.refusal = true, ""
	if s.readyAt.IsZero() {
		s.readyAt = time.Now()
	}
	s.notify()
}

func (s *state) refused(why error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refusal = why.Error()
}

// progress is a replica on its way to Ready. startup is how long that took, once it was.
type progress struct {
	ready, crashLoop bool
	begun            time.Time
	startup          time.Duration
}

// now also returns a channel that is closed at the next change.
func (s *state) now() (progress, <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	early := lists.Count(s.exits, func(e workload.Exit) bool { return e.BeforeReady })
	st := progress{ready: s.ready, crashLoop: early >= crashLoop, begun: s.started}
	if !s.readyAt.IsZero() {
		st.startup = s.readyAt.Sub(s.started)
	}
	return st, s.changed
}

// container returns how often c was restarted, and why its replica's last probe failed.
func (s *state) container(c *container) (restarts int, refusal string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.containers[c]
	return max(0, l.starts-1), s.refusal
}

// exitsSoFar is in order of time. forget drops them and counts restarts from now.
func (s *state) exitsSoFar() []workload.Exit {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.exits)
}

func (s *state) forget() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.exits = nil
	for _, l := range s.containers {
		l.starts = min(l.starts, 1)
	}
}
