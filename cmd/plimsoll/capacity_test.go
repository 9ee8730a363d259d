package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/sizing/capacity"
)

func TestCapacitySimulated(t *testing.T) {
	file := changedModel(t, "seed: 7", "seed: 8")
	capacity := func(args ...string) ran {
		return plimsoll(t, nil, append([]string{"capacity", file, "--report-dir", t.TempDir()}, args...)...)
	}
	if got := capacity("--peak", "2000/s", "--zones", "3"); got.Code != 0 || !strings.Contains(got.Out, "One Pod handles ") ||
		!strings.Contains(got.Out, "A peak of 2000/s needs ") || !strings.Contains(got.Out, "An autoscaler should aim at ") {
		t.Errorf("%+v", got)
	}
	for format, part := range map[string]string{"hpa": "name: cpu", "hpa-hits": "type: Pods", "keda": "kind: ScaledObject", "vpa": "kind: VerticalPodAutoscaler"} {
		if got := capacity("-o", format); got.Code != 0 || !strings.HasPrefix(got.Out, "apiVersion: ") || !strings.Contains(got.Out, part) {
			t.Errorf("%s: %+v", format, got)
		}
	}
	if got := capacity("--slo", "p99 < 1us"); got.Code != 1 || !strings.Contains(got.Out, "One Pod handles no load") {
		t.Errorf("an SLO that nothing meets: %+v", got)
	}
}

func TestCapacityMeetsTheSLOsOfTheSoak(t *testing.T) {
	file := changedModel(t, "warmup: 4s, for: 30s}", "warmup: 4s, for: 30s, slos: [p99 < 1us]}")
	if got := plimsoll(t, nil, "capacity", file, "--report-dir", t.TempDir()); got.Code != 1 || !strings.Contains(got.Out, "One Pod handles no load") {
		t.Errorf("%+v", got)
	}
}

func TestCapacityLetsItsHPAHaveThePodsThatItAsksFor(t *testing.T) {
	got := plimsoll(t, nil, "capacity", "testdata/simulated.yaml", "--report-dir", t.TempDir(), "--peak", "2000/s", "--zones", "2", "-o", "json")
	var report struct{ Capacity capacity.Capacity }
	if err := json.Unmarshal([]byte(got.Out), &report); err != nil {
		t.Fatalf("%v: %+v", err, got)
	}
	if c := report.Capacity; c.Peak.ZoneLess != 2*c.Peak.Pods || c.Autoscalers.Max < c.Peak.ZoneLess {
		t.Errorf("%+v, and maxReplicas is %d", c.Peak, c.Autoscalers.Max)
	}
}

// A rising load ends when the service fails, so a URL needs a yes.
func TestCapacityOfAURLAsks(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { t.Error("a request without a yes") }))
	defer server.Close()
	if got := plimsoll(t, nil, "capacity", server.URL, "--report-dir", t.TempDir()); got.Code != 2 || !strings.Contains(got.Err, "until it fails") {
		t.Errorf("%+v", got)
	}
}
