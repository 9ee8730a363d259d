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
	"slices"
	"strconv"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Answer is what one hit was answered with, outside of any load.
type Answer struct {
	// Hit is its name in the scenario file, Sent what it asked for: "GET /orders".
	Hit  string `json:"hit"`
	Sent string `json:"sent"`
	// Got is the status, or else the unexpected reply or the error: "302 to /login".
	Got string `json:"got"`
	// Replied is false if no valid reply came: the service ended, or was not reached.
	Replied bool `json:"replied"`
	// Status of HTTP or gRPC; 0 without a reply.
	Status int `json:"status"`
	// BodyBytes is the size of the reply's body, unpacked.
	BodyBytes int `json:"body_bytes,omitempty"`
	// RedirectsTo is like https://shop.example; empty unless a redirect leads to another host or scheme.
	RedirectsTo string `json:"redirects_to,omitempty"`
	// Expected is true if the file counts it as ok.
	Expected bool `json:"expected"`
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
	if plan.PileUp > 0 {
		return runPileUp(ctx, plan, r, usualPileUpPace())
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
	for i := range t.kinds {
		kind := &t.kinds[i]
		if again && !kind.writes() {
			continue
		}
		var a Answer
		if plan.Traffic.Protocol == scenarios.GRPCP {
			a, err = callOnce(ctx, plan, i)
		} else {
			a, _, _ = s.send(ctx, kind, t.values(i, 0, 0))
		}
		if err != nil {
			return nil, err
		}
		answers = append(answers, a)
	}
	return append(answers, s.sendAll(ctx, t, t.teardown)...), nil
}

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
}

func newSingle(plan Plan, secrets func() *redact.Filter) (*single, error) {
	home, err := url.Parse(plan.Traffic.URL)
	if err != nil {
		return nil, err
	}
	client, err := onceClient(plan, home)
	return &single{home, client, secrets, serviceOf(&plan)}, err
}

func (s *single) close() { s.client.CloseIdleConnections() }

// sendAll returns only answers that are not expected.
func (s *single) sendAll(ctx context.Context, t *traffic, kinds []hitKind) []Answer {
	var unexpected []Answer
	for i := range kinds {
		v := values{login: t.login.of(0)}
		if len(kinds[i].data) > 0 {
			v.row = kinds[i].data[0]
		}
		if a, _, _ := s.send(ctx, &kinds[i], v); !a.Expected {
			unexpected = append(unexpected, a)
		}
	}
	return unexpected
}

// send returns no reply if none came.
func (s *single) send(ctx context.Context, kind *hitKind, v values) (a Answer, reply *http.Response, text []byte) {
	a = Answer{Hit: kind.name, Sent: without(s.secrets(), kind.method+" "+string(kind.path.append(nil, v)))}
	request, body, err := parseHit(kind.append(nil, v))
	if err != nil {
		a.Got = s.secrets().Foreign(err.Error())
		return a, nil, nil
	}
	request.RequestURI = ""
	request.URL.Scheme, request.URL.Host = s.home.Scheme, s.home.Host
	client := *s.client
	if client.CheckRedirect == nil {
		client.CheckRedirect = origin{request, s.service, kind.secretHeaders}.check
	}
	began := time.Now()
	reply, err = client.Do(withBody(request.WithContext(ctx), body))
	if err == nil {
		defer reply.Body.Close()
		text, err = io.ReadAll(io.LimitReader(reply.Body, longestBody))
	}
	if err != nil {
		a.Got = s.secrets().Foreign(whyNoReply(err, time.Since(began)))
		return a, nil, nil
	}
	came := replyBody{text, codingOf([]byte(reply.Header.Get("Content-Encoding")))}
	text, _ = came.coding.unpacked(text, longestBody)
	outcome := kind.judge(reply.StatusCode, bytes.Contains(text, []byte(kind.search.text)))
	a.Replied, a.Status, a.Got, a.Expected = true, reply.StatusCode, strconv.Itoa(reply.StatusCode), outcome == outcomeOK
	a.BodyBytes = len(text)
	if !a.Expected {
		a.RedirectsTo = without(s.secrets(), otherOrigin(request, reply))
		a.Got = newReply(s.secrets(), reply.StatusCode, reply.Header.Get("Location"), came).String()
	}
	if outcome == outcomeUnexpectedBody {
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
