package loadgen

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// door lets users in who logged in less than lifetime ago.
type door struct {
	lifetime time.Duration
	mu       sync.Mutex
	issued   map[string]time.Time // by "user:token"
	around   []string             // setup and teardown, with their run
}

func (d *door) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	d.mu.Lock()
	defer d.mu.Unlock()
	body, _ := io.ReadAll(r.Body)
	switch r.URL.Path {
	case "/login":
		name, ok := strings.CutSuffix(string(body), ":secret")
		if !ok {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		token := fmt.Sprintf("token%d", len(d.issued))
		d.issued[name+":"+token] = time.Now()
		http.SetCookie(w, &http.Cookie{Name: "sid", Value: "s-" + token})
		w.Header().Set("X-Csrf", "c-"+token)
		fmt.Fprintf(w, `{"data": [{"token": %q}], "expires_in": %g}`, token, d.lifetime.Seconds())
	case "/orders":
		token := strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")
		since, known := d.issued[r.URL.Query().Get("user")+":"+token]
		if !known || time.Since(since) > d.lifetime || r.Header.Get("Cookie") != "sid=s-"+token || string(body) != "c-"+token {
			w.WriteHeader(http.StatusUnauthorized)
		}
	case "/around":
		d.around = append(d.around, r.Method+" "+string(body))
	}
}

func loginTraffic(data *scenarios.Data) scenarios.Traffic {
	text := scenarios.NewSecret
	return scenarios.Traffic{
		Protocol: scenarios.HTTP1, Timeout: time.Second, MaxInFlight: 100, Arrivals: scenarios.Uniform,
		Login: &scenarios.Login{
			Hit:  scenarios.Hit{Method: "POST", Path: "/login", Body: text("{{.user}}:{{.password}}"), Data: data},
			Save: []scenarios.Saved{{Name: "token", JSON: "data.0.token"}, {Name: "sid", Cookie: "sid"}, {Name: "csrf", Header: "X-CSRF"}},
		},
		Setup:    []scenarios.Hit{{Name: "setup", Weight: 1, Method: "PUT", Path: "/around", Body: text("{{.run}}")}},
		Teardown: []scenarios.Hit{{Name: "teardown", Weight: 1, Method: "DELETE", Path: "/around", Body: text("{{.run}}")}},
		Hits: []scenarios.Hit{{Name: "orders", Weight: 1, Method: "POST", Path: "/orders?user={{.user}}", Body: text("{{.csrf}}"),
			Headers: []scenarios.Variable{{Name: "Authorization", Value: text("Bearer {{.token}}")}, {Name: "Cookie", Value: text("sid={{.sid}}")}}}},
	}
}

func TestLogin(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		d := &door{lifetime: time.Second, issued: map[string]time.Time{}}
		server := httptest.NewServer(d)
		defer server.Close()
		plan := planFor(server.URL, 100, 2500*time.Millisecond)
		traffic := loginTraffic(&scenarios.Data{File: "users.csv", Columns: []string{"user", "password"}, Rows: [][]string{{"ann", "secret"}, {"bob", "secret"}}})
		traffic.URL = plan.Traffic.URL
		plan.Traffic = traffic
		choose(&plan)
		r, err := Run(t.Context(), plan)
		if err != nil {
			t.Fatal(err)
		}
		if r.Outcomes[OK]+r.Outcomes[Late] != r.Hits || r.Outcomes[OK] == 0 {
			t.Errorf("%v of %d requests, %v", r.Outcomes, r.Hits, r.Errors)
		}
		if n := len(d.issued); n < 8 || n > 12 { // each user twice a second
			t.Errorf("%d log-ins of two users in 2.5 s, with tokens for 1 s", n)
		}
		if len(d.around) != 2 || d.around[0][4:] != d.around[1][7:] || !strings.HasPrefix(d.around[1], "DELETE ") {
			t.Errorf("around the load: %q, want PUT and DELETE with the same run", d.around)
		}
	})
}

