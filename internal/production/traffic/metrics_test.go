package traffic

import (
	"context"
	"fmt"
	"io"
	"math"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
)

// counting serves these series, each at its rate.
func counting(rates map[string]float64) func(seconds float64) string {
	return func(seconds float64) (text string) {
		for series, rate := range rates {
			text += fmt.Sprintf("%s %v\n", series, rate*seconds)
		}
		return text
	}
}

func TestMetricsOfLibraries(t *testing.T) {
	const otel = `http_server_request_duration_seconds_count{http_request_method="GET",` +
		`http_response_status_code="200",http_route=%q}`
	const flask = `flask_http_request_duration_seconds_count{method="GET",path=%q,status="%d"}`
	for name, c := range map[string]struct {
		series map[string]float64
		logs   []string
		want   []string
		doubt  string
	}{
		"ASP.NET has no first slash": {series: map[string]float64{fmt.Sprintf(otel, "api/items"): 8,
			fmt.Sprintf(otel, "api/tags"): 2},
			want: []string{"80 GET /api/items", "20 GET /api/tags"}},
		"ASP.NET ignores case": {series: map[string]float64{fmt.Sprintf(otel, "api/Items/{id:int}"): 8,
			fmt.Sprintf(otel, "Weather"): 2},
			logs: []string{"GET /api/items/ID"}, want: []string{"80 GET /api/Items/{id:int}", "20 GET /Weather"}},
		"one route of ASP.NET has all pages": {series: map[string]float64{fmt.Sprintf(otel,
			"{controller=Home}/{action=Index}/{id?}"): 10},
			logs: []string{"GET /", "GET /Books/Show/ID"}, want: []string{"50 GET /", "50 GET /Books/Show/{id}"}},
		"prometheus-net": {series: map[string]float64{
			`http_requests_received_total{code="200",method="GET",endpoint="api/items"}`: 10},
			want: []string{"100 GET /api/items"}},
		"a path that is always refused": {series: map[string]float64{fmt.Sprintf(flask, "/api/items", 200): 8,
			fmt.Sprintf(flask, "/wp-admin.php", 404): 2},
			want: []string{"80 GET /api/items"}},
		"classes of statuses": {series: map[string]float64{
			`http_requests_total{handler="/a",method="GET",status="2xx"}`: 8,
			`http_requests_total{handler="/b",method="GET",status="4xx"}`: 2},
			want: []string{"80 GET /a"}},
		"a route that was counted three times": {series: map[string]float64{fmt.Sprintf(flask, "/a", 200): 10,
			fmt.Sprintf(flask, "/admin/wipe", 200): 3.0 / 600},
			want: []string{"100 GET /a", "0 GET /admin/wipe!"}},
		"no method": {series: map[string]float64{`http_requests_total{route="/a"}`: 10}, want: []string{"100 GET /a"},
			doubt: "GET is a guess"},
		"no method, and a log with POST": {series: map[string]float64{`http_requests_total{route="/a"}`: 10},
			logs: []string{"POST /a"},
			want: []string{"100  /a!"}},
		"the older OpenTelemetry": {series: map[string]float64{
			`http_server_duration_milliseconds_count{http_method="GET",http_route="/a",http_status_code="200"}`: 10},
			want: []string{"100 GET /a"}},
		"Micrometer's root": {series: map[string]float64{
			`http_server_requests_seconds_count{method="GET",uri="root"}`: 5,
			`http_server_requests_seconds_count{method="GET",uri="/a"}`:   5},
			want: []string{"50 GET /", "50 GET /a"}},
		"Caddy counts in each handler": {series: map[string]float64{
			`caddy_http_requests_total{handler="subroute",server="srv0"}`:                   10,
			`caddy_http_requests_total{handler="headers",server="srv0"}`:                    10,
			`caddy_http_requests_total{handler="file_server",server="srv0"}`:                4,
			`caddy_admin_http_requests_total{handler="admin",path="/config/",method="GET"}`: 1}},
	} {
		synctest.Test(t, func(t *testing.T) {
			var lines []string
			for _, request := range c.logs {
				lines = append(lines, nginx(request, "Firefox"))
			}
			seen := look(t, podOf(10*time.Minute, map[string][]string{"app": lines}, counting(c.series)))
			if diff := cmp.Diff(c.want, routes(seen)); diff != "" {
				t.Errorf("%s (-want +got):\n%s", name, diff)
			}
			if math.Abs(seen.Lately-10) > 0.1 || !strings.Contains(strings.Join(seen.Doubts, ""), c.doubt) {
				t.Errorf("%s: %v/s, want 10/s; doubts: %q", name, seen.Lately, seen.Doubts)
			}
		})
	}
}

func TestMetricsOfQuarkusWithAProbeAtTheRoot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const series = `http_server_requests_seconds_count{method="GET",status="200",uri=%q}`
		pod := podOf(time.Hour, nil, counting(map[string]float64{fmt.Sprintf(series, "root"): 0.3,
			fmt.Sprintf(series, "/a"): 0.3}))
		pod.Metrics, pod.Probes = []string{"8080/metrics", "8080/actuator/prometheus"},
			[]Probe{{Path: "/", Period: 5 * time.Second}}
		get := pod.Get
		pod.Get = func(ctx context.Context, where string) (io.ReadCloser, error) {
			if where != "8080/q/metrics" {
				return nil, nil
			}
			return get(ctx, where)
		}
		seen := look(t, pod) // 0.3/s - 0.2/s of the probe, beside 0.3/s
		if got := routes(seen); !cmp.Equal(got, []string{"75 GET /a", "25 GET /"}) || math.Abs(seen.Lately-0.4) > 0.01 {
			t.Errorf("%q at %v/s", got, seen.Lately)
		}
	})
}
