package traffic

import (
	"context"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/internal/production"
)

// logger returns the lines of one second, in which a user has sent request, such as "GET /search?q=tea".
type logger func(second int, request string) []string

const loggedSeconds = 200

// usersRequest makes 50% of /api/items, 30% of one item, 10% of /search and 10% of writes.
func usersRequest(second int) string {
	switch n := second % 10; {
	case n < 5:
		return "GET /api/items"
	case n < 8:
		return fmt.Sprint("GET /api/items/", second)
	case n < 9:
		return "GET /search?q=tea"
	}
	return "POST /api/orders"
}

// loggingPod has an app that owns the port, unless the test changes that.
func loggingPod(loggers map[string]logger, probes ...recorded.Probe) Pod {
	p := Pod{Serving: "app", Probes: probes}
	for _, name := range []string{"php", "admin", "istio-proxy", "app"} {
		if loggers[name] != nil {
			p.Containers = append(p.Containers, name)
		}
	}
	p.Proxies, p.OtherServers = []string{"istio-proxy"}, []string{"admin"}
	begin := time.Now().Add(-loggedSeconds * time.Second).UTC()
	p.Log = func(_ context.Context, container string) (io.ReadCloser, error) {
		var log strings.Builder
		for second := range loggedSeconds {
			for _, line := range loggers[container](second, usersRequest(second)) {
				fmt.Fprintln(&log, begin.Add(time.Duration(second)*time.Second).Format(time.RFC3339Nano), line)
			}
		}
		return io.NopCloser(strings.NewReader(log.String())), nil
	}
	return p
}

// lines replaces METHOD, TARGET and UUID in each.
func lines(forms ...string) logger {
	return func(second int, request string) (all []string) {
		method, target, _ := strings.Cut(request, " ")
		fill := strings.NewReplacer("METHOD", method, "TARGET", target, "UUID",
			fmt.Sprintf("%08d-42f5-42f1-b6d8-698f4f0dcf3c", second))
		for _, form := range forms {
			all = append(all, fill.Replace(form))
		}
		return all
	}
}

// and adds lines every so many seconds.
func (l logger) and(period int, forms ...string) logger {
	return func(second int, request string) []string {
		if second%period != 0 {
			return l(second, request)
		}
		return append(l(second, request), lines(forms...)(second, request)...)
	}
}

// combined has one sender for all, so that only the rule under test can tell them apart.
func combined(request, agent string) string {
	return fmt.Sprintf(`10.42.0.7 - - [28/May/2026:20:24:40 +0000] "%s HTTP/1.1" 200 615 "-" %q`, request, agent)
}

var (
	byBrowser = lines(combined("METHOD TARGET", "Mozilla/5.0"))
	phpFPM    = lines(`127.0.0.1 -  28/May/2026:20:24:40 +0000 "METHOD /index.php" 200`)
	rails     = lines(`[UUID] Started METHOD "TARGET" for 10.42.0.7 at 2026-05-28 20:24:40 +0000`,
		`[UUID] Processing by ItemsController#index as HTML`, `[UUID] Completed 200 OK in 5ms (Views: 3.8ms)`)
)

func readLogsOf(t *testing.T, p Pod) (logs *recorded.Live, container, doubts string, err error) {
	w := Workload{Live: production.Live{Workload: production.Workload{Services: []string{"web"}}}}
	logs, container, said, err := w.readLogs(t.Context(), []Pod{p})
	return logs, container, strings.Join(said, "\n"), err
}

