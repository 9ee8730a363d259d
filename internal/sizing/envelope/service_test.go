package envelope

import (
	"context"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// service is a queue with the ways in which real ones fail to scale. Its trials are judged by trial.Judge.
type service struct {
	// perCore is the hits per second of one core; idle are the cores that a Pod uses without any.
	perCore, idle float64
	// usable are the cores that a Pod can use, and yield what they give; nil: all, and in full.
	usable, yield func(cores float64) float64
	// lock is the rate of a section that one hit of all Pods is in at a time, database the most that it answers; 0: there is none.
	lock, database float64
	// machine is the cores of one that all Pods run on; 0: each has its own.
	machine float64
	// base is p99 without load.
	base time.Duration
	// memory of a Pod in Mi: always, for each core of its limit, and for each core that it uses.
	memory, memoryPerCore, memoryPerUse float64
	// random is nil for a service without noise.
	random *rand.Rand
	// before may change it before each trial.
	before  func(*service, trial.Step)
	elapsed time.Duration
}

func plain() *service {
	return &service{perCore: 400, idle: 0.01, base: 20 * time.Millisecond, memory: 80, memoryPerUse: 20}
}

func (s *service) noise(deviation float64) float64 {
	if s.random == nil {
		return 1
	}
	return math.Exp(deviation * s.random.NormFloat64())
}

func (s *service) RunTrial(_ context.Context, step trial.Step) (trial.Observation, error) {
	if s.before != nil {
		s.before(s, step)
	}
	set, n := step.Settings[0], float64(step.Replicas)
	cores, perCore := set.CPULimit.Cores(), s.perCore*s.noise(0.03)
	usable := cores
	if s.usable != nil {
		usable = min(cores, s.usable(cores))
	}
	if s.yield != nil {
		perCore *= s.yield(cores)
	}
	if s.machine > 0 {
		usable = min(usable, s.machine/n)
	}
	own := n * max(usable-s.idle, 0.001) * perCore
	most := own
	if s.lock > 0 {
		most = 1 / (1/own + 1/s.lock)
	}
	if s.database > 0 {
		most = min(most, s.database*s.noise(0.03))
	}
	answered := min(step.Rate, most)
	p99 := time.Duration(float64(s.base) * s.noise(0.1) / max(1-step.Rate/most, 0.004))
	if s.random != nil && s.random.Float64() < 0.02 { // a neighbour disturbs it
		p99 *= 5
	}
	load := step.Load(scenarios.Scenario{Warmup: 5 * time.Second})
	s.elapsed += load.Duration() + 2*time.Second
	hits := int64(step.Rate * step.For.Seconds())
	o := trial.Observation{Window: step.For, Warmup: load.Warmup, Planned: load.Duration(), Complete: true, Fresh: step.Fresh, Startup: new(time.Second),
		Peers: []trial.Peer{}, Load: &trial.Load{Offered: step.Rate, Achieved: step.Rate, Throughput: answered, Hits: hits,
			Outcomes: map[string]int64{"ok": hits}, Response: []trial.Quantile{{Q: 0.5, Time: p99 / 3}, {Q: 0.99, Time: p99}}}}
	if most < own {
		o.Peers = []trial.Peer{{Address: "db:5432", Connections: 10, Waiting: 10 * answered / most}}
	}
	use := s.idle + answered/n/perCore
	if s.machine > 0 {
		o.Busy = new(use * n / s.machine)
	}
	held := scenarios.Bytes((s.memory + s.memoryPerCore*cores + s.memoryPerUse*use) * s.noise(0.03) * float64(scenarios.MiB))
	periods := int64(10 * step.For.Seconds())
	for replica := range step.Replicas {
		o.Containers = append(o.Containers, trial.ContainerUse{Container: set.Container, Replica: replica, CPULimit: set.CPULimit,
			MemoryLimit: set.MemoryLimit, CPU: &use, Periods: &periods, ThrottledPeriods: new(int64(float64(periods) * math.Pow(use/cores, 8))),
			WorkingSet: new(min(held, set.MemoryLimit)), AnonPeak: new(min(held, set.MemoryLimit)), OOMKills: new(int64(0))})
	}
	if held > set.MemoryLimit {
		o.Containers[0].OOMKills, o.Containers[0].Restarts = new(int64(1)), 1
		o.Kills = []trial.Kill{{Kind: trial.OOMKill, Container: set.Container, At: time.Second}}
	}
	return o, nil
}

// searchFor has the defaults of the command, for a workload of 2 × 500m with 512Mi.
func searchFor(t testing.TB, peak float64) Search {
	t.Helper()
	plan := Plan{Peak: peak, MaxRate: DefaultReach * peak, Headroom: DefaultHeadroom, MaxReplicas: DefaultReplicas, Zones: DefaultZones, Today: 2,
		Window: 10 * time.Second, Soak: time.Minute, Budget: 20 * time.Minute}
	plan.Reserve = plan.SoakTime(false)
	file := scenarios.File{Scenarios: []scenarios.Scenario{plan.Scenario(5*time.Second, plan.MaxRate)},
		Tuning: scenarios.Tuning{CPU: true, Memory: true, Headroom: scenarios.Headroom{CPU: 0.2, Memory: 0.2}, Prices: scenarios.DefaultPrices()},
		Workload: scenarios.Workload{Replicas: 2, Containers: []scenarios.Container{{Name: "app", Tune: true,
			Resources: scenarios.Resources{CPULimit: 500, MemoryLimit: 512 * scenarios.MiB},
			Bounds:    scenarios.Bounds{CPUMin: 50, CPUMax: 4000, MemoryMin: 16 * scenarios.MiB, MemoryMax: 4 * scenarios.GiB}}}}}
	for _, text := range []string{"p99 < 200ms", "oom_kills <= 0"} {
		slo, err := scenarios.ParseSLO(text)
		if err != nil {
			t.Fatal(err)
		}
		file.SLOs = append(file.SLOs, slo)
	}
	goal := trial.NewGoal(file)
	plan, err := plan.Fitted(goal)
	if err != nil {
		t.Fatal(err)
	}
	return Search{Goal: goal, Plan: plan}
}

func (s *service) run(t testing.TB, search Search, earlier ...trial.Trial) (Envelope, []trial.Trial) {
	t.Helper()
	trials, err := search.Run(t.Context(), earlier, s, func() time.Duration { return s.elapsed }, func(trial.Trial) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	found, _ := search.Conclude(trials, nil)
	return found, trials
}

// holds is the truth: a soak without noise.
func (s service) holds(search Search, shape Shape, memory scenarios.Bytes, rate float64) bool {
	s.random = nil
	step := trial.Step{Scenario: ScenarioName, Settings: search.settings(shape.CPU, memory), Replicas: shape.Replicas, Rate: rate, For: time.Minute}
	o, _ := s.RunTrial(context.Background(), step)
	return trial.Judge(search.Goal, step, o).Judgement == trial.Pass
}