func TestLoginRefused(t *testing.T) {
	d := &door{lifetime: time.Minute, issued: map[string]time.Time{}}
	server := httptest.NewServer(d)
	defer server.Close()
	users := &scenarios.Data{File: "users.csv", Columns: []string{"user", "password"}, Rows: [][]string{{"ann", "secret"}, {"bob", "wrong"}}}
	for _, c := range []struct {
		change func(*scenarios.Traffic)
		says   string
	}{
		{func(*scenarios.Traffic) {}, "POST /login → 401"},
		{func(t *scenarios.Traffic) {
			t.Login.Hit.Data.Rows = users.Rows[:1]
			t.Login.Save[0].JSON = "access_token"
		},
			"POST /login → 200, but without access_token in its JSON"},
		{func(t *scenarios.Traffic) { t.Login.Hit.Data.Rows = users.Rows[:1]; t.Login.Save[1].Cookie = "session" },
			"POST /login → 200, but without a cookie session (its cookies: sid)"},
	} {
		data := *users
		traffic := loginTraffic(&data)
		traffic.URL = server.URL
		c.change(&traffic)
		r, err := Run(t.Context(), Plan{Once: true, Traffic: traffic})
		if err != nil || len(r.Answers) != 1 || r.Answers[0].Hit != LoginName || r.Answers[0].String() != c.says || r.Answers[0].Expected {
			t.Errorf("%+v, %v; want %s", r.Answers, err, c.says)
		}
		plan := planFor(server.URL, 100, time.Second)
		plan.Traffic = traffic
		if r, err := Run(t.Context(), plan); err != nil || r.Hits > 0 || len(r.Answers) != 1 || !strings.Contains(r.Invalid[0], c.says) {
			t.Errorf("the load says %q, %v; want %s", r.Invalid, err, c.says)
		}
	}
}

// A service that is too busy for a log-in refuses the hits that follow. The result says why.
func TestLateLogin(t *testing.T) {
	d := &door{lifetime: 600 * time.Millisecond, issued: map[string]time.Time{}}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		d.mu.Lock()
		busy := r.URL.Path == "/login" && len(d.issued) > 0
		d.mu.Unlock()
		if busy {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		d.ServeHTTP(w, r)
	}))
	defer server.Close()
	plan := planFor(server.URL, 100, 1500*time.Millisecond)
	traffic := loginTraffic(&scenarios.Data{File: "users.csv", Columns: []string{"user", "password"}, Rows: [][]string{{"ann", "secret"}}})
	traffic.URL = plan.Traffic.URL
	plan.Traffic = traffic
	r, err := Run(t.Context(), plan)
	if err != nil {
		t.Fatal(err)
	}
	if r.LateLogin != "POST /login → 503" || r.Kinds[0].Statuses[401] == 0 {
		t.Errorf("late log-in: %q, replies %v", r.LateLogin, r.Kinds[0].Statuses)
	}
}

// A value found in a document is found in a list of that document too.
func FuzzSavedJSON(f *testing.F) {
	f.Add([]byte(`{"access_token": "abc", "expires_in": 30}`), "access_token")
	f.Add([]byte(`{"data": [{"token": 12345678901234567890}], "expires_in": "-1e9"}`), "data.0.token")
	f.Add([]byte(`{"": {"": true}} x`), ".")
	f.Add([]byte(`"abc"`), "")
	f.Fuzz(func(t *testing.T, body []byte, path string) {
		read := func(body []byte, path string) ([]string, error) {
			s := saver{Saved: scenarios.Saved{Name: "token", JSON: path}, path: newJSONPath(path), oneLine: true}
			own := newVisit(0)
			err := s.save(&received{body: replyBody{bytes: body}}, own)
			saved := own.saved
			if err == nil && (len(saved) != 1 || saved[0] == "" || strings.ContainsAny(saved[0], "\r\n")) {
				t.Errorf("%q was saved", saved)
			}
			return saved, err
		}
		saved, err := read(body, path)
		// "$." and a byte order mark mean something only at the beginning.
		if err != nil || path == "" || strings.ContainsAny(path[:1], "$.[") || body[0] == 0xef {
			return
		}
		var document json.RawMessage
		if err := json.NewDecoder(bytes.NewReader(body)).Decode(&document); err != nil {
			t.Fatalf("%q in a body that is no JSON: %v", saved, err)
		}
		if again, err := read(slices.Concat([]byte("["), document, []byte("]")), "0."+path); err != nil || !slices.Equal(again, saved) {
			t.Errorf("%q, %v in a list, and %q before", again, err, saved)
		}
	})
}

// What can be created only once is found before the first trial.
func TestRepeatedValuesAreFound(t *testing.T) {
	seen := map[string]bool{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); seen[string(body)] {
			w.WriteHeader(http.StatusConflict)
		} else {
			seen[string(body)] = true
		}
	}))
	defer server.Close()
	for body, again := range map[string]bool{"user{{.hit}}": true, "{{.run}}-{{.hit}}": false, "{{.uuid}}": false} {
		traffic := planFor(server.URL, 1, time.Second).Traffic
		traffic.Hits = []scenarios.Hit{{Name: "create", Weight: 1, Method: "POST", Path: "/", Body: scenarios.NewSecret(body)}}
		r, err := Run(t.Context(), Plan{Once: true, Traffic: traffic})
		if err != nil {
			t.Fatal(err)
		}
		last := r.Answers[len(r.Answers)-1]
		if last.Again != again || last.Expected == again {
			t.Errorf("%s: %+v", body, r.Answers)
		}
	}
}