func TestLogsGiveTheSharesAndTheRateOfUsers(t *testing.T) {
	app := func(l logger, probes ...recorded.Probe) Pod {
		return loggingPod(map[string]logger{"app": l}, probes...)
	}
	for name, p := range map[string]Pod{
		"a probe at a real page": app(byBrowser.and(10, combined("GET /api/items", "kube-probe/1.33")),
			recorded.Probe{Path: "/api/items", Period: 10 * time.Second}),
		"a probe at / without an agent": app(
			lines(`INFO:     10.42.0.7:51234 - "METHOD TARGET HTTP/1.1" 200 OK`).and(5,
				`INFO:     10.42.0.7:51234 - "GET / HTTP/1.1" 200 OK`),
			recorded.Probe{Path: "/", Period: 5 * time.Second}),
		"an exporter": app(byBrowser.and(1, combined("GET /stub_status", "NGINX-Prometheus-Exporter/v1.4.0"))),
		"outgoing calls": app(lines(
			`{"msg":"outgoing request","method":"GET","host":"stock.shop.svc","path":"/v1/stock/7","status":200}`,
			`{"remote_ip":"10.42.0.7","host":"shop.example","method":"METHOD","uri":"TARGET","status":200}`)),
		"PHP-FPM beside nginx": loggingPod(map[string]logger{"app": byBrowser,
			"php": phpFPM.and(2, "GET /index.php 200")}),
		"a busier server beside": loggingPod(map[string]logger{"app": byBrowser,
			"admin": lines("GET /a 200", "GET /b 200")}),
		"only the proxy logs": loggingPod(map[string]logger{"app": lines(), "istio-proxy": byBrowser,
			"php": phpFPM}),
		"logged twice": app(byBrowser.and(1,
			`level=info http.request.method=METHOD http.request.uri="TARGET" http.response.status=200`)),
		"Rails behind Thruster": app(rails.and(1,
			`{"msg":"Request","path":"TARGET","status":200,"method":"METHOD"}`)),
		"a status on a late line": app(rails),
		"Gitea": app(lines(`HTTPRequest [I] router: completed METHOD TARGET for ` +
			`10.42.0.7:52631, 200 OK in 15.9ms @ web/home.go:32`)),
		"Hypercorn": app(lines(`[7] [INFO] 10.42.0.7:4123 - - [28/May/2026:20:24:40 +0000] ` +
			`"METHOD TARGET 1.1" 200 12 "-" "Mozilla/5.0"`)),
		"Phoenix": app(lines(`20:24:40.123 request_id=UUID [info] METHOD TARGET`,
			`20:24:40.125 request_id=UUID [info] Sent 200 in 2ms`)),
		"uWSGI": app(lines(`[pid: 9|app: 0|req: 12/60] 10.42.0.7 () METHOD TARGET => ` +
			`generated 585 bytes in 6 msecs (HTTP/1.1 200)`)),
		"Verdaccio": app(lines(`info <-- 10.42.0.7 requested 'METHOD TARGET'`,
			`http <-- 200, user: null(10.42.0.7), req: 'METHOD TARGET', bytes: 0/0`,
			`http <-- 200, user: null(10.42.0.7), req: 'METHOD TARGET', bytes: 0/1204`)),
	} {
		logs, _, doubts, err := readLogsOf(t, p)
		if err != nil || doubts != "" || logs.Calls() != loggedSeconds {
			t.Errorf("%s: %v, %s", name, err, doubts)
			continue
		}
		want := map[string]float64{"GET /api/items": 0.5, "GET /api/items/{id}": 0.3, "GET /search": 0.1,
			"POST /api/orders": 0.1}
		routes := logs.Routes()
		for _, r := range routes {
			if math.Abs(r.Share-want[r.Method+" "+r.Path]) > 0.001 || len(routes) != len(want) {
				t.Errorf("%s: %s %s has %v, of %d routes", name, r.Method, r.Path, r.Share, len(routes))
			}
		}
		if highest, _ := logs.Rates(time.Now()); math.Abs(highest-1) > 0.05 {
			t.Errorf("%s: %v/s", name, highest)
		}
	}
}

func TestRepliesThatAreMostlyLoggedTwiceCountOnce(t *testing.T) {
	const quietSeconds = 150
	twice := lines(`http <-- 200, user: null(10.42.0.7), req: 'METHOD TARGET', bytes: 0/0`,
		`http <-- 200, user: null(10.42.0.7), req: 'METHOD TARGET', bytes: 0/1204`)
	quietAtFirst := func(second int, request string) []string {
		if second < quietSeconds {
			request = "GET /-/ping"
		}
		if second%7 == 0 {
			return twice(second, request)[:1]
		}
		return twice(second, request)
	}
	probe := recorded.Probe{Path: "/-/ping", Period: time.Second}
	logs, _, _, err := readLogsOf(t, loggingPod(map[string]logger{"app": quietAtFirst}, probe))
	if err != nil {
		t.Fatal(err)
	}
	if got, want := logs.Calls(), int64(loggedSeconds-quietSeconds); got != want {
		t.Errorf("%d requests, want %d", got, want)
	}
}

