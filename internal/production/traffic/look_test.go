package traffic

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func page(text string) (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(text)), nil }

// podOf has logged its lines once a second since it started, by container. metrics gets its age in seconds.
func podOf(age time.Duration, logs map[string][]string, metrics func(seconds float64) string) Pod {
	p := Pod{Name: "web-1", Started: time.Now().Add(-age), Containers: []string{"app", "istio-proxy"}, Metrics: []string{"8080/metrics"}}
	p.Log = func(_ context.Context, container string) (io.ReadCloser, error) {
		var log strings.Builder
		for at := p.Started; at.Before(time.Now()); at = at.Add(time.Second) {
			for _, line := range logs[container] {
				fmt.Fprintln(&log, at.UTC().Format(time.RFC3339Nano), strings.ReplaceAll(line, "ID", fmt.Sprint(at.Second())))
			}
		}
		return page(log.String())
	}
	p.Get = func(context.Context, string) (io.ReadCloser, error) {
		if metrics == nil {
			return nil, nil
		}
		return page(metrics(time.Since(p.Started).Seconds()))
	}
	return p
}

func look(t *testing.T, pods ...Pod) Seen {
	live := production.Live{Workload: production.Workload{Services: []string{"web"}}, Probes: []string{"/ready", "/"}}
	return Workload{Live: live, Ready: pods, NoHistory: "none"}.Look(t.Context())
}

func nginx(request, agent string) string {
	return fmt.Sprintf(`10.0.0.1 - - [01/Jan/1999:00:00:00 +0000] "%s HTTP/1.1" 200 5 "-" %q`, request, agent)
}

func istio(request, cluster string) string {
	return fmt.Sprintf(`[2026-01-01T00:00:00.000Z] "%s HTTP/1.1" 200 - via_upstream - "-" 0 5 2 1 "-" "curl" "x" "web:80" "10.0.0.2:8080" %s 1:1 2:2 3:3 - default`, request, cluster)
}

// routes are like "25 GET /a", with a ! if it is not sent.
func routes(s Seen) (all []string) {
	for _, r := range s.Routes {
		all = append(all, fmt.Sprintf("%.0f %s %s%s", 100*r.Share, r.Method, r.Path, strings.Repeat("!", min(len(r.Unsent), 1))))
	}
	return all
}

func TestRoutesOfLogs(t *testing.T) {
	for name, c := range map[string]struct {
		logs map[string][]string
		want []string
	}{
		"probes, scrapes and outbound calls are left out": {map[string][]string{"app": {nginx("GET /orders/ID", "curl"), nginx("GET /ready", "-"), nginx("GET /", "kube-probe/1.34"),
			nginx("GET /stats", "Prometheus/3.1.0"), nginx("GET /metrics", "-"), `INFO:httpx:HTTP Request: GET https://api.example.com/rates "HTTP/1.1 200 OK"`,
			`DEBUG:urllib3.connectionpool:https://api.example.com:443 "GET /v1/rates HTTP/1.1" 200 12`,
			`2026/01/01 00:00:00 "GET http://shop.example.com/orders/ID HTTP/1.1" from 10.0.0.1:1 - 200 5B in 1ms`, `{"method": "GET", "url": "http://cart:8080/items", "status": 200}`}}, []string{"100 GET /orders/{id}"}},
		"writes and actions are listed, and not sent": {map[string][]string{"app": {nginx("HEAD /a", "-"), nginx("POST /a", "-"), nginx("GET /logout", "-"), nginx("OPTIONS /a", "-")}},
			[]string{"25 GET /logout!", "25 HEAD /a", "25 OPTIONS /a!", "25 POST /a!"}},
		"a sidecar's inbound lines": {map[string][]string{"istio-proxy": {istio("GET /in", "inbound|8080||"), istio("GET /out", "outbound|80||cart.shop.svc.cluster.local"),
			istio("GET /away", "PassthroughCluster")}}, []string{"100 GET /in"}},
		"a sidecar and its service count once": {map[string][]string{"app": {nginx("GET /in", "-")}, "istio-proxy": {istio("GET /in", "inbound|8080||")}}, []string{"100 GET /in"}},
		"a probe at / is no traffic":           {map[string][]string{"app": {nginx("GET /", "-")}}, nil},
		"no access log":                        {map[string][]string{"app": {"listening on :8080"}}, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			seen := look(t, podOf(time.Minute, c.logs, nil))
			if diff := cmp.Diff(c.want, routes(seen)); diff != "" {
				t.Errorf("%s (-want +got):\n%s", name, diff)
			}
			if c.want == nil && len(seen.Looked) != 3 {
				t.Errorf("%s: three sources had nothing, and it says %q", name, seen.Looked)
			}
		})
	}
}

