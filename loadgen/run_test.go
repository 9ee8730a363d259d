package loadgen

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// planFor is a plan of rate hits per second on url for so long.
func planFor(url string, rate float64, length time.Duration) Plan {
	return Plan{
		Traffic: scenarios.Traffic{
			URL: url, Protocol: scenarios.HTTP1, Timeout: 10 * time.Second, MaxInFlight: 1000, Arrivals: scenarios.Uniform,
			Hits: []scenarios.Hit{{Name: "root", Weight: 1, Method: "GET", Path: "/"}},
		},
		Scenario: scenarios.Scenario{Name: "test", Kind: scenarios.Soak, Stages: []scenarios.Stage{{From: rate, To: rate, For: length}}},
		Grace:    5 * time.Second,
	}
}

func TestRunOffersEveryHit(t *testing.T) {
	var got atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { got.Add(1) }))
	defer server.Close()
	result, err := Run(t.Context(), planFor(server.URL, 200, time.Second))
	if err != nil {
		t.Fatal(err)
	}
	late := result.Outcomes[Late] // on a busy machine
	if got.Load() != 200-late {
		t.Errorf("the server got %d requests, want 200 but for %d that were late", got.Load(), late)
	}
	if !result.Complete || result.Hits != 200 || result.Outcomes[OK] != 200-late {
		t.Errorf("outcomes %v of %d requests, want 200, all ok or late", result.Outcomes, result.Hits)
	}
}

const okReply = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"

// countingServer answers every hit and counts connections.
func countingServer(t *testing.T, serve func(net.Conn)) (url string, connections *atomic.Int64) {
	connections = new(atomic.Int64)
	return rawServer(t, func(conn net.Conn) { connections.Add(1); serve(conn) }), connections
}

func TestConnectionsAreKept(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		url, connections := countingServer(t, answering(okReply))
		plan := planFor(url, 50, 400*time.Millisecond)
		plan.Traffic.Connections = 1
		choose(&plan)
		wantAll(t, plan, OK, "")
		if n := connections.Load(); n > 5 {
			t.Errorf("%d connections for 20 requests one after the other", n)
		}
	})
}

// As many connections are opened as asked for, and each gets its share. Unless asked for, there are 32 over HTTP/2, and
// over HTTP/1.1 only as many as hits need at the same time.
func TestConnectionsAreSpread(t *testing.T) {
	choices := maps.Clone(engines)
	choices["http/2"] = func(p *Plan) { p.Traffic.Protocol = scenarios.HTTP2 }
	for name, choose := range choices {
		unasked := struct{ wanted, atLeast, atMost int }{0, 1, 15}
		if name == "http/2" {
			unasked.atLeast, unasked.atMost = 32, 35
		}
		for _, test := range []struct{ wanted, atLeast, atMost int }{{20, 20, 22}, unasked} {
			t.Run(fmt.Sprintf("%s %d", name, test.wanted), func(t *testing.T) {
				checkLeaks(t)
				var mu sync.Mutex
				hits := map[string]int{}
				server := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
					mu.Lock()
					defer mu.Unlock()
					hits[r.RemoteAddr]++
				}))
				server.Config.Protocols = new(http.Protocols)
				server.Config.Protocols.SetHTTP1(true)
				server.Config.Protocols.SetUnencryptedHTTP2(true)
				server.Start()
				defer server.Close()
				plan := planFor(server.URL, 200, time.Second)
				plan.Traffic.Connections = test.wanted
				choose(&plan)
				all := wantAll(t, plan, OK, "").Outcomes[OK]
				if n := len(hits); n < test.atLeast || n > test.atMost {
					t.Errorf("%d connections, want %d", n, test.atLeast)
				}
				for address, n := range hits {
					if fair := int(all) / len(hits); test.atLeast > 1 && (n < fair/2 || n > 2*fair) {
						t.Errorf("%s got %d of %d requests, want about %d", address, n, all, fair)
					}
				}
			})
		}
	}
}

func TestOpensMore(t *testing.T) {
	for _, test := range []struct {
		wanted, open int
		idle         time.Duration
		want         bool
	}{
		{0, 31, time.Second - 1, true},
		{0, 31, time.Second, false},
		{0, 32, 0, false},
		{100, 99, time.Hour, true},
		{1, 1, 0, false},
	} {
		run := &runState{}
		run.plan.Traffic.Connections, run.plan.Traffic.Protocol = test.wanted, scenarios.HTTP2
		if got := run.opensMore(0, test.open, test.idle); got != test.want {
			t.Errorf("%+v: %v", test, got)
		}
	}
}

// Some servers give a worker to each connection until it is closed, and have few. None of their hits may wait for that.
func TestOneWorkerPerConnection(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		workers := make(chan struct{}, 8)
		answer := answering(okReply)
		url := rawServer(t, func(conn net.Conn) {
			workers <- struct{}{}
			defer func() { <-workers }()
			answer(conn)
		})
		plan := planFor(url, 100, time.Second)
		plan.Traffic.Timeout = 3 * time.Second
		choose(&plan)
		wantAll(t, plan, OK, "")
	})
}

