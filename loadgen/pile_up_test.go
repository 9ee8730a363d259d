package loadgen

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

func quickPace() pileUpPace {
	return pileUpPace{
		timing: time.Minute, control: time.Minute, deadline: time.Minute,
		wait: 50 * time.Millisecond, longestWait: time.Minute, quiet: 10 * time.Millisecond,
	}
}

func pileUpPlan(url string, most int, hits ...scenarios.Hit) Plan {
	if hits == nil {
		hits = []scenarios.Hit{{Name: "page", Weight: 1, Path: "/"}}
	}
	return Plan{Once: true, PileUp: most, Traffic: scenarios.Traffic{
		URL: url, Protocol: scenarios.HTTP1, MaxInFlight: 1, Hits: hits, TLS: scenarios.TLS{SkipVerify: true},
	}}
}

func pileUpAt(ctx context.Context, t *testing.T, plan Plan, pace pileUpPace) Result {
	t.Helper()
	plan.Scenario.Stages = []scenarios.Stage{{}}
	plan, err := completePlan(plan)
	if err != nil {
		t.Fatal(err)
	}
	r, err := runPileUp(ctx, plan, Result{Started: time.Now()}, pace)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// wantSteps takes steps as "at once: answered/sent".
func wantSteps(t *testing.T, r Result, want string) {
	t.Helper()
	if r.PileUp == nil {
		t.Fatalf("no pile-up: %v", r.Answers)
	}
	var got []string
	var end time.Duration
	for _, s := range r.PileUp.Steps {
		if s.KeptBusy { // chance decides that for a server that answers at once
			continue
		}
		got = append(got, fmt.Sprintf("%d: %d/%d", s.AtOnce, s.Answered, s.Sent))
		if s.From < end || s.To < s.From {
			t.Errorf("step %+v follows one that ended at %v", s, end)
		}
		end = s.To
	}
	if strings.Join(got, ", ") != want {
		t.Fatalf("steps %q, want %q", got, want)
	}
}

// inEachProtocol gives test a server that has yet to get its handler, and a function that starts it.
func inEachProtocol(t *testing.T, test func(t *testing.T, server *http.Server, start func(most int) Plan)) {
	for _, protocol := range []scenarios.Protocol{scenarios.HTTP1, scenarios.HTTP2} {
		for _, scheme := range []string{"http", "https"} {
			t.Run(fmt.Sprint(protocol, " ", scheme), func(t *testing.T) {
				t.Parallel()
				server := httptest.NewUnstartedServer(nil)
				defer server.Close()
				server.Config.ErrorLog = log.New(io.Discard, "", 0)
				server.Config.Protocols, server.EnableHTTP2 = new(http.Protocols), protocol == scenarios.HTTP2
				server.Config.Protocols.SetHTTP1(!server.EnableHTTP2)
				server.Config.Protocols.SetHTTP2(server.EnableHTTP2)
				server.Config.Protocols.SetUnencryptedHTTP2(server.EnableHTTP2)
				test(t, server.Config, func(most int) Plan {
					if scheme == "https" {
						server.StartTLS()
					} else {
						server.Start()
					}
					plan := pileUpPlan(server.URL, most)
					plan.Traffic.Protocol = protocol
					return plan
				})
			})
		}
	}
}

// Each handler waits for the others of its step, so that a step is answered only if all of them overlap.
func TestPileUpOverlapsAndStartsNothingEarly(t *testing.T) {
	inEachProtocol(t, func(t *testing.T, server *http.Server, start func(int) Plan) {
		const alone = 1 + 16 // one to time the kind, and the control
		ends := []int{alone + 4, alone + 4 + 8, alone + 4 + 8 + 16}
		full := []chan struct{}{make(chan struct{}), make(chan struct{}), make(chan struct{})}
		var mu sync.Mutex
		var began []time.Time
		var connections atomic.Int64
		server.ConnContext = func(ctx context.Context, _ net.Conn) context.Context {
			connections.Add(1)
			return ctx
		}
		server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			mu.Lock()
			began = append(began, time.Now())
			n := len(began)
			mu.Unlock()
			w.WriteHeader(http.StatusEarlyHints)
			if n <= alone || n > ends[2] { // the later ones check for turns
				return
			}
			step, last := slices.BinarySearch(ends, n)
			if last {
				close(full[step])
			}
			select {
			case <-full[step]:
			case <-r.Context().Done():
			}
		})
		pace := quickPace()
		r := pileUpAt(t.Context(), t, start(16), pace)
		wantSteps(t, r, "1: 16/16, 4: 4/4, 8: 8/8, 16: 16/16")
		mu.Lock()
		defer mu.Unlock()
		for i, step := range r.PileUp.Steps[1:4] {
			if after := began[ends[i]-step.AtOnce].Sub(r.Started) - step.From; after < pace.wait {
				t.Errorf("a handler of %d began after %v, before the wait was over", step.AtOnce, after)
			}
		}
		if n := int(connections.Load()); n < ends[2]+16 || len(began) != n || r.PileUp.Share != 1 || !r.Complete {
			t.Errorf("%d requests on %d connections: %+v", len(began), n, r.PileUp)
		}
	})
}

