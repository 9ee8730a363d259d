package production

import (
	"errors"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// timed is a histogram whose hits have these labels. The share fast of them is in the first of the buckets, and the rest in the second.
func timed(name, labels string, fast float64, buckets ...string) map[string]float64 {
	series := `{namespace="shop",pod=%q,` + labels
	all := map[string]float64{name + "_count" + series + "}": 1}
	for i, le := range buckets {
		all[name+"_bucket"+series+`,le="`+le+`"}`] = map[bool]float64{true: fast, false: 1}[i == 0]
	}
	return all
}

func with(counters map[string]float64, series string, share float64) map[string]float64 {
	counters = maps.Clone(counters)
	counters[series] = share
	return counters
}

// verifyCase is a workload that got new values an hour before the end of the history.
type verifyCase struct {
	// after are its Pods since then; those before had the same counters, unless before has others.
	after  pod
	before map[string]float64
	// oldUntil is when the last old Pod ran, and ready since when the present ones are Ready; 0: an hour ago.
	oldUntil, ready time.Duration
	pending         string
	metrics         Metrics
	want            string
}

func verifyCases() map[string]verifyCase {
	const usual, ok = "http_request_duration_seconds", `status="200"`
	fine := timed(usual, ok, 1, "0.1", "0.2", "1", "+Inf")
	slow := timed(usual, ok, 0.5, "0.2", "1", "+Inf")
	const istio = `{reporter="waypoint",destination_workload_namespace="shop",destination_workload="istio",pod="w-%s",`
	mesh := map[string]float64{"istio_requests_total" + istio + `response_code="200",grpc_response_status="0"}`: 1,
		"istio_request_duration_milliseconds_bucket" + istio + `le="100"}`: 1, "istio_request_duration_milliseconds_bucket" + istio + `le="+Inf"}`: 1}
	return map[string]verifyCase{
		"good":      {after: pod{counters: fine}, want: "Holds"},
		"quiet":     {after: pod{counters: fine, rate: wave(20, time.Hour)}, want: "Too early to tell: the peak has not come yet"},
		"throttled": {after: pod{counters: fine, throttled: 0.4}, want: "Undo: throttled < 10%: 40%"},
		"slow":      {after: pod{counters: slow}, before: fine, want: "Undo: p99 < 200ms"},
		"still":     {after: pod{counters: slow}, want: "No worse than before, but p99 < 200ms is still missed"},
		"killed":    {after: pod{counters: fine, restart: 30 * time.Minute}, want: "Undo: OOM kills: 1"},
		"failing":   {after: pod{counters: with(fine, usual+`_count{namespace="shop",pod=%q,status="5xx"}`, 0.1)}, before: fine, want: "Undo: errors < 1%"},
		"istio":     {after: pod{counters: with(mesh, "istio_requests_total"+istio+`response_code="200",grpc_response_status="14"}`, 0.1)}, before: mesh, want: "Undo: errors < 1%"},
		"leaking":   {after: pod{counters: fine, leak: 300}, want: "The memory of app rises by"},

		"stuck": {after: pod{counters: fine}, oldUntil: time.Second, pending: "0 of 2 Pods", want: "Not known: the rollout has not ended"},
		"late":  {after: pod{counters: fine}, oldUntil: 5 * time.Minute, ready: 5 * time.Minute, want: "Too early to tell: the rollout ended 5 min ago"},
		// An autoscaler has just added a Pod.
		"scaled": {after: pod{counters: fine}, ready: time.Minute, want: "Holds"},

		"gap":   {after: pod{counters: fine, gap: [2]time.Duration{30 * time.Minute, 0}}, want: "Not known: the metrics have gaps"},
		"blink": {after: pod{counters: fine, gap: [2]time.Duration{20 * time.Minute, 15 * time.Minute}}, want: "Holds"},

		"silent":   {want: "Not known: Prometheus has no metric of this workload's requests"},
		"spring":   {after: pod{counters: timed("http_server_requests_seconds", ok, 1)}, want: "p99 < 200ms needs the buckets of http_server_requests_seconds_bucket: turn on management"},
		"coarse":   {after: pod{counters: timed(usual, ok, 1, "0.3", "+Inf")}, want: "p99 < 200ms needs a bucket of " + usual + "_bucket that ends at 0.2 s"},
		"beyond":   {after: pod{counters: timed(usual, ok, 0.5, "0.1", "+Inf")}, want: "Not known: p99 < 200ms could not be judged"},
		"codeless": {after: pod{counters: timed(usual, `status="done"`, 1, "0.1", "+Inf")}, want: "errors < 1% needs a label with the status code"},
		"apart":    {after: pod{counters: with(timed(usual, `method="GET"`, 1, "0.1", "+Inf"), `http_requests_total{namespace="shop",pod=%q,status="2xx"}`, 1)}, want: "Holds"},
		"own":      {after: pod{counters: timed("api_latency_ms", `code="200"`, 1, "50", "+Inf")}, metrics: Metrics{Histogram: "api_latency_ms_bucket"}, want: "Holds"},
		"matched":  {after: pod{counters: timed("rpc_seconds", `job="a",grpc_code="OK"`, 1, "0.1", "+Inf")}, metrics: Metrics{Histogram: `rpc_seconds{job="a"}`}, want: "Holds"},
		"query":    {after: pod{counters: fine}, metrics: Metrics{RateQuery: `rate(` + usual + `_count{pod=~"query-.*"}[2m])`}, want: "Holds"},
	}
}

func (c verifyCase) pods(name string) []pod {
	load := wave(60, 30*time.Minute)
	old := pod{name: name + "-ccccc-bbbbb", from: 2 * time.Hour, to: max(c.oldUntil, time.Hour+5*time.Minute), rate: load, perHit: 0.004, throttled: 0.001, counters: c.before}
	if c.oldUntil > 0 {
		old.to = c.oldUntil
	}
	if c.before == nil {
		old.counters = c.after.counters
	}
	p := c.after
	p.name, p.from, p.perHit, p.throttled = name+"-ddddd-bbbbb", time.Hour, 0.004, max(p.throttled, 0.01)
	if p.rate == nil {
		p.rate = load
	}
	return []pod{old, p}
}

func verified(t *testing.T, m Metrics, name string, c verifyCase, end time.Time) (Verification, error) {
	t.Helper()
	settings := func(cpu scenarios.MilliCPU) trial.Settings {
		return trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: cpu, CPULimit: cpu, MemoryLimit: scenarios.GiB}}}
	}
	file := scenarios.File{Tuning: scenarios.Tuning{Prices: scenarios.DefaultPrices()}}
	for _, text := range []string{"p99 < 200ms", "errors < 1%"} {
		slo, err := scenarios.ParseSLO(text)
		if err != nil {
			t.Fatal(err)
		}
		file.SLOs = append(file.SLOs, slo)
	}
	change := Change{At: end.Add(-time.Hour), Ready: end.Add(-time.Hour), Pending: c.pending, Before: settings(1000), After: settings(500), Undo: "kubectl patch"}
	if c.ready > 0 {
		change.Ready = end.Add(-c.ready)
	}
	m.RateQuery, m.Histogram = c.metrics.RateQuery, c.metrics.Histogram
	return Verify(t.Context(), m, Live{Workload: Workload{Namespace: "shop", Kind: "Deployment", Name: name}}, change, file, nil, end)
}