func TestHitsPerConnection(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		url, connections := countingServer(t, answering(okReply))
		plan := planFor(url, 100, 300*time.Millisecond)
		plan.Traffic.HitsPerConnection, plan.Traffic.Connections = 3, 1
		choose(&plan)
		hits := wantAll(t, plan, OK, "").Outcomes[OK]
		if n := connections.Load(); n < hits/3 || n == hits {
			t.Errorf("%d connections for %d requests, 3 on each", n, hits)
		}
	})
}

func TestConnectionLifetime(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		url, connections := countingServer(t, answering(okReply))
		plan := planFor(url, 100, 300*time.Millisecond)
		plan.Traffic.ConnectionLifetime = time.Nanosecond
		choose(&plan)
		hits := wantAll(t, plan, OK, "").Outcomes[OK]
		if n := connections.Load(); n != hits {
			t.Errorf("%d connections for %d requests, want one for each", n, hits)
		}
	})
}

// The server closes each connection when a second hit comes, as an idle timeout may. The hit is repeated, but only if
// that is safe and the connection was idle for long enough.
func TestIdleCloseCrossesHit(t *testing.T) {
	for _, test := range []struct {
		method string
		pause  time.Duration
		want   Outcome
	}{
		{"GET", minIdleForRetry + 100*time.Millisecond, OK},
		{"POST", minIdleForRetry + 100*time.Millisecond, connectionReset},
		{"GET", 100 * time.Millisecond, connectionReset},
	} {
		t.Run(test.method+" after "+test.pause.String(), func(t *testing.T) {
			t.Parallel()
			for name, choose := range engines {
				url := rawServer(t, func(conn net.Conn) {
					hits := bufio.NewReader(conn)
					if readHead(hits) == nil {
						io.WriteString(conn, okReply)
						readHead(hits)
					}
				})
				plan := planFor(url, 1/test.pause.Seconds(), 2*test.pause)
				plan.Traffic.Hits[0].Method, plan.Traffic.Connections = test.method, 1
				choose(&plan)
				result, err := Run(t.Context(), plan)
				if err != nil {
					t.Fatal(err)
				}
				if result.Outcomes[Late] == 0 && (result.Outcomes[OK] < 1 || result.Outcomes[test.want] < 1 || result.Hits != 2) {
					t.Errorf("%s: outcomes %v, want ok and then %s", name, result.Outcomes, test.want)
				}
			}
		})
	}
}

func TestDroppedAtCap(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		plan := planFor(rawServer(t, silent), 200, 200*time.Millisecond)
		plan.Traffic.MaxInFlight = 5
		plan.Grace = 50 * time.Millisecond
		choose(&plan)
		result, err := Run(t.Context(), plan)
		if err != nil {
			t.Fatal(err)
		}
		dropped := result.Outcomes[droppedAtCap] + result.Outcomes[Late]
		if result.Outcomes[unfinishedAtEnd] != 5 || dropped != 35 || result.MaxInFlight != 5 {
			t.Errorf("outcomes %v with at most %d in flight, want 5 unfinished and 35 dropped", result.Outcomes, result.MaxInFlight)
		}
	})
}

func TestInterrupted(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		ctx, interrupt := context.WithCancel(t.Context())
		var hits atomic.Int64
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if hits.Add(1) == 10 {
				interrupt()
			}
		}))
		defer server.Close()
		plan := planFor(server.URL, 100, time.Hour)
		choose(&plan)
		result, err := Run(ctx, plan)
		if err != nil {
			t.Fatal(err)
		}
		if result.Complete || result.Outcomes[OK] < 10 || result.Outcomes[OK]+result.Outcomes[Late] != result.Hits || result.Window > time.Minute {
			t.Errorf("complete %v after %v, outcomes %v of %d requests", result.Complete, result.Window, result.Outcomes, result.Hits)
		}
	})
}

// TestInterruptedDrain must not wait for the grace when nobody waits for the result.
func TestInterruptedDrain(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		ctx, interrupt := context.WithCancel(t.Context())
		var once sync.Once
		plan := planFor(rawServer(t, func(conn net.Conn) { once.Do(interrupt); silent(conn) }), 100, time.Hour)
		plan.Traffic.Timeout, plan.Grace = time.Hour, time.Hour
		choose(&plan)
		result, err := Run(ctx, plan)
		if err != nil {
			t.Fatal(err)
		}
		if result.Complete || result.Outcomes[unfinishedAtEnd] == 0 || result.Outcomes[unfinishedAtEnd]+result.Outcomes[Late] != result.Hits {
			t.Errorf("complete %v, outcomes %v of %d requests", result.Complete, result.Outcomes, result.Hits)
		}
	})
}