// A server that forks gives a worker to a connection that has sent something.
func TestPileUpSendsAllButTheLastLine(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	plan := pileUpPlan("http://shop.example", 1)
	plan.Addresses = []string{listener.Addr().String()}
	client, err := newStagingClient(plan, nil)
	if err != nil {
		t.Fatal(err)
	}
	gate := newGate(time.Hour)
	go func() {
		request, _ := http.NewRequestWithContext(t.Context(), "GET", "http://shop.example/", nil)
		request.Header.Set("User-Agent", "test")
		_, _ = client.newHit(gate).RoundTrip(request)
	}()
	conn, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	for _, want := range []string{"GET / HTTP/1.1\r\nHost: shop.example\r\nUser-Agent: test\r\n", "\r\n"} {
		got := make([]byte, 1024)
		if n, err := io.ReadAtLeast(conn, got, len(want)); err != nil || string(got[:n]) != want {
			t.Fatalf("%q, want %q: %v", got[:n], want, err)
		}
		gate.open()
	}
}

// Each of two workers stays with its connection until the client closes it, and only a worker shakes hands.
func TestPileUpOnAFixedPool(t *testing.T) {
	certified := httptest.NewTLSServer(nil)
	certified.Close()
	for _, scheme := range []string{"http", "https"} {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		if scheme == "https" {
			listener = tls.NewListener(listener, certified.TLS)
		}
		defer listener.Close()
		for range 2 {
			go serveOneAtATime(listener)
		}
		plan := pileUpPlan(scheme+"://"+listener.Addr().String(), 8)
		plan.Traffic.Setup = plan.Traffic.Hits
		wantSteps(t, pileUpAt(t.Context(), t, plan, quickPace()), "1: 8/8, 2: 2/2, 4: 4/4, 8: 8/8")
	}
}

func serveOneAtATime(listener net.Listener) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		for in := bufio.NewReader(conn); err == nil; {
			if _, err = http.ReadRequest(in); err == nil {
				_, err = io.WriteString(conn, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
			}
		}
		_ = conn.Close()
	}
}

// The first wait would outlast the test: only the server's timeout ends it.
func TestPileUpRepeatsAStepThatTheServerDrops(t *testing.T) {
	inEachProtocol(t, func(t *testing.T, server *http.Server, start func(int) Plan) {
		server.ReadHeaderTimeout, server.IdleTimeout = time.Second, time.Second
		server.Handler = http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
		pace := quickPace()
		pace.wait = time.Minute
		wantSteps(t, pileUpAt(t.Context(), t, start(2), pace), "1: 2/2, 2: 2/2")
	})
}

