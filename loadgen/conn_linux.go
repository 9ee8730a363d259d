package loadgen

import (
	"net/netip"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// conn is a slot for connections of an event loop.
type conn struct {
	fd int
	// slot indexes eventLoop.conns. Each connection in a slot has another generation, so that late events of earlier
	// ones are recognised.
	slot, generation int32
	phase            phase
	replica          *replica
	link             link[conn]

	opened, idleSince time.Duration
	// hits sent on it, those in flight included.
	hits int
	// unsent is what the kernel has not taken yet. queued is memory for it.
	unsent, queued []byte
	secure         *secureConn // nil: in the clear, or not ready

	// For HTTP/1.1: the hit in flight.
	hit      hitState
	reply    replyReader
	rendered []byte
	// For HTTP/2.
	shared *sharedConn
}

// queue adds a copy of b to what is to be sent.
func (c *conn) queue(b []byte) {
	if c.secure != nil {
		_, _ = c.secure.tls.Write(b) // fails only after an error of a read, which has closed c
	} else {
		c.queueRaw(b)
	}
}

func (c *conn) queueRaw(b []byte) {
	if len(c.unsent) == 0 {
		c.unsent = c.queued[:0]
	}
	if c.unsent = append(c.unsent, b...); cap(c.unsent) > cap(c.queued) {
		c.queued = c.unsent
	}
}

// hangUp closes the socket. Over HTTP/2 it first sends GOAWAY (RFC 9113 6.8), but does not wait for a server that does not read.
func (c *conn) hangUp() {
	const goAway = "\x00\x00\x08\x07\x00\x00\x00\x00\x00" + "\x00\x00\x00\x00\x00\x00\x00\x00" // last stream 0, NO_ERROR
	if c.shared != nil && c.phase == busy {
		if c.queue([]byte(goAway)); len(c.unsent) > 0 {
			_, _ = transfer(unix.SYS_SENDTO, c.fd, c.unsent)
		}
	}
	if c.fd >= 0 { // else its handshake goes on
		_ = unix.Close(c.fd)
	}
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
		r.open--
		l.release(c)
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
	c.phase, c.idleSince = connecting, c.opened
	r.open++
	return c
}

// release closes c and frees its slot.
func (l *eventLoop) release(c *conn) {
	c.hangUp()
	c.fd, c.phase, c.secure, c.shared, c.unsent = -1, closed, nil, nil, nil
	c.generation++
	l.free = append(l.free, c.slot)
}

func (l *eventLoop) close() {
	for _, c := range l.conns {
		c.hangUp()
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
			l.interrupt(l.now())
		}
		if l.handshakes != nil {
			l.takeHandshakes()
		}
		return
	}
	c := l.conns[e.Fd]
	if c.phase == closed || c.generation != e.Pad {
		return
	}
	if c.phase == connecting {
		if err := connectError(c.fd); err != nil {
			l.protocol.broken(c, err)
			return
		}
		if e.Events&unix.EPOLLOUT == 0 {
			return
		}
		l.protocol.connected(c)
	} else if e.Events&unix.EPOLLOUT != 0 && len(c.unsent) > 0 {
		l.write(c)
	}
	if e.Events&(unix.EPOLLIN|goneEvents) != 0 && c.phase != closed && c.generation == e.Pad {
		l.read(c, e.Events&goneEvents != 0)
	}
}

// write leaves the rest to epoll if the kernel does not take everything.
func (l *eventLoop) write(c *conn) {
	for len(c.unsent) > 0 {
		n, err := transfer(unix.SYS_SENDTO, c.fd, c.unsent)
		switch err {
		case 0:
			c.unsent = c.unsent[n:]
		case unix.EINTR:
		case unix.EAGAIN:
			return
		default:
			// The server may have refused the rest with a reply.
			generation := c.generation
			if l.read(c, true); c.generation == generation {
				l.protocol.broken(c, err)
			}
			return
		}
	}
}

// transfer sends or receives. The socket never blocks, so Go's scheduler need not know; and read and write would pass
// through the kernel's checks for files.
func transfer(call uintptr, fd int, b []byte) (int, unix.Errno) {
	n, _, err := unix.RawSyscall6(call, uintptr(fd), uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)), unix.MSG_NOSIGNAL, 0, 0)
	return int(n), err
}

// gone is true if the server has closed c.
func (l *eventLoop) read(c *conn, gone bool) {
	for {
		n, err := transfer(unix.SYS_RECVFROM, c.fd, l.buffer)
		switch {
		case err == unix.EAGAIN:
			return
		case err == unix.EINTR:
			continue
		case err != 0:
			l.protocol.broken(c, err)
			return
		case n == 0:
			l.protocol.broken(c, errGone)
			return
		}
		more := false
		if c.secure != nil {
			more = l.takeSecure(c, l.buffer[:n], gone)
		} else {
			more = l.protocol.take(c, l.buffer[:n], gone)
		}
		if !more || n < len(l.buffer) && !gone {
			return
		}
	}
}
