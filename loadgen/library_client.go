package loadgen

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/http2"
)

// libraryClient sends HTTP/1.1 and HTTP/2 through net/http.
type libraryClient struct {
	*runState
	traffic *traffic
	pools   []*connPool // by replica
	// headers by kind; nil if they depend on the hit.
	headers []http.Header
}

func newLibraryClient(run *runState, t *traffic) (_ *libraryClient, err error) {
	c := &libraryClient{runState: run, traffic: t, headers: make([]http.Header, len(t.kinds))}
	var d dialer
	if run.secure {
		if d.tls, err = newTLSConfig(run.plan.Traffic, protocolName(run.plan.Traffic)); err != nil {
			return nil, err
		}
	}
	for i, e := range run.endpoints {
		c.pools = append(c.pools, newConnPool(run, i, e, d.forReplica()))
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
	maps.Copy(header, given)
	return header
}

// call follows redirects if it should. All of them are one hit with one timeout.
func (c *libraryClient) call(ctx context.Context, w *worker, hit *hitState) (outcomeIndex, error) {
	kind := &c.traffic.kinds[hit.kind]
	request, body := c.request(hit)
	home, search := request.URL, kind.search
	first := origin{request, serviceOf(&c.plan), kind.secretHeaders}
	search.begin(kind.search.text, kind.keep)
	for range maxRedirects + 1 {
		pool := c.pools[hit.replica]
		if !sameHost(request.URL, home) {
			var err error
			if multiplexed(c.plan.Traffic) {
				return 0, fmt.Errorf("redirected to another host, %s, which is not followed over HTTP/2", request.URL.Host)
			} else if pool, err = newForeignPool(ctx, c.runState, request.URL); err != nil {
				return 0, err
			}
			defer pool.close()
		}
		w.start = w.start[:0]
		reply, err := c.exchange(ctx, w, pool, request, hit, func(c coding, piece []byte) {
			search.coding = c
			search.scan(piece)
			w.start = append(w.start, piece[:min(len(piece), keptBody-len(w.start))]...)
		})
		if err != nil && reply != nil && ctx.Err() != nil {
			return 0, whileSending(context.Cause(ctx), reply.StatusCode, reply.ContentLength)
		}
		if err != nil {
			return 0, causeOr(ctx, err)
		}
		if sameHost(request.URL, home) {
			c.takeCookies(c.traffic, hit, strings.Join(reply.Header["Set-Cookie"], "\n"))
		}
		if !c.plan.Traffic.FollowRedirects || !isRedirect(reply.StatusCode) || reply.Header.Get("Location") == "" {
			r := kind.receive(reply, search.found(), search.kept(w.start))
			r.redirectedTo = hit.redirectedTo
			return c.judgeReply(c.traffic, hit, r), nil
		}
		if request, err = first.redirected(request, reply.StatusCode, reply.Header.Get("Location"), body); err != nil {
			return 0, err
		}
		hit.redirectedTo = request.URL
		if kind.ofUsers && sameHost(request.URL, home) { // the redirect may have set a cookie
			hit.cookie = c.traffic.cookieFor(kind, c.traffic.valuesOf(hit), cmp.Or(request.URL.EscapedPath(), "/"))
			request.Header = withCookie(request.Header, hit.cookie)
		}
		search.begin(kind.search.text, max(kind.keep, longestPage)) // it may be a log-in page
	}
	return 0, errRedirects
}

// receive returns what judge needs of a reply from net/http.
func (h *hitKind) receive(reply *http.Response, found bool, body replyBody) *received {
	r := &received{status: reply.StatusCode, found: found, location: []byte(reply.Header.Get("Location")), body: body}
	if h.readsHeaders {
		var lines bytes.Buffer
		_ = reply.Header.Write(&lines) // to memory
		r.headers = lines.Bytes()
	}
	return r
}

// withCookie returns a copy of header with that Cookie, or with none if it is empty.
func withCookie(header http.Header, cookie string) http.Header {
	header = maps.Clone(header)
	if header.Del("Cookie"); cookie != "" {
		header.Set("Cookie", cookie)
	}
	return header
}

func (c *libraryClient) request(hit *hitState) (*http.Request, []byte) {
	kind := &c.traffic.kinds[hit.kind]
	v := c.traffic.valuesOf(hit)
	header := c.headers[hit.kind]
	if header == nil {
		header = kind.header(v)
	}
	if v.cookie != "" {
		header = withCookie(header, v.cookie)
	}
	// net/http would escape a Path again. It takes an Opaque that begins with "//" for a host and a path.
	u := &url.URL{Scheme: c.scheme(), Host: kind.host, Opaque: string(kind.path.append(nil, v))}
	if strings.HasPrefix(u.Opaque, "//") {
		u.Opaque = "//" + kind.host + u.Opaque
	}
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

// exchange repeats a hit once if the server says that it has not processed it (RFC 9113 8.7), or if closedWhileIdle allows
// it. take may not keep pieces of the body.
func (c *libraryClient) exchange(ctx context.Context, w *worker, pool *connPool, request *http.Request, hit *hitState, take func(coding, []byte)) (*http.Response, error) {
	request = request.WithContext(ctx)
	for repeated := false; ; repeated = true {
		conn, err := pool.take(ctx, repeated)
		if err != nil {
			return nil, err
		}
		shared, began := multiplexed(c.plan.Traffic), c.now()
		reply, err := conn.RoundTrip(request)
		if err == nil {
			err = c.read(w, reply, hit, take)
		}
		again := false
		switch {
		case err == nil:
			pool.idleLimit.Store(int64(idleLimitOf([]byte(reply.Header.Get("Keep-Alive")))))
		case shared:
			again = reply == nil && unprocessed(err)
		default:
			err = http1Error(err)
			again = reply == nil && closedWhileIdle(err, began-conn.used) && c.traffic.kinds[hit.kind].repeatable
		}
		if pool.release(conn); !again || repeated {
			return reply, err
		}
		if request = request.Clone(ctx); request.GetBody != nil { // the library may still be reading the first
			request.Body, _ = request.GetBody()
		}
	}
}

func (c *libraryClient) read(w *worker, reply *http.Response, hit *hitState, take func(coding, []byte)) (err error) {
	defer reply.Body.Close()
	if hit.firstByte == notSent {
		hit.firstByte = c.now()
	}
	if reply.StatusCode == http.StatusSwitchingProtocols { // what follows is not HTTP
		return nil
	}
	if w.buffer == nil {
		w.buffer = make([]byte, 16<<10)
	}
	packed := codingOf([]byte(reply.Header.Get("Content-Encoding")))
	for err == nil {
		var n int
		n, err = reply.Body.Read(w.buffer)
		take(packed, w.buffer[:n])
	}
	if err == io.EOF || reply.StatusCode == http.StatusNoContent || reply.StatusCode == http.StatusNotModified { // these may state a length
		return nil
	}
	return err
}

// http1Error is what the event loop says in place of err.
func http1Error(err error) error {
	switch text := err.Error(); {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return errTruncated
	case errors.Is(err, io.EOF) || strings.Contains(text, "server closed idle connection") || strings.Contains(text, "connection is unavailable"):
		return errGone
	}
	return err
}

func (c *libraryClient) close() {
	for _, pool := range c.pools {
		pool.close()
	}
}

var _ client = (*libraryClient)(nil)

var errGoneAway = errors.New("the server did not take the request, and sent a graceful shutdown GOAWAY")

func unprocessed(err error) bool {
	if stream, is := errors.AsType[http2.StreamError](err); is {
		return stream.Code == http2.ErrCodeRefusedStream
	}
	// The library has no exported names for these.
	return err == errGoneAway || strings.Contains(err.Error(), "graceful shutdown GOAWAY") || strings.Contains(err.Error(), "client conn not usable")
}

func isHTTP2Reset(err error) bool {
	return errors.As(err, new(http2.StreamError)) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) ||
		strings.Contains(err.Error(), "GOAWAY")
}
