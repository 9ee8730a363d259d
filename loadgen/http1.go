package loadgen

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"
)

type http1Client struct {
	*runState
	traffic *traffic
	dialers []dialer // by replica
	readers sync.WaitGroup

	mu   sync.Mutex     // guards what follows
	idle [][]*http1Conn // by replica; the one idle for longest comes first
	// open has the replica of each connection; otherHost after a redirect to another host. opened counts them by replica.
	open   map[*http1Conn]int
	opened []int
}

const otherHost = -1

func newHTTP1Client(run *runState, t *traffic) (*http1Client, error) {
	c := &http1Client{
		runState: run, traffic: t, idle: make([][]*http1Conn, len(run.endpoints)), open: map[*http1Conn]int{}, opened: make([]int, len(run.endpoints)),
	}
	var d dialer
	if run.secure {
		config, err := newTLSConfig(run.plan.Traffic, "http/1.1")
		if err != nil {
			return nil, err
		}
		d.tls = config
	}
	for range run.endpoints {
		c.dialers = append(c.dialers, d.forReplica())
	}
	return c, nil
}

func (c *http1Client) call(ctx context.Context, w *worker, hit *hitState) (outcomeIndex, error) {
	replica := hit.replica
	kind := &c.traffic.kinds[hit.kind]
	rendered := kind.static
	if rendered == nil {
		w.rendered = c.traffic.render(hit.kind, hit.row, hit.number, w.rendered[:0])
		rendered = w.rendered
	}
	http1Conn, err := c.exchange(ctx, rendered, hit, replica)
	if err == nil && c.plan.Traffic.FollowRedirects && http1Conn.redirects() {
		return c.follow(ctx, http1Conn, rendered, hit, replica)
	}
	if err != nil {
		return 0, err
	}
	outcome := c.judge(hit, http1Conn)
	c.release(http1Conn, replica)
	return outcome, nil
}

func (c *http1Client) judge(hit *hitState, w *http1Conn) outcomeIndex {
	return c.judgeReply(c.traffic, hit, w.reply.status, w.reply.body.found(), w.reply.location, w.reply.body.kept(w.reply.start))
}

// exchange prefers an idle connection.
func (c *http1Client) exchange(ctx context.Context, rendered []byte, hit *hitState, replica int) (*http1Conn, error) {
	if w := c.takeIdle(replica); w != nil {
		idle := c.now() - w.idleSince
		err := c.exchangeOn(ctx, w, rendered, hit)
		if err == nil {
			return w, nil
		}
		if !closedWhileIdle(err, idle) || w.firstByte != notSent || !c.traffic.kinds[hit.kind].repeatable {
			return nil, err
		}
	}
	address, err := c.endpoints[replica].address()
	if err != nil {
		return nil, err
	}
	c.count(replica, 1) // before it is open: others ask meanwhile whether to open one more
	conn, err := c.dialers[replica].dial(ctx, address)
	if err != nil {
		c.count(replica, -1)
		return nil, err
	}
	w := c.startReading(newHTTP1Conn(conn, c.now()), replica)
	return w, c.exchangeOn(ctx, w, rendered, hit)
}

// exchangeOn closes w if it fails.
func (c *http1Client) exchangeOn(ctx context.Context, w *http1Conn, rendered []byte, hit *hitState) error {
	kind := &c.traffic.kinds[hit.kind]
	err := w.exchange(ctx, rendered, kind.headOnly, kind.search)
	if hit.firstByte == notSent {
		hit.firstByte = w.firstByte
	}
	if hit.done = w.done; err != nil {
		hit.done = 0
		c.discard(w)
	}
	return err
}

func (c *http1Client) count(replica, more int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.opened[replica] += more
}

func (c *http1Client) startReading(w *http1Conn, replica int) *http1Conn {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.open[w] = replica
	c.readers.Go(func() { w.read(c.now) })
	return w
}

func (c *http1Client) discard(w *http1Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.discardLocked(w)
}

func (c *http1Client) discardLocked(w *http1Conn) {
	if replica, is := c.open[w]; is && replica != otherHost {
		c.opened[replica]--
	}
	delete(c.open, w)
	_ = w.conn.Close()
}

