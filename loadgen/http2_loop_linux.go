package loadgen

import (
	"bytes"
	"math"
	"slices"
	"time"
)

// http2Loop is HTTP/2 and unary gRPC on an event loop. It spreads hits over connections as connPool does for the library.
type http2Loop struct {
	*eventLoop
	// requests by kind.
	requests []http2Request
	pools    []streamPool // by replica
	// streams in flight, in the order of their hits, and so of their timeouts.
	streams list[stream]
	unused  []*stream
	// changed connections have something to send, or may have to be closed.
	changed []*sharedConn
}

type streamPool struct {
	// opening counts the connections that are not ready yet.
	opening int
	// limit on streams, as the server said last. A new connection keeps to it until it hears its own.
	limit int
	// batch is the connection that got the latest hit.
	batch *sharedConn
}

// sharedConn is a connection of an http2Loop.
type sharedConn struct {
	*http2Conn
	socket *conn // nil once it is closed
	// waiting streams begin with the next write.
	waiting []*stream
	// A retired connection gets no more hits, and is not among the usable ones of its replica.
	retired, changed bool
}

// longestBatch is how many hits that are due together share a connection and a write. More would load one worker of the
// server while the others have nothing to do.
const longestBatch = 16

// A closed loop with manyStreams in flight lets replies gather for a moment, if a reply takes a hundred times as long.
// Otherwise the loop would wake up, read and write for every second reply, which costs more than all its other work.
const (
	manyStreams = 256
	gatherFor   = 100 * time.Microsecond
)

func newHTTP2Loop(loop *eventLoop, methods []grpcMethod) *http2Loop {
	l := &http2Loop{eventLoop: loop, pools: slices.Repeat([]streamPool{{limit: assumedStreams}}, len(loop.replicas))}
	for i := range l.traffic.kinds {
		var method *grpcMethod
		if methods != nil {
			method = &methods[i]
		}
		l.requests = append(l.requests, newHTTP2Request(&l.traffic.kinds[i], l.scheme(), method))
	}
	return l
}

func (l *http2Loop) begin(hit hitState) {
	c := l.pools[hit.replica].batch
	if c != nil && (len(c.waiting) == 0 || len(c.waiting) >= longestBatch || c.socket.phase == connecting) {
		c = nil
	}
	l.beginOn(c, hit)
}

// beginOn prefers c, which may be nil.
func (l *http2Loop) beginOn(c *sharedConn, hit hitState) {
	if len(l.unused) == 0 {
		l.unused = append(l.unused, &stream{})
	}
	s := l.unused[len(l.unused)-1]
	l.unused = l.unused[:len(l.unused)-1]
	s.hit, s.request, s.repeated = hit, &l.requests[hit.kind], false
	s.values = l.traffic.valuesOf(&s.hit)
	l.streams.push(&s.link, s)
	if err := s.renderBody(); err != nil {
		l.failStream(s, err, hit.sent)
		return
	}
	if c == nil || !l.hasRoom(c, hit.sent) {
		c = l.choose(&l.replicas[hit.replica], hit.sent, false)
	}
	l.place(s, c, true)
}

func (l *http2Loop) hasRoom(c *sharedConn, now time.Duration) bool {
	if !c.retired && (c.closing || connectionExpired(&l.plan.Traffic, c.socket.hits, now-c.socket.opened)) {
		l.retire(c)
	}
	most := math.MaxInt
	if l.plan.Closed {
		most = l.plan.Streams
	}
	return !c.retired && len(c.waiting) < min(c.room(), most-len(c.streams))
}

// choose returns nil if a connection has to be opened. They are opened one at a time, unless all are full. If fresh is
// true, it takes one that the server has not seen yet.
func (l *http2Loop) choose(r *replica, now time.Duration, fresh bool) (opening *sharedConn) {
	for k := r.usable.head; k != nil; {
		c := k.item
		k = k.next
		switch {
		case !l.hasRoom(c.shared, now):
		case c.phase == connecting:
			opening = c.shared
		case fresh:
		case !l.plan.Closed && l.pools[r.index].opening == 0 && l.opensMore(r.index, r.open*l.loops+l.part, now-c.idleSince):
			return nil
		default:
			return c.shared
		}
	}
	return opening
}

