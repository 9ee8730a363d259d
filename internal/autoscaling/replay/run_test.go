package replay

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/sizing/capacity"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// office rises from 200 to 1400 hits/s within minutes at nine, and falls again at five.
func office(at time.Duration, random *rand.Rand) float64 {
	hour := math.Mod(at.Hours(), 24)
	return (200 + 1200*min(max(min(hour-9, 17-hour)*10, 0), 1)) * (1 + 0.02*random.NormFloat64())
}

func noise(_ time.Duration, random *rand.Rand) float64 {
	return 400 * math.Exp(0.2*random.NormFloat64())
}

// configOf has an HPA on 80% CPU. A Pod takes 100 hits/s with 400m of its 500m.
func configOf(days int, step time.Duration, rate func(time.Duration, *rand.Rand) float64) Config {
	random, s := rand.New(rand.NewPCG(3, 4)), Series{Step: step}
	for at := time.Duration(0); at < time.Duration(days)*day; at += step {
		s.Samples = append(s.Samples, Sample{int64(at.Seconds()), rate(at, random)})
	}
	hpa := autoscaling.HPA{Ref: autoscaling.Ref{APIVersion: "autoscaling/v2", Kind: "HorizontalPodAutoscaler", Name: "web"}, Min: 2, Max: 40, Metrics: []autoscaling.Metric{
		{Type: autoscaling.ResourceMetric, Resource: trial.CPU, Target: autoscaling.Utilization, Utilization: 80, Written: map[string]any{"type": "Resource"}},
		{Type: autoscaling.ResourceMetric, Resource: trial.Memory, Target: autoscaling.Utilization, Utilization: 90, Written: map[string]any{"type": "Resource"}}}}
	return Config{History: History{Rate: s}, Sync: step, Bound: 2 * time.Minute, Query: "sum(hits)", Stated: Stated{MetricDelay: autoscaling.DefaultMetricDelay},
		Snapshot: autoscaling.Snapshot{Workload: autoscaling.Workload{Ref: autoscaling.Ref{APIVersion: "apps/v1", Kind: "Deployment", Name: "web"}}, HPAs: []autoscaling.HPA{hpa}},
		Measured: &Measured{Prices: scenarios.DefaultPrices(), Capacity: capacity.Capacity{Hits: new(100.0), Held: true,
			Settings: trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: 500, CPULimit: 500, MemoryLimit: scenarios.GiB}}},
			Points:   []capacity.CapacityPoint{{Throughput: 100, CPU: new(0.4), Judgement: trial.Pass}},
			Starts:   &capacity.Starts{All: []capacity.PodStart{{Ready: 4 * time.Minute}}}}}}
}

