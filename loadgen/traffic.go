package loadgen

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"math"
	"net/url"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/http/httpguts"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/scenarios"
)

// traffic belongs to one goroutine; clone makes one for another.
type traffic struct {
	kinds []hitKind
	// setup and teardown are sent once, before and after the load.
	setup, teardown []hitKind
	vocabulary      *vocabulary
	// login is nil if there is none. known are the secrets of the scenario file.
	login *login
	known *redact.Filter
	// escaped adds what templates make of secrets.
	escaped func([]string) []string
	seed    uint64
	// cumulative[i] is the share of kinds 0 to i in all weights. Of a visit, only the first step has a weight.
	cumulative []float64
	hasVisits  bool
	// rows counts data rows by kind, earlier the hits below next by kind. Kinds cycle through their rows over all
	// engines, so the row must depend on k alone.
	rows    []int
	earlier []int
	next    int64
	counts  bool
}

// Check returns what Run would refuse about t.
func Check(t scenarios.Traffic) error {
	if err := checkUsers(t); err != nil {
		return err
	}
	if t.Queue != nil {
		_, err := newMessenger(t)
		return err
	}
	_, err := newTraffic(t)
	if err == nil && t.Login != nil {
		t.Protocol = scenarios.HTTP1
		_, err = newLoginSteps(t, &vocabulary{})
	}
	return err
}

func newTraffic(t scenarios.Traffic) (*traffic, error) { return newTrafficOf(t, newRunID()) }

// Errors of newTrafficOf quote no header and no body, which may be secret.
func newTrafficOf(t scenarios.Traffic, run RunID) (*traffic, error) {
	n := newVocabulary(t, run)
	kinds, err := newKinds(t, t.Hits, n)
	if err != nil {
		return nil, err
	}
	made := &traffic{kinds: kinds, vocabulary: n, known: redact.New(t.Secrets()), escaped: t.Escaper(), seed: t.Seed, earlier: make([]int, len(kinds))}
	if len(t.Setup) > 0 {
		made.setup, err = newKinds(t, t.Setup, n)
	}
	if len(t.Teardown) > 0 && err == nil {
		made.teardown, err = newKinds(t, t.Teardown, n)
	}
	if err != nil {
		return nil, fmt.Errorf("setup or teardown: %w", err)
	}
	made.hasVisits = t.HasVisits()
	weights := make([]float64, len(kinds))
	sum := 0.0
	for _, i := range firstSteps(kinds) {
		weights[i] = t.Hits[i].Weight
		sum += weights[i]
	}
	below := 0.0
	for i, hit := range t.Hits {
		below += weights[i]
		made.cumulative = append(made.cumulative, below/sum)
		rows := 0
		if hit.Data != nil {
			rows = len(hit.Data.Rows)
		}
		made.rows = append(made.rows, rows)
		made.counts = made.counts || rows > 0
	}
	return made, nil
}

func (t *traffic) clone() *traffic {
	other := *t
	other.earlier = slices.Clone(t.earlier)
	return &other
}

// pick returns the kind and the data row (0: none) of hit k. They depend on the seed and k alone. Ascending k are fast.
func (t *traffic) pick(k int64) (kind, row int) {
	kind = t.kindOf(k)
	if !t.counts {
		return kind, 0
	}
	if k < t.next {
		t.next = 0
		clear(t.earlier)
	}
	for ; t.next < k; t.next++ {
		t.earlier[t.kindOf(t.next)]++
	}
	if t.rows[kind] == 0 {
		return kind, 0
	}
	return kind, t.earlier[kind] % t.rows[kind]
}

// reusesRow reports whether the hit that pick returned last has a row that an earlier hit had.
func (t *traffic) reusesRow(kind int) bool {
	return t.rows[kind] > 0 && t.earlier[kind] >= t.rows[kind]
}

func (t *traffic) kindOf(k int64) int {
	if len(t.kinds) == 1 {
		return 0
	}
	// Multiples of the golden ratio are spread evenly. Visits differ in length, so with a random choice the number of
	// requests would stray from the rate.
	draw := t.seed + uint64(k)*0x9e3779b97f4a7c15
	if !t.hasVisits {
		draw = splitMix64(draw)
	}
	u := float64(draw>>11) / (1 << 53)
	i := sort.SearchFloat64s(t.cumulative, math.Nextafter(u, 2))
	return min(i, len(t.kinds)-1)
}