func spring(seconds float64) (text string) {
	for series, rate := range map[string]float64{`server_requests_seconds_count{method="GET",uri="/users/{name}"}`: 5, `server_requests_seconds_count{method="GET",uri="/users/me"}`: 2,
		`server_requests_seconds_count{method="GET",uri="/files/{id}"}`: 1, `server_requests_seconds_count{method="POST",uri="/users"}`: 2,
		`server_requests_seconds_count{method="GET",uri="/actuator/health"}`: 9, `client_requests_seconds_count{method="GET",uri="/rates"}`: 99} {
		text += fmt.Sprintf("http_%s %v\nbroken_requests_total{ 1\n", series, rate*seconds)
	}
	return text
}

func seenOfSpring(t *testing.T) Seen {
	return look(t, podOf(time.Minute, map[string][]string{"app": {nginx("GET /users/anna?token=s3cr3tvalue", "-"), nginx("GET /users/bob", "-"), nginx("GET /users/me", "-")}}, spring))
}

func fileOf(t *testing.T, s Seen) (scenarios.File, string) {
	w := scenarios.Workload{Object: "deploy/web", Namespace: "shop", Replicas: 1, Port: 8080, Containers: []scenarios.Container{{Name: "app"}}}
	text, files := s.File(w, scenarios.Guess{Path: "/", Rate: 10, SLOs: scenarios.GuessedSLOs(), Assumed: []string{scenarios.AssumedPath, scenarios.AssumedRate}}, "web")
	file, err := scenarios.Read("web.yaml", text, scenarios.Environment{ReadFile: func(name string) ([]byte, error) { return files[name], nil }})
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	for _, content := range files {
		text = append(text, content...)
	}
	return file, string(text)
}

func TestSharesOfMetricsWithPathsOfLogs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		seen := seenOfSpring(t)
		if diff := cmp.Diff([]string{"50 GET /users/{name}", "20 GET /users/me", "20 POST /users!", "10 GET /files/{id}!"}, routes(seen)); diff != "" || math.Abs(seen.Lately-10) > 0.01 {
			t.Errorf("%v/s (-want +got):\n%s", seen.Lately, diff)
		}
		file, written := fileOf(t, seen)
		hits := file.Traffic.Hits
		if len(hits) != 2 || hits[0].Weight != 50 || len(hits[0].Data.Rows) != 120 || strings.Contains(written, "s3cr3t") || !file.Traffic.Learned || !cmp.Equal(file.Traffic.Assumed, []string{scenarios.AssumedRate}) {
			t.Errorf("%+v\n%s", file.Traffic, written)
		}
		if missing := seen.Missing(hits); len(missing) != 2 || !strings.HasPrefix(missing[0], "POST /users") {
			t.Errorf("missing: %q", missing)
		}
	})
}