// The client of single hits closes a connection that is idle for a second.
func TestPileUpWaitsLongerThanASecond(t *testing.T) {
	inEachProtocol(t, func(t *testing.T, server *http.Server, start func(int) Plan) {
		server.Handler = http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
		pace := quickPace()
		pace.wait = 1200 * time.Millisecond
		r := pileUpAt(t.Context(), t, start(2), pace)
		wantSteps(t, r, "1: 2/2, 2: 2/2")
		if step := r.PileUp.Steps[1]; step.To-step.From < pace.wait {
			t.Errorf("the step was repeated with a shorter wait: %+v", step)
		}
	})
}

func TestPileUpEndsWhenCancelled(t *testing.T) {
	inEachProtocol(t, func(t *testing.T, server *http.Server, start func(int) Plan) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var connections, tornDown atomic.Int64
		server.ConnContext = func(ctx context.Context, _ net.Conn) context.Context {
			if connections.Add(1) == 1+2+2 { // the last one of the second step
				cancel()
			}
			return ctx
		}
		server.Handler = http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if r.Method == "DELETE" {
				tornDown.Add(1)
			}
		})
		plan, pace := start(2), quickPace()
		plan.Traffic.Teardown = []scenarios.Hit{{Name: "teardown", Weight: 1, Method: "DELETE", Path: "/"}}
		pace.wait, pace.longestWait, pace.deadline = time.Hour, time.Hour, time.Hour
		r := pileUpAt(ctx, t, plan, pace)
		wantSteps(t, r, "1: 2/2")
		if r.Complete || tornDown.Load() != 1 {
			t.Errorf("complete: %v, after %d teardowns", r.Complete, tornDown.Load())
		}
	})
}

func TestPileUpSendsOnlyReadsToTheFirstReplica(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("another server got %s", r.URL)
	}))
	defer other.Close()
	var mu sync.Mutex
	got := map[string]int{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		got[strings.TrimSpace(r.Method+" "+r.URL.Path+" "+r.Header.Get("Authorization"))]++
		switch r.URL.Path {
		case "/token":
			_, _ = io.WriteString(w, `{"token": "hunter2"}`)
		case "/away":
			http.Redirect(w, r, other.URL, http.StatusFound)
		case "/old/a":
			http.Redirect(w, r, "http://shop.example/new", http.StatusFound)
		case "/old/b":
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	defer server.Close()
	plan := pileUpPlan("http://shop.example", 4,
		scenarios.Hit{Name: "buy", Weight: 2, Method: "POST", Path: "/buy"},
		scenarios.Hit{Name: "away", Weight: 1, Path: "/away"},
		scenarios.Hit{Name: "page", Weight: 1, Path: "/old/{{.id}}",
			Headers: []scenarios.Variable{{Name: "Authorization", Value: scenarios.NewSecret("{{.token}}")}},
			Data:    &scenarios.Data{Columns: []string{"id"}, Rows: [][]string{{"a"}, {"b"}}}})
	plan.Addresses = []string{server.Listener.Addr().String(), other.Listener.Addr().String()}
	plan.Traffic.FollowRedirects = true
	plan.Traffic.Login = &scenarios.Login{
		Hit: scenarios.Hit{Method: "POST", Path: "/token"}, Save: []scenarios.Saved{{Name: "token", JSON: "token"}},
	}
	plan.Traffic.Setup = []scenarios.Hit{{Name: "setup", Weight: 1, Method: "PUT", Path: "/cart"}}
	r := pileUpAt(t.Context(), t, plan, quickPace())
	wantSteps(t, r, "1: 2/4, 2: 1/2, 4: 2/4")
	mu.Lock()
	defer mu.Unlock()
	want := map[string]int{"POST /token": 1, "PUT /cart": 1, "GET /away": 1}
	for _, read := range []string{"GET /old/a hunter2", "GET /new hunter2", "GET /old/b hunter2"} {
		want[read] = max(got[read], 5) // the check for turns adds some
	}
	if fmt.Sprint(got) != fmt.Sprint(want) || r.PileUp.Share != 0.25 {
		t.Errorf("share %v of\n%v, want 0.25 of\n%v", r.PileUp.Share, got, want)
	}
}

func TestPileUpKeepsToItsTimes(t *testing.T) {
	var hits atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { hits.Add(1) }))
	defer server.Close()
	pace := quickPace()
	pace.timing, pace.control = 0, -1
	pace.wait, pace.longestWait, pace.deadline = time.Hour, time.Hour, time.Second
	r := pileUpAt(t.Context(), t, pileUpPlan(server.URL, 16), pace)
	wantSteps(t, r, "1: 1/1")
	if hits.Load() != 1 || r.PileUp.Share != 1 {
		t.Errorf("%d requests, share %v", hits.Load(), r.PileUp.Share)
	}
}

