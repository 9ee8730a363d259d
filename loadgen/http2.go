package loadgen

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/net/http2"
)

type http2Client struct {
	*runState
	traffic *traffic
	dialer  dialer
	pools   []*http2Pool
	// headers by kind; nil if they depend on the hit.
	headers []http.Header
}

func newHTTP2Client(run *runState, t *traffic) (*http2Client, error) {
	c := &http2Client{runState: run, traffic: t, pools: make([]*http2Pool, len(run.endpoints)), headers: make([]http.Header, len(t.kinds))}
	if run.secure {
		config, err := newTLSConfig(run.plan.Traffic, http2.NextProtoTLS)
		if err != nil {
			return nil, err
		}
		c.dialer.tls = config
	}
	for i := range run.endpoints {
		c.pools[i] = newHTTP2Pool(run, i, c.dialer.forReplica())
	}
	for i := range t.kinds {
		if kind := &t.kinds[i]; !slices.ContainsFunc(kind.headers, func(h headerTemplate) bool { return !h.value.fixed() }) {
			c.headers[i] = kind.header(values{})
		}
	}
	return c, nil
}

// header leaves out Host.
func (h *hitKind) header(v values) http.Header {
	header := http.Header{"User-Agent": {userAgent}, "Accept-Encoding": {acceptEncoding}}
	given := http.Header{}
	for _, line := range h.headers {
		given.Add(line.name, string(line.value.append(nil, v)))
	}
	for name, values := range given {
		header[name] = values
	}
	return header
}

func (c *http2Client) call(ctx context.Context, w *worker, hit *hitState) (outcomeIndex, error) {
	kind := &c.traffic.kinds[hit.kind]
	request, body := c.request(hit)
	search := kind.search
	search.restart()
	for range maxRedirects + 1 {
		w.start = w.start[:0]
		reply, err := c.exchange(ctx, w, request, hit, func(c coding, piece []byte) {
			search.coding = c
			search.scan(piece)
			w.start = append(w.start, piece[:min(len(piece), keptBody-len(w.start))]...)
		})
		switch {
		case err != nil:
			return 0, causeOr(ctx, err)
		case !c.plan.Traffic.FollowRedirects || !isRedirect(reply.StatusCode) || reply.Header.Get("Location") == "":
			return c.judgeReply(c.traffic, hit, reply.StatusCode, search.found(), []byte(reply.Header.Get("Location")), search.kept(w.start)), nil
		}
		next, err := redirected(request, reply.StatusCode, reply.Header.Get("Location"), body)
		if err == nil && !sameHost(request.URL, next.URL) {
			err = fmt.Errorf("redirected to another host, %s, which is not followed over HTTP/2", next.URL.Host)
		}
		if err != nil {
			return 0, err
		}
		request = next
		search.restart()
	}
	return 0, errRedirects
}

func (c *http2Client) request(hit *hitState) (*http.Request, []byte) {
	kind := &c.traffic.kinds[hit.kind]
	v := c.traffic.values(hit.kind, hit.row, hit.number)
	header := c.headers[hit.kind]
	if header == nil {
		header = kind.header(v)
	}
	// net/http would escape a Path again.
	opaque := "//" + kind.host + string(kind.path.append(nil, v))
	u := &url.URL{Scheme: c.scheme(), Host: kind.host, Opaque: opaque}
	body := kind.body.append(nil, v)
	request := &http.Request{Method: kind.method, URL: u, Host: kind.host, Header: header, ContentLength: int64(len(body))}
	return withBody(request, body), body
}

func withBody(request *http.Request, body []byte) *http.Request {
	if len(body) > 0 {
		request.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(body)), nil }
		request.Body, _ = request.GetBody()
	}
	return request
}

// exchange repeats a hit once if the server says that it has not processed it (RFC 9113 8.7). take may not keep pieces
// of the body.
func (c *http2Client) exchange(ctx context.Context, w *worker, request *http.Request, hit *hitState, take func(coding, []byte)) (*http.Response, error) {
	request = request.WithContext(ctx)
	reply, err := c.exchangeOnce(ctx, w, request, hit, take)
	if err != nil && unprocessed(err) {
		if request.GetBody != nil {
			request.Body, _ = request.GetBody()
		}
		reply, err = c.exchangeOnce(ctx, w, request, hit, take)
	}
	return reply, err
}

func (c *http2Client) exchangeOnce(ctx context.Context, w *worker, request *http.Request, hit *hitState, take func(coding, []byte)) (*http.Response, error) {
	pool := c.pools[hit.replica]
	conn, err := pool.take(ctx)
	if err != nil {
		return nil, err
	}
	defer pool.release(conn)
	reply, err := conn.streams.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer reply.Body.Close()
	if hit.firstByte == notSent {
		hit.firstByte = c.now()
	}
	if w.buffer == nil {
		w.buffer = make([]byte, 16<<10)
	}
	packed := codingOf([]byte(reply.Header.Get("Content-Encoding")))
	for {
		n, err := reply.Body.Read(w.buffer)
		take(packed, w.buffer[:n])
		if err == io.EOF {
			return reply, nil
		}
		if err != nil {
			return nil, err
		}
	}
}

func (c *http2Client) close() {
	for _, pool := range c.pools {
		pool.close()
	}
}

