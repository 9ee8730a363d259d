package recorded

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/http/httpguts"
)

// call is one request of a recording, or one that a document describes.
type call struct {
	at     time.Time // zero: not known
	method string
	// host tells services apart; empty: not known.
	host string
	// origin such as https://shop.example; empty: not known.
	origin string
	// client is the end user as well as a log tells: the first of X-Forwarded-For, else the sender. Empty: not known.
	client string
	// target is the path with the query, as sent.
	target string
	// status is 0 if it is not known, or noReply.
	status int
	// bytes of the reply; 0: not known. secure: a field says that the user called over HTTPS.
	bytes   int
	secure  bool
	headers []header
	body    string
	// secretBody is true if the user has to supply the body.
	secretBody bool
	// name makes it a hit of its own; empty: it is grouped by its path.
	name string
	// operation is nil unless an OpenAPI document describes the call.
	operation *operation
	// leftOut is why it can't be a hit; empty: it can. unsent is true if the service never saw it.
	leftOut remark
	unsent  bool
	remarks []remarkOn
}

const noReply = -1

type header struct {
	name, value string
	secret      bool
}

// remarkOn is a remark about one call, with the parameter or the like that it concerns.
type remarkOn struct {
	remark remark
	name   string
}

// remark keeps 200 at most, far more names than a note shows.
func (c *call) remark(r remark, name string) {
	if len(c.remarks) < 200 || !slices.ContainsFunc(c.remarks, func(on remarkOn) bool { return on.remark == r }) {
		c.remarks = append(c.remarks, remarkOn{r, name})
	}
}

func (c *call) writes() bool { return !isRead(c.method) }

// meantMethod returns the method that the service acts on, which a header may name in place of the request's own.
func (c *call) meantMethod() string {
	for _, name := range []string{"X-HTTP-Method-Override", "X-HTTP-Method", "X-Method-Override"} {
		if h := c.header(name); h != nil && Reads(c.method) {
			return strings.ToUpper(h.value)
		}
	}
	return c.method
}

func isRead(method string) bool {
	return method == http.MethodGet || method == http.MethodHead || method == http.MethodOptions
}

// setTarget takes a path or a whole URL. Its errors quote nothing, as a line may hold secrets.
func (c *call) setTarget(method, target string) error {
	method = strings.ToUpper(method)
	if method == "" || len(method) > 20 || strings.ContainsFunc(method, func(r rune) bool { return r < 'A' || r > 'Z' }) {
		return errors.New("has no HTTP method")
	}
	target, _, _ = strings.Cut(target, "#")
	if scheme, rest, is := strings.Cut(target, "://"); is && !strings.HasPrefix(target, "/") {
		end := strings.IndexAny(rest+"/", "/?")
		u, err := url.Parse(strings.ToLower(scheme + "://" + rest[:end]))
		if err != nil || !validHost(u.Hostname()) || !slices.Contains([]string{"http", "https", "ws", "wss"}, u.Scheme) {
			return errors.New("has a URL that is not one of HTTP")
		}
		if strings.HasPrefix(u.Scheme, "ws") {
			c.leftOut, u.Scheme = upgraded, "http"+u.Scheme[2:]
		}
		if u.User != nil {
			c.headers = append(c.headers, header{name: "Authorization", secret: true})
		}
		c.host = strings.TrimSuffix(u.Host, map[string]string{"http": ":80", "https": ":443"}[u.Scheme])
		c.origin, target = u.Scheme+"://"+c.host, "/"+strings.TrimPrefix(rest[end:], "/")
	}
	if !strings.HasPrefix(target, "/") {
		return errors.New("has a path that does not begin with /")
	}
	c.method, c.target = method, escapeTarget(target)
	return nil
}

func validHost(name string) bool {
	return name != "" && len(name) <= 253 && !strings.ContainsFunc(name, func(r rune) bool {
		return !isAlphanumeric(r) && r < 0xa1 && !strings.ContainsRune(".-_:", r)
	})
}

func isAlphanumeric(r rune) bool {
	return '0' <= r && r <= '9' || 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z'
}

// escapeTarget writes what may not stand in a request line as %HH.
func escapeTarget(target string) string {
	var b strings.Builder
	b.Grow(len(target))
	for i := 0; i < len(target); i++ {
		if c := target[i]; c <= ' ' || c >= 0x7f || c == '"' || c == '<' || c == '>' || c == '%' && !isEscape(target[i:]) {
			fmt.Fprintf(&b, "%%%02X", c)
		} else {
			b.WriteByte(c)
		}
	}
	return b.String()
}

func isEscape(text string) bool {
	return len(text) >= 3 && text[0] == '%' && strings.Trim(text[1:3], "0123456789abcdefABCDEF") == ""
}

// addHeader leaves out what can't be sent or is there already, and what belongs to one browser, connection or trace.
func (c *call) addHeader(h header) {
	h.value = strings.TrimSpace(h.value)
	name := strings.ToLower(h.name)
	switch {
	case strings.HasPrefix(name, ":") || slices.Contains([]string{"content-length", "connection", "transfer-encoding"}, name):
	case name == "upgrade" && strings.EqualFold(h.value, "websocket"):
		c.leftOut = upgraded
	case strings.HasPrefix(name, "sec-") || strings.HasPrefix(name, "proxy-") || slices.Contains(passingHeaders, name),
		!httpguts.ValidHeaderFieldName(h.name) || len(h.name) > 100 || len(c.headers) == 100,
		!h.secret && (!httpguts.ValidHeaderFieldValue(h.value) || h.value != strings.ToValidUTF8(h.value, "")):
		c.remark(headersLeftOut, name)
	case c.header(name) == nil:
		c.headers = append(c.headers, h)
	case !strings.Contains(c.header(name).value, h.value): // HTTP joins a repeated header so
		c.header(name).value += ", " + h.value
	}
}

var passingHeaders = []string{"accept-encoding", "cache-control", "pragma", "if-none-match", "if-modified-since", "if-range", "keep-alive", "te", "upgrade",
	"expect", "dnt", "priority", "upgrade-insecure-requests", "traceparent", "tracestate", "baggage", "sentry-trace"}

// header is nil if c has none of that name.
func (c *call) header(name string) *header { return findHeader(c.headers, name) }

func findHeader(headers []header, name string) *header {
	if i := slices.IndexFunc(headers, func(h header) bool { return strings.EqualFold(h.name, name) }); i >= 0 {
		return &headers[i]
	}
	return nil
}

// defaultHeader adds a header unless c has it.
func (c *call) defaultHeader(name, value string) {
	if c.header(name) == nil && value != "" {
		c.addHeader(header{name: name, value: value})
	}
}
