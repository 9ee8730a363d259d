package loadgen

import (
	"cmp"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
)

const maxRedirects = 10

var errRedirects = fmt.Errorf("redirected more than %d times", maxRedirects)

func isRedirect(status int) bool {
	switch status {
	case http.StatusMovedPermanently, http.StatusFound, http.StatusSeeOther, http.StatusTemporaryRedirect, http.StatusPermanentRedirect:
		return true
	}
	return false
}

// redirected follows RFC 9110 15.4: the next hit is a GET without a body, except after 307 and 308.
func (o origin) redirected(from *http.Request, status int, location string, body []byte) (*http.Request, error) {
	base := from.URL
	if base.Opaque != "" { // which is no base for a relative location
		path, _, _ := strings.Cut(strings.TrimPrefix(base.Opaque, "//"+base.Host), "?")
		base = &url.URL{Scheme: base.Scheme, Host: base.Host, Path: path, RawPath: path}
		if plain, err := url.PathUnescape(path); err == nil {
			base.Path = plain
		}
	}
	to, err := base.Parse(location)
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
	o.guard(next)
	return next, nil
}

// service has the host and port of a replica, and Plan.OwnHosts.
type service struct {
	dialed string
	hosts  []string
}

func serviceOf(p *Plan) service { return service{p.Addresses[0], p.OwnHosts} }

// origin is how a hit began.
type origin struct {
	first *http.Request
	service
	// secrets are names of headers.
	secrets []string
}

// guard keeps a redirect to the service's own name on the replica: to dial that name would load the live service.
// No secret goes to any other host.
func (o origin) guard(next *http.Request) {
	isTarget := func(host string) bool {
		return strings.EqualFold((&url.URL{Host: host}).Hostname(), next.URL.Hostname())
	}
	own := append([]string{o.first.Host, o.first.Header.Get("X-Forwarded-Host")}, o.hosts...)
	if slices.ContainsFunc(own, isTarget) && !isTarget(o.dialed) {
		next.Host = next.URL.Host // or it would redirect again
		next.URL.Scheme, next.URL.Host = o.first.URL.Scheme, o.first.URL.Host
	}
	if !sameHost(o.first.URL, next.URL) {
		for _, name := range append([]string{"Authorization", "Cookie", "Proxy-Authorization"}, o.secrets...) {
			next.Header.Del(name)
		}
	}
}

// check lets net/http follow a redirect by the same rules.
func (o origin) check(next *http.Request, via []*http.Request) error {
	if len(via) > maxRedirects {
		return errRedirects
	}
	for _, name := range []string{"Authorization", "Cookie"} { // net/http drops them for the public name too
		if values, had := via[len(via)-1].Header[name]; had && next.Header[name] == nil {
			next.Header[name] = values
		}
	}
	o.guard(next)
	return nil
}

// redirectTrail watches the redirects that net/http follows for one hit.
type redirectTrail struct {
	check func(next *http.Request, via []*http.Request) error
	home  *url.URL
	// visit gets the cookies of each reply; nil: they are ignored.
	visit *visit
	// last is the address of the latest redirect that was followed; nil: there was none.
	last *url.URL
}

// follow is an http.Client.CheckRedirect.
func (t *redirectTrail) follow(next *http.Request, via []*http.Request) error {
	if err := t.check(next, via); err != nil {
		return err
	}
	t.last = next.URL
	t.keepCookies(next.Response)
	if t.visit != nil && sameHost(next.URL, t.home) {
		cookie := t.visit.header(via[0].Header.Get("Cookie"), cmp.Or(next.URL.EscapedPath(), "/"), time.Now())
		next.Header = withCookie(next.Header, cookie)
	}
	return nil
}

func (t *redirectTrail) keepCookies(reply *http.Response) {
	if t.visit != nil && sameHost(reply.Request.URL, t.home) {
		t.visit.keepFrom(reply, reply.Request.URL.EscapedPath())
	}
}

// otherOrigin is the scheme and host to which a reply redirects; empty if the request had both already.
func otherOrigin(request *http.Request, reply *http.Response) string {
	to, err := url.Parse(reply.Header.Get("Location"))
	if !isRedirect(reply.StatusCode) || err != nil || to.Host == "" || to.Scheme != "http" && to.Scheme != "https" {
		return ""
	}
	named := &url.URL{Scheme: cmp.Or(request.Header.Get("X-Forwarded-Proto"), request.URL.Scheme), Host: request.Host}
	if sameHost(named, to) {
		return ""
	}
	return to.Scheme + "://" + to.Host
}

func sameHost(a, b *url.URL) bool { return a.Scheme == b.Scheme && strings.EqualFold(a.Host, b.Host) }

func hostAndPort(u *url.URL) string {
	return net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), defaultPort(u.Scheme)))
}