// place gives s to c, or to a new connection if c is nil. first is false if s has waited on another one.
func (l *http2Loop) place(s *stream, c *sharedConn, first bool) {
	r, pool := &l.replicas[s.hit.replica], &l.pools[s.hit.replica]
	if c == nil {
		socket, _, err := l.open(r) // epoll reports also one that is ready at once
		if err != nil {
			l.failStream(s, err, l.now())
			return
		}
		c = &sharedConn{socket: socket}
		c.http2Conn = newHTTP2Conn(len(l.requests), pool.limit, func(s *stream, err error, now time.Duration) { l.ended(c, s, err, now) })
		// The decoder reads a head before it knows the stream, and uses it again for others.
		readsHeaders := func(r http2Request) bool { return r.readsHeaders }
		c.decoder.head.keepsHeaders = slices.ContainsFunc(l.requests, readsHeaders)
		socket.shared = c
		r.usable.push(&socket.link, socket)
		pool.opening++
	}
	s.conn, s.prompt, pool.batch = c, first && c.socket.phase != connecting, c
	c.waiting = append(c.waiting, s)
	c.socket.hits++
	c.socket.idleSince = max(c.socket.idleSince, s.hit.sent)
	r.usable.remove(&c.socket.link)
	r.usable.push(&c.socket.link, c.socket)
	l.change(c)
}

func (l *http2Loop) change(c *sharedConn) {
	if !c.changed {
		c.changed, l.changed = true, append(l.changed, c)
	}
}

func (l *http2Loop) connected(socket *conn) {
	socket.phase = busy
	l.pools[socket.replica.index].opening--
	l.send(socket.shared) // before anything is read: a server that refuses every connection costs each hit its repeat
}

func (l *http2Loop) flush() {
	for i := 0; i < len(l.changed); i++ { // a failed write moves hits to other connections
		c := l.changed[i]
		c.changed = false
		if c.socket == nil || c.socket.phase == connecting {
			continue
		}
		if c.closing {
			l.retire(c)
			l.moveWaiting(c)
		}
		l.send(c)
		if c.socket != nil && len(c.streams) == 0 && (c.retired || c.room() <= 0) {
			l.drop(c)
		}
	}
	l.changed = l.changed[:0]
}

// send writes the waiting hits and whatever else c has to say, at once.
func (l *http2Loop) send(c *sharedConn) {
	if len(c.waiting) > 0 {
		for _, s := range c.waiting {
			c.start(s)
		}
		now := l.now()
		for _, s := range c.waiting {
			if s.prompt { // the wait for its batch is the generator's, not the server's
				s.hit.sent = now
			}
		}
		c.waiting = c.waiting[:0]
	}
	if len(c.out) > 0 {
		c.socket.queue(c.out)
		c.out = c.out[:0]
		l.write(c.socket)
	}
}

func (l *http2Loop) take(socket *conn, b []byte, _ bool) bool {
	c := socket.shared
	err := c.feed(b, l.now())
	l.pools[socket.replica.index].limit = max(c.limit, 1)
	if l.change(c); err != nil {
		l.broken(socket, err)
	}
	return err == nil
}

// ended takes a stream that c is done with.
func (l *http2Loop) ended(c *sharedConn, s *stream, err error, now time.Duration) {
	l.pools[s.hit.replica].limit = max(c.limit, 1) // before a repeat or the next hit opens a connection
	// RFC 9113 8.7. A server that takes one hit on each connection needs as many repeats as there were hits.
	if err != nil && (!s.repeated || c.goAway != nil && c.goAway.last > 0) && unprocessed(err) {
		s.repeated, s.hit.firstByte = true, notSent
		// Connections that are used in turn reach a server's limit of hits together.
		l.place(s, l.choose(&l.replicas[s.hit.replica], now, c.closing), false)
		return
	}
	var outcome outcomeIndex
	if err == nil {
		outcome, err = l.judge(s)
	}
	if err != nil {
		l.failStream(s, err, now)
		return
	}
	l.record(&s.hit, outcome, now)
	took := now - s.hit.sent
	l.forget(s)
	if hit, ok := l.follow(s.hit.replica, now); ok {
		l.gathers = l.plan.Streams > 1 && l.inFlight >= manyStreams && took >= 100*gatherFor
		l.beginOn(c, hit)
	}
}

