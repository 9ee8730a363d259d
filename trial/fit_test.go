package trial

import (
	"math"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

func openGoal(t *testing.T, rate string, slos ...string) Goal {
	t.Helper()
	text := scenarios.InitObject(scenarios.Workload{Object: "deploy/web", Namespace: "shop", Replicas: 1, Port: 80, Containers: []scenarios.Container{{Name: "app"}}},
		scenarios.Guess{Path: "/", Rate: 1, SLOs: slos})
	file, err := scenarios.Read("web.yaml", text, scenarios.Environment{})
	peak, err2 := scenarios.ParseRate(rate)
	if err != nil || err2 != nil {
		t.Fatal(err, err2)
	}
	return NewGoal(file.WithPeak(peak))
}

// firstTrial passed in 40 s. The functions give cores, MiB and the median in ms of each second.
func firstTrial(cores, mebibytes, median func(second float64) float64) Trial {
	o := Observation{Warmup: 20 * time.Second, Fresh: true, Load: &Load{Offered: 50}, Containers: []ContainerUse{{Container: "app"}}}
	for s := range 40 {
		at := float64(s)
		o.Seconds = append(o.Seconds, Second{At: time.Duration(s+1) * time.Second, Offered: 50, P50: new(time.Duration(median(at) * 1e6)),
			Containers: []ContainerSecond{{CPU: new(cores(at)), Memory: new(scenarios.Bytes(mebibytes(at)) * scenarios.MiB)}}})
	}
	return Trial{Step: Step{Scenario: "short"}, Observation: o, Verdict: Verdict{Judgement: Pass}}
}

func TestFitted(t *testing.T) {
	flat := func(v float64) func(float64) float64 { return func(float64) float64 { return v } }
	until := func(end, before, after float64) func(float64) float64 {
		return func(s float64) float64 { return map[bool]float64{true: before, false: after}[s < end] }
	}
	quick := firstTrial(flat(0.1), flat(20), flat(2))
	changed := func(change func(*Trial)) []Trial {
		t := quick
		change(&t)
		return []Trial{t}
	}
	const p99 = "p99 < 200ms"
	for name, c := range map[string]struct {
		rate, slo      string
		trials         []Trial
		warmup, window int
	}{
		"before any trial":          {"50/s", p99, nil, 20, 20},
		"few requests, before any":  {"5/s", p99, nil, 20, 118}, // (500 + 4·√500) / 5
		"warm at once":              {"50/s", p99, []Trial{quick}, 3, 12},
		"p99.9":                     {"50/s", "p99.9 < 1s", []Trial{quick}, 3, 106},
		"far too few requests":      {"1/m", p99, []Trial{quick}, 3, 600},
		"it compiles for 20 s":      {"50/s", p99, []Trial{firstTrial(until(20, 0.8, 0.1), flat(200), flat(2))}, 33, 12}, // 3 + 1.5 · 20
		"its cache is cold for 8 s": {"50/s", p99, []Trial{firstTrial(flat(0.1), flat(20), until(8, 150, 2))}, 15, 12},
		"its heap fills for 30 s":   {"50/s", p99, []Trial{firstTrial(flat(0.1), until(30, 50, 200), flat(2))}, 18, 12},
		"noise and trifles": {"50/s", p99, []Trial{firstTrial(func(s float64) float64 { return 0.1 + 0.03*math.Sin(s) },
			func(s float64) float64 { return 8 + s/8 }, until(20, 9, 2))}, 3, 12},
		"a stall":                           {"50/s", p99, []Trial{firstTrial(flat(0.1), flat(20), func(s float64) float64 { return map[float64]float64{3: 200, 4: 90}[s] + 2 })}, 3, 12},
		"near its SLO":                      {"50/s", p99, changed(func(t *Trial) { t.Verdict.Margins = []Margin{{Metric: metric.ResponseTime, Ratio: new(0.7)}} }), 3, 23},
		"the kubelet":                       {"50/s", p99, changed(func(t *Trial) { t.Observation.LeastWindow = time.Minute }), 30, 60},
		"short of CPU":                      {"50/s", p99, changed(func(t *Trial) { t.Verdict = Verdict{Judgement: Fail, Culprit: &Limit{"app", CPU}} }), 60, 20},
		"slow always":                       {"50/s", p99, changed(func(t *Trial) { t.Verdict.Judgement = Fail }), 20, 20},
		"only the first that passed counts": {"50/s", p99, []Trial{quick, firstTrial(until(20, 0.8, 0.1), flat(200), flat(2))}, 3, 12},
	} {
		goal := openGoal(t, c.rate, c.slo)
		fitted := goal.Fitted(c.trials)
		warmup, window := time.Duration(c.warmup)*time.Second, time.Duration(c.window)*time.Second
		for scenario, window := range map[string]time.Duration{"short": window, "soak": max(window, 2*time.Minute)} {
			// A runner has the scenario as it was read.
			load := fitted.Timed(Step{Scenario: scenario}).Load(goal.Scenario(scenario))
			if load.Warmup != warmup || load.Duration() != warmup+window {
				t.Errorf("%s: %s has a warm-up of %v in %v; want %v and %v after it", name, scenario, load.Warmup, load.Duration(), warmup, window)
			}
		}
	}
}

func TestGivenLengthsAreKept(t *testing.T) {
	given := scenarios.Scenario{Name: "short", Warmup: time.Second, Stages: []scenarios.Stage{{From: 1, To: 1, For: 5 * time.Second}}}
	goal := Goal{Scenarios: []scenarios.Scenario{given}, LeastWindow: time.Minute}.Fitted(nil)
	step := goal.Timed(Step{Scenario: "short"})
	if load := step.Load(goal.Scenario("short")); step.Lengths != nil || load.Warmup != time.Second || load.Duration() != 5*time.Second {
		t.Errorf("%+v, %+v", step.Lengths, load)
	}
}