func TestVerify(t *testing.T) {
	end, cases := time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC), verifyCases()
	var pods []pod
	for name, c := range cases {
		pods = append(pods, c.pods(name)...)
	}
	m := serve(t, end, 30*time.Second, pods...)
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			v, err := verified(t, m, name, c, end)
			text := v.Document().Text(nil)
			if err != nil || !strings.Contains(strings.Join(strings.Fields(text), " "), c.want) || strings.Contains(text, "kubectl patch") != (v.Verdict == Undo) {
				t.Fatalf("%v\n%s", err, text)
			}
			if holds := c.want == "Holds" || name == "still"; (v.Verdict == Holds) != holds || (v.RolledOut == nil) != (c.pending != "") {
				t.Errorf("%s, rolled out at %v", v.Verdict, v.RolledOut)
			}
			if name == "good" {
				near(t, "saving", v.Saved.Month, 8.5, 0.03) // half a core at $17
			}
		})
	}
	for _, text := range []string{"latency", "a b", `a_seconds{job}`} {
		if _, err := verified(t, m, "own", verifyCase{metrics: Metrics{Histogram: text}}, end); fault.KindOf(err) != fault.Input {
			t.Errorf("the histogram %q: %v", text, err)
		}
	}
}

// Staging has a workload of the same name, which is killed for memory.
func TestOneClusterAtATime(t *testing.T) {
	end := time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)
	c := verifyCase{after: pod{counters: timed("http_request_duration_seconds", `cluster="prod",status="200"`, 1, "0.1", "+Inf")}}
	m := serve(t, end, 30*time.Second, append(c.pods("web"),
		pod{name: "web-fffff-bbbbb", cluster: "staging", from: time.Hour, rate: wave(1, time.Hour), throttled: 0.01, restart: 30 * time.Minute})...)
	for _, selector := range []string{"", "namespace=shop"} {
		m.Prometheus.Selector = selector
		_, err := verified(t, m, "web", c, end)
		if several, _ := errors.AsType[prometheus.ClustersError](err); several.Label != "cluster" || !strings.Contains(fault.Message(err), "--prometheus-selector cluster=") {
			t.Errorf("with %q: %v", selector, err)
		}
	}
	for matcher, several := range map[string]bool{"": true, `cluster=~".+"`: false} {
		err := m.Prometheus.OneClusterIn(t.Context(), "sum(container_memory_working_set_bytes{"+matcher+"})", prometheus.Instant(end))
		if errors.As(err, new(prometheus.ClustersError)) != several {
			t.Errorf("a query with %q: %v", matcher, err)
		}
	}
	for selector, want := range map[string]Verdict{"cluster=prod": Holds, `cluster=~".*"`: Undo, "cluster=none": Unknown} {
		m.Prometheus.Selector = selector
		if v, err := verified(t, m, "web", c, end); err != nil || v.Verdict != want {
			t.Errorf("%s: %s %q, %v; want %s", selector, v.Verdict, v.Why, err, want)
		}
	}
	if _, err := m.Prometheus.Client(prometheus.Timeout).QueryExtreme(t.Context(), "1 + vector(1)", false, end.Add(-time.Hour), end); err != nil {
		t.Errorf("a query with a selector: %v", err)
	}
}

// Prometheus gives a quantile beyond the last bucket as the end of that bucket.
func TestAQuantileBeyondTheLastBucketMissesABoundAtItsEnd(t *testing.T) {
	end := time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)
	c := verifyCase{after: pod{counters: timed("http_request_duration_seconds", `status="200"`, 0.5, "0.2", "+Inf")}}
	r, err := Open(t.Context(), serve(t, end, 30*time.Second, c.pods("web")...), Live{Workload: Workload{Namespace: "shop", Kind: "Deployment", Name: "web"}}, end)
	slo, unread := scenarios.ParseSLO("p99 <= 200ms")
	if err := errors.Join(err, unread); err != nil {
		t.Fatal(err)
	}
	r.judged = r.source
	if seconds, needs := r.between(end.Add(-time.Hour), end, nil).slo(t.Context(), slo); needs != "" || !misses(slo, seconds) {
		t.Errorf("p99 is %g s, and needs %q", seconds, needs)
	}
}
