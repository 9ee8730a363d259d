package loadgen

import (
	"encoding/base64"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

func TestALifetimeIsReadFromTheUsualPlaces(t *testing.T) {
	now := time.Date(2020, 5, 1, 12, 0, 0, 0, time.UTC) // the clock of the server is far from ours
	end := now.Add(10 * time.Minute)
	claims := base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"exp":%d}`, end.Unix()))
	jwt := "eyJhbGciOiJIUzI1NiJ9." + claims + ".c2ln"
	for _, c := range []struct{ fields, token, cookie string }{
		{fields: `"expires_in": 600, "refresh_expires_in": 5`},
		{fields: `"expiresIn": "10m", "refresh": {"expiresIn": 5}`},
		{fields: fmt.Sprintf(`"data": {"expires_at": %d}`, end.Unix())},
		{fields: fmt.Sprintf(`"accessTokenExpiresAt": %d`, end.UnixMilli())},
		{fields: fmt.Sprintf(`"expiry": %q`, end.Format(time.RFC3339))},
		{token: "Bearer " + jwt},
		{token: jwt, fields: `"expires_in": 600000`},
		{cookie: "x; Expires=" + end.Format(http.TimeFormat)},
		{cookie: jwt},
	} {
		url := testServer(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Date", now.Format(http.TimeFormat))
			w.Header()["Set-Cookie"] = []string{"sid=s" + "." + c.cookie, "flash=1; Max-Age=5"}
			answer(w, `{"token": "t %s", "more": {%s}}`, c.token, c.fields)
		})
		plan := withTraffic(t, planFor(url, 1, time.Second), `
	login: {save: [{name: token, json: token}, {name: sid, cookie: sid}]}
	hits: [{name: page}]`, nil)
		plan, err := completePlan(plan)
		if err != nil {
			t.Fatal(err)
		}
		compiled, err := newTraffic(plan.Traffic)
		if err != nil {
			t.Fatal(err)
		}
		if _, failed, err := compiled.begin(t.Context(), plan); err != nil || failed != nil {
			t.Fatal(failed, err)
		}
		if got := compiled.login.users[0].Load().lifetime; got.Round(time.Minute) != 10*time.Minute {
			t.Errorf("%+v: it lives for %v", c, got)
		}
	}
}

func TestAFailedRenewalIsReported(t *testing.T) {
	for status, want := range map[int]string{
		http.StatusServiceUnavailable: "a log-in failed or was late: GET /token → 503",
		http.StatusTooManyRequests:    "a log-in failed or was late: GET /token → 429",
		http.StatusForbidden:          "a log-in during the load was refused: GET /token → 403",
	} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			t.Parallel()
			var logins atomic.Int64
			url := testServer(t, func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/token" && logins.Add(1) > 1 {
					w.WriteHeader(status)
				} else if r.URL.Path == "/token" {
					w.Header().Set("Authorization", "Bearer abc.def")
					answer(w, `{"expires_in": 0.2}`)
				} else if r.Header.Get("Authorization") != "Bearer abc.def" {
					w.WriteHeader(http.StatusUnauthorized)
				}
			})
			wantText(t, wantAll(t, withTraffic(t, planFor(url, 10, time.Second), `
	login: {path: /token, save: [{name: token, header: Authorization}]}
	hits: [{name: page, headers: {Authorization: "{{.token}}"}}]`, nil), OK, ""), want)
		})
	}
}

func TestASessionThatEndsWithoutALifetimeIsExplained(t *testing.T) {
	var requests atomic.Int64
	url := testServer(t, func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) > 2 {
			w.WriteHeader(http.StatusUnauthorized)
		}
	})
	plan := withTraffic(t, planFor(url, 20, 500*time.Millisecond), `
	login: {path: /session}
	hits: [{name: page}]`, nil)
	wantText(t, mustRun(t, plan), "logged in only once", "traffic.login.every")
}

func TestAConnectionIsRetiredBeforeItsAnnouncedTimeout(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		var used sync.Map
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Keep-Alive", "max=5, timeout=1")
			at, again := used.Swap(r.RemoteAddr, time.Now())
			if again && time.Since(at.(time.Time)) > 850*time.Millisecond {
				w.WriteHeader(http.StatusRequestTimeout) // in place of a close that crosses the request
			}
		}))
		server.Config.ConnState = func(c net.Conn, state http.ConnState) {
			if state == http.StateClosed {
				used.Delete(c.RemoteAddr().String())
			}
		}
		server.Start()
		defer server.Close()
		plan := planFor(server.URL, 1.1, time.Second)
		plan.Traffic.Hits = []scenarios.Hit{{Name: "add", Weight: 1, Method: "POST", Path: "/"}}
		plan.TightestSLO = time.Second
		choose(&plan)
		wantAll(t, plan, OK, "")
	})
}
