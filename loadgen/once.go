package loadgen

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Answer is what one hit was answered with, outside of any load.
type Answer struct {
	// Hit is its name in the scenario file, Sent what it asked for, without values: "GET /orders/{id}".
	Hit  string `json:"hit"`
	Sent string `json:"sent"`
	// Got is the status, or else the unexpected reply or the error: "302 to /login".
	Got string `json:"got"`
	// Replied is false if no valid reply came: the service ended, or was not reached.
	Replied bool `json:"replied"`
	// IsEndless is true if a reply without a length had not ended when the time was up.
	IsEndless bool `json:"endless,omitempty"`
	// Status of HTTP or gRPC; 0 without a reply.
	Status int `json:"status"`
	// BodyBytes is the size of the reply's body, unpacked.
	BodyBytes int `json:"body_bytes,omitempty"`
	// RedirectsTo is like https://shop.example; empty unless a redirect leads to another host or scheme.
	RedirectsTo string `json:"redirects_to,omitempty"`
	// ToLoginPage is true for an unexpected redirect to a log-in page.
	ToLoginPage bool `json:"to_login_page,omitempty"`
	// Expected is true if the file counts it as ok.
	Expected bool `json:"expected"`
	// ErrorPage is scenarios.LoginPage or scenarios.GraphQLErrors if the reply failed as one of these.
	ErrorPage string `json:"error_page,omitempty"`
	// Again: the same hit was ok before, in an earlier run.
	Again bool `json:"again,omitempty"`
}

// refused is true if the service answered, but not as expected, and did not fail.
func (a Answer) refused() bool { return a.Replied && !a.Expected && !a.Failing() }

// Failing is true for a status of a service that is not well: 5xx, or DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED, INTERNAL and UNAVAILABLE
// of gRPC.
func (a Answer) Failing() bool {
	return a.Status >= 500 || slices.Contains([]int{4, 8, 13, 14}, a.Status)
}

// String is "GET /orders → 302 to /login".
func (a Answer) String() string { return a.Sent + " → " + a.Got }

// onceWithin is how long one hit may take at least: the first one may find cold caches.
const onceWithin = 10 * time.Second

// longestBody is how much of a reply is searched for what the file expects in it.
const longestBody = 16 << 20

// runOnce sends one hit of each kind to the first replica, one after the other, with setup and teardown. Hits that may
// write are sent in a second run too: what can be created only once would fail in the second trial.
func runOnce(ctx context.Context, plan Plan) (Result, error) {
	plan.Scenario = scenarios.Scenario{Stages: []scenarios.Stage{{From: 1, To: 1, For: time.Second}}}
	plan.Traffic.Users = nil // each hit may be the first of a visit
	plan, err := completePlan(plan)
	if err != nil {
		return Result{}, err
	}
	r := Result{Started: time.Now(), Complete: true}
	if plan.OnStart != nil {
		plan.OnStart(r.Started)
	}
	if plan.Volley {
		return runVolley(ctx, plan, r)
	}
	for _, again := range []bool{false, true} {
		answers, err := rehearse(ctx, plan, again)
		if err != nil {
			return Result{}, err
		}
		for _, a := range answers {
			if a.Again = again; !again || !a.Expected {
				r.Answers = append(r.Answers, a)
			}
		}
		if slices.ContainsFunc(r.Answers, func(a Answer) bool { return !a.Expected }) {
			break
		}
	}
	return r, nil
}

// rehearse ends with a log-in or a setup that fails: the hits need it.
func rehearse(ctx context.Context, plan Plan, again bool) ([]Answer, error) {
	t, err := newTraffic(plan.Traffic)
	if err != nil {
		return nil, err
	}
	if again && !slices.ContainsFunc(t.kinds, func(k hitKind) bool { return k.writes() }) {
		return nil, nil
	}
	s, failed, err := t.begin(ctx, plan)
	if err != nil || failed != nil {
		return failed, err
	}
	defer s.close()
	var answers []Answer
	pauseUntil := time.Now().Add(pausesOutsideALoad)
	for _, i := range firstSteps(t.kinds) {
		steps := stepsFrom(t.kinds, i)
		if again && !slices.ContainsFunc(steps, func(k hitKind) bool { return k.writes() }) {
			continue
		}
		sent, err := s.sendOnce(ctx, plan, t, drawnOnce{first: i, pauseUntil: pauseUntil})
		if err != nil {
			return nil, err
		}
		answers = append(answers, sent...)
	}
	return append(answers, s.sendAll(ctx, t, t.teardown)...), nil
}