func (l *http2Loop) judge(s *stream) (outcomeIndex, error) {
	r := s.request
	if r.method == nil {
		l.takeCookies(l.traffic, &s.hit, s.head.cookies)
		return l.judgeReply(l.traffic, &s.hit, &received{
			status: s.head.status, found: s.search.found(), location: []byte(s.head.location), headers: s.head.headers,
			body: s.search.kept(s.start),
		}), nil
	}
	method := *r.method
	if len(r.passed) > 0 && bytes.Equal(s.start, r.passed) { // to decode it again would cost more than the rest of the hit
		method.contains = nil
	}
	outcome, err := l.judgeCall(l.traffic, &s.hit, &method, grpcReply{s.head.status, s.head.grpcStatus, s.head.grpcMessage, s.start, s.received})
	if err == nil && outcome == outcomeOK && s.hit.status == 0 && len(method.contains) > 0 {
		r.passed = append(r.passed[:0], s.start...)
	}
	return outcome, err
}

// failStream is for a stream without a valid reply, which no connection holds.
func (l *http2Loop) failStream(s *stream, err error, now time.Duration) {
	l.fail(&s.hit, err, now)
	l.forget(s)
}

func (l *http2Loop) forget(s *stream) {
	l.streams.remove(&s.link)
	s.conn, l.unused = nil, append(l.unused, s)
}

func (l *http2Loop) broken(socket *conn, err error) {
	c, now := socket.shared, l.now()
	failed := c.streams
	if c.nextID == 1 { // it was never ready
		failed, c.waiting = c.waiting, nil
	}
	for _, s := range failed {
		l.failStream(s, c.cause(err), now)
	}
	c.streams = nil
	l.drop(c)
}

func (l *http2Loop) oldest() *hitState {
	if s := l.streams.first(); s != nil {
		return &s.hit
	}
	return nil
}

func (l *http2Loop) giveUp(err error, now time.Duration) {
	s := l.streams.first()
	c := s.conn
	cause := err
	if i := slices.Index(c.waiting, s); i >= 0 {
		c.waiting = slices.Delete(c.waiting, i, i+1)
	} else {
		c.cancel(s)
		if s.head.status != 0 && s.request.method == nil {
			cause = whileSending(err, s.head.status, s.head.length)
		}
	}
	l.failStream(s, cause, now)
	l.change(c)
	switch {
	case c.socket.phase == connecting: // the kernel tries again ever more rarely, so the other hits get a new one
		if len(c.waiting) == 0 || err == l.timedOut && now-c.socket.opened >= l.timeout/2 {
			l.drop(c)
		}
	case len(c.socket.unsent) > 0: // the server does not read, and more hits would fill the memory
		l.retire(c)
	}
}

func (l *http2Loop) tick(time.Duration) {}

func (l *http2Loop) retire(c *sharedConn) {
	if !c.retired {
		c.retired = true
		c.socket.replica.usable.remove(&c.socket.link)
		c.socket.replica.open--
		l.change(c)
	}
}

// drop closes c, which must have begun no hit that is still in flight.
func (l *http2Loop) drop(c *sharedConn) {
	l.retire(c)
	if c.socket.phase == connecting {
		l.pools[c.socket.replica.index].opening--
	}
	l.release(c.socket)
	c.socket = nil
	l.moveWaiting(c)
}

// moveWaiting is for a retired connection.
func (l *http2Loop) moveWaiting(c *sharedConn) {
	for _, s := range c.waiting {
		l.place(s, l.choose(&l.replicas[s.hit.replica], l.now(), false), s.prompt)
	}
	c.waiting = nil
}