func run(t testing.TB, c Config) Result {
	t.Helper()
	r, err := Run(c)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestASeasonWinsOnOfficeHours(t *testing.T) {
	r := run(t, configOf(6, time.Minute, office))
	if r.Judgement != trial.Fail || r.Suggested == nil || r.Suggested.Settings.Forecast() == nil || r.Suggested.Settings.Forecast().Method != SameDay {
		t.Fatalf("%s: %s", r.Judgement, r.Advice)
	}
	if got := *r.Suggested.Later; !got.within(r.Bound) || got.PodHours >= r.Reactive.Later.PodHours || r.Forecasts[3].Best != nil {
		t.Errorf("%+v against %+v; the week: %s", got, r.Reactive.Later, r.Forecasts[3].Why)
	}
	for _, part := range []string{"kind: ScaledObject", "transfer-hpa-ownership", "type: cpu", "type: memory", "name: plimsoll-same-time-of-day", "maxReplicaCount: 40"} {
		if !strings.Contains(r.Manifest.YAML, part) {
			t.Errorf("no %q in\n%s", part, r.Manifest.YAML)
		}
	}
	// (0.5 · $17 + 1 · $2.50) ÷ 730 h
	if math.Abs(*r.Pod.HourPrice-11.0/730) > 1e-9 {
		t.Errorf("a Pod-hour costs %g", *r.Pod.HourPrice)
	}
}

func TestAGuessedQueryReplacesNoMetric(t *testing.T) {
	c := configOf(4, time.Minute, office)
	c.QueryGuessed, c.Snapshot.HPAs[0].Metrics = true, []autoscaling.Metric{
		autoscaling.Metric{Type: autoscaling.PodsMetric, Name: "hits_per_second", Target: autoscaling.AverageValue}.WithTarget(80)}
	if r := run(t, c); !strings.Contains(r.Advice, "--rate-query") || r.Manifest.Object.Kind != "HorizontalPodAutoscaler" {
		t.Errorf("%s: %+v", r.Advice, r.Manifest)
	}
	c.Snapshot.HPAs[0].Formula = "a + b"
	if _, err := Run(c); err == nil || !strings.Contains(err.Error(), "scalingModifiers") {
		t.Errorf("a formula: %v", err)
	}
}

func TestMetricsOfAnHPA(t *testing.T) {
	for _, c := range []struct{ name, label, want string }{
		{"http_requests_per_minute", "app", "80/s a Pod"},
		{"http_requests_per_minute", "route", "only a part"},
		{"request_time_ms", "app", `the word "time"`},
		{"", "app", "autoscaling/v2"},
	} {
		type o = map[string]any
		m := autoscaling.Metric{Type: autoscaling.PodsMetric, Name: c.name, Target: autoscaling.AverageValue,
			Written: o{"pods": o{"metric": o{"selector": o{"matchLabels": o{c.label: "web"}}}}}}
		h := autoscaling.HPA{Max: 5, Metrics: []autoscaling.Metric{m.WithTarget(4800)}}
		if s, _, err := new(world).settingsOf(h, Config{}); !strings.Contains(fmt.Sprint(s, err), c.want) {
			t.Errorf("%+v: %s, %v", c, s, err)
		}
	}
}

func TestNoForecastWinsOnNoise(t *testing.T) {
	r := run(t, configOf(6, time.Minute, noise))
	if slices.ContainsFunc(r.Forecasts, func(c Comparison) bool { return c.Wins }) || r.Suggested == nil || r.Manifest.Object.Kind != "HorizontalPodAutoscaler" {
		t.Errorf("%s: %+v", r.Advice, r.Forecasts)
	}
}

func TestTheLaterDaysDoNotChoose(t *testing.T) {
	a := run(t, configOf(3, time.Minute, office))
	b := run(t, configOf(3, time.Minute, func(at time.Duration, random *rand.Rand) float64 {
		if at > 2*day {
			return noise(at, random)
		}
		return office(at, random)
	}))
	if a.Reactive.Settings.String() != b.Reactive.Settings.String() || a.Present.Later.PodHours == b.Present.Later.PodHours {
		t.Errorf("%s and %s", a.Reactive.Settings, b.Reactive.Settings)
	}
	for i, f := range a.Forecasts[:3] {
		if other := b.Forecasts[i].Best.Settings; f.Best.Settings.String() != other.String() {
			t.Errorf("%s and %s", f.Best.Settings, other)
		}
	}
}

// 950 hits/s are 3800m, so ten Pods at 80% of 500m.
func TestItChecksItself(t *testing.T) {
	for real, want := range map[float64]float64{10: 0, 11: 1.0 / 11, 20: 0.5} {
		c := configOf(3, time.Minute, func(time.Duration, *rand.Rand) float64 { return 950 })
		c.History.Replicas = Series{Step: 3 * day, Samples: []Sample{{-1, 10}, {1, real}, {int64(3 * day.Seconds()), real}}}
		r := run(t, c)
		if large := want > LargeError; math.Abs(r.Check.Error-want) > 0.001 || (r.Judgement == trial.Inconclusive) != large || (r.Reactive == nil) != large {
			t.Errorf("%g real replicas: %+v, %s: %s", real, r.Check, r.Judgement, r.Advice)
		}
	}
}

func TestAProposalIsRefusedIfItIsWorse(t *testing.T) {
	for percent, want := range map[int]trial.Judgement{10: trial.Pass, 70: trial.Pass, 85: trial.Fail} {
		c := configOf(1, time.Minute, office)
		c.Proposed = new(c.Snapshot.HPAs[0])
		c.Proposed.Metrics = []autoscaling.Metric{c.Proposed.Metrics[0].WithTarget(float64(percent))}
		if r := run(t, c); r.Judgement != want || !strings.Contains(r.Advice, "takes 3 days") {
			t.Errorf("%d%%: %s with %+v; %s", percent, r.Judgement, r.Proposed.Whole, r.Advice)
		}
	}
}

func BenchmarkReplay30Days(b *testing.B) {
	c := configOf(30, round, office)
	for b.Loop() {
		w, _, err := c.world()
		s, _, wrong := w.settingsOf(c.Snapshot.HPAs[0], c)
		if err != nil || wrong != nil {
			b.Fatal(err, wrong)
		}
		w.player(s, 0).until(w.n)
	}
}

func BenchmarkSearch30Days(b *testing.B) {
	c := configOf(30, round, office)
	for b.Loop() {
		b.ReportMetric(float64(len(run(b, c).Candidates)), "candidates")
	}
}
