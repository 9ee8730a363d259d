package sim

import (
	"context"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
	"github.com/plimsoll/plimsoll/tuner"
)

// file is a scenario file of one simulated service that uses 240m and holds about 91Mi.
func file(noise float64, seed uint64) scenarios.File {
	return scenarios.File{
		Workload: scenarios.Workload{Kind: scenarios.Simulated, Name: "web", Replicas: 1,
			Containers: []scenarios.Container{{Name: "app", Tune: true, Bounds: scenarios.Bounds{CPUMin: 20, CPUMax: 4000,
				MemoryMin: 8 * scenarios.MiB, MemoryMax: 2 * scenarios.GiB}}},
			Simulated: &scenarios.SimulatedService{CPUPerHit: 1200 * time.Microsecond, BaseService: 8 * time.Millisecond, StartupCPU: 300 * time.Millisecond,
				MemoryBase: 60 * scenarios.MiB, MemoryPerHit: 256 * scenarios.KiB, MemoryCache: 30 * scenarios.MiB, Noise: noise, Seed: seed}},
		Traffic:   scenarios.Traffic{Timeout: 2 * time.Second},
		Scenarios: []scenarios.Scenario{steady("probe", 12*time.Second), steady("confirm", 60*time.Second)},
		SLOs: []scenarios.SLO{{Metric: metric.ResponseTime, Quantile: 0.99, Strict: true, Time: 50 * time.Millisecond, Text: "p99 < 50ms"},
			{Metric: metric.ErrorRatio, Strict: true, Value: 0.001, Text: "errors < 0.1%"}},
		Tuning: scenarios.Tuning{Start: scenarios.Ample, CPU: true, Memory: true, QoS: scenarios.Burstable, MaxTrials: 30,
			MaxTime: time.Hour, Headroom: scenarios.Headroom{CPU: 0.2, Memory: 0.2}, Probe: "probe", Confirm: "confirm"},
	}
}

func steady(name string, length time.Duration) scenarios.Scenario {
	return scenarios.Scenario{Name: name, Kind: scenarios.Soak, Warmup: 2 * time.Second,
		Stages: []scenarios.Stage{{From: 200, To: 200, For: length}}}
}

// searched runs a search to its end.
func searched(t testing.TB, goal trial.Goal, r *Runner) ([]trial.Trial, trial.Step) {
	t.Helper()
	trials, step, err := tuner.Search(context.Background(), goal, nil, r, r.Elapsed, func(trial.Trial) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	return trials, step
}

// Every search ends within its budget, moves at most one limit a step, stays in bounds, and can be replayed; so does one
// that begins at what an earlier one derived.
func TestRandomSearches(t *testing.T) {
	for seed := range uint64(150) {
		r := rand.New(rand.NewPCG(seed, 1))
		goal, service := randomSearch(r)
		result := checkSearch(t, seed, goal, NewRunner(service, goal.Scenarios, r.Uint64()))
		if result.Settings == nil {
			continue
		}
		goal.Earlier = result
		for i := range service.Containers { // it may have changed since
			service.Containers[i].Usage *= 0.8 + r.Float64()/2
		}
		checkSearch(t, seed, goal, NewRunner(service, goal.Scenarios, r.Uint64()))
	}
}

// systemdNode runs trials as a node with the systemd cgroup driver does: runc rounds each CPU quota up to the next 10m.
type systemdNode struct{ *Runner }

func (n systemdNode) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	step.Settings = slices.Clone(step.Settings)
	for i := range step.Settings {
		step.Settings[i].CPULimit = (step.Settings[i].CPULimit + 9) / 10 * 10
	}
	return n.Runner.RunTrial(ctx, step)
}

// In a cluster every trial runs with the limits that it names, and the result has values that people write, whatever the bounds,
// a LimitRange and an earlier result are.
func TestSearchesInAClusterKeepToSteps(t *testing.T) {
	inSteps := func(seed uint64, what string, settings trial.Settings) {
		for _, c := range settings {
			if c.CPULimit%10 != 0 || c.CPURequest%10 != 0 || c.MemoryLimit%scenarios.MiB != 0 || c.MemoryRequest%scenarios.MiB != 0 {
				t.Fatalf("seed %d: %s %+v", seed, what, c)
			}
		}
	}
	derived := 0
	for seed := range uint64(150) {
		r := rand.New(rand.NewPCG(seed, 3))
		goal, service := randomSearch(r)
		for i := range service.Containers {
			service.Containers[i].Usage /= 1 + 30*r.Float64() // a step matters most to small values
		}
		if seed%3 == 0 {
			_, before := searched(t, goal, NewRunner(service, goal.Scenarios, seed))
			goal.Earlier = before.Result
		}
		goal.Steps = trial.NewGoal(scenarios.File{Workload: scenarios.Workload{Kind: scenarios.Kubernetes}}).Steps
		goal, err := goal.Within(trial.Range{Resource: trial.CPU, Min: 1 + r.Int64N(40), Max: 3000 + r.Int64N(1000), MaxRatio: float64(r.IntN(2)) * 7},
			trial.Range{Resource: trial.Memory, Min: 10e6, Max: 2e9})
		if err != nil {
			t.Fatal(err)
		}
		node := systemdNode{NewRunner(service, goal.Scenarios, seed)}
		trials, step, err := tuner.Search(t.Context(), goal, nil, node, node.Elapsed, func(trial.Trial) error { return nil })
		if err != nil {
			t.Fatal(err)
		}
		for i := range trials {
			checkStep(t, seed, goal, trials, i)
			inSteps(seed, "tried", trials[i].Step.Settings)
		}
		inSteps(seed, "recommended", step.Result.Settings)
		if step.Result.Verified {
			derived++
		}
	}
	if derived < 50 {
		t.Errorf("only %d of 150 searches ended with confirmed values", derived)
	}
}

