package main

import (
	"math"
	"math/rand/v2"
	"time"

	"github.com/plimsoll/plimsoll/internal/workload/sim"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// specimen is one service of a fleet.
type specimen struct {
	hasLivePod bool

	service  sim.Service
	goal     trial.Goal
	bound    float64 // of p99, in seconds
	seed     uint64
	replayed bool // its curve is a table
	cliff    bool
	leaks    bool
	warms    bool // its fresh replicas use more CPU than warm ones
	factor   float64
	trait    string // of the hostile fleet
}

// Noise of memory and CPU usage over that of latency.
const (
	memoryShare = 0.4
	usageShare  = 0.1
)

// newSpecimen draws a service: demand log-uniform over 50m–4 cores and 32Mi–8Gi.
func newSpecimen(r *rand.Rand, noise float64) specimen {
	s := specimen{seed: r.Uint64()}
	s.service = sim.Service{Replicas: 1, Rate: 100, Timeout: 5 * time.Second, LatencyNoise: noise, MemoryNoise: memoryShare * noise,
		UsageNoise: usageShare * noise}
	count := pick(r, 0.70, 0.25, 0.05) + 1
	total := 0.0
	names := []string{"app", "proxy", "agent"}
	for i := range count {
		c := s.container(r, names[i], i)
		total += c.Base.Seconds()
		s.service.Containers = append(s.service.Containers, c)
	}
	// The SLO is 2–8 times the p99 with endless CPU. The demand follows from it, so usage is set to meet the demand.
	factor := uniform(r, 2, 8)
	s.factor, s.bound = factor, factor*total
	for i := range s.service.Containers {
		c := &s.service.Containers[i]
		c.Usage = logUniform(r, 50, 4000) / depthAt(c.Curve, factor) / (1 + c.Warming)
		if i > 0 {
			c.Usage = max(c.Usage*0.1, 5)
		}
		c.StartCPU = min(20, c.Usage/1000*logUniform(r, 1, 20))
		if c.Cliff > 0 {
			demand := c.Usage * (1 + c.Warming) * depthAt(c.Curve, factor)
			c.CliffFrom, c.CliffTo = demand*1.5, demand*2.2
		}
	}
	s.goal = goalOf(s)
	return s
}

// container draws one container. The first does most of the work.
func (s *specimen) container(r *rand.Rand, name string, i int) sim.Container {
	c := sim.Container{Name: name, Base: time.Duration(logUniform(r, 3e6, 50e6))}
	need := logUniform(r, 32, 8192) * float64(scenarios.MiB)
	if i > 0 {
		c.Base /= 10
		need = logUniform(r, 16, 256) * float64(scenarios.MiB)
	}
	file := uniform(r, 0, 0.1)
	switch pick(r, 0.35, 0.35, 0.3) {
	case 1: // a cache of pages that can be reclaimed
		c.Cache = scenarios.Bytes(need * uniform(r, 0.1, 1))
	case 2: // a garbage-collected heap that looks at the limit
		c.HeapShare = uniform(r, 0.85, 0.92)
		file = min(file, 0.03)
		c.StarvedMemory = uniform(r, 0, 0.1)
	}
	c.Anon, c.File = scenarios.Bytes(need*(1-file)), scenarios.Bytes(need*file)
	if r.Float64() < 0.15 {
		c.StartMemory = scenarios.Bytes(need * uniform(r, 0.9, 1.15))
	}
	c.Curve = sim.Queue(uniform(r, 0.7, 1.5))
	if i == 0 && r.Float64() < 0.35 {
		curves := measuredCurves()
		c.Curve, s.replayed = curveThrough(curves[r.IntN(len(curves))].Points), true
	}
	if i == 0 && r.Float64() < 0.05 {
		c.Cliff, s.cliff = uniform(r, 5, 10), true
	}
	if i == 0 && r.Float64() < 0.1 {
		c.Warming, s.warms = uniform(r, 0.05, 0.4), true
	}
	if i == 0 && r.Float64() < 0.02 {
		s.leaks = true
		c.Leak = scenarios.Bytes(need * 0.3 / (100 * 600))
	}
	return c
}

// depthAt is limit over usage at which a curve stretches latency by factor.
func depthAt(curve sim.Curve, factor float64) float64 {
	low, high := 1.001, 50.0
	for range 60 {
		middle := math.Sqrt(low * high)
		if stretch, _ := curve(middle); stretch > factor {
			low = middle
		} else {
			high = middle
		}
	}
	return high
}

// goalOf has the budget and scenarios that "plimsoll init" writes, with wider bounds.
func goalOf(s specimen) trial.Goal {
	bound := time.Duration(s.bound * float64(time.Second))
	f := scenarios.File{
		Workload: scenarios.Workload{Replicas: 1},
		SLOs: []scenarios.SLO{{Metric: metric.ResponseTime, Quantile: 0.99, Strict: true, Time: bound, Text: "p99 < " + bound.String()},
			{Metric: metric.ErrorRatio, Strict: true, Value: 0.001, Text: "errors < 0.1%"}},
		Scenarios: []scenarios.Scenario{flat("probe", scenarios.Ramp, 20*time.Second), flat("confirm", scenarios.Soak, 2*time.Minute)},
		Tuning: scenarios.Tuning{Start: scenarios.Ample, CPU: true, Memory: true, QoS: scenarios.Burstable, MaxTrials: 24,
			MaxTime: 30 * time.Minute, Headroom: scenarios.Headroom{CPU: 0.2, Memory: 0.2}, Probe: "probe", Confirm: "confirm"},
	}
	for _, c := range s.service.Containers {
		f.Workload.Containers = append(f.Workload.Containers, scenarios.Container{Name: c.Name, Tune: true,
			Bounds: scenarios.Bounds{CPUMin: 5, CPUMax: 16000, MemoryMin: 4 * scenarios.MiB, MemoryMax: 32 * scenarios.GiB}})
	}
	return trial.NewGoal(f)
}

func flat(name string, kind scenarios.ScenarioKind, length time.Duration) scenarios.Scenario {
	return scenarios.Scenario{Name: name, Kind: kind, Warmup: 2 * time.Second,
		Stages: []scenarios.Stage{{From: 100, To: 100, For: length}}}
}

func uniform(r *rand.Rand, low, high float64) float64 { return low + r.Float64()*(high-low) }

func logUniform(r *rand.Rand, low, high float64) float64 {
	return math.Exp(uniform(r, math.Log(low), math.Log(high)))
}

// pick draws an index with the given probabilities.
func pick(r *rand.Rand, shares ...float64) int {
	x := r.Float64()
	for i, s := range shares {
		if x < s {
			return i
		}
		x -= s
	}
	return len(shares) - 1
}

// trait is something that real services do and that a search does not expect.
type trait struct {
	name string
	give func(*specimen, *rand.Rand)
}

// traits of the hostile fleet, one for each service. Besides, something outside slows down one trial in ten.
func traits() []trait {
	first := func(s *specimen) *sim.Container { return &s.service.Containers[0] }
	return []trait{
		{"nothing else", func(*specimen, *rand.Rand) {}},
		{"heap that grows into what it gets", func(s *specimen, r *rand.Rand) {
			c := first(s)
			c.HeapShare, c.HeapMost, c.StarvedMemory, c.Cache = uniform(r, 0.85, 0.92), 8, uniform(r, 0, 0.1), 0
		}},
		{"page cache of 8 times the need", func(s *specimen, _ *rand.Rand) {
			c := first(s)
			c.HeapShare, c.Cache = 0, 8*(c.Anon+c.File)
		}},
		{"start that needs 60 s of the steady CPU", func(s *specimen, _ *rand.Rand) {
			s.service.StartTimeout = time.Minute
			first(s).StartCPU = 60 * first(s).Usage / 1000
		}},
		{"bursts of 4 times the mean", func(s *specimen, _ *rand.Rand) {
			first(s).Curve = curveThrough([]curvePoint{{Depth: 1.05, Stretch: 60, Throttled: 0.95}, {Depth: 2, Stretch: 20, Throttled: 0.4},
				{Depth: 3, Stretch: 4, Throttled: 0.15}, {Depth: 4, Stretch: 1.05, Throttled: 0.02}, {Depth: 5, Stretch: 1}})
		}},
		{"memory that doubles over 20 minutes", func(s *specimen, _ *rand.Rand) {
			c := first(s)
			c.HeapShare, c.LeakMost = 0, c.Anon
			c.Leak = c.Anon / (100 * 20 * 60)
		}},
		{"a task that only soaks see", func(s *specimen, r *rand.Rand) { first(s).Later = uniform(r, 0.2, 2) }},
		{"need that drifts by 20% between hours", func(s *specimen, _ *rand.Rand) { s.service.Drift = 0.2 }},
		{"slow dependency", func(s *specimen, _ *rand.Rand) {
			s.service.Disturbed = 0.25
			s.bound *= 1.5
		}},
		{"SLO of 1.5 times the idle latency", func(s *specimen, _ *rand.Rand) { s.bound *= 1.5 / s.factor }},
	}
}

func newHostile(r *rand.Rand, noise float64) specimen {
	s := newSpecimen(r, noise)
	s.service.Disturbed = 0.1
	all := traits()
	t := all[r.IntN(len(all))]
	t.give(&s, r)
	s.trait, s.goal = t.name, goalOf(s)
	return s
}
