package scenarios

import (
	"strings"
	"testing"
	"time"
)

func TestAuto(t *testing.T) {
	read := func(scenario string) (File, error) {
		return Read("f.yaml", []byte("workload: {kind: external, name: a}\ntraffic: {url: 'http://a.example', hits: [{name: a, path: /}]}\nslos: [p99 < 1s]\nscenarios: [{name: a, "+scenario+"}]"), Environment{})
	}
	// Seconds of the warm-up and of the whole: as read, and with a warm-up of 50 and a window of 12.
	for scenario, want := range map[string][4]time.Duration{
		"kind: soak, rate: 1/s, warmup: auto, for: auto":                                {20, 140, 50, 62},
		"kind: soak, rate: 1/s, warmup: 5s, for: auto":                                  {5, 125, 5, 17},
		"kind: soak, rate: 1/s, warmup: auto, for: 30s":                                 {15, 30, 15, 30},
		"kind: soak, rate: 1/s, warmup: 5s, for: 30s":                                   {5, 30, 5, 30},
		"kind: ramp, warmup: auto, stages: [{to: 1/s, for: 30s}, {to: 1/s, for: auto}]": {20, 50, 50, 62},
		"kind: spike, warmup: auto, base: 1/s, peak: 9/s, at: 10s, for: 5s, total: 2m":  {10, 120, 10, 120},
		"kind: ramp, warmup: auto, stages: [{to: 9/s, for: 5s}, {to: 1/s, for: auto}]":  {0, 25, 0, 17},
		"kind: steps, warmup: auto, from: 1/s, to: 2/s, steps: 2, each: 1m":             {20, 120, 50, 120},
	} {
		file, err := read(scenario)
		if err != nil {
			t.Fatal(err)
		}
		s := file.Scenarios[0]
		fitted := s.Lasting(50*time.Second, 12*time.Second)
		if got := [4]time.Duration{s.Warmup / 1e9, s.Duration() / 1e9, fitted.Warmup / 1e9, fitted.Duration() / 1e9}; got != want {
			t.Errorf("%s: %d, want %d", scenario, got, want)
		}
		if again := fitted.Lasting(s.Lengths()); again.Warmup != s.Warmup || again.Duration() != s.Duration() {
			t.Errorf("%s: with its first lengths again: %+v", scenario, again)
		}
	}
	for scenario, want := range map[string]string{
		"kind: ramp, stages: [{to: 1/s, for: auto}, {to: 1/s, for: 1s}]": "only the last stage can be auto",
		"kind: sine, mean: 2/s, amplitude: 1/s, period: 1s, for: auto":   `"auto" is not a duration`,
	} {
		if _, err := read(scenario); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", scenario, err, want)
		}
	}
}