// Steps cost no more than a step: the need is the least multiple of 10m that passes, also just above the usage.
func TestSmallNeedsInACluster(t *testing.T) {
	for usage := 21.0; usage < 90; usage++ {
		f := file(0, 1)
		f.Workload.Kind = scenarios.Kubernetes
		node := systemdNode{New(f)}
		node.service.Containers[0].Usage = usage
		goal := trial.NewGoal(f)
		_, step, err := tuner.Search(t.Context(), goal, nil, node, node.Elapsed, func(trial.Trial) error { return nil })
		if err != nil || step.Result.Outcome != trial.Derived {
			t.Fatalf("usage %.0fm: %v, %+v", usage, err, step.Result)
		}
		least, need := slowSearch(&node.service, goal, goal.Limits[0]), float64(step.Result.Evidence[0].Need)
		if need < 0.99*least || need > max(1.1*least, least+10) {
			t.Errorf("usage %.0fm: a need of %.0fm, the slow search says %.0fm", usage, need, least)
		}
	}
}

// checkSearch runs one search, checks every step of it, and returns its result.
func checkSearch(t *testing.T, seed uint64, goal trial.Goal, runner *Runner) *trial.Result {
	t.Helper()
	trials, step := searched(t, goal, runner)
	if tuner.Counted(trials) > goal.Tuning.MaxTrials || runner.Elapsed() > goal.Tuning.MaxTime+time.Minute {
		t.Fatalf("seed %d: %d trials in %s exceed the budget", seed, len(trials), runner.Elapsed())
	}
	for i := range trials {
		checkStep(t, seed, goal, trials, i)
	}
	if again := tuner.Decide(goal, trials); !reflect.DeepEqual(again, step) {
		t.Fatalf("seed %d: the same trials give another result", seed)
	}
	last := trials[len(trials)-1]
	if step.Result.Verified && last.Step.Purpose == trial.Confirm && last.Verdict.Judgement == trial.Pass &&
		!step.Result.Settings.SameLimits(last.Step.Settings) {
		t.Fatalf("seed %d: printed %v, confirmed %v", seed, step.Result.Under(), last.Step.Settings)
	}
	for _, c := range step.Result.Settings {
		if step.Result.Verified && (c.CPURequest == 0 || c.MemoryRequest == 0) {
			t.Fatalf("seed %d: printed without a request: %v", seed, step.Result.Settings)
		}
	}
	return step.Result
}

// randomSearch draws a service of one or two containers and a goal: any start, policy and budget; one probe in four is a ramp.
func randomSearch(r *rand.Rand) (trial.Goal, Service) {
	f := file(0, 0)
	f.Tuning.MaxTrials = 2 + r.IntN(30)
	f.Tuning.MaxTime = time.Duration(1+r.IntN(20)) * time.Minute
	f.Tuning.Start = []scenarios.Start{scenarios.Ample, scenarios.Current, scenarios.Conservative}[r.IntN(3)]
	f.Tuning.QoS = []scenarios.QoS{scenarios.Guaranteed, scenarios.Burstable, scenarios.NoCPULimit}[r.IntN(3)]
	s := Service{Replicas: 1 + r.IntN(3), Rate: 100, Timeout: 2 * time.Second, LatencyNoise: r.Float64() * 0.4, MemoryNoise: r.Float64() * 0.1, UsageNoise: r.Float64() * 0.05}
	if r.IntN(8) == 0 {
		s.LockAt = 50
	}
	if r.IntN(4) == 0 {
		f.Scenarios[0].Kind = scenarios.Ramp
		f.Scenarios[0].Stages = []scenarios.Stage{{From: 20, To: 200, For: 20 * time.Second}, {From: 200, To: 200, For: 8 * time.Second}}
	}
	for i := range 1 + r.IntN(2) {
		if i == 1 {
			c := f.Workload.Containers[0]
			c.Name = "proxy"
			f.Workload.Containers = append(f.Workload.Containers, c)
		}
		s.Containers = append(s.Containers, Container{Name: f.Workload.Containers[i].Name, Usage: 5 + r.Float64()*3000, Base: time.Duration(1e6 + r.Float64()*20e6),
			Curve: Queue(0.7 + r.Float64()), StartCPU: r.Float64() * 3, Anon: scenarios.Bytes(1e6 + r.Float64()*2e9), File: scenarios.Bytes(r.Float64() * 1e7),
			Cache: scenarios.Bytes(r.Float64() * 1e9), HeapShare: float64(r.IntN(2)) * 0.9, Leak: scenarios.Bytes(r.IntN(5) / 4 * 20000)})
	}
	s.Rate = 200 / float64(s.Replicas)
	return trial.NewGoal(f), s
}