func TestClosedLoop(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		url, connections := countingServer(t, answering(okReply))
		plan := planFor(url, 1, 200*time.Millisecond)
		plan.Closed, plan.Connections = true, 4
		choose(&plan)
		result, err := Run(t.Context(), plan)
		if err != nil {
			t.Fatal(err)
		}
		if connections.Load() != 4 || result.Hits < 20 || result.Outcomes[OK] != result.Hits || result.MaxInFlight > 4 {
			t.Errorf("%d connections, outcomes %v of %d requests, at most %d in flight", connections.Load(), result.Outcomes, result.Hits, result.MaxInFlight)
		}
	})
}

// TestClosedLoopOfRefusals must not make as many hits as connections can be refused.
func TestClosedLoopOfRefusals(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		listener.Close()
		plan := planFor("http://"+listener.Addr().String(), 1, 200*time.Millisecond)
		plan.Closed, plan.Connections = true, 4
		choose(&plan)
		began := time.Now()
		result, err := Run(t.Context(), plan)
		if err != nil {
			t.Fatal(err)
		}
		if most := int64(openingRate*time.Since(began).Seconds() + openingBurst + 8); result.Hits == 0 || result.Outcomes[connectionRefused] != result.Hits || result.Hits > most {
			t.Errorf("outcomes %v of %d requests, want at most %d, all refused", result.Outcomes, result.Hits, most)
		}
	})
}

func TestMethodsAndBodies(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		long := strings.Repeat("a long body ", 1<<20/12) // more than a socket takes at once
		var wrong atomic.Value
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			switch {
			case r.Method == "HEAD":
				w.Header().Set("Content-Length", "99")
			case r.Method == "POST" && string(body) != long || r.Method == "PUT" && string(body) != "part "+r.Header.Get("X-Hit"):
				wrong.Store(r.Method + " " + string(body[:min(len(body), 40)]))
			}
		}))
		defer server.Close()
		plan := planFor(server.URL, 100, 300*time.Millisecond)
		plan.Traffic.Hits = []scenarios.Hit{
			{Name: "head", Weight: 1, Method: "HEAD", Path: "/"},
			{Name: "post", Weight: 1, Method: "POST", Path: "/", Body: scenarios.NewSecret(long),
				Headers: []scenarios.Variable{{Name: "Expect", Value: scenarios.NewSecret("100-continue")}}},
			{Name: "put", Weight: 1, Method: "PUT", Path: "/{{.hit}}", Body: scenarios.NewSecret("part {{.hit}}"),
				Headers: []scenarios.Variable{{Name: "X-Hit", Value: scenarios.NewSecret("{{.hit}}")}}},
		}
		choose(&plan)
		wantAll(t, plan, OK, "")
		if got := wrong.Load(); got != nil {
			t.Errorf("the server got %v", got)
		}
	})
}

func TestPlansThatCannotBeRun(t *testing.T) {
	good := planFor("http://127.0.0.1:1", 1, time.Second)
	for says, change := range map[string]func(*Plan){
		"no stages":       func(p *Plan) { p.Scenario.Stages = nil },
		"max_in_flight":   func(p *Plan) { p.Traffic.MaxInFlight = 0 },
		"0 connections":   func(p *Plan) { p.Closed = true },
		"neither a URL":   func(p *Plan) { p.Traffic.URL = "" },
		"host:port":       func(p *Plan) { p.Addresses = []string{"localhost"} },
		"no such protoco": func(p *Plan) { p.Traffic.Protocol = "http/9" },
	} {
		plan := good
		change(&plan)
		if _, err := Run(t.Context(), plan); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("error %v, want it to say %q", err, says)
		}
	}
}

func TestOutcomeOfUnknownError(t *testing.T) {
	if got := outcomeOf(errors.New("what?")); got != outcomeProtocol {
		t.Errorf("outcome %v", got.outcome())
	}
}

// The server compresses if it is asked to, as for its real clients, and the expected text is found all the same.
func TestCompressedReplies(t *testing.T) {
	for name, choose := range map[string]func(*Plan){
		"event loop":  engines["event loop"],
		"worker pool": engines["worker pool"],
		"http/2":      func(p *Plan) { p.Traffic.Protocol = scenarios.HTTP2 },
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Header.Get("Accept-Encoding") != "gzip" {
					w.WriteHeader(http.StatusNotAcceptable)
					return
				}
				w.Header().Set("Content-Encoding", "gzip")
				io.WriteString(w, gzipped(strings.Repeat("hay ", 10_000)+"needle"))
			}))
			server.Config.Protocols = new(http.Protocols)
			server.Config.Protocols.SetHTTP1(true)
			server.Config.Protocols.SetUnencryptedHTTP2(true)
			server.Start()
			defer server.Close()
			plan := planFor(server.URL, 100, 200*time.Millisecond)
			plan.Traffic.Hits[0].BodyContains = "needle"
			choose(&plan)
			wantAll(t, plan, OK, "")
			plan.Traffic.Hits[0].BodyContains = "noodle"
			wantAll(t, plan, UnexpectedBody, "")
		})
	}
}
