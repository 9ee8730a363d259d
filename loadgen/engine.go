package loadgen

import (
	"net/url"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// engine sends its part of the hits of a run.
type engine interface {
	// run returns when each of its hits has an outcome. The error is for a broken instrument.
	run() error
	// stop makes run send nothing more. Any goroutine may call it at any time.
	stop()
	over() ending
	// close comes after run and stop.
	close()
}

// ending of an engine.
type ending struct {
	// at is when the schedule ended, or when stop cut it or the hits in flight short.
	at          time.Duration
	interrupted bool
	// busy is how long it had replies to read or hits to send; 0: not known.
	busy time.Duration
}

// runState is what engines share. They change nothing but failures, cookies and cookieRoom, which are made for that.
type runState struct {
	plan Plan
	// began is the instant that all times of the run count from.
	began time.Time
	// never: hits have no timeout.
	timeout  time.Duration
	timedOut error
	// endpoints in the order of Plan.Addresses.
	endpoints []*endpoint
	secure    bool
	// loops is how many engines share the schedule.
	loops      int
	failures   failures
	login      *login // nil: none
	cookies    *cookieWatch
	cookieRoom *cookieRoom
}

// never is later than every instant of a run.
const never = time.Duration(1<<63 - 1)

func (run *runState) scheme() string {
	if run.secure {
		return "https"
	}
	return "http"
}

func (run *runState) now() time.Duration { return time.Since(run.began) }

// judgeReply notes an unexpected reply. It keeps nothing of r.
func (run *runState) judgeReply(t *traffic, hit *hitState, r *received) outcomeIndex {
	hit.status = r.status
	counts := hit.planned >= run.plan.Scenario.Warmup
	if hit.newCookie != "" && counts {
		run.cookies.count(hit.newCookie)
	}
	kind := &t.kinds[hit.kind]
	var v values
	if kind.inspects() {
		v = t.templateValues(kind, hit.number, hit.row, hit.visit)
	}
	judged := kind.judge(r, v)
	if judged.outcome != outcomeOK {
		run.failures.noteReply(hit, r, judged, counts)
	}
	if r.redirectedTo != nil && counts {
		run.failures.noteRedirect(hit, r.redirectedTo)
	}
	return judged.outcome
}

type hitState struct {
	number           int64 // from 0, over all engines
	kind, row, stage int
	replica          int // indexes Plan.Addresses
	status           int // of the reply
	// Times since the run began. sent is when the kernel got the first byte, or the order to connect: what comes after
	// is the server's time.
	planned, sent, firstByte time.Duration
	// visit is nil unless the hit belongs to a user, or is a step. cookie is the Cookie header that was sent for it.
	visit  *visit
	cookie string
	// newCookie is the name of the first new one in the reply; empty: none.
	newCookie string
	// redirectedTo is the address of the latest redirect that was followed; nil: there was none.
	redirectedTo *url.URL
	// reusesRow is true if an earlier hit had the same data row.
	reusesRow bool
}

// place is the number of an engine and how many there are, over all generators of the load.
func (run *runState) place(engine int) (number, of int) {
	generators := max(run.plan.Of, 1)
	return run.plan.Part + engine*generators, run.loops * generators
}

// share is part i of n nearly equal parts of whole.
func share(whole, i, n int) int { return (whole + n - 1 - i) / n }

// leastUse is how long a connection may be idle before fewer are enough. Servers close idle ones, some after 2 s, and
// a hit that is on its way then fails.
const leastUse = time.Second

// opensMore reports whether a hit opens another connection, though the one that is its turn has been idle for so long.
func (run *runState) opensMore(replica, open int, idle time.Duration) bool {
	wanted := run.plan.Traffic.Connections
	if run.plan.Closed {
		wanted = share(run.plan.Connections, replica, len(run.endpoints))
	}
	if wanted == 0 { // some HTTP/1.1 servers give a worker to each connection, idle or not: only hits at the same time need more
		return multiplexed(run.plan.Traffic) && open < scenarios.DefaultConnections && idle < leastUse
	}
	return open < wanted
}

// multiplexed is true if a connection carries several hits at a time.
func multiplexed(t scenarios.Traffic) bool {
	return t.Protocol == scenarios.HTTP2 || t.Protocol == scenarios.GRPCP
}

func connectionExpired(t *scenarios.Traffic, hits int, age time.Duration) bool {
	return t.HitsPerConnection > 0 && hits >= t.HitsPerConnection ||
		t.ConnectionLifetime > 0 && age >= t.ConnectionLifetime
}

// minIdleForRetry excuses a server's idle timeout, but not a server that drops connections under load.
const minIdleForRetry = time.Second

// closedWhileIdle reports whether the server closed the connection while the hit was on its way. The hit is repeated
// once if that can do no harm (RFC 9112 9.3.1).
func closedWhileIdle(err error, idle time.Duration) bool {
	return idle >= minIdleForRetry && outcomeOf(err) == outcomeReset
}

func (h *hitState) ended(outcome outcomeIndex, done time.Duration) hitRecord {
	return hitRecord{
		kind: h.kind, replica: h.replica, stage: h.stage, outcome: outcome, status: h.status,
		planned: h.planned, sent: h.sent, firstByte: h.firstByte, done: done,
	}
}

// A closed loop opens so many connections a second, and at once, to spare the server's accept queue. An open loop has
// no such cap.
const (
	openingRate  = 5000
	openingBurst = 64
)

type stageClock struct {
	stages []scenarios.Stage
	stage  int
	end    time.Duration
}

func newStageClock(stages []scenarios.Stage) stageClock {
	return stageClock{stages: stages, end: stages[0].For}
}

// at returns the last stage after the end. Instants must ascend.
func (s *stageClock) at(now time.Duration) int {
	for now >= s.end && s.stage < len(s.stages)-1 {
		s.stage++
		s.end += s.stages[s.stage].For
	}
	return s.stage
}