// drawnOnce is a request or a visit that is sent outside of a load.
type drawnOnce struct {
	// first indexes traffic.kinds.
	first, row int
	number     int64
	// No pause of the visit lasts beyond pauseUntil.
	pauseUntil time.Time
}

// sendOnce returns the answers up to the first unexpected one. Its error is for a plan that can't be run.
func (s *single) sendOnce(ctx context.Context, plan Plan, t *traffic, d drawnOnce) ([]Answer, error) {
	if plan.Traffic.Protocol == scenarios.GRPCP {
		a, err := callOnce(ctx, plan, d.first)
		return []Answer{a}, err
	}
	var own *visit
	if t.kinds[d.first].isStep {
		own = newVisit(d.number)
	}
	var answers []Answer
	for i := d.first; ; i++ {
		kind := &t.kinds[i]
		a, _, _ := s.send(ctx, kind, t.valuesFor(kind, d.number, d.row, own))
		if answers = append(answers, a); !a.Expected || kind.stepsLeft == 0 {
			return answers, nil
		}
		sleep.For(ctx, min(kind.pause, time.Until(d.pauseUntil)))
	}
}

// pausesOutsideALoad is the time that the pauses of a rehearsal may take in all: a load Pod that is silent for a minute
// counts as lost. A pause may be needed, say until a job is done.
const pausesOutsideALoad = 15 * time.Second

// writes is true if the hit may change what the service holds.
func (h *hitKind) writes() bool {
	return !slices.Contains([]string{"GET", "HEAD", "OPTIONS"}, h.method)
}

// single sends hits one at a time, outside of any load.
type single struct {
	home    *url.URL
	client  *http.Client
	secrets func() *redact.Filter
	service service
	onReply ReplyFunc
}

func newSingle(plan Plan, secrets func() *redact.Filter) (*single, error) {
	home, err := url.Parse(plan.Traffic.URL)
	if err != nil {
		return nil, err
	}
	client, err := onceClient(plan, home)
	return &single{home, client, secrets, serviceOf(&plan), plan.OnReply}, err
}

func (s *single) close() { s.client.CloseIdleConnections() }

// sendAll returns only answers that are not expected.
func (s *single) sendAll(ctx context.Context, t *traffic, kinds []hitKind) []Answer {
	var unexpected []Answer
	for i := range kinds {
		if a, _, _ := s.send(ctx, &kinds[i], t.valuesFor(&kinds[i], 0, 0, nil)); !a.Expected {
			unexpected = append(unexpected, a)
		}
	}
	return unexpected
}

// send returns no reply if none came. If v has a visit, that gets the cookies and the saved values.
func (s *single) send(ctx context.Context, kind *hitKind, v values) (a Answer, reply *http.Response, text []byte) {
	secrets := func() *redact.Filter { return s.secrets().With(v.visit.hidden()) }
	a = Answer{Hit: kind.name, Sent: without(secrets(), kind.route)}
	request, body, err := parseHit(kind.append(nil, v))
	if err != nil {
		a.Got = s.onReply.describeError(secrets(), kind.name, err.Error())
		return a, nil, nil
	}
	request.RequestURI = ""
	request.URL.Scheme, request.URL.Host = s.home.Scheme, s.home.Host
	client := *s.client
	if client.CheckRedirect == nil {
		client.CheckRedirect = origin{request, s.service, kind.secretHeaders}.check
	}
	trail := redirectTrail{check: client.CheckRedirect, home: s.home, visit: v.visit}
	client.CheckRedirect = trail.follow
	began := time.Now()
	reply, err = client.Do(withBody(request.WithContext(ctx), body))
	if err != nil {
		a.Got = s.onReply.describeError(secrets(), kind.name, whyNoReply(err, time.Since(began)))
		return a, nil, nil
	}
	text, err = io.ReadAll(io.LimitReader(reply.Body, longestBody))
	_ = reply.Body.Close() // nothing more is read
	if err != nil {
		a.Got = s.onReply.describeError(secrets(), kind.name, whyNoEnd(err, time.Since(began), reply))
		a.IsEndless = os.IsTimeout(err) && reply.ContentLength < 0
		return a, nil, nil
	}
	trail.keepCookies(reply)
	came := replyBody{text, codingOf([]byte(reply.Header.Get("Content-Encoding")))}
	if plain, unpacked := came.coding.unpacked(text, longestBody); unpacked {
		came = replyBody{bytes: plain}
	}
	text = came.bytes
	r := kind.receive(reply, bytes.Contains(text, []byte(kind.search.text)), came)
	r.redirectedTo = trail.last
	judged := kind.judge(r, v)
	a.Replied = true
	a.Status = reply.StatusCode
	a.Got = strconv.Itoa(reply.StatusCode)
	a.Expected = judged.outcome == outcomeOK
	a.BodyBytes = len(text)
	if a.Expected {
		return a, reply, text
	}
	a.RedirectsTo = without(secrets(), otherOrigin(request, reply))
	described := s.onReply.describe(secrets(), kind.name, r, judged)
	a.Got = described.String()
	a.ToLoginPage = described.ToLoginPage()
	a.ErrorPage = judged.errorPage
	if judged.outcome == outcomeUnexpectedBody && judged.why == "" {
		a.Got += fmt.Sprintf(", without %q in its body", kind.search.text)
	}
	return a, reply, text
}

