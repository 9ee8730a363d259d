package replay_test

import (
	"fmt"
	"math"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/internal/production/history"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// servePrometheus starts a real one that holds these metrics.
func servePrometheus(t *testing.T, metrics string) prometheus.Config {
	tier.Integration(t)
	for _, program := range []string{"prometheus", "promtool"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("there is no %s: apt-get install prometheus", program)
		}
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "metrics"), []byte(metrics+"# EOF\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("promtool", "tsdb", "create-blocks-from", "--max-block-duration=500h", "openmetrics", filepath.Join(dir, "metrics"), filepath.Join(dir, "data")).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	_ = free.Close()
	cmd := exec.Command("prometheus", "--config.file", os.DevNull, "--storage.tsdb.path", filepath.Join(dir, "data"), "--web.listen-address", free.Addr().String())
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	c, deadline := prometheus.Config{URL: "http://" + free.Addr().String()}, time.Now().Add(3*time.Minute)
	for range time.Tick(200 * time.Millisecond) {
		if _, err := c.History()(t.Context(), "vector(1)", prometheus.Instant(time.Now())); err == nil {
			break
		} else if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
	return c
}

// The real Prometheus holds eight days of a counter that begins again once, and has a gap of two hours.
func TestWithPrometheus(t *testing.T) {
	const minutes, reset, gap = 8 * 24 * 60, 3000, 5000
	end := time.Now().Add(-4 * time.Hour).Truncate(time.Hour)
	rateAt := func(minute float64) float64 { return 500 + 300*math.Sin(minute/50) + 100*math.Sin(minute/7) }
	var counter, replicas strings.Builder
	total := 0.0
	for m := range minutes + 1 {
		if m == reset {
			total = 0
		}
		if total += 60 * rateAt(float64(m)-0.5); m < gap || m >= gap+120 {
			at := end.Add(time.Duration(m-minutes)*time.Minute - time.Second).Unix()
			fmt.Fprintf(&counter, "http_requests_total{namespace=\"shop\"} %.0f %d\n", total, at)
			fmt.Fprintf(&replicas, "kube_deployment_spec_replicas{namespace=\"shop\",deployment=\"web\"} 7 %d\n", at)
		}
	}
	server := servePrometheus(t, counter.String()+replicas.String())

	h, query, err := history.Config{Prometheus: server, RateQuery: "rate(http_requests_total[2m])", Since: 9 * 24 * time.Hour}.
		Read(t.Context(), autoscaling.Ref{Kind: "Deployment", Namespace: "shop", Name: "web"}, nil, end)
	if n := len(h.Rate.Samples); err != nil || n < minutes-125 || n > minutes-115 || len(h.Replicas.Samples) < n || h.Replicas.Samples[0].Value != 7 || len(h.Notes) != 2 {
		t.Fatalf("%d rates and %d replicas, %q, %v", n, len(h.Replicas.Samples), h.Notes, err)
	}
	for _, s := range h.Rate.Samples {
		if want := rateAt(minutes + float64(s.At-end.Unix())/60); math.Abs(s.Value-want) > 15 {
			t.Fatalf("%+v, want %g", s, want)
		}
	}

	// Each query answers what the replay takes it to.
	ask := func(query string, span prometheus.Span) []float64 {
		all, err := server.History()(t.Context(), query, span)
		if err != nil || len(all) != 1 {
			t.Fatalf("%s: %d series, %v", query, len(all), err)
		}
		return prometheus.Sum(all, span)
	}
	rates := ask(query, prometheus.Last(minutes*time.Minute, end, 15*time.Second))
	for _, method := range []replay.Method{replay.LastValue, replay.Trend, replay.SameDay, replay.SameWeek} {
		f := replay.Forecast{Method: method, Lead: 10 * time.Minute, Window: 20 * time.Minute}
		got, want, worst := ask(f.Query(query), prometheus.Last(6*time.Hour, end, 15*time.Second)), f.Over(rates), 0.0
		for i, v := range got {
			worst = max(worst, math.Abs(v-want[len(want)-len(got)+i]))
		}
		// Before Prometheus 3, a range includes its beginning, and the rate moves by up to 21 from one sample to the next.
		if t.Logf("%s differs by %.2f hits/s at most", method, worst); !(worst < 21) {
			t.Errorf("%s is not what the replay computes", f.Query(query))
		}
		if empty := ask(f.Query("sum(absent_metric)"), prometheus.Instant(end)); empty[0] != 0 {
			t.Errorf("%s answers %g without data", method, empty[0])
		}
	}
}
