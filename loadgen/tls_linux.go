package loadgen

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// secureConn is the TLS of a connection of an event loop. Its handshake runs on a goroutine, over Conn. Then the loop reads and writes the
// socket, and secureConn only the memory between.
type secureConn struct {
	net.Conn
	tls *tls.Conn
	// owner is nil during the handshake. What is encrypted becomes its unsent.
	owner   *conn
	arrived []byte // not decrypted yet
}

// errNothingArrived leaves tls.Conn usable, because it is temporary.
type errNothingArrived struct{}

func (errNothingArrived) Error() string   { return "nothing has arrived" }
func (errNothingArrived) Timeout() bool   { return true }
func (errNothingArrived) Temporary() bool { return true }

func (s *secureConn) Read(b []byte) (int, error) {
	if s.owner == nil {
		return s.Conn.Read(b)
	}
	if len(s.arrived) == 0 {
		return 0, errNothingArrived{}
	}
	n := copy(b, s.arrived)
	s.arrived = s.arrived[n:]
	return n, nil
}

func (s *secureConn) Write(b []byte) (int, error) {
	if s.owner == nil {
		return s.Conn.Write(b)
	}
	s.owner.queueRaw(b)
	return len(b), nil
}

// decrypt appends to plain what has arrived. The error is io.EOF if the server has said that it sends no more.
func (s *secureConn) decrypt(arrived, plain []byte) ([]byte, error) {
	s.arrived = arrived
	for {
		if len(plain) == cap(plain) {
			plain = append(plain, 0)[:len(plain)]
		}
		n, err := s.tls.Read(plain[len(plain):cap(plain)])
		plain = plain[:len(plain)+n]
		if errors.Is(err, errNothingArrived{}) {
			return plain, nil
		}
		if err != nil {
			return plain, err
		}
	}
}

// handshakes run beside an event loop, which gets the connections that are ready.
type handshakes struct {
	dialers []dialer // by replica
	loop    *poll
	within  time.Duration // a little more than a hit may take
	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup

	mu    sync.Mutex // guards ready
	ready []secured
}

// secured has either a connection or err.
type secured struct {
	slot, generation int32
	fd               int
	conn             *secureConn
	err              error
}

func newHandshakes(run *runState, p *poll) (*handshakes, error) {
	config, err := newTLSConfig(run.plan.Traffic, protocolName(run.plan.Traffic))
	if err != nil {
		return nil, err
	}
	h := &handshakes{loop: p, within: min(run.timeout, time.Hour) + time.Second}
	h.ctx, h.cancel = context.WithCancel(context.Background())
	for range run.endpoints {
		h.dialers = append(h.dialers, dialer{tls: config}.forReplica())
	}
	return h, nil
}

func (h *handshakes) begin(c *conn, r *replica) {
	slot, generation := c.slot, c.generation
	h.running.Go(func() {
		ctx, cancel := context.WithTimeout(h.ctx, h.within)
		defer cancel()
		fd, conn, err := h.connect(ctx, r)
		h.mu.Lock()
		h.ready = append(h.ready, secured{slot, generation, fd, conn, err})
		h.mu.Unlock()
		h.loop.wake()
	})
}

func (h *handshakes) connect(ctx context.Context, r *replica) (fd int, s *secureConn, err error) {
	address, err := r.address()
	if err != nil {
		return -1, nil, err
	}
	plain, err := dialer{}.dial(ctx, address)
	if err != nil {
		return -1, nil, err
	}
	defer plain.Close() // the loop has a descriptor of its own
	s = &secureConn{Conn: plain}
	s.tls = tls.Client(s, h.dialers[r.index].tls)
	if err := handshake(ctx, s.tls, h.dialers[r.index].tls); err != nil {
		return -1, nil, err
	}
	raw, err := plain.(syscall.Conn).SyscallConn()
	if err != nil {
		return -1, nil, err
	}
	if controlErr := raw.Control(func(open uintptr) { fd, err = unix.FcntlInt(open, unix.F_DUPFD_CLOEXEC, 0) }); controlErr != nil {
		return -1, nil, controlErr
	}
	return fd, s, err
}

func (h *handshakes) take() []secured {
	h.mu.Lock()
	defer h.mu.Unlock()
	all := h.ready
	h.ready = nil
	return all
}

func (h *handshakes) close() {
	h.cancel()
	h.running.Wait()
	for _, s := range h.take() {
		if s.err == nil {
			_ = unix.Close(s.fd)
		}
	}
}

// takeHandshakes sends the hits that waited for handshakes.
func (l *eventLoop) takeHandshakes() {
	for _, s := range l.handshakes.take() {
		c := l.conns[s.slot]
		late := c.generation != s.generation
		switch {
		case s.err != nil && !late:
			l.protocol.broken(c, s.err)
		case s.err != nil:
		case late:
			_ = unix.Close(s.fd)
		default:
			c.fd, c.secure, s.conn.owner = s.fd, s.conn, c
			if err := l.poll.add(c.fd, c.slot, c.generation); err != nil {
				l.protocol.broken(c, err)
				continue
			}
			l.protocol.connected(c)
		}
	}
}

// takeSecure is take for encrypted bytes. They may also say that the server sends no more.
func (l *eventLoop) takeSecure(c *conn, arrived []byte, gone bool) bool {
	generation := c.generation
	plain, err := c.secure.decrypt(arrived, l.plain[:0])
	l.plain = plain[:0]
	more := true
	if len(plain) > 0 { // first: the server may have refused the rest of the body with it
		more = l.protocol.take(c, plain, gone || err != nil)
	}
	if c.generation == generation && len(c.unsent) > 0 { // an answer of the protocol itself
		l.write(c)
		more = more && c.generation == generation
	}
	switch {
	case err == nil || c.generation != generation:
	case errors.Is(err, io.EOF):
		l.protocol.broken(c, errGone)
	default:
		l.protocol.broken(c, err)
	}
	return more && err == nil
}
