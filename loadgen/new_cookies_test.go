package loadgen

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// forHTTPClients runs test for each engine with each protocol. Its plan is a closed loop of one hit at a time, so that none is late
// and each reply comes before the next hit.
func forHTTPClients(t *testing.T, test func(t *testing.T, serve func(http.HandlerFunc) Plan)) {
	for _, protocol := range []scenarios.Protocol{scenarios.HTTP1, scenarios.HTTP2} {
		t.Run(strings.ReplaceAll(string(protocol), "/", ""), func(t *testing.T) {
			forEngines(t, func(t *testing.T, choose func(*Plan)) {
				test(t, func(handler http.HandlerFunc) Plan {
					plan := planFor("", 1, 150*time.Millisecond)
					if protocol == scenarios.HTTP2 {
						plan.Traffic.URL, _ = h2cServer(t, handler)
					} else {
						plan.Traffic.URL = testServer(t, handler)
					}
					plan.Traffic.Protocol, plan.Closed, plan.Connections = protocol, true, 1
					choose(&plan)
					return plan
				})
			})
		})
	}
}

func TestNewCookiesAreCounted(t *testing.T) {
	forHTTPClients(t, func(t *testing.T, serve func(http.HandlerFunc) Plan) {
		var n atomic.Int64
		r := wantAll(t, serve(func(w http.ResponseWriter, _ *http.Request) {
			w.Header()["Set-Cookie"] = []string{"broken", fmt.Sprintf("JSESSIONID=planted%d; Path=/; HttpOnly", n.Add(1)), "lang=en"}
		}), OK, "")
		if r.Hits < 3 {
			tier.SkipBusy(t, fmt.Sprintf("%d requests", r.Hits))
		}
		// The first value might be the only one. That of lang is new again when another has taken its slot.
		if c := r.NewCookies; c == nil || *c != (NewCookies{Replies: r.Hits - 1, Cookie: "JSESSIONID"}) {
			t.Errorf("%+v of %d requests", c, r.Hits)
		}
		var text strings.Builder
		if err := WriteText(&text, r); err != nil || !strings.Contains(text.String(), "set a new cookie JSESSIONID") || strings.Contains(text.String(), "planted") {
			t.Errorf("%v:\n%s", err, &text)
		}
	})
}

func TestCookiesThatAreNotNew(t *testing.T) {
	forHTTPClients(t, func(t *testing.T, serve func(http.HandlerFunc) Plan) {
		var n atomic.Int64
		plan := serve(func(w http.ResponseWriter, r *http.Request) {
			w.Header()["Set-Cookie"] = []string{
				fmt.Sprintf("lang=en; Max-Age=%d", n.Add(1)),
				r.Header.Get("Cookie"),
				fmt.Sprintf("gone=%d; Max-Age=0", n.Load()),
				fmt.Sprintf("past=%d; Expires=Thu, 01 Jan 1970 00:00:00 GMT", n.Load()),
			}
		})
		plan.Traffic.Hits[0].Headers = []scenarios.Variable{scenarios.NewHeader("Cookie", "own={{.uuid}}")}
		if r := wantAll(t, plan, OK, ""); r.NewCookies != nil {
			t.Errorf("%+v", r.NewCookies)
		}
	})
}

func TestNewCookiesOfTheWarmUpAreLeftOut(t *testing.T) {
	var n atomic.Int64
	plan := planFor(testServer(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Set-Cookie", fmt.Sprint("sid=", n.Add(1)))
	}), 1, 300*time.Millisecond)
	plan.Closed, plan.Connections, plan.Scenario.Warmup = true, 1, 100*time.Millisecond
	if r := wantAll(t, plan, OK, ""); r.NewCookies != nil && r.NewCookies.Replies > r.Hits {
		t.Errorf("%+v of %d requests", r.NewCookies, r.Hits)
	}
}

func TestNewCookiesOfGeneratorsAddUp(t *testing.T) {
	var sum Result
	for _, c := range []*NewCookies{nil, {Replies: 2, Cookie: "rare"}, nil, {Replies: 40, Cookie: "sid"}, {Replies: 3, Cookie: "rare"}} {
		r := resultOf(planOf(constant(10, time.Second)))
		r.NewCookies = c
		if err := sum.merge(r); err != nil {
			t.Fatal(err)
		}
	}
	if c := sum.NewCookies; c == nil || *c != (NewCookies{Replies: 45, Cookie: "sid"}) {
		t.Errorf("%+v", c)
	}
}

func TestNamesOfCookiesAreLimited(t *testing.T) {
	w := newCookieWatch()
	for i := range 1000 {
		if c := (&http.Cookie{Name: fmt.Sprint("nonce", i, strings.Repeat("x", 100)), Value: "1"}); w.isNew(c) {
			w.count(c.Name)
		}
	}
	if c := w.result(false); c.Replies != 1000-mostCookieNames || len(c.Cookie) != longestCookieName || len(w.names) != mostCookieNames {
		t.Errorf("%+v, %d names", c, len(w.names))
	}
}
