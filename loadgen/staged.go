package loadgen

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/scenarios"
)

// gate holds staged hits back until its time is over, or the server drops one.
type gate struct {
	since  time.Time
	opened chan struct{}
	open   func()
	// droppedAfter is when the server dropped the first hit; nil: it has dropped none.
	droppedAfter atomic.Pointer[time.Duration]
}

// The gate does not wait for all connections: a server may accept one only when a worker is free.
func newGate(wait time.Duration) *gate {
	g := &gate{since: time.Now(), opened: make(chan struct{})}
	g.open = sync.OnceFunc(func() { close(g.opened) })
	time.AfterFunc(wait, g.open)
	return g
}

// drop completes the other hits. If they were cut off instead, some servers would run them behind our back.
func (g *gate) drop() {
	g.droppedAfter.CompareAndSwap(nil, new(time.Since(g.since)))
	g.open()
}

// stagingClient makes hits that connect to the first replica, and to nothing else.
type stagingClient struct {
	home    *url.URL
	address string
	// transport makes the connections of HTTP/2, and has the settings of TLS.
	transport     *http.Transport
	http2, follow bool
	secrets       func() *redact.Filter
}

func newStagingClient(plan Plan, secrets func() *redact.Filter) (*stagingClient, error) {
	home, err := url.Parse(plan.Traffic.URL)
	if err != nil {
		return nil, err
	}
	transport, err := onceTransport(plan, home)
	if err != nil {
		return nil, err
	}
	transport.IdleConnTimeout = 0 // a staged connection of HTTP/2 is idle
	return &stagingClient{
		home: home, address: plan.Addresses[0], transport: transport, secrets: secrets,
		http2: plan.Traffic.Protocol == scenarios.HTTP2, follow: plan.Traffic.FollowRedirects,
	}, nil
}

func (c *stagingClient) checkRedirect(next *http.Request, before []*http.Request) error {
	first := before[0]
	switch stays := sameHost(first.URL, next.URL) || otherOrigin(first, next.Response) == ""; {
	case !c.follow || !stays:
		return http.ErrUseLastResponse
	case len(before) > maxRedirects:
		return errRedirects
	}
	return nil
}

// stagedHit is one hit on a new connection, which stays open until close.
type stagedHit struct {
	client *stagingClient
	// gate is nil if the hit need not wait.
	gate *gate
	conn io.Closer
	// completed is when the end of the first request was sent.
	completed time.Time
}

func (c *stagingClient) newHit(g *gate) *stagedHit { return &stagedHit{client: c, gate: g} }

func (h *stagedHit) send(ctx context.Context, kind *hitKind, v values) Answer {
	client := &http.Client{Transport: h, CheckRedirect: h.client.checkRedirect}
	a, _, _ := (&single{home: h.client.home, client: client, secrets: h.client.secrets}).send(ctx, kind, v)
	return a
}

func (h *stagedHit) close() {
	if h.conn != nil {
		_ = h.conn.Close() // nothing more is to be read or written
	}
}

// RoundTrip holds back only the first request. Each redirect gets a new connection in place of the last one.
func (h *stagedHit) RoundTrip(request *http.Request) (*http.Response, error) {
	h.close()
	defer func() { h.gate = nil }()
	if h.client.http2 {
		return h.overHTTP2(request)
	}
	return h.overHTTP1(request)
}

func (h *stagedHit) noteCompletion() {
	if h.completed.IsZero() {
		h.completed = time.Now()
	}
}

// overHTTP1 holds back the empty line that ends the header. A server that forks has given the hit a worker by then.
func (h *stagedHit) overHTTP1(request *http.Request) (*http.Response, error) {
	var whole bytes.Buffer
	if err := request.Write(&whole); err != nil {
		return nil, err
	}
	conn, err := h.dial(request.Context())
	if err != nil {
		return nil, err
	}
	in := bufio.NewReader(io.LimitReader(conn, 2*longestBody)) // a header may have no end
	if h.gate != nil {
		lastLine := bytes.Index(whole.Bytes(), []byte("\r\n\r\n")) + len("\r\n")
		if _, err := conn.Write(whole.Next(lastLine)); err != nil {
			return nil, err
		}
		quiet := h.waitsQuietly(conn, in)
		if err := request.Context().Err(); err != nil { // we have hung up, and the others are not to be completed
			return nil, err
		}
		if !quiet {
			h.gate.drop()
			return nil, errDropped
		}
	}
	h.noteCompletion()
	if _, err := conn.Write(whole.Bytes()); err != nil {
		return nil, err
	}
	reply, err := finalReply(in, request)
	if err == nil && reply.StatusCode == http.StatusRequestTimeout && h.gate != nil { // it crossed the last line
		h.gate.drop()
	}
	return reply, err
}

var errDropped = errors.New("the server did not wait for the rest of the request")

// dial returns a connection that ends with ctx.
func (h *stagedHit) dial(ctx context.Context) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", h.client.address)
	if err != nil {
		return nil, err
	}
	h.conn = conn
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	if h.client.transport.TLSClientConfig == nil {
		return conn, nil
	}
	secure := tls.Client(conn, h.client.transport.TLSClientConfig)
	h.conn = secure
	return secure, secure.HandshakeContext(ctx)
}

// waitsQuietly waits for the gate. It returns false if the server replies or hangs up before.
func (h *stagedHit) waitsQuietly(conn net.Conn, in *bufio.Reader) bool {
	heard := make(chan struct{})
	go func() {
		_, _ = in.Peek(1) // a byte and an error mean the same
		close(heard)
	}()
	select {
	case <-heard:
		return false
	case <-h.gate.opened:
	}
	_ = conn.SetReadDeadline(time.Now()) // ends the Peek; a closed connection has ended it already
	<-heard
	_ = conn.SetReadDeadline(time.Time{})
	return true
}

// finalReply skips interim replies such as 103 Early Hints.
func finalReply(in *bufio.Reader, request *http.Request) (*http.Response, error) {
	for {
		reply, err := http.ReadResponse(in, request)
		if err != nil || reply.StatusCode >= http.StatusOK || reply.StatusCode == http.StatusSwitchingProtocols {
			return reply, err
		}
	}
}

// goAwayLook is how often a waiting connection of HTTP/2 is checked: net/http has no event for a GOAWAY.
const goAwayLook = 20 * time.Millisecond

// overHTTP2 opens the connection, and holds back the whole HEADERS frame: servers start the handler when it ends.
// A part of the frame would take no worker either, and would keep us from answering SETTINGS and PING.
func (h *stagedHit) overHTTP2(request *http.Request) (*http.Response, error) {
	ctx := request.Context()
	conn, err := h.client.transport.NewClientConn(ctx, h.client.home.Scheme, hostAndPort(h.client.home))
	if err != nil {
		return nil, err
	}
	h.conn = conn
	for waiting := h.gate != nil; waiting; {
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-h.gate.opened:
			waiting = false
		case <-time.After(goAwayLook):
		}
		// A connection that was closed before its first request still counts as available.
		if conn.Err() != nil || conn.Available() == 0 {
			h.gate.drop()
			return nil, errDropped
		}
	}
	h.noteCompletion()
	return conn.RoundTrip(request)
}
