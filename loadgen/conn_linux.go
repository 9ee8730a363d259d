package loadgen

import (
	"net/netip"
	"time"

	"golang.org/x/sys/unix"
)

// conn is a slot for connections of an event loop, with the hit in flight.
type conn struct {
	fd int
	// slot indexes eventLoop.conns. Each connection in a slot has another generation, so that late events of earlier
	// ones are recognised.
	slot, generation int32
	phase            phase
	replica          *replica
	prev, next       *conn

	opened, idleSince time.Duration
	// hits sent on it, the one in flight included.
	hits int

	hit      hitState
	reply    replyReader
	unsent   []byte
	rendered []byte
	secure   *secureConn // nil: in the clear, or not ready
}

type phase uint8

const (
	closed phase = iota
	connecting
	busy
	idle
	leaving // the server has announced that it closes it
)

// dial starts a connection. Unless it is done, epoll reports when it is.
func dial(address unix.Sockaddr) (fd int, done bool, err error) {
	family := unix.AF_INET
	if _, six := address.(*unix.SockaddrInet6); six {
		family = unix.AF_INET6
	}
	fd, err = unix.Socket(family, unix.SOCK_STREAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return -1, false, err
	}
	// Without it a hit in two pieces waits for an acknowledgement.
	_ = unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_NODELAY, 1)
	switch err := unix.Connect(fd, address); err {
	case nil:
		return fd, true, nil
	case unix.EINPROGRESS:
		return fd, false, nil
	default:
		_ = unix.Close(fd)
		return -1, false, err
	}
}

func connectError(fd int) error {
	code, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_ERROR)
	if err != nil {
		return err
	}
	if code != 0 {
		return unix.Errno(code)
	}
	return nil
}

func socketAddress(address netip.AddrPort) unix.Sockaddr {
	ip := address.Addr().Unmap()
	if ip.Is4() {
		return &unix.SockaddrInet4{Port: int(address.Port()), Addr: ip.As4()}
	}
	return &unix.SockaddrInet6{Port: int(address.Port()), Addr: ip.As16()}
}

type connList struct {
	first, last *conn
	length      int
}

func (l *connList) push(c *conn) {
	c.prev, c.next = l.last, nil
	if l.last != nil {
		l.last.next = c
	} else {
		l.first = c
	}
	l.last = c
	l.length++
}

func (l *connList) remove(c *conn) {
	if c.prev != nil {
		c.prev.next = c.next
	} else {
		l.first = c.next
	}
	if c.next != nil {
		c.next.prev = c.prev
	} else {
		l.last = c.prev
	}
	c.prev, c.next = nil, nil
	l.length--
}

func (l *eventLoop) open(r *replica) (c *conn, connected bool, err error) {
	if l.handshakes != nil {
		c = l.slot(r, -1)
		l.handshakes.begin(c, r)
		return c, false, nil
	}
	if now := r.addresses.Load(); now != r.resolved {
		r.resolved, r.sockets = now, nil
		for _, a := range now.addresses {
			r.sockets = append(r.sockets, socketAddress(a))
		}
	}
	if len(r.sockets) == 0 {
		return nil, false, r.resolved.err
	}
	address := r.sockets[r.nextSocket%len(r.sockets)]
	r.nextSocket++
	fd, connected, err := dial(address)
	if err != nil {
		return nil, false, err
	}
	c = l.slot(r, fd)
	if err := l.poll.add(fd, c.slot, c.generation); err != nil {
		l.drop(c)
		return nil, false, err
	}
	return c, connected, nil
}

func (l *eventLoop) slot(r *replica, fd int) *conn {
	if len(l.free) == 0 {
		l.free = append(l.free, int32(len(l.conns)))
		l.conns = append(l.conns, &conn{slot: int32(len(l.conns))})
	}
	c := l.conns[l.free[len(l.free)-1]]
	l.free = l.free[:len(l.free)-1]
	c.fd, c.replica, c.opened, c.hits = fd, r, l.now(), 0
	c.idleSince = c.opened
	c.reply.reset(false) // of the last connection here; freeWorkers looks at it during the handshake
	r.open++
	return c
}

// drop closes c, which must have no hit in flight.
func (l *eventLoop) drop(c *conn) {
	switch c.phase {
	case idle:
		c.replica.idle.remove(c)
		l.forget(c)
	case leaving:
		l.leaving.remove(c)
	default:
		l.forget(c)
	}
	if c.fd >= 0 { // else its handshake goes on
		_ = unix.Close(c.fd)
	}
	c.fd, c.phase, c.secure = -1, closed, nil
	c.generation++
	l.free = append(l.free, c.slot)
}

func (l *eventLoop) forget(c *conn) {
	c.replica.open--
	if l.closed != nil && c.phase != closed {
		l.closed.toOpen++
	}
}