var _ client = (*http2Client)(nil)

var errGoneAway = errors.New("the server did not take the hit, and sent a graceful shutdown GOAWAY")

func unprocessed(err error) bool {
	var stream http2.StreamError
	if errors.As(err, &stream) {
		return stream.Code == http2.ErrCodeRefusedStream
	}
	// The library has no exported names for these.
	return err == errGoneAway || strings.Contains(err.Error(), "graceful shutdown GOAWAY") || strings.Contains(err.Error(), "client conn not usable")
}

func isHTTP2Reset(err error) bool {
	var stream http2.StreamError
	return errors.As(err, &stream) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) ||
		strings.Contains(err.Error(), "GOAWAY")
}

// http2Pool opens connections one at a time: until there are as many as wanted, and more if all carry as many streams
// as the server allows.
type http2Pool struct {
	*runState
	replica   int
	dialer    dialer
	transport *http.Transport

	mu      sync.Mutex    // guards what follows
	conns   []*pooledConn // the one that was not used for longest comes first
	opening *opening      // nil if none is being opened
}

func newHTTP2Pool(run *runState, replica int, dialer dialer) *http2Pool {
	p := &http2Pool{runState: run, replica: replica, dialer: dialer}
	// The address is ignored: p.dial uses the endpoint's.
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) { return p.dial(ctx) }
	p.transport = &http.Transport{
		DialContext: dial, DialTLSContext: dial, Protocols: new(http.Protocols), DisableCompression: true,
	}
	p.transport.Protocols.SetHTTP2(run.secure)
	p.transport.Protocols.SetUnencryptedHTTP2(!run.secure)
	return p
}

type pooledConn struct {
	streams *http.ClientConn
	opened  time.Duration
	// The pool's mu guards these. No more hits may use a closing connection.
	used           time.Duration // by the newest hit
	hits, inFlight int
	closing        bool
}

// opening.err may be read after done is closed.
type opening struct {
	done chan struct{}
	err  error
}

// take reserves a stream for one hit.
func (p *http2Pool) take(ctx context.Context) (*pooledConn, error) {
	mayOpen := true
	for {
		conn, o, isOpener := p.reserve(mayOpen)
		mayOpen = mayOpen && !isOpener // one for each hit
		switch {
		case conn != nil:
			return conn, nil
		case isOpener:
			p.open(ctx, o)
		default:
			select {
			case <-o.done:
			case <-ctx.Done():
				return nil, context.Cause(ctx)
			}
		}
		// Another hit's timeout may have ended the opening: then try again.
		if o.err != nil && (isOpener || !errors.Is(o.err, errNoReply)) {
			return nil, o.err
		}
	}
}

// reserve returns a connection with room, or else the one being opened, by the caller if isOpener is true. If mayOpen is
// false, the caller opens one only if none has room.
func (p *http2Pool) reserve(mayOpen bool) (conn *pooledConn, o *opening, isOpener bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.conns = slices.DeleteFunc(p.conns, p.retire)
	now := p.now()
	more := mayOpen && p.opening == nil && len(p.conns) > 0 && p.opensMore(p.replica, len(p.conns), now-p.conns[0].used)
	for i, conn := range p.conns {
		if !more && conn.streams.Reserve() == nil {
			conn.hits++
			conn.inFlight++
			conn.used = now
			p.conns = append(slices.Delete(p.conns, i, i+1), conn)
			return conn, nil, false
		}
	}
	if p.opening == nil {
		p.opening, isOpener = &opening{done: make(chan struct{})}, true
	}
	return nil, p.opening, isOpener
}

// retire reports whether conn may get no more hits. p.mu is held.
func (p *http2Pool) retire(conn *pooledConn) bool {
	// Without hits in flight and without room, it is being closed after a GOAWAY.
	dead := conn.streams.Err() != nil || conn.inFlight == 0 && conn.streams.Available() == 0
	if !dead && !connectionExpired(&p.plan.Traffic, conn.hits, p.now()-conn.opened) {
		return false
	}
	conn.closing = true
	conn.closeIfDone()
	return true
}

func (c *pooledConn) closeIfDone() {
	if c.closing && c.inFlight == 0 {
		_ = c.streams.Close()
	}
}

func (p *http2Pool) release(conn *pooledConn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	conn.inFlight--
	conn.closeIfDone()
}

func (p *http2Pool) open(ctx context.Context, o *opening) {
	conn, err := p.connect(ctx)
	p.mu.Lock()
	defer p.mu.Unlock()
	if o.err = err; err == nil {
		p.conns = slices.Insert(p.conns, 0, conn)
	}
	p.opening = nil
	close(o.done)
}

func (p *http2Pool) connect(ctx context.Context) (*pooledConn, error) {
	streams, err := p.transport.NewClientConn(ctx, p.scheme(), p.plan.Addresses[0])
	if err != nil {
		return nil, err
	}
	return &pooledConn{streams: streams, opened: p.now()}, nil
}

func (p *http2Pool) dial(ctx context.Context) (net.Conn, error) {
	address, err := p.endpoints[p.replica].address()
	if err != nil {
		return nil, err
	}
	return p.dialer.dial(ctx, address)
}

func (p *http2Pool) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, conn := range p.conns {
		_ = conn.streams.Close()
	}
}