func (c *http1Client) takeIdle(replica int) *http1Conn {
	c.mu.Lock()
	defer c.mu.Unlock()
	for len(c.idle[replica]) > 0 {
		w, now := c.idle[replica][0], c.now()
		usable := w.usable() && !connectionExpired(&c.plan.Traffic, w.hits, now-w.opened)
		if usable && c.opensMore(replica, c.opened[replica], now-w.idleSince) {
			return nil
		}
		c.idle[replica] = c.idle[replica][1:]
		if usable {
			return w
		}
		c.discardLocked(w)
	}
	return nil
}

// release closes w if it can't be used again.
func (c *http1Client) release(w *http1Conn, replica int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	w.idleSince = c.now()
	if !w.usable() || connectionExpired(&c.plan.Traffic, w.hits, w.idleSince-w.opened) {
		c.discardLocked(w)
		return
	}
	c.idle[replica] = append(c.idle[replica], w)
}

func (c *http1Client) close() {
	c.mu.Lock()
	for w := range c.open {
		_ = w.conn.Close()
	}
	c.mu.Unlock()
	c.readers.Wait()
}

var _ client = (*http1Client)(nil)

// http1Conn has a goroutine that always reads. So stamps are exact, and a close is noticed while the connection is
// idle.
type http1Conn struct {
	conn   net.Conn
	opened time.Duration
	// For whoever has taken the connection from its pool.
	hits      int
	idleSince time.Duration

	mu    sync.Mutex // guards what follows
	busy  bool
	gone  bool
	reply replyReader
	// firstByte and done of the present reply.
	firstByte, done time.Duration
	// ended gets nil for a complete reply.
	ended chan error
}

func newHTTP1Conn(conn net.Conn, now time.Duration) *http1Conn {
	return &http1Conn{conn: conn, opened: now, ended: make(chan error, 1)}
}

func (w *http1Conn) read(now func() time.Duration) {
	defer w.conn.Close()
	buffer := make([]byte, 16<<10)
	for {
		n, err := w.conn.Read(buffer)
		if !w.take(buffer[:n], err, now()) {
			return
		}
	}
}

// take returns false if the connection can't be used again.
func (w *http1Conn) take(b []byte, failure error, now time.Duration) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.busy {
		w.gone = w.gone || failure != nil || len(b) > 0
		return !w.gone
	}
	if len(b) > 0 {
		if w.firstByte == notSent {
			w.firstByte = now
		}
		used, done, err := w.reply.feed(b)
		w.done = now
		switch {
		case err == nil && used < len(b):
			err = errTooLong
			fallthrough
		case err != nil || done:
			w.gone = w.gone || err != nil || failure != nil || w.reply.closes
			w.end(err)
			return !w.gone
		}
	}
	if failure != nil {
		w.gone, w.done = true, now
		w.end(w.failed(failure))
	}
	return !w.gone
}

func (w *http1Conn) failed(failure error) error {
	switch {
	case !errors.Is(failure, io.EOF) && !errors.Is(failure, io.ErrUnexpectedEOF):
		return failure
	case !w.reply.begun():
		return errGone
	}
	return w.reply.end()
}

func (w *http1Conn) end(err error) {
	w.busy = false
	w.ended <- err
}

// exchange returns when the reply in w.reply is complete.
func (w *http1Conn) exchange(ctx context.Context, hit []byte, headOnly bool, search textSearch) error {
	w.mu.Lock()
	if w.gone {
		w.mu.Unlock()
		return errGone
	}
	w.hits++
	w.firstByte = notSent
	w.reply.reset(headOnly)
	w.reply.body = search
	w.busy = true
	w.mu.Unlock()

	stop := context.AfterFunc(ctx, func() { _ = w.conn.Close() })
	defer stop()
	_, unsent := w.conn.Write(hit) // read sees the failure too, after a reply that may have come before it
	err := <-w.ended
	if err == nil && unsent != nil {
		w.mu.Lock()
		w.gone = true
		w.mu.Unlock()
	}
	return causeOr(ctx, err)
}

func (w *http1Conn) usable() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !w.gone
}

const maxRedirects = 10

var errRedirects = fmt.Errorf("redirected more than %d times", maxRedirects)

func (w *http1Conn) redirects() bool { return isRedirect(w.reply.status) && len(w.reply.location) > 0 }

func isRedirect(status int) bool {
	switch status {
	case http.StatusMovedPermanently, http.StatusFound, http.StatusSeeOther, http.StatusTemporaryRedirect, http.StatusPermanentRedirect:
		return true
	}
	return false
}

