package baseline

import (
	"math"
	"slices"

	"github.com/plimsoll/plimsoll/trial"
)

// These are the values of Figure.Metric on which a rule depends. They are keys in report.json, so they never change.
const (
	P50        = "p50 response time"
	P99        = "p99 response time"
	CPUPerHit  = "CPU per hit"
	failedHits = "failed hits"
	WorkingSet = "working set"
)

type reading struct {
	Figure
	assumed float64 // standard deviation from run to run, on the scale of the figure
	value   float64 // NaN or 0: not known
	atLeast bool    // value is a lower bound
}

func read(t trial.Trial) []reading {
	o, load := t.Observation, t.Observation.Load
	p50, _ := load.Quantile(0.5)
	p99, _ := load.Quantile(0.99)
	all := []reading{
		{Figure{P50, "", "seconds"}, 0.05, p50.Time.Seconds(), p50.AtLeast},
		{Figure{P99, "", "seconds"}, 0.05, p99.Time.Seconds(), p99.AtLeast},
		{Figure{failedHits, "", "ratio"}, 0.01, 1 - float64(load.Outcomes["ok"])/float64(load.Hits), false},
		{Figure{"throughput", "", "hits_per_second"}, 0.01, load.Throughput, false},
		{Figure{"start-up", "", "seconds"}, 0.2, known(o.Startup) / 1e9, false},
	}
	for _, s := range t.Step.Settings {
		cores, throttled, memory := 0.0, math.Inf(-1), 0.0
		for _, c := range replicas(o, s.Container) {
			cores, throttled, memory = cores+known(c.CPU), max(throttled, known(c.ThrottledRatio())), max(memory, known(c.WorkingSet))
		}
		all = append(all,
			reading{Figure{CPUPerHit, s.Container, "cpu_seconds"}, 0.03, cores / load.Throughput, false},
			reading{Figure{"throttled periods", s.Container, "ratio"}, 0.05, throttled, false},
			reading{Figure{WorkingSet, s.Container, "bytes"}, 0.03, memory, false})
	}
	return all
}

// values of one figure by scenario, on its scale.
func values(f Figure, trials []trial.Trial) (exact, bounds map[string][]float64) {
	exact, bounds = map[string][]float64{}, map[string][]float64{}
	for _, t := range trials {
		for _, r := range read(t) {
			switch x := f.scaled(r.value); {
			case r.Figure != f || math.IsNaN(x) || math.IsInf(x, 0):
			case r.atLeast:
				bounds[t.Step.Scenario] = append(bounds[t.Step.Scenario], x)
			default:
				exact[t.Step.Scenario] = append(exact[t.Step.Scenario], x)
			}
		}
	}
	return exact, bounds
}

func replicas(o trial.Observation, container string) []trial.ContainerUse {
	return slices.DeleteFunc(slices.Clone(o.Containers), func(c trial.ContainerUse) bool { return c.Container != container })
}

// known is NaN for nil, so that sums and maxima of it are unknown too.
func known[T ~int64 | ~float64](x *T) float64 {
	if x == nil {
		return math.NaN()
	}
	return float64(*x)
}

// scaled makes noise about the same at any size.
func (f Figure) scaled(x float64) float64 {
	if f.Unit == "ratio" {
		return math.Asin(math.Sqrt(min(1, x)))
	}
	return math.Log(x)
}

func (f Figure) unscaled(y float64) float64 {
	if f.Unit == "ratio" {
		return math.Pow(math.Sin(max(0, min(math.Pi/2, y))), 2)
	}
	return math.Exp(y)
}