func TestRoutesAreFittedToTheCopy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		seen := seenOfSpring(t)
		load := func(ok int64, statuses map[int]int64) trial.Observation {
			return trial.Observation{Load: &trial.Load{Kinds: []trial.KindLoad{{Name: "users-name", Hits: 100, OK: ok, Statuses: statuses}}}}
		}
		refused := func(status int) trial.Observation {
			return trial.Observation{Refused: []trial.KindLoad{{Name: "users-name", Hits: 1, Statuses: map[int]int64{status: 1}}}}
		}
		if _, changes := seen.After(load(0, nil), false); len(changes) > 0 {
			t.Errorf("a limit may be the cause of %q", changes)
		}
		for name, c := range map[string]struct {
			o                      trial.Observation
			hits, statuses, assume int
		}{
			"all are ok":        {load(100, map[int]int64{200: 100}), 2, 0, 1},
			"overloaded":        {load(10, map[int]int64{200: 10, 503: 30, 429: 60}), 2, 0, 1},
			"some are gone":     {load(90, map[int]int64{200: 90, 404: 10}), 2, 2, 1},
			"the first is gone": {refused(404), 2, 2, 1},
			"it needs a log-in": {refused(401), 1, 0, 2},
			"a log-in page":     {load(0, map[int]int64{302: 100}), 1, 0, 2},
			"some are moved":    {load(90, map[int]int64{200: 90, 302: 10}), 1, 0, 2},
			"an empty volume":   {load(0, map[int]int64{404: 100}), 1, 0, 2},
			"it never ends":     {load(0, nil), 1, 0, 2},
		} {
			after, changes := seen.After(c.o, true)
			file, _ := fileOf(t, after)
			if x := file.Traffic; len(x.Hits) != c.hits || len(x.Hits[0].Status) != c.statuses || len(x.Assumed) != c.assume || len(changes) != 2-c.hits+c.statuses/2 {
				t.Errorf("%s: %+v after %q", name, x, changes)
			}
		}
	})
}

func TestAnExpectedRedirectMayNotBecomeTheRule(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		seen := seenOfSpring(t)
		seen.Routes[0].Statuses = nil // as from a log without statuses
		for _, statuses := range []map[int]int64{{200: 90, 302: 10}, {200: 10, 302: 90}} {
			kinds := []trial.KindLoad{{Name: "users-name", Hits: 100, OK: 100, Statuses: statuses}}
			seen, _ = seen.After(trial.Observation{Load: &trial.Load{Kinds: kinds}}, true)
		}
		if _, written := fileOf(t, seen); !strings.HasSuffix(seen.Routes[0].Unsent, "needs a log-in") ||
			!strings.Contains(written, "# - name: users-name") {
			t.Errorf("%q\n%s", seen.Routes[0].Unsent, written)
		}
	})
}

func TestLabelsWithRealPaths(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		seen := look(t, podOf(time.Minute, nil, func(float64) string {
			text := "http_requests_total{path=\"/users/anna@example.org\"} 5000\n"
			for id := range 5000 {
				text += fmt.Sprintf("http_requests_total{path=\"/orders/%d\"} 1\n", id)
			}
			return text
		}))
		if file, written := fileOf(t, seen); len(file.Traffic.Hits) != 2 || seen.Covered() < 0.99 ||
			strings.Contains(written+seen.Text(""), "anna") {
			t.Errorf("%d hits cover %v\n%s", len(file.Traffic.Hits), seen.Covered(), seen.Text(""))
		}
	})
}

func TestLogsCountIfTheMetricsHaveOtherPaths(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		seen := look(t, podOf(time.Minute, map[string][]string{"app": {nginx("GET /shop/users/me", "-")}}, spring))
		if got := routes(seen); !cmp.Equal(got, []string{"100 GET /shop/users/me"}) || !strings.HasPrefix(seen.Source, "the logs") {
			t.Errorf("%q by %s", got, seen.Source)
		}
	})
}

func TestRefusalsAreNamed(t *testing.T) {
	forbidden := func(context.Context, string) (io.ReadCloser, error) { return nil, errors.New("forbidden") }
	seen := look(t, Pod{Containers: []string{"app"}, Metrics: []string{"80/metrics"}, Log: forbidden, Get: forbidden})
	if strings.Count(strings.Join(seen.Looked, "\n"), "forbidden") != 2 || seen.Covered() != 0 {
		t.Errorf("%+v", seen)
	}
}
