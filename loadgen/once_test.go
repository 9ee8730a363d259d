package loadgen

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// One hit of each kind is sent, and its answer is told as a person would see it. A redirect counts only if the file names its
// status code, or follows it.
func TestOnce(t *testing.T) {
	var hits atomic.Int64
	mux := http.NewServeMux()
	mux.HandleFunc("GET /orders", func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "/login", http.StatusFound) })
	mux.HandleFunc("GET /login", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("sign in")) })
	mux.HandleFunc("POST /orders", func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer 1" || r.ContentLength != 2 {
			w.WriteHeader(http.StatusUnauthorized)
		}
	})
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		hits.Add(1)
		mux.ServeHTTP(w, r)
	}))
	server.Config.Protocols = new(http.Protocols)
	server.Config.Protocols.SetHTTP1(true)
	server.Config.Protocols.SetUnencryptedHTTP2(true)
	server.Start()
	defer server.Close()
	token := []scenarios.Variable{{Name: "Authorization", Value: scenarios.NewSecret("Bearer 1")}}
	for _, c := range []struct {
		hit      scenarios.Hit
		follow   bool
		says     string
		expected bool
	}{
		{scenarios.Hit{Path: "/login"}, false, "GET /login → 200", true},
		{scenarios.Hit{Path: "/login", BodyContains: "sign"}, false, "GET /login → 200", true},
		{scenarios.Hit{Path: "/login", BodyContains: "cart"}, false,
			`GET /login → 200, without "cart" in its body`, false},
		{scenarios.Hit{Path: "/orders"}, false, "GET /orders → 302 to /login", false},
		{scenarios.Hit{Path: "/orders", Status: []int{302}}, false, "GET /orders → 302", true},
		{scenarios.Hit{Path: "/orders"}, true,
			"GET /orders → 200, but it was redirected to the log-in page", false},
		{scenarios.Hit{Path: "/orders", AllowLoginPage: true}, true, "GET /orders → 200", true},
		{scenarios.Hit{Path: "/none"}, false, "GET /none → 404", false},
		{scenarios.Hit{Path: "/orders", Method: "POST", Body: scenarios.NewSecret("{}")}, false, "POST /orders → 401", false},
		{scenarios.Hit{Path: "/orders", Method: "POST", Body: scenarios.NewSecret("{}"), Headers: token}, false, "POST /orders → 200", true},
	} {
		for _, protocol := range []scenarios.Protocol{scenarios.HTTP1, scenarios.HTTP2} {
			c.hit.Name, c.hit.Weight = "hit", 1
			hits.Store(0)
			r, err := Run(t.Context(), Plan{Once: true, Addresses: []string{server.Listener.Addr().String()}, Traffic: scenarios.Traffic{
				Protocol: protocol, URL: "http://shop.example", Timeout: time.Second, MaxInFlight: 1, FollowRedirects: c.follow, Hits: []scenarios.Hit{c.hit},
			}})
			if err != nil || len(r.Answers) != 1 {
				t.Fatalf("%d answers: %v", len(r.Answers), err)
			}
			if a := r.Answers[0]; a.String() != c.says || a.Expected != c.expected {
				t.Errorf("%q, expected %v; want %q, %v", a, a.Expected, c.says, c.expected)
			}
			if n := hits.Load(); !c.follow && n != 1 && !(c.expected && c.hit.Method == "POST" && n == 2) {
				t.Errorf("%s: %d requests", c.says, n)
			}
		}
	}
}

// A replica that does not answer is an answer too.
func TestOnceUnanswered(t *testing.T) {
	server := httptest.NewServer(nil)
	server.Close()
	r, err := Run(t.Context(), Plan{Once: true, Traffic: scenarios.Traffic{
		Protocol: scenarios.HTTP1, URL: server.URL, Timeout: time.Second, MaxInFlight: 1, Hits: []scenarios.Hit{{Name: "hit", Weight: 1, Path: "/"}},
	}})
	if err != nil || len(r.Answers) != 1 || r.Answers[0].Expected || r.Answers[0].Status != 0 || r.Answers[0].Got == "" {
		t.Errorf("%+v, %v", r.Answers, err)
	}
}

func TestOnceNamesAPublicAddress(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, r.URL.Query().Get("to"), http.StatusMovedPermanently)
	}))
	defer server.Close()
	for location, want := range map[string]string{
		"/login":                     "",
		"http://shop.example/login":  "",
		"https://shop.example/cart":  "https://shop.example",
		"http://www.shop.example/go": "http://www.shop.example",
	} {
		traffic := scenarios.Traffic{Protocol: scenarios.HTTP1, URL: "http://shop.example", Timeout: time.Second,
			MaxInFlight: 1, Hits: []scenarios.Hit{{Name: "hit", Weight: 1, Path: "/?to=" + location}}}
		plan := Plan{Once: true, Addresses: []string{server.Listener.Addr().String()}, Traffic: traffic}
		r, err := Run(t.Context(), plan)
		if err != nil || len(r.Answers) != 1 || r.Answers[0].RedirectsTo != want {
			t.Errorf("a redirect to %s: %+v, %v; want %q", location, r.Answers, err, want)
		}
	}
}
