package loadgen

import (
	"context"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
)

// http1Loop is HTTP/1.1 on an event loop: a connection carries one hit at a time.
type http1Loop struct {
	*eventLoop
	// busy connections in the order of their hits, and so of their timeouts.
	busy list[conn]
	// leaving connections in the order of their last replies.
	leaving list[conn]
	// connections to keep open to each replica; 0: as many as hits need.
	connections int
}

// longestLeave is how long a server may take to close.
const longestLeave = time.Second

func newHTTP1Loop(ctx context.Context, loop *eventLoop) *http1Loop {
	l := &http1Loop{eventLoop: loop, connections: share(loop.plan.Traffic.Connections, loop.part, loop.loops)}
	if !l.plan.Closed && !l.secure {
		l.openAll(ctx)
	}
	return l
}

// openAll opens the connections that the file asks for, before the first hit, in longestOpening at most. If one fails, a hit opens it.
func (l *http1Loop) openAll(ctx context.Context) {
	// A timer is no finer than a millisecond, so many connections come in groups.
	group := 1 + l.connections*len(l.replicas)*l.loops/int(longestOpening/openingPause)
	for i := range l.replicas {
		r := &l.replicas[i]
		for n := range l.connections {
			if n%group == group-1 && !sleep.For(ctx, openingPause) {
				return
			}
			c, _, err := l.open(r)
			if err != nil {
				break
			}
			c.phase, c.opened, c.idleSince = idle, 0, 0
			r.usable.push(&c.link, c)
		}
	}
}

func (l *http1Loop) begin(hit hitState) {
	r := &l.replicas[hit.replica]
	for c := r.usable.first(); c != nil; c = r.usable.first() {
		if connectionExpired(&l.plan.Traffic, c.hits, hit.sent-c.opened) ||
			idleTooLong(hit.sent-c.idleSince, r.idleLimit) {
			l.drop(c)
			continue
		}
		if r.open < l.connections {
			break
		}
		r.usable.remove(&c.link)
		l.carry(c, hit)
		l.connected(c)
		return
	}
	l.beginNew(hit)
}

func (l *http1Loop) beginNew(hit hitState) {
	c, connected, err := l.open(&l.replicas[hit.replica])
	if err != nil {
		l.fail(&hit, err, l.now())
		return
	}
	if l.carry(c, hit); connected {
		l.connected(c)
	}
}

func (l *http1Loop) carry(c *conn, hit hitState) {
	kind := &l.traffic.kinds[hit.kind]
	c.hit = hit
	c.reply.reset(kind.headOnly)
	c.reply.keepsHeaders = kind.readsHeaders
	c.reply.body.begin(kind.search.text, kind.keep)
	l.busy.push(&c.link, c)
}

// connected sends the hit that c carries.
func (l *http1Loop) connected(c *conn) {
	c.phase = busy
	c.hits++
	rendered := l.traffic.kinds[c.hit.kind].static
	if rendered == nil {
		c.rendered = l.traffic.kinds[c.hit.kind].append(c.rendered[:0], l.traffic.valuesOf(&c.hit))
		rendered = c.rendered
	}
	if c.secure != nil {
		c.queue(rendered)
	} else {
		c.unsent = rendered
	}
	l.write(c)
}

func (l *http1Loop) flush() {}

func (l *http1Loop) take(c *conn, b []byte, gone bool) bool {
	now := l.now()
	if c.phase != busy { // bytes that nobody asked for
		l.drop(c)
		return false
	}
	if c.hit.firstByte == notSent {
		c.hit.firstByte = now
	}
	used, done, err := c.reply.feed(b)
	if err == nil && used < len(b) {
		err = errTooLong
	}
	switch {
	case err != nil:
		l.broken(c, err)
	case done:
		l.finish(c, now, gone)
	}
	return err == nil && !done
}

func (l *http1Loop) finish(c *conn, now time.Duration, gone bool) {
	l.takeCookies(l.traffic, &c.hit, string(c.reply.cookies))
	outcome := l.judgeReply(l.traffic, &c.hit, &received{
		status: c.reply.status, found: c.reply.body.found(), location: c.reply.location, headers: c.reply.headers,
		body: c.reply.body.kept(c.reply.start),
	})
	c.replica.idleLimit = c.reply.idleLimit
	l.record(&c.hit, outcome, now)
	next, follows := l.follow(c.hit.replica, now)
	c.idleSince = now
	switch {
	case c.reply.closes && !gone && len(c.unsent) == 0:
		// The server closes first. Else the connection would block a port of the generator for a minute (TIME_WAIT).
		l.busy.remove(&c.link)
		c.replica.open--
		c.phase = leaving
		l.leaving.push(&c.link, c)
	case gone || len(c.unsent) > 0 || connectionExpired(&l.plan.Traffic, c.hits, now-c.opened):
		l.drop(c)
	case follows:
		l.busy.remove(&c.link)
		l.carry(c, next)
		l.connected(c)
		return
	default:
		l.busy.remove(&c.link)
		c.phase = idle
		c.replica.usable.push(&c.link, c)
	}
	if follows { // at once: the server copes with as many connections
		l.beginNew(next)
	}
}

func (l *http1Loop) broken(c *conn, err error) {
	if c.phase == idle || c.phase == leaving {
		l.drop(c)
		return
	}
	if err == errGone && c.reply.begun() {
		if err = c.reply.end(); err == nil {
			l.finish(c, l.now(), true)
			return
		}
	}
	hit := c.hit
	again := closedWhileIdle(err, hit.sent-c.idleSince) && !c.reply.begun() && l.traffic.kinds[hit.kind].repeatable
	if l.drop(c); again {
		l.beginNew(hit) // on a new connection, so at most once
	} else {
		l.fail(&hit, err, l.now())
	}
}

func (l *http1Loop) oldest() *hitState {
	if c := l.busy.first(); c != nil {
		return &c.hit
	}
	return nil
}

// giveUp closes the connection, since the reply may still come.
func (l *http1Loop) giveUp(err error, now time.Duration) {
	c := l.busy.first()
	if c.reply.state > inHeader {
		err = whileSending(err, c.reply.status, c.reply.length)
	}
	l.fail(&c.hit, err, now)
	l.drop(c)
}

// tick also closes idle connections while a hit waits on a new one: a server that gives a worker to each connection
// would not answer it before.
func (l *http1Loop) tick(now time.Duration) {
	for c := l.leaving.first(); c != nil && now-c.idleSince >= longestLeave; c = l.leaving.first() {
		l.drop(c)
	}
	for k := l.busy.head; k != nil && now-k.item.hit.sent >= longestLeave; k = k.next {
		for c := k.item; c.hits <= 1 && !c.reply.begun() && c.replica.usable.first() != nil; {
			l.drop(c.replica.usable.first())
		}
	}
}

// drop closes c. The caller ends its hit.
func (l *http1Loop) drop(c *conn) {
	switch c.phase {
	case leaving:
		l.leaving.remove(&c.link)
	case idle:
		c.replica.usable.remove(&c.link)
		c.replica.open--
	default:
		l.busy.remove(&c.link)
		c.replica.open--
	}
	l.release(c)
}
