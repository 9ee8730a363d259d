package recorded

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// seconds writes a log with as many calls in each second as rate says.
func seconds(n int, rate func(second int) int) string {
	var b strings.Builder
	for s := range n {
		b.WriteString(strings.Repeat(common(s, "GET /a", 200), rate(s)))
	}
	return b.String()
}

func TestPeak(t *testing.T) {
	during := func(from, length, rate int) func(int) int {
		return func(s int) int {
			if from <= s && s < from+length {
				return rate
			}
			return 1
		}
	}
	t.Run("ten minutes of a day", func(t *testing.T) {
		r := initFrom(t, Options{}, seconds(86400, during(43200, 600, 30)))
		r.wantRate(t, 30)
		r.wantNotes(t, "the highest rate is 30/s, in the busiest 1m0s of 24h0m0s")
	})
	t.Run("a burst", func(t *testing.T) { initFrom(t, Options{}, seconds(3600, during(1234, 15, 50))).wantRate(t, 50) })
	t.Run("a stray date", func(t *testing.T) {
		initFrom(t, Options{}, common(-1e8, "GET /a", 200)+seconds(120, during(0, 120, 5))).wantRate(t, 5)
	})
	t.Run("times without seconds", func(t *testing.T) {
		initFrom(t, Options{}, seconds(600, func(s int) int { return map[bool]int{true: 120}[s%60 == 0] })).wantRate(t, 2)
	})
	t.Run("the logs of two Pods, and an empty one", func(t *testing.T) {
		r := initFrom(t, Options{}, seconds(100, during(0, 100, 2)), seconds(100, during(0, 100, 3)), "")
		r.wantRate(t, 5)
		r.wantNotes(t, "500 of 500 calls", "no call can be read in 1 file")
	})
}

func TestRatesOfWeeksGetWiderIntervals(t *testing.T) {
	traffic, _ := newTraffic(Options{})
	c := call{}
	h := traffic.hostOf(&c)
	for s := range maxIntervals + 1 {
		c.at = start.Add(time.Duration(s) * time.Second)
		traffic.count(h, &c)
	}
	if p := traffic.timelineOf([]*host{h}).peak(); len(h.rates) > maxIntervals/2+1 || p.rate() != 1 || p.seconds != 60 {
		t.Errorf("%d intervals, peak %+v", len(h.rates), p)
	}
}

func TestRarePathsKeepTheirShares(t *testing.T) {
	var log strings.Builder
	for p := range 20 {
		log.WriteString(strings.Repeat(common(0, fmt.Sprintf("GET /%c/top", 'a'+p), 200), 1500))
	}
	log.WriteString(strings.Repeat(common(0, "GET /export", 200), 1400))
	for p := range 5000 {
		log.WriteString(common(0, fmt.Sprintf("GET /page/%c/%c/%c", 'a'+p%26, 'a'+p/26%26, 'a'+p/676), 200))
	}
	rows := strings.Fields(string(initFrom(t, Options{}, log.String()).Files["plimsoll-recorded/web-others.csv"]))[1:]
	slices.Sort(rows)
	// 1,400 of 6,400 are 21.9%.
	if exports, pages := strings.Count(strings.Join(rows, " "), "export"), len(slices.Compact(rows))-1; exports != 219 || pages != 781 {
		t.Errorf("%d rows of /export and %d pages, want 219 and 781", exports, pages)
	}
}