func TestPileUpAfterAFailedSetup(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.Error(w, "not for "+r.Header.Get("Authorization"), http.StatusForbidden)
	}))
	defer server.Close()
	plan := pileUpPlan(server.URL, 16)
	secret := scenarios.Variable{Name: "Authorization", Value: scenarios.NewSecret("hunter2-hunter2"), Marked: true}
	plan.Traffic.Setup = []scenarios.Hit{{Name: "setup", Weight: 1, Path: "/", Headers: []scenarios.Variable{secret}}}
	r, err := Run(t.Context(), plan)
	if err != nil || r.PileUp != nil || len(r.Answers) != 1 || strings.Contains(r.Answers[0].Got, "hunter2") {
		t.Errorf("%+v, %+v, %v", r.PileUp, r.Answers, err)
	}
}

func TestPileUpRefusesWhatCannotBeStaged(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("it was sent") }))
	defer server.Close()
	for name, change := range map[string]func(*Plan){
		"gRPC":      func(p *Plan) { p.Traffic.Protocol = scenarios.GRPCP },
		"a command": func(p *Plan) { p.Traffic.Command = []string{"true"} },
		"a queue":   func(p *Plan) { p.Traffic.Queue = &scenarios.Queue{} },
		"a load":    func(p *Plan) { p.Once = false },
		"a volley":  func(p *Plan) { p.Volley = true },
		"negative":  func(p *Plan) { p.PileUp = -1 },
	} {
		plan := pileUpPlan(server.URL, 16)
		change(&plan)
		if _, err := Run(t.Context(), plan); err == nil || !strings.Contains(err.Error(), "a pile-up") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestPileUpLevels(t *testing.T) {
	for most, want := range map[int][]int{1: {1}, 2: {1, 2}, 3: {1, 3}, 4: {1, 2, 4}, 7: {1, 3, 7}, 16: {1, 4, 8, 16}} {
		if got := pileUpLevels(most); !slices.Equal(got, want) {
			t.Errorf("%d: %v, want %v", most, got, want)
		}
	}
}

func TestPileUpLeavesOutStaticFiles(t *testing.T) {
	ms := func(n time.Duration) *time.Duration { return new(n * time.Millisecond) }
	for name, c := range map[string]struct {
		kinds []weighedKind
		want  []int
	}{
		// 20 × 1 + 1 × 100: the page has most of the time
		"static files": {[]weighedKind{{0, 20, ms(1), true}, {1, 1, ms(100), false}, {2, 1, ms(10), true}},
			[]int{1, 2}},
		"one slow route": {[]weighedKind{{0, 9, ms(30), false}, {1, 1, ms(600), false}}, []int{0, 1}},
		"not timed":      {[]weighedKind{{0, 1, ms(100), false}, {1, 1, nil, true}}, []int{0, 1}},
		"none timed":     {[]weighedKind{{0, 1, nil, true}}, []int{0}},
	} {
		var got []int
		for _, k := range withoutStaticFiles(c.kinds) {
			got = append(got, k.kind)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: kinds %v, want %v", name, got, c.want)
		}
	}
}

func TestPileUpDrawsSmoothly(t *testing.T) {
	kinds := []weighedKind{{kind: 2, weight: 5}, {kind: 0, weight: 1}, {kind: 1, weight: 1}}
	got := drawSmoothly(kinds, 7, []int{0, 0, 3})
	if want := []drawnHit{{2, 0}, {2, 1}, {0, 0}, {2, 2}, {1, 0}, {2, 0}, {2, 1}}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}
