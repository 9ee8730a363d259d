package reports

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/sizing/capacity"
	"github.com/plimsoll/plimsoll/internal/workload/sim"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/golden"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// capacityRun is of a simulated service that takes some 300 hits/s, and long to start.
func capacityRun(t *testing.T) Run {
	f := scenarios.File{
		Workload: scenarios.Workload{Kind: scenarios.Simulated, Name: "web", Replicas: 1, Startup: time.Minute,
			Containers: []scenarios.Container{{Name: "app", Resources: scenarios.Resources{CPURequest: 250, CPULimit: 500, MemoryLimit: scenarios.GiB}}},
			Simulated: &scenarios.SimulatedService{CPUPerHit: 1500 * time.Microsecond, BaseService: 4 * time.Millisecond, StartupCPU: 6 * time.Second,
				MemoryBase: 60 * scenarios.MiB}},
		Traffic: scenarios.Traffic{Timeout: 2 * time.Second},
		SLOs:    []scenarios.SLO{{Metric: metric.ResponseTime, Quantile: 0.99, Strict: true, Time: 100 * time.Millisecond, Text: "p99 < 100ms"}},
	}
	test := capacity.Search{Boosts: true}
	f.Scenarios, test.Start = capacity.Rates(50, 5000, f, capacity.RateTime)
	runner := sim.New(f)
	test.Goal = trial.NewGoal(f)
	trials, err := test.Run(t.Context(), runner, runner.Elapsed, func(trial.Trial) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	c := test.Conclude(trials, nil)
	c.ForPeak(2000, 3)
	w := autoscaling.Workload{Ref: autoscaling.Ref{APIVersion: "apps/v1", Kind: "Deployment", Namespace: "shop", Name: "web"}}
	c.Autoscalers = autoscaling.Combine(autoscaling.Snapshot{Workload: w}, c.Measured(f, trials, true), autoscaling.HitsMetric)
	return Run{Version: "v0", RunID: "run", File: f, Goal: test.Goal, Trials: trials, Capacity: &c}
}

func TestACapacityCostsWhatThePodsOfItsPeakCost(t *testing.T) {
	r := capacityRun(t)
	r.Goal.Tuning.Prices = healthyRun().Goal.Tuning.Prices
	r.Goal.Before[0].MemoryRequest = scenarios.GiB
	if cost := Cost(r); !strings.Contains(cost, "for 9 replicas") {
		t.Error(cost)
	}
}

func TestCapacityReports(t *testing.T) {
	r := capacityRun(t)
	golden.Check(t, "testdata/capacity.txt", render(t, func(w io.Writer, r Run) error { return Text(w, r, nil) }, r))
	golden.Check(t, "testdata/capacity.md", render(t, Markdown, r))
	page := string(render(t, HTML, r))
	for _, part := range []string{`data-kind="ramp-throughput"`, "One Pod handles", "kind: ScaledObject", "startupBoost"} {
		if !strings.Contains(page, part) {
			t.Errorf("the page lacks %q", part)
		}
	}
	r.Capacity = &capacity.Capacity{Judgement: trial.Inconclusive, Why: "interrupted"}
	if text := render(t, HTML, r); !bytes.Contains(text, []byte("could not be measured")) {
		t.Error("an interrupted run has no page")
	}
}
