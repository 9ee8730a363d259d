package production

import (
	"errors"
	"fmt"
	"math"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

func otel(method, route string) string {
	return `http_server_request_duration_seconds_count{namespace="shop",pod=%q,http_request_method="` + method + `",http_route="` + route + `"}`
}

func near(t *testing.T, what string, got, want, within float64) {
	t.Helper()
	if !(math.Abs(got-want) <= within*want) {
		t.Errorf("%s: got %g, want %g", what, got, want)
	}
}

// One real Prometheus holds three hours of several workloads.
func TestWithPrometheus(t *testing.T) {
	const h = time.Hour
	end, load := time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC), wave(60, h)
	mix := map[string]float64{otel("GET", "/orders"): 0.6, otel("GET", "/orders/{id}"): 0.3, otel("POST", "/orders"): 0.1, otel("GET", "/ready"): 0.0001}
	one := func(name string, counters map[string]float64) pod {
		return pod{name: name + "-bcdfg-bbbbb", image: "v2", node: "a", from: h, rate: load, perHit: 0.004, counters: counters}
	}
	pods := []pod{
		{name: "web-ccccc-bbbbb", image: "v1", node: "a", from: 3 * h, to: 2 * h, rate: load, perHit: 0.02, counters: mix},
		{name: "web-ddddd-bbbbb", image: "v2", node: "a", from: 2*h - 5*time.Minute, rate: load, perHit: 0.004, counters: mix, restart: h, gap: [2]time.Duration{40 * time.Minute, 30 * time.Minute}},
		{name: "web-ddddd-ccccc", image: "v2", node: "b", from: 2*h - 5*time.Minute, rate: load, perHit: 0.008, counters: mix},
		{name: "web-plimsoll-ddddd-ccccc", image: "v2", node: "a", from: h, rate: wave(900, h), perHit: 0.001, counters: mix},
		one("istio", map[string]float64{
			`istio_requests_total{reporter="destination",destination_workload_namespace="shop",destination_workload="istio",pod=%q}`: 1,
			`istio_requests_total{reporter="source",destination_workload_namespace="shop",destination_workload="istio",pod="of-%s"}`: 1}),
		one("linkerd", map[string]float64{`response_total{direction="inbound",namespace="shop",pod=%q}`: 1, `response_total{direction="outbound",namespace="shop",pod=%q}`: 3,
			`route_response_total{direction="inbound",namespace="shop",pod=%q,rt_route="GET /books"}`: 1}),
		one("nginx", map[string]float64{`nginx_ingress_controller_requests{namespace="ingress",exported_namespace="shop",exported_service="nginx",pod="controller-%s"}`: 1}),
		one("ambient", map[string]float64{`istio_requests_total{reporter="waypoint",destination_workload_namespace="shop",destination_workload="ambient",pod="waypoint-%s"}`: 1}),
		one("library", map[string]float64{`http_request_duration_seconds_count{namespace="shop",pod=%q,endpoint="http",method="get",handler="/books"}`: 1}),
		one("grpc", map[string]float64{`http_request_duration_seconds_count{namespace="shop",pod=%q}`: 0.01, `grpc_server_handled_total{namespace="shop",pod=%q,grpc_type="unary"}`: 1,
			`grpc_server_handled_total{namespace="shop",pod=%q,grpc_type="unary",grpc_service="grpc.health.v1.Health"}`: 0.5}),
		one("spring", map[string]float64{`http_server_requests_seconds_count{kubernetes_namespace="shop",kubernetes_pod_name=%q,method="GET",uri="/books"}`: 1,
			`http_server_requests_seconds_count{kubernetes_namespace="shop",kubernetes_pod_name=%q,method="GET",uri="/actuator/health"}`: 0.5}),
		one("traefik", map[string]float64{`traefik_service_request_duration_seconds_count{service="traefik",exported_service="shop-traefik-80@kubernetes",pod="of-%s"}`: 1,
			`traefik_service_request_duration_seconds_count{service="traefik",exported_service="shop-traefik-api-80@kubernetes",pod="of-%s"}`: 5}),
		one("aspnet", map[string]float64{otel("GET", "books"): 1}),
		one("older", map[string]float64{
			`http_server_duration_milliseconds_count{namespace="shop",pod=%q,` +
				`http_method="GET",http_route="/books"}`: 1}),
		one("operator", map[string]float64{`http_request_duration_seconds_count{namespace="shop",pod=%q,` +
			`endpoint="http",method="GET",exported_endpoint="/books"}`: 1}),
		one("caddy", map[string]float64{
			`caddy_http_request_duration_seconds_count{namespace="shop",pod=%q,handler="subroute"}`:      1,
			`caddy_http_request_duration_seconds_count{namespace="shop",pod=%q,handler="reverse_proxy"}`: 1}),
		one("own.v2", map[string]float64{`hits_total{of=%q}`: 1}),
	}
	history := serve(t, end, 30*time.Second, pods...)
	live := func(name string) Live {
		return Live{Workload: Workload{Namespace: "shop", Kind: "Deployment", Name: name}, Images: []string{"v2"}, Probes: []string{"/ready"},
			NodeKinds: map[string]string{"a": "fast", "b": "slow"}, Autoscaled: true}
	}
	open := func(t *testing.T, name, query string) (*Reader, Usage) {
		t.Helper()
		r, err := Open(t.Context(), Metrics{Prometheus: history.Prometheus, RateQuery: query}, live(name), end)
		if err != nil {
			t.Fatal(err)
		}
		u, err := r.Usage(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return r, u
	}

	t.Run("the fit leaves out old images, starts, gaps and the copy", func(t *testing.T) {
		_, u := open(t, "web", "")
		if len(u.Groups) != 2 || u.Groups[0].NodeKind != "fast" || u.Groups[1].NodeKind != "slow" {
			t.Fatalf("%d groups", len(u.Groups))
		}
		near(t, "peak", u.Peak.Rate, 120, 0.02)
		for i, perHit := range []float64{0.004, 0.008} {
			near(t, "per hit", u.Groups[i].Fit.PerHit, perHit, 0.01)
			near(t, "idle", u.Groups[i].Fit.Idle, 0.01, 0.1)
		}
		near(t, "memory", u.Groups[1].memoryAt(40), 140<<20, 0.03)
	})

	for name, source := range map[string]string{"istio": "Istio", "linkerd": "Linkerd", "nginx": "ingress-nginx", "own.v2": "--rate-query",
		"ambient": "Istio", "library": "a Prometheus client library", "grpc": "gRPC", "spring": "Micrometer",
		"traefik": "Traefik",
		"aspnet":  "OpenTelemetry", "older": "OpenTelemetry", "operator": "a Prometheus client library",
		"caddy": "caddy_http_request_duration_seconds"} {
		t.Run(name, func(t *testing.T) {
			r, u := open(t, name, map[string]string{"own.v2": "rate(hits_total[2m]) # mine"}[name])
			if u.Peak.Source != source || len(u.Groups) != 1 {
				t.Fatalf("%s, %d groups", u.Peak.Source, len(u.Groups))
			}
			near(t, "peak", u.Peak.Rate, 60, 0.02)
			near(t, "per hit", u.Groups[0].Fit.PerHit, 0.004, 0.01)
			mix, err := r.Mix(t.Context())
			want := ""
			if strings.Contains("linkerd library spring aspnet older operator", name) {
				want = "GET /books"
			}
			if err != nil || fmt.Sprint(mix) != "["+want+"]" {
				t.Errorf("mix %v: %v", mix, err)
			}
		})
	}

	t.Run("names stay text", func(t *testing.T) {
		for _, name := range []string{"w.b", `web"} or up{a="`, "we"} {
			if _, err := Open(t.Context(), history, live(name), end); !errors.Is(err, ErrNoSource) {
				t.Errorf("%s: %v", name, err)
			}
		}
	})

	t.Run("the scenario file has the peak and the routes", func(t *testing.T) {
		r, _ := open(t, "web", "")
		w := scenarios.Workload{Object: "deploy/web", Namespace: "shop", Replicas: 1, Port: 8080, Containers: []scenarios.Container{{Name: "app"}}}
		text, notes, err := r.ScenarioFile(t.Context(), w, scenarios.Guess{Path: "/ready", SLOs: scenarios.GuessedSLOs(), Assumed: []string{scenarios.AssumedPath, scenarios.AssumedRate}})
		if err != nil {
			t.Fatal(err)
		}
		file, err := scenarios.Read("web.yaml", text, scenarios.Environment{})
		if err != nil || file.PeakRate() != 120 || file.Workload.Replicas != 2 || len(file.Traffic.Hits) != 1 || file.Traffic.Hits[0].Path != "/orders" || len(file.Traffic.Assumed) > 0 {
			t.Fatalf("%v\n%s", err, text)
		}
		for _, want := range []string{"covers 60%", `"GET /orders/{id}" (30%) needs values`, `"POST /orders" (10%) may write`} {
			if !strings.Contains(strings.Join(notes, "\n"), want) {
				t.Errorf("no %q in %q", want, notes)
			}
		}
		completed := strings.NewReplacer("# - {name", "- {name").Replace(string(text))
		if file, err = scenarios.Read("web.yaml", []byte(strings.ReplaceAll(completed, "{id}", "7")), scenarios.Environment{}); err != nil {
			t.Fatal(err)
		}
		if mix, _ := r.Mix(t.Context()); mix.Covered(file.Traffic.Hits) != 1 {
			t.Errorf("the completed file covers %g", mix.Covered(file.Traffic.Hits))
		}
	})
}

// BenchmarkTwoWeeks reads all that a run needs of 100 Pods, which were scraped once a minute. The time includes that of Prometheus.
func BenchmarkTwoWeeks(b *testing.B) {
	end := time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)
	var pods []pod
	for i := range 100 {
		pods = append(pods, pod{name: fmt.Sprintf("web-%d", i), image: "v2", node: "a", from: lookBack, rate: wave(60, day), perHit: 0.004, counters: map[string]float64{otel("GET", "/"): 1}})
	}
	history := serve(b, end, time.Minute, pods...)
	for b.Loop() {
		r, err := Open(b.Context(), history, Live{Workload: Workload{Namespace: "shop", Kind: "StatefulSet", Name: "web"}, Images: []string{"v2"}}, end)
		if err != nil {
			b.Fatal(err)
		}
		u, err := r.Usage(b.Context())
		_, failed := r.Mix(b.Context())
		if err != nil || failed != nil || len(u.Groups) != 1 || u.Groups[0].Fit.Samples < 400_000 {
			b.Fatal(err, failed, len(u.Groups))
		}
	}
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	b.ReportMetric(float64(m.Sys)/(1<<20), "MiB")
}