// checkStep checks trial i's step against the trials before it.
func checkStep(t *testing.T, seed uint64, goal trial.Goal, trials []trial.Trial, i int) {
	t.Helper()
	step := trials[i].Step
	if again := tuner.Decide(goal, trials[:i]); !reflect.DeepEqual(again, step) {
		t.Fatalf("seed %d: replayed, step %d is another", seed, i+1)
	}
	if step.Reason == "" {
		t.Fatalf("seed %d: step %d has no reason", seed, i+1)
	}
	for _, l := range goal.Limits {
		mayBeUnset := goal.Tuning.QoS == scenarios.NoCPULimit || l.Resource == trial.Memory && goal.Tuning.MemoryLimit != ""
		if now := value(step.Settings, l.Limit); now < l.Min && (now > 0 || !mayBeUnset) || now > l.Max {
			t.Fatalf("seed %d: step %d: %v = %d is out of %d–%d", seed, i+1, l.Limit, now, l.Min, l.Max)
		}
	}
	if (step.Purpose == trial.Probe) && (step.Change == nil || step.Change.To != value(step.Settings, step.Change.Limit)) {
		t.Fatalf("seed %d: step %d tries no limit: %+v", seed, i+1, step)
	}
	for _, c := range step.Settings {
		if c.CPULimit > 0 && c.CPURequest > c.CPULimit || c.MemoryLimit > 0 && c.MemoryRequest > c.MemoryLimit {
			t.Fatalf("seed %d: step %d: a request exceeds its limit: %v", seed, i+1, c)
		}
	}
}

func value(s trial.Settings, l trial.Limit) int64 {
	c, _ := s.Of(l.Container)
	if l.Resource == trial.CPU {
		return int64(c.CPULimit)
	}
	return int64(c.MemoryLimit)
}

// Without noise the search agrees with a slow, obvious one: every value in steps of 1%, from below, until one passes. Half of
// each service's peak memory and more is page cache that could be given back, so that no figure shows the need and only
// trials bring the limit down to it.
func TestAgreesWithSlowSearch(t *testing.T) {
	for seed := range uint64(20) {
		r := rand.New(rand.NewPCG(seed, 2))
		f := file(0, seed)
		m := f.Workload.Simulated
		m.CPUPerHit = time.Duration(300e3 + r.Float64()*5e6)
		m.MemoryBase = scenarios.Bytes(20e6 + r.Float64()*1e9)
		runner := New(f)
		app := &runner.service.Containers[0]
		app.Cache = scenarios.Bytes(float64(app.Anon) * (1 + r.Float64()))
		app.File = scenarios.Bytes(float64(app.Anon) * 0.3 * r.Float64())
		goal := trial.NewGoal(f)
		_, step := searched(t, goal, runner)
		if step.Result.Outcome != trial.Derived {
			t.Fatalf("seed %d: %s: %s", seed, step.Result.Outcome, step.Result.Why)
		}
		for i, l := range goal.Limits {
			least := slowSearch(&runner.service, goal, l)
			e := step.Result.Evidence[i]
			if need := float64(e.Need); need < 0.99*least || need > 1.12*least || float64(e.Recommended) < 1.2*need || float64(e.Recommended) > 1.25*need {
				t.Errorf("seed %d: need %d of %v and %d recommended, the slow search says %.0f", seed, e.Need, l.Limit, e.Recommended, least)
			}
		}
	}
}

// slowSearch tries every value in steps of 1% from the lower bound up, the other limit at its upper bound.
func slowSearch(s *Service, goal trial.Goal, l trial.Searched) float64 {
	settings := trial.Settings{{Container: "app", Resources: scenarios.Resources{CPULimit: 4000, MemoryLimit: 2 * scenarios.GiB}}}
	for x := float64(l.Min); ; x *= 1.01 {
		if l.Resource == trial.CPU {
			settings[0].CPULimit = scenarios.MilliCPU(x)
		} else {
			settings[0].MemoryLimit = scenarios.Bytes(x)
		}
		if x >= float64(l.Max) || s.Passes(settings, s.Quiet(), 0.05) && !s.UsesUpCPULimit(settings, s.Quiet()) {
			return x
		}
	}
}

// A runtime that compiles its code while it serves needs more CPU right after a start: what is recommended holds a start.
func TestSearchOfAServiceThatWarmsUp(t *testing.T) {
	for seed := range uint64(20) {
		f := file(0.02, seed)
		r := New(f)
		r.service.Containers[0].Warming = 0.3
		_, step := searched(t, trial.NewGoal(f), r)
		if step.Result.Outcome != trial.Derived || !r.service.Passes(step.Result.Settings, r.service.Quiet(), 0.05) {
			t.Errorf("seed %d: %s, and fresh replicas fail at %+v", seed, step.Result.Outcome, step.Result.Settings)
		}
	}
}