func TestLogs(t *testing.T) {
	istio := func(path, cluster string) string {
		return logFormat{line: istioLine + cluster + " - - - - default"}.write([]known{{start, "GET", path, "", 200}})
	}
	ingress := func(path, service string) string {
		return logFormat{line: combinedLine + " 87 0.004 [" + service + "] [] - - - - 5f"}.write([]known{{start, "GET", path, "", 200}})
	}
	twoSites := "shop.test:443 " + common(0, "GET /items", 200) + "blog.test:443 " + common(0, "GET /feed", 200) + "www.shop.test:80 " + common(1, "GET /socket", 101)
	for name, c := range map[string]struct {
		log             string
		options         Options
		requests, notes []string
		assumed         bool
	}{
		"two sites": {log: twoSites, requests: []string{"GET /items"},
			notes: []string{"those to shop.test", "1 of 3 calls are left out: they went to other hosts: blog.test", "1 of 3 calls are left out: they open a WebSocket"}},
		"the site of the URL": {log: twoSites, options: Options{URL: "https://blog.test:8443/"}, requests: []string{"GET /feed"}},
		"all sites":           {log: twoSites, options: Options{Host: AllHosts}, requests: []string{"GET /feed", "GET /items"}},
		"the names of one Service": {log: "web.shop.svc.cluster.local:80 " + common(0, "GET /a", 200) + "web:8080 " + common(0, "GET /b", 200) + "10.0.0.2:80 " + common(0, "GET /c", 200),
			requests: []string{"GET /a", "GET /b", "GET /c"}},
		"a sidecar": {log: istio("/in", "inbound|80||") + strings.Repeat(istio("/out", "outbound|80||db"), 3), requests: []string{"GET /in"},
			notes: []string{"3 of 4 calls are left out: they went to other hosts"}},
		"two services behind ingress-nginx": {log: ingress("/a", "shop-web-80") + ingress("/b", "shop-api-80"), options: Options{Host: "shop-web-80"},
			requests: []string{"GET /a"}, notes: []string{"other hosts: shop-api-80"}},
		"a scanner's URL": {log: common(0, "GET http://other.test/", 200) + strings.Repeat(common(0, "GET /", 200), 2),
			requests: []string{"GET /"}},
		"a proxy's URL": {log: common(0, "GET https://shop.test:443?a=1", 200), requests: []string{"GET /?a=1"}},
		"status is a level": {log: `{"ts":1772445600,"status":"info","http":{"method":"GET","url":"/a","status_code":200}}
			{"ts":1772445600,"status":"warn","http":{"method":"GET","url":"/missing","status_code":404}}`, requests: []string{"GET /a"}, notes: []string{"1 of 2 calls are left out: they failed"}},
		"no status": {log: `{"ts":1772445600,"status":"info","method":"get","url":"/a"}`, requests: []string{"GET /a"}, notes: []string{"1 of 1 calls have no status"}},
		"no time": {log: `INFO:     10.0.0.1:5 - "GET /a?at=2026-03-02T10:00:00Z HTTP/1.1" 200 OK`, requests: []string{"GET /a?at=2026-03-02T10:00:00Z"},
			assumed: true, notes: []string{"no time can be read"}},
		"each call twice": {log: `{"ts":1772445600,"msg":"begun","method":"GET","path":"/a"}` + "\n" + `{"ts":1772445600,"method":"GET","path":"/a","status":200}`,
			requests: []string{"GET /a"}, notes: []string{"the highest rate is 1/s",
				"each call counts once, and not the 1 further line"}},
		"other lines between": {log: "starting\n" + common(0, "GET /a", 200) + `2026/03/02 10:00:00 [error] 7#7: failed, request: "GET /b HTTP/1.1"`,
			requests: []string{"GET /a"}, notes: []string{"no call can be read in 2 lines; the first is standard input (line 1"}},
		"a message like a header line": {log: "checking port,path,user\n" + common(0, "GET /a", 200), requests: []string{"GET /a"}},
		"a pattern that begins with a time": {log: "2026-03-02T10:00:00Z 200 /a 17 ms", options: Options{Pattern: `(?P<time>\S+) (?P<status>\d+) (?P<path>\S+)`},
			requests: []string{"GET /a"}, notes: []string{"are taken as GET"}},
		"padded values":        {log: `{"ts":1772445600,"method":" GET ","path":" /a ","status":2.0E+02}`, requests: []string{"GET /a"}, notes: []string{"1 of 1 calls became"}},
		"no reply":             {log: common(0, "GET /a", 200) + common(0, "GET /b", 0), requests: []string{"GET /a"}, notes: []string{"they failed: no reply"}},
		"a query as an object": {log: `{"ts":1772445600,"method":"GET","path":"/a","query":{"q":"R&D"},"status":200}`, requests: []string{"GET /a?q=R%26D"}},
		"rows without a value": {log: common(0, "GET /a", 200) + common(0, "GET /a?b", 200) + common(0, "GET /i/", 200) + common(0, "GET /i/1", 200),
			requests: []string{"GET /a", "GET /a?b", "GET /i/", "GET /i/1"}},
		"CloudFront": {log: "#Fields: date time x-edge-location cs-method cs-uri-stem sc-status x-edge-result-type\n2026-03-02\t10:00:00\tA\tGET\t/a%2520b\t200\tHit",
			requests: []string{"GET /a%20b"}, notes: []string{"from the cache of the proxy"}},
		"an ambiguous date": {log: "time,method,path,status\n02/03/2026 10:00:00,GET,/a,200", requests: []string{"GET /a"}, notes: []string{"month/day"}},
	} {
		t.Run(name, func(t *testing.T) {
			r := initFrom(t, c.options, c.log)
			r.wantRequests(t, c.requests...)
			r.wantNotes(t, c.notes...)
			if slices.Contains(r.file.Traffic.Assumed, "rate") != c.assumed {
				t.Errorf("assumed %v", r.file.Traffic.Assumed)
			}
		})
	}
}
