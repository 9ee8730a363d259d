package loadgen

import (
	"context"
	"runtime"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
	"golang.org/x/time/rate"

	"github.com/plimsoll/plimsoll/scenarios"
)

// eventLoop sends hits over its own sockets, on one goroutine. It shares nothing with other loops, and a hit allocates nothing.
type eventLoop struct {
	dispatcher
	protocol protocol
	poll     *poll
	replicas []replica
	// conns by slot; free lists the unused slots.
	conns []*conn
	free  []int32
	// part is its number among the loops of the run.
	part int
	// paused is how long a closed loop had nothing to read or send.
	paused    time.Duration
	cancelled atomic.Bool
	buffer    []byte
	// handshakes is nil in the clear. plain is what came over TLS.
	handshakes *handshakes
	plain      []byte
	// toBegin is how many hits a closed loop lacks: at first, and after failures. The next may begin at beginAt.
	toBegin int
	opening *rate.Limiter
	beginAt time.Duration
	// gathers is true if the loop naps before it reads again, so that replies can gather.
	gathers bool
}

// protocol puts the hits of an event loop on connections, and reads their replies.
type protocol interface {
	// begin sends hit, at the latest in flush.
	begin(hit hitState)
	flush()
	connected(c *conn)
	// take gets what has arrived, and returns false if there is nothing more to read. gone: the server has closed c.
	take(c *conn, b []byte, gone bool) bool
	// broken closes c and ends its hits. err is errGone if the server has closed it.
	broken(c *conn, err error)
	// oldest is the hit in flight that began first, or nil. giveUp ends it.
	oldest() *hitState
	giveUp(err error, now time.Duration)
	// tick comes once a second.
	tick(now time.Duration)
}

type replica struct {
	*endpoint
	// index in Plan.Addresses.
	index int
	// usable connections may get a hit. The one that was not used for longest comes first.
	usable list[conn]
	// open counts its connections, without those that are on their way out.
	open int
	// idleLimit is how long a connection of HTTP/1.1 may be idle, as the latest reply said; 0: there is no limit.
	idleLimit time.Duration
	// sockets are the addresses in resolved for the kernel.
	resolved   *resolved
	sockets    []unix.Sockaddr
	nextSocket int
}

func (l *eventLoop) run() error {
	defer func() { l.recorder.finish(l.now()) }()
	nextTick, lastWait := time.Duration(0), never
	for {
		l.offer()
		now := l.now()
		l.expire(now)
		if now >= nextTick {
			l.recorder.tick(now)
			l.protocol.tick(now)
			nextTick = now.Truncate(time.Second) + time.Second
		}
		if l.finished(now) {
			return nil
		}
		if l.gathers {
			l.gathers = false
			nap(gatherFor)
		}
		events, err := l.poll.wait(now, l.wakeAt(now), lastWait)
		if err != nil {
			return err
		}
		if l.plan.Closed { // it has no next instant that would tell how long it sleeps
			lastWait = l.now() - now
			l.paused += lastWait
		}
		for i := range events {
			if i > 0 { // a due hit does not wait for the other events
				l.offer()
			}
			l.handle(&events[i])
		}
	}
}

// mostInARow is how many due hits begin before the loop writes and reads. A loop that has fallen behind always has another due.
const mostInARow = 32

func (l *eventLoop) offer() {
	for range mostInARow {
		hit, ok := l.due()
		if !ok {
			break
		}
		l.protocol.begin(hit)
	}
	if l.toBegin > 0 {
		l.offerClosed()
	}
	l.protocol.flush()
}

// offerClosed begins the hits that are missing, those of one connection at a time.
func (l *eventLoop) offerClosed() {
	for now := l.now(); l.toBegin > 0 && now >= l.beginAt; now = l.now() {
		if !l.opening.AllowN(l.began.Add(now), 1) {
			l.beginAt = now + time.Second/openingRate
			return
		}
		replica := l.turn()
		for range min(l.toBegin, l.plan.Streams) {
			l.toBegin--
			if hit, ok := l.follow(replica, now); ok {
				l.protocol.begin(hit)
			}
		}
	}
}

// fail ends a hit that got no valid reply.
func (l *eventLoop) fail(hit *hitState, err error, now time.Duration) {
	l.recordError(hit, err, now)
	if l.plan.Closed {
		l.toBegin++
	}
}

func (l *eventLoop) expire(now time.Duration) {
	for hit := l.protocol.oldest(); hit != nil; hit = l.protocol.oldest() {
		switch {
		case now-hit.sent >= l.timeout:
			l.protocol.giveUp(l.timedOut, now)
		case now >= l.deadline:
			l.protocol.giveUp(errGraceOver, now)
		default:
			l.protocol.flush()
			return
		}
	}
	l.protocol.flush()
}

// wakeAt is when the loop must run without an event.
func (l *eventLoop) wakeAt(now time.Duration) time.Duration {
	at := l.nextInstant(now)
	if l.toBegin > 0 {
		at = min(at, l.beginAt)
	}
	if hit := l.protocol.oldest(); hit != nil && l.timeout != never {
		at = min(at, hit.sent+l.timeout)
	}
	return at
}

func (l *eventLoop) stop() {
	l.cancelled.Store(true)
	l.poll.wake()
}

func (l *eventLoop) over() ending { return ending{l.end, l.interrupted, l.end - l.paused} }

// usesLoops: redirects need a library.
func usesLoops(plan Plan) bool {
	return (plan.Traffic.Protocol == scenarios.HTTP1 || multiplexed(plan.Traffic)) && !plan.Traffic.FollowRedirects
}

func newEngines(ctx context.Context, run *runState, t *traffic, recorders []*recorder) ([]engine, error) {
	if !usesLoops(run.plan) {
		return newLibraryEngines(ctx, run, t, recorders[0])
	}
	methods, err := newGRPCMethods(ctx, run, t)
	if err != nil {
		return nil, err
	}
	var loops []engine
	for i, r := range recorders {
		l, err := newEventLoop(run, t.clone(), r, i)
		if err != nil {
			for _, made := range loops {
				made.close()
			}
			return nil, err
		}
		if multiplexed(run.plan.Traffic) {
			l.protocol = newHTTP2Loop(l, methods)
		} else {
			l.protocol = newHTTP1Loop(ctx, l)
		}
		loops = append(loops, l)
	}
	return loops, nil
}

// newEventLoop leaves protocol to the caller.
func newEventLoop(run *runState, t *traffic, r *recorder, part int) (*eventLoop, error) {
	p, err := newPoll(run.loops < runtime.GOMAXPROCS(0))
	if err != nil {
		return nil, err
	}
	l := &eventLoop{dispatcher: newDispatcher(run, t, r, part), poll: p, part: part, buffer: make([]byte, 64<<10)}
	for i, e := range run.endpoints {
		l.replicas = append(l.replicas, replica{endpoint: e, index: i})
	}
	if run.secure {
		l.plain = make([]byte, 0, len(l.buffer))
		if l.handshakes, err = newHandshakes(run, p); err != nil {
			p.close()
			return nil, err
		}
	}
	if run.plan.Closed {
		l.toBegin = share(run.plan.Connections, part, run.loops) * run.plan.Streams
		l.opening = rate.NewLimiter(rate.Limit(openingRate/run.loops), openingBurst)
	}
	return l, nil
}