// follow follows redirects to the hit's outcome. All of them are one hit with one timeout.
func (c *http1Client) follow(ctx context.Context, w *http1Conn, rendered []byte, hit *hitState, replica int) (outcomeIndex, error) {
	origin, body, err := parseHit(rendered)
	if err != nil {
		c.discard(w)
		return 0, err
	}
	origin.URL.Scheme, origin.URL.Host = c.scheme(), origin.Host
	home := *origin.URL
	at := origin
	for range maxRedirects {
		foreign := !sameHost(at.URL, &home)
		if !w.redirects() {
			outcome := c.judge(hit, w)
			c.releaseOrClose(w, replica, foreign)
			return outcome, nil
		}
		next, err := redirected(at, w.reply.status, string(w.reply.location), body)
		c.releaseOrClose(w, replica, foreign)
		if err != nil {
			return 0, err
		}
		if w, err = c.visit(ctx, next, hit, replica, &home); err != nil {
			return 0, err
		}
		at = next
	}
	c.releaseOrClose(w, replica, !sameHost(at.URL, &home))
	return 0, errRedirects
}

// releaseOrClose closes connections to other hosts, which no pool holds.
func (c *http1Client) releaseOrClose(w *http1Conn, replica int, foreign bool) {
	if foreign {
		c.discard(w)
		return
	}
	c.release(w, replica)
}

func parseHit(rendered []byte) (*http.Request, []byte, error) {
	r, err := http.ReadRequest(bufio.NewReader(bytes.NewReader(rendered)))
	if err != nil {
		return nil, nil, fmt.Errorf("reading the hit to be redirected: %w", err)
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, nil, fmt.Errorf("reading the hit to be redirected: %w", err)
	}
	return r, body, nil
}

// redirected follows RFC 9110 15.4: the next hit is a GET without a body, except after 307 and 308. Credentials do not
// go to another host.
func redirected(from *http.Request, status int, location string, body []byte) (*http.Request, error) {
	to, err := from.URL.Parse(location)
	if err != nil || to.Host == "" || to.Scheme != "http" && to.Scheme != "https" {
		return nil, fmt.Errorf("redirected to %q, which is not an http address", location)
	}
	next := &http.Request{Method: from.Method, URL: to, Host: to.Host, Header: from.Header.Clone()}
	if status == http.StatusTemporaryRedirect || status == http.StatusPermanentRedirect {
		next.ContentLength = int64(len(body))
		next = withBody(next, body)
	} else {
		if next.Method != http.MethodHead {
			next.Method = http.MethodGet
		}
		next.Header.Del("Content-Type")
	}
	if !sameHost(from.URL, to) {
		for _, name := range []string{"Authorization", "Cookie", "Proxy-Authorization"} {
			next.Header.Del(name)
		}
	}
	return next, nil
}

func sameHost(a, b *url.URL) bool { return a.Scheme == b.Scheme && strings.EqualFold(a.Host, b.Host) }

func (c *http1Client) visit(ctx context.Context, next *http.Request, hit *hitState, replica int, home *url.URL) (*http1Conn, error) {
	var rendered bytes.Buffer
	if err := next.Write(&rendered); err != nil {
		return nil, fmt.Errorf("writing the redirected hit: %w", err)
	}
	if sameHost(next.URL, home) {
		return c.exchange(ctx, rendered.Bytes(), hit, replica)
	}
	conn, err := c.dialOnce(ctx, next.URL)
	if err != nil {
		return nil, err
	}
	w := c.startReading(newHTTP1Conn(conn, c.now()), otherHost)
	return w, c.exchangeOn(ctx, w, rendered.Bytes(), hit)
}

func (c *http1Client) dialOnce(ctx context.Context, u *url.URL) (net.Conn, error) {
	port := u.Port()
	if port == "" {
		port = defaultPort(u.Scheme)
	}
	e, err := newEndpoint(net.JoinHostPort(u.Hostname(), port))
	if err != nil {
		return nil, err
	}
	e.resolve(ctx)
	address, err := e.address()
	if err != nil {
		return nil, err
	}
	d := dialer{}
	if u.Scheme == "https" {
		t := c.plan.Traffic
		t.URL, t.TLS.ServerName = u.String(), ""
		if d.tls, err = newTLSConfig(t, "http/1.1"); err != nil {
			return nil, err
		}
	}
	return d.dial(ctx, address)
}