func parseHit(rendered []byte) (*http.Request, []byte, error) {
	r, err := http.ReadRequest(bufio.NewReader(bytes.NewReader(rendered)))
	if err != nil {
		return nil, nil, fmt.Errorf("reading the request: %w", err)
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, nil, fmt.Errorf("reading the request: %w", err)
	}
	return r, body, nil
}

func whyNoReply(err error, after time.Duration) string {
	if late, is := errors.AsType[net.Error](err); is && late.Timeout() {
		return fmt.Sprintf("%v within %s", errNoReply, units.Time(after))
	}
	if cause, is := err.(*url.Error); is { // its text repeats the address, which may hold a secret
		err = cause.Err
	}
	return err.Error()
}

// whyNoEnd is whyNoReply for a reply whose body could not be read to its end.
func whyNoEnd(err error, after time.Duration, reply *http.Response) string {
	why := whyNoReply(err, after)
	if late, is := errors.AsType[net.Error](err); is && late.Timeout() {
		return whileSending(errors.New(why), reply.StatusCode, reply.ContentLength).Error()
	}
	return why
}

func onceClient(plan Plan, home *url.URL) (*http.Client, error) {
	transport, err := onceTransport(plan, home)
	if err != nil {
		return nil, err
	}
	client := &http.Client{Transport: transport, Timeout: max(plan.Traffic.Timeout, onceWithin)}
	if !plan.Traffic.FollowRedirects {
		client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	}
	return client, nil
}

// onceTransport sends what is for home to the first replica.
func onceTransport(plan Plan, home *url.URL) (_ *http.Transport, err error) {
	protocols, name := new(http.Protocols), "http/1.1"
	protocols.SetHTTP1(plan.Traffic.Protocol != scenarios.HTTP2)
	if plan.Traffic.Protocol == scenarios.HTTP2 {
		protocols.SetHTTP2(true)
		protocols.SetUnencryptedHTTP2(true)
		name = "h2"
	}
	var secure *tls.Config
	if home.Scheme == "https" {
		if secure, err = newTLSConfig(plan.Traffic, name); err != nil {
			return nil, err
		}
	}
	base := hostAndPort(home)
	return &http.Transport{
		TLSClientConfig: secure, Protocols: protocols, DisableCompression: true,
		IdleConnTimeout: time.Second, // an open connection may hold a worker of the service
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			if address == base {
				address = plan.Addresses[0]
			}
			return new(net.Dialer).DialContext(ctx, network, address)
		},
	}, nil
}

// callOnce makes hit i over gRPC, by a load of one hit. Its error is for a plan that can't be run.
func callOnce(ctx context.Context, plan Plan, i int) (Answer, error) {
	plan.Once, plan.Closed, plan.Streams, plan.OnStart, plan.OnSecond = false, false, 0, nil, nil
	plan.Traffic.Hits = plan.Traffic.Hits[i : i+1]
	plan.Traffic.Timeout = max(plan.Traffic.Timeout, onceWithin)
	plan.Addresses, plan.Grace = plan.Addresses[:1], plan.Traffic.Timeout
	a := Answer{Hit: plan.Traffic.Hits[0].Name, Sent: plan.Traffic.Hits[0].Method}
	r, err := Run(ctx, plan)
	if refused, is := errors.AsType[refusedCall](err); is {
		a.Replied, a.Status, a.Got = true, int(refused.code), refused.Error()
		return a, nil
	}
	if err != nil {
		return a, err
	}
	for outcome := range r.Outcomes {
		a.Got = cmp.Or(r.Errors[outcome], string(outcome))
		a.Expected = outcome == OK
		a.Replied = a.Expected || outcome == UnexpectedStatus || outcome == UnexpectedBody
		if reply := r.Kinds[0].Unexpected; reply != nil {
			a.Status = reply.Status
		}
	}
	return a, nil
}