// splitMix64: Steele, Lea, Flood, Fast Splittable Pseudorandom Number Generators, 2014.
func splitMix64(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// values of hit k, which is of that kind and has that row.
func (t *traffic) values(kind, row int, k int64) values {
	return t.valuesFor(&t.kinds[kind], k, row, nil)
}

// valuesFor returns the values of hit k with that data row. own is nil unless the hit belongs to a user or a visit.
func (t *traffic) valuesFor(kind *hitKind, k int64, row int, own *visit) values {
	v := t.templateValues(kind, k, row, own)
	if kind.ofUsers {
		v.cookie = t.cookieFor(kind, v, kind.path.text(v))
	}
	return v
}

// templateValues is valuesFor without the Cookie header, which only a hit that is about to be sent needs.
func (t *traffic) templateValues(kind *hitKind, k int64, row int, own *visit) values {
	v := values{number: k, visit: own}
	v.login = t.login.of(v.user())
	if len(kind.data) > 0 {
		v.row = kind.data[row]
	}
	return v
}

// secrets are to be removed from replies.
func (t *traffic) secrets() *redact.Filter { return t.known.With(t.escaped(t.login.taken())) }

// These headers are sent unless the scenario file gives others. Real clients take compressed replies, and compressing
// costs the service CPU time.
const (
	userAgent      = "plimsoll"
	acceptEncoding = "gzip"
)

type hitKind struct {
	name   string
	method string
	// route is like "GET /orders/{id}". It has no value of a data row or of an earlier reply.
	route string
	// host is the value of the Host header (:authority).
	host string
	// path includes the base path of the URL. headers leaves out Host.
	path    template
	headers []headerTemplate
	body    template
	data    [][]string
	// secretHeaders are the names of those that no other host may get.
	secretHeaders []string
	// cookie joins the Cookie headers of the file. If ofUsers is true, they are not among headers.
	cookie  template
	ofUsers bool
	// head ends before the value of Content-Length if hasLength is true, or else before the empty line.
	head      template
	hasLength bool
	// static is the whole HTTP/1.1 hit; nil if it depends on the hit. Nobody may change it.
	static   []byte
	expected statusSet
	// search looks for the text that the reply's body must contain; found at once if there is none.
	search textSearch
	// headOnly is true for HEAD, whose replies have no body.
	headOnly bool
	// repeatable is true if sending the hit twice does no more than sending it once (RFC 9110 9.2.2).
	repeatable bool
	replyChecks
	// isStep is true for a step of a visit. So many kinds after it are the later steps, which begin after pause.
	isStep    bool
	stepsLeft int
	pause     time.Duration
}

type headerTemplate struct {
	name  string
	value template
}

// statusSet has a bit for each status code from 0 to 1023.
type statusSet [16]uint64

func (s *statusSet) has(code int) bool {
	return code >= 0 && code < len(s)*64 && s[code>>6]&(1<<(code&63)) != 0
}

func (s *statusSet) add(code int) { s[code>>6] |= 1 << (code & 63) }

func newKinds(t scenarios.Traffic, hits []scenarios.Hit, n *vocabulary) ([]hitKind, error) {
	base, err := url.Parse(t.URL)
	switch {
	case err != nil:
		return nil, fmt.Errorf("url %q: %w", t.URL, err)
	case base.Host == "":
		return nil, fmt.Errorf("url %q has no host; wanted http://host:port or https://host:port", t.URL)
	case len(hits) == 0:
		return nil, errors.New("no requests: at least one kind of request is needed")
	}
	var kinds []hitKind
	var problems []error
	for _, steps := range scenarios.Visits(hits) {
		compiled, err := newSteps(t, steps, base, n)
		kinds = append(kinds, compiled...)
		problems = append(problems, err)
	}
	return kinds, errors.Join(problems...)
}

func newKind(hit scenarios.Hit, base *url.URL, protocol scenarios.Protocol, n *vocabulary) (hitKind, error) {
	kind := hitKind{name: hit.Name, method: hit.Method, host: base.Host, search: newTextSearch(hit.BodyContains)}
	if !(hit.Weight > 0) {
		return kind, fmt.Errorf("weight %v must be above 0", hit.Weight)
	}
	kind.method = cmp.Or(kind.method, "GET")
	kind.route = scenarios.Hit{Method: kind.method, Path: strings.TrimSuffix(base.EscapedPath(), "/") + hit.Path}.Route()
	kind.headOnly = kind.method == "HEAD"
	switch kind.method {
	case "GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE":
		kind.repeatable = true
	}
	if protocol != scenarios.GRPCP && !httpguts.ValidHeaderFieldName(kind.method) {
		return kind, fmt.Errorf("%q is not an HTTP method", kind.method)
	}
	if err := kind.expect(hit.Status, protocol); err != nil {
		return kind, err
	}
	n.columns = nil
	if hit.Data != nil {
		n.columns, kind.data = hit.Data.Columns, hit.Data.Rows
		if len(kind.data) == 0 {
			return kind, fmt.Errorf("data file %s has no rows", hit.Data.File)
		}
	}
	if err := kind.parseTemplates(hit, base, n); err != nil {
		return kind, err
	}
	if err := errors.Join(kind.compileChecks(hit, n), kind.compileSaves(hit, n)); err != nil {
		return kind, err
	}
	kind.headers = slices.DeleteFunc(kind.headers, func(h headerTemplate) bool { // RFC 9113 8.2.2
		return protocol == scenarios.HTTP2 && strings.EqualFold(h.name, "TE") && h.value.fixed() && h.value.text(values{}) != "trailers"
	})
	if protocol != scenarios.GRPCP {
		kind.addReferer(hit, base)
	}
	kind.writeHead()
	if kind.head.fixed() && kind.body.fixed() {
		kind.static = kind.append(nil, values{})
	}
	return kind, nil
}

func (h *hitKind) expect(status []int, protocol scenarios.Protocol) error {
	for _, code := range status {
		if code < 0 || code > 999 {
			return fmt.Errorf("expected status %d must lie between 0 and 999", code)
		}
		h.expected.add(code)
	}
	switch {
	case len(status) > 0:
	case protocol == scenarios.GRPCP:
		h.expected.add(0)
	default:
		for code := 200; code < 300; code++ {
			h.expected.add(code)
		}
		h.expected.add(304)
	}
	return nil
}

// parseTemplates refuses values that would break the framing of HTTP/1.1, so rendering need not check.
func (h *hitKind) parseTemplates(hit scenarios.Hit, base *url.URL, n *vocabulary) (err error) {
	if h.path, err = n.compile(scenarios.ParsePath(target(base, hit.Path))); err != nil {
		return fmt.Errorf("path: %w", err)
	}
	for _, segment := range h.path {
		if segment.kind == literal && strings.ContainsFunc(segment.text, breaksTarget) {
			return fmt.Errorf("path %q: white space and control characters must be written as %%20 and so on", hit.Path)
		}
	}
	if h.body, err = n.parse(hit.Body.Reveal()); err != nil {
		return fmt.Errorf("body: %w", err)
	}
	if err := checkBase64(h.body, hit.Data); err != nil {
		return fmt.Errorf("body: %w", err)
	}
	for _, header := range hit.Headers {
		if strings.EqualFold(header.Name, "Content-Type") && (header.Value.Reveal() == "" || hit.BodyType != "") {
			continue // as with curl, an empty one sends none
		}
		if err := h.addHeader(header, hit.Data, n); err != nil {
			return fmt.Errorf("header %q: %w", header.Name, err)
		}
	}
	if !h.hasHeader("Content-Type") {
		if guessed := hit.ContentType(); guessed != "" {
			h.headers = append(h.headers, headerTemplate{"Content-Type", template{}.withText(guessed)})
		}
	}
	return nil
}

func target(base *url.URL, path string) string {
	if path == "" {
		return base.RequestURI()
	}
	return strings.TrimSuffix(base.EscapedPath(), "/") + "/" + strings.TrimPrefix(path, "/")
}

// breaksTarget reports whether r would end the request target or its line.
func breaksTarget(r rune) bool { return r <= ' ' || r == 0x7f }

func checkBase64(body template, data *scenarios.Data) error {
	for _, s := range body {
		for n := 0; s.function == scenarios.Base64Decode && n < len(data.Rows); n++ {
			value := strings.TrimRight(data.Rows[n][s.column], "=")
			if _, err := base64.RawStdEncoding.DecodeString(value); err != nil || strings.ContainsAny(value, "\r\n") {
				return fmt.Errorf("row %d of %s: the value of column %s is not base64 in one line", n+1, data.File, data.Columns[s.column])
			}
		}
	}
	return nil
}

// addHeader refuses headers that frame the hit, which the generator sets.
func (h *hitKind) addHeader(header scenarios.Variable, data *scenarios.Data, n *vocabulary) error {
	value, err := n.parse(header.Value.Reveal())
	switch name := strings.ToLower(header.Name); {
	case err != nil:
		return err
	case !httpguts.ValidHeaderFieldName(header.Name):
		return errors.New("is not a header name")
	case name == "content-length" || name == "transfer-encoding":
		return errors.New("is set by Plimsoll itself")
	case name == "host" && !value.fixed():
		return errors.New("cannot depend on the request")
	case name == "host":
		h.host = string(value.append(nil, values{}))
		return checkHeaderValue(value, data, n.users)
	case name == "cookie" && len(h.cookie) > 0:
		h.cookie = h.cookie.withText("; ").with(value)
	case name == "cookie":
		h.cookie = slices.Clone(value)
	}
	if header.Marked {
		h.secretHeaders = append(h.secretHeaders, header.Name)
	}
	h.headers = append(h.headers, headerTemplate{header.Name, value})
	return checkHeaderValue(value, data, n.users)
}

// checkHeaderValue quotes no value: it may be secret.
func checkHeaderValue(value template, own, users *scenarios.Data) error {
	for _, segment := range value {
		if segment.kind == literal && !httpguts.ValidHeaderFieldValue(segment.text) {
			return errors.New("the value holds a line break or another control character")
		}
		data := own
		switch {
		case segment.function == scenarios.Base64Decode:
			return errors.New("base64decode is only for a body")
		case segment.kind == loginValue && users != nil && segment.column < len(users.Columns):
			data = users
		case segment.kind != dataColumn:
			continue
		}
		for n, row := range data.Rows {
			if !httpguts.ValidHeaderFieldValue(string(segment.function.Append(nil, row[segment.column]))) {
				return fmt.Errorf("row %d of %s: the value of column %s holds a line break or another control character",
					n+1, data.File, data.Columns[segment.column])
			}
		}
	}
	return nil
}

// There is a Content-Length if there is a body or the method suggests one (RFC 9110 8.6).
func (h *hitKind) writeHead() {
	h.hasLength = len(h.body) > 0 || h.method == "POST" || h.method == "PUT" || h.method == "PATCH"
	head := template{}.withText(h.method + " ").with(h.path).withText(" HTTP/1.1\r\nHost: " + h.host + "\r\n")
	if !h.hasHeader("User-Agent") {
		head = head.withText("User-Agent: " + userAgent + "\r\n")
	}
	if !h.hasHeader("Accept-Encoding") {
		head = head.withText("Accept-Encoding: " + acceptEncoding + "\r\n")
	}
	for _, header := range h.headers {
		head = head.withText(header.name + ": ").with(header.value).withText("\r\n")
	}
	if h.ofUsers {
		head = append(head, segment{kind: cookieLine})
	}
	if h.hasLength {
		head = head.withText("Content-Length: ")
	}
	h.head = head
}

func (h *hitKind) hasHeader(name string) bool {
	return slices.ContainsFunc(h.headers, func(t headerTemplate) bool { return strings.EqualFold(t.name, name) })
}

func (h *hitKind) append(dst []byte, v values) []byte {
	dst = h.head.append(dst, v)
	if h.hasLength {
		dst = strconv.AppendInt(dst, int64(h.body.length(v)), 10)
		dst = append(dst, "\r\n"...)
	}
	dst = append(dst, "\r\n"...)
	return h.body.append(dst, v)
}
