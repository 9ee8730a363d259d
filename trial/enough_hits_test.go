package trial

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

func TestTooFewHitsAreKnownBeforeTheFirstTrial(t *testing.T) {
	errorRatio := scenarios.SLO{Text: "errors < 1%", Metric: metric.ErrorRatio, Value: 0.01}
	p99 := scenarios.SLO{Text: "p99 < 1s", Metric: metric.ResponseTime, Quantile: 0.99}
	derived := scenarios.SLO{Metric: metric.ErrorRatio, Derived: true}
	for name, c := range map[string]struct {
		slo      scenarios.SLO
		from, to float64
		auto     bool
		want     string
	}{
		"72 of 100":            {errorRatio, 2, 2, false, "needs 100 requests, and scenario short sends 72"},
		"just enough":          {errorRatio, 100.0 / 36, 100.0 / 36, false, ""},
		"a ramp":               {p99, 0, 20, false, "needs 500 requests, and scenario short sends 396"},
		"an open length":       {p99, 2, 2, true, ""},
		"ten minutes at most":  {p99, 0.5, 0.5, true, "sends 300 in the 10 min"},
		"a derived SLO":        {derived, 2, 2, false, ""},
		"an SLO on containers": {scenarios.SLO{Metric: metric.OOMKills}, 2, 2, false, ""},
	} {
		s := scenarios.Scenario{Name: "short", Warmup: 4 * time.Second, AutoLength: c.auto}
		s.Stages = []scenarios.Stage{{From: c.from, To: c.to, For: 40 * time.Second}}
		g := Goal{Scenarios: []scenarios.Scenario{s}, SLOs: map[string][]scenarios.SLO{"short": {c.slo}}}
		err := g.CheckEnoughHits()
		if (err == nil) != (c.want == "") || (err != nil && !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}
