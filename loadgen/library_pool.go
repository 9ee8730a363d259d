package loadgen

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// connPool holds the library's connections to one address. Over HTTP/2 it opens them one at a time: until there are as
// many as wanted, and more if all carry as many streams as the server allows. Over HTTP/1.1 a hit that finds none idle
// opens its own.
type connPool struct {
	*runState
	replica   int
	scheme    string
	transport *http.Transport
	// idleLimit is the time.Duration for which a connection may be idle, as the latest reply said; 0: any.
	idleLimit atomic.Int64

	mu sync.Mutex // guards what follows
	// usable connections; the one that was not used for longest comes first. Over HTTP/1.1 only idle ones are here.
	usable []*pooledConn
	// open also counts those that are being opened, and busy ones of HTTP/1.1.
	open    int
	opening *opening // nil unless one of HTTP/2 is being opened
}

func newConnPool(run *runState, replica int, e *endpoint, d dialer) *connPool {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		address, err := e.address()
		if err != nil {
			return nil, err
		}
		return d.dial(ctx, address)
	}
	p := &connPool{runState: run, replica: replica, scheme: "http", transport: &http.Transport{
		DialContext: dial, DialTLSContext: dial, Protocols: new(http.Protocols), DisableCompression: true,
	}}
	if d.tls != nil {
		p.scheme = "https"
	}
	if multiplexed(run.plan.Traffic) {
		p.transport.Protocols.SetHTTP2(d.tls != nil)
		p.transport.Protocols.SetUnencryptedHTTP2(d.tls == nil)
	} else {
		p.transport.Protocols.SetHTTP1(true)
		p.transport.MaxResponseHeaderBytes = maxHead
	}
	return p
}

// newForeignPool is for the host of a redirect.
func newForeignPool(ctx context.Context, run *runState, u *url.URL) (*connPool, error) {
	e, err := newEndpoint(hostAndPort(u))
	if err != nil {
		return nil, err
	}
	e.resolve(ctx)
	var d dialer
	if u.Scheme == "https" {
		t := run.plan.Traffic
		t.URL, t.TLS.ServerName = u.String(), ""
		if d.tls, err = newTLSConfig(t, protocolName(t)); err != nil {
			return nil, err
		}
	}
	return newConnPool(run, 0, e, d), nil
}

type pooledConn struct {
	*http.ClientConn
	opened time.Duration
	// The pool's mu guards these. used is when a hit last began over HTTP/2, or ended over HTTP/1.1.
	used           time.Duration
	hits, inFlight int
	retired        bool
}

// opening.err may be read after done is closed.
type opening struct {
	done chan struct{}
	err  error
}

// take reserves room for one hit. If fresh is true, a connection of HTTP/1.1 is a new one.
func (p *connPool) take(ctx context.Context, fresh bool) (*pooledConn, error) {
	for {
		conn, other := p.reserve(fresh)
		switch {
		case conn != nil:
			return conn, nil
		case other == nil:
			return p.connect(ctx)
		}
		select {
		case <-other.done:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
		if other.err != nil && !errors.Is(other.err, errNoReply) { // the timeout of another hit is no reason to fail
			return nil, other.err
		}
	}
}

// reserve returns a connection with room, or else one to wait for. With neither, the caller has to connect.
func (p *connPool) reserve(fresh bool) (*pooledConn, *opening) {
	p.mu.Lock()
	defer p.mu.Unlock()
	shared, now := multiplexed(p.plan.Traffic), p.now()
	for i := 0; i < len(p.usable) && (shared || !fresh); {
		conn := p.usable[i]
		expired := connectionExpired(&p.plan.Traffic, conn.hits, now-conn.opened) ||
			idleTooLong(now-conn.used, time.Duration(p.idleLimit.Load()))
		// Without hits in flight and without room, it is being closed after a GOAWAY.
		if conn.Err() != nil || (conn.inFlight == 0 && conn.Available() == 0) || expired {
			p.usable = slices.Delete(p.usable, i, i+1)
			p.retire(conn)
			continue
		}
		if p.opening == nil && p.opensMore(p.replica, p.open, now-conn.used) {
			break
		}
		if conn.Reserve() == nil {
			p.usable = slices.Delete(p.usable, i, i+1)
			return p.use(conn), nil
		}
		i++
	}
	if p.opening != nil {
		return nil, p.opening
	}
	if p.open++; shared {
		p.opening = &opening{done: make(chan struct{})}
	}
	return nil, nil
}

// use needs p.mu.
func (p *connPool) use(conn *pooledConn) *pooledConn {
	conn.hits++
	conn.inFlight++
	if multiplexed(p.plan.Traffic) {
		conn.used, p.usable = p.now(), append(p.usable, conn)
	}
	return conn
}

func (p *connPool) connect(ctx context.Context) (*pooledConn, error) {
	conn, err := p.transport.NewClientConn(ctx, p.scheme, p.plan.Addresses[0]) // the address is not used
	p.mu.Lock()
	defer p.mu.Unlock()
	if o := p.opening; o != nil {
		o.err, p.opening = err, nil
		close(o.done)
	}
	if err != nil {
		p.open--
		return nil, err
	}
	_ = conn.Reserve() // if it is closed already, the hit will tell why
	return p.use(&pooledConn{ClientConn: conn, opened: p.now(), used: p.now()}), nil
}

// retire needs p.mu. conn must not be among the usable ones.
func (p *connPool) retire(conn *pooledConn) {
	p.open--
	if conn.retired = true; conn.inFlight == 0 {
		_ = conn.Close()
	}
}

func (p *connPool) release(conn *pooledConn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch conn.inFlight--; {
	case conn.retired && conn.inFlight == 0:
		_ = conn.Close()
	case multiplexed(p.plan.Traffic):
	case conn.Err() != nil || connectionExpired(&p.plan.Traffic, conn.hits, p.now()-conn.opened):
		p.retire(conn)
	default:
		conn.used, p.usable = p.now(), append(p.usable, conn)
	}
}

// close must not be called while a hit has a connection.
func (p *connPool) close() {
	for _, conn := range p.usable {
		_ = conn.Close()
	}
}