func TestPathThatLaterLinesShowToFailIsNotSent(t *testing.T) {
	scanned := rails.and(4, `[UUID0] Started GET "/wp-admin.php" for 10.42.0.7`,
		`[UUID0] Completed 404 Not Found in 1ms`)
	logs, _, _, err := readLogsOf(t, loggingPod(map[string]logger{"app": scanned}))
	if err != nil || logs.Calls() != loggedSeconds*5/4 {
		t.Fatal(err, logs)
	}
	for _, r := range logs.Routes() {
		if r.Path == "/wp-admin.php" && r.Unsent == "" {
			t.Errorf("%+v", r)
		}
	}
}

func TestLogsWithoutUsersTeachNothing(t *testing.T) {
	curl := recorded.Probe{Path: "/health", Period: 10 * time.Second, ByCommand: true}
	probed := lines().and(10, combined("GET /health", "curl/8.5.0"))
	for name, c := range map[string]struct {
		pod          Pod
		says, doubts string
	}{
		"a probe by command": {pod: loggingPod(map[string]logger{"app": probed}, curl),
			says: "of app, only 20 requests of probes"},
		"PHP-FPM has logged the probes": {pod: loggingPod(map[string]logger{"app": probed, "php": phpFPM}, curl),
			says: "of app, only 20 requests of probes"},
		"only another server logs": {pod: loggingPod(map[string]logger{"app": lines(), "admin": byBrowser}),
			says: "no request was read in the log of app"},
		"not understood": {pod: loggingPod(map[string]logger{"app": lines("METHOD items#show 200")}),
			says: "no request was read", doubts: "the log of app: no request could be read in 200 lines"},
	} {
		_, _, doubts, err := readLogsOf(t, c.pod)
		hasDoubts := strings.Contains(doubts, c.doubts) && (doubts == "") == (c.doubts == "")
		if err == nil || !strings.Contains(err.Error(), c.says) || !hasDoubts {
			t.Errorf("%s: %v, %s", name, err, doubts)
		}
	}
}

func TestLogOfAnotherContainerIsDoubted(t *testing.T) {
	silentOwner := loggingPod(map[string]logger{"app": lines(), "php": byBrowser})
	noOwner := loggingPod(map[string]logger{"app": byBrowser,
		"php": phpFPM.and(2, `127.0.0.1 -  1 2 "GET /index.php" 200`)})
	noOwner.Serving = ""
	for want, p := range map[string]Pod{"php": silentOwner, "app": noOwner} {
		_, container, doubts, err := readLogsOf(t, p)
		if err != nil || container != want || !strings.Contains(doubts, "nothing shows that it owns the served port") {
			t.Errorf("%s, want %s: %v, %s", container, want, err, doubts)
		}
	}
}

func TestMetricsKeepAProbedPageThatUsersAskFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := loggingPod(map[string]logger{"app": byBrowser}, Probe{Path: "/api/items", Period: time.Minute},
			Probe{Path: "/about"})
		p.Metrics, p.Started = []string{"8080/metrics"}, time.Now().Add(-time.Hour)
		p.Get = func(context.Context, string) (io.ReadCloser, error) {
			const series = `http_requests_total{method="GET",path=%q} %v` + "\n"
			n := time.Since(p.Started).Seconds()
			text := fmt.Sprintf(series+series+series, "/api/items", 3*n, "/search", n, "/about", n)
			return io.NopCloser(strings.NewReader(text)), nil
		}
		seen := Workload{Live: production.Live{Probes: []string{"/api/items", "/about"}},
			Ready: []Pod{p}}.Look(t.Context())
		if got := routes(seen); !slices.Equal(got, []string{"75 GET /api/items", "25 GET /search"}) {
			t.Errorf("%q by %s", got, seen.Source)
		}
	})
}