// leave lets the server close first. Else the connection would block a port of the generator for a minute (TIME_WAIT).
func (l *eventLoop) leave(c *conn, now time.Duration) {
	l.forget(c)
	c.phase, c.idleSince = leaving, now
	l.leaving.push(c)
}

// longestLeave is how long a server may take to close.
const longestLeave = time.Second

func (l *eventLoop) close() {
	for _, c := range l.conns {
		if c.fd >= 0 {
			_ = unix.Close(c.fd)
		}
	}
	if l.handshakes != nil {
		l.handshakes.close()
	}
	l.poll.close()
}

const goneEvents = unix.EPOLLRDHUP | unix.EPOLLHUP | unix.EPOLLERR

func (l *eventLoop) handle(e *unix.EpollEvent) {
	switch e.Fd {
	case timerSlot:
		l.poll.armed = never
		return
	case wakeupSlot:
		if l.cancelled.Load() {
			l.interrupt()
		}
		if l.handshakes != nil {
			l.secure()
		}
		return
	}
	c := l.conns[e.Fd]
	if c.phase == closed || c.generation != e.Pad {
		return
	}
	if c.phase == connecting {
		if err := connectError(c.fd); err != nil {
			l.broken(c, err)
			return
		}
		if e.Events&unix.EPOLLOUT == 0 {
			return
		}
		l.send(c)
	} else if e.Events&unix.EPOLLOUT != 0 && len(c.unsent) > 0 {
		l.write(c)
	}
	if e.Events&(unix.EPOLLIN|goneEvents) != 0 && c.phase != closed && c.generation == e.Pad {
		l.read(c, e.Events&goneEvents != 0)
	}
	if l.more && l.closed == nil && l.now() >= l.next.planned { // a due hit does not wait for the other events
		l.offer()
	}
}

// gone is true if the server has closed c.
func (l *eventLoop) read(c *conn, gone bool) {
	for {
		n, err := unix.Read(c.fd, l.buffer)
		switch {
		case err == unix.EAGAIN:
			return
		case err == unix.EINTR:
			continue
		case err != nil:
			l.broken(c, err)
			return
		case n == 0:
			l.readEnd(c)
			return
		}
		more := false
		if c.secure != nil {
			more = l.takeSecure(c, l.buffer[:n], gone)
		} else {
			more = l.take(c, l.buffer[:n], gone)
		}
		if !more || n < len(l.buffer) && !gone {
			return
		}
	}
}

// take returns false if there is nothing more to read.
func (l *eventLoop) take(c *conn, b []byte, gone bool) bool {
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
	if err != nil {
		l.broken(c, err)
		return false
	}
	if done {
		l.finish(c, now, gone)
		return false
	}
	return true
}

func (l *eventLoop) readEnd(c *conn) {
	if c.phase != busy {
		l.drop(c)
		return
	}
	if !c.reply.begun() {
		l.broken(c, errGone)
		return
	}
	if err := c.reply.end(); err != nil {
		l.broken(c, err)
		return
	}
	l.finish(c, l.now(), true)
}

func (l *eventLoop) finish(c *conn, now time.Duration, gone bool) {
	outcome := l.judgeReply(l.traffic, &c.hit, c.reply.status, c.reply.body.found(), c.reply.location, c.reply.body.kept(c.reply.start))
	l.busy.remove(c)
	c.replica.inFlight--
	l.record(&c.hit, c.replica, outcome, now)
	r := c.replica
	switch {
	case c.reply.closes && !gone && len(c.unsent) == 0:
		l.leave(c, now)
	case gone || len(c.unsent) > 0 || connectionExpired(&l.plan.Traffic, c.hits, now-c.opened):
		l.drop(c)
	}
	if c.phase != busy {
		if l.closed != nil && l.more { // at once: the server copes with as many connections
			l.closed.toOpen--
			r.inFlight++
			l.beginNew(r, l.nextHit(now))
		}
		return
	}
	if l.closed != nil && l.more {
		c.idleSince = now
		l.sendNext(c)
		return
	}
	c.phase, c.idleSince = idle, now
	c.replica.idle.push(c)
}

// broken ends the hit on c, if there is one, after an error of c.
func (l *eventLoop) broken(c *conn, err error) {
	if c.phase == idle || c.phase == leaving {
		l.drop(c)
		return
	}
	if closedWhileIdle(err, c.hit.sent-c.idleSince) && !c.reply.begun() && l.traffic.kinds[c.hit.kind].repeatable {
		hit, r := c.hit, c.replica
		l.busy.remove(c)
		l.drop(c)
		l.beginNew(r, hit) // on a new connection, so at most once
		return
	}
	outcome := outcomeOf(err)
	l.failures.note(c.hit.kind, outcome, err)
	l.abandon(c, outcome, l.now())
}
