package reports

import (
	"context"
	"math"
	"math/rand/v2"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
	"github.com/plimsoll/plimsoll/tuner"
)

// This file makes runs that look like real ones: the program itself searches the limits of an imagined service. So every
// verdict, reason and warning in a report is one that users can see. "make golden" follows a change of the search.

// harbour is the service: at 200 hits per second it needs this much in each of two replicas, and holds fullMemory if it may. It
// is a trial.Runner in virtual time.
type harbour struct {
	cpu    float64 // millicores
	memory scenarios.Bytes
	// slow is how many times longer than usual a hit takes, disturbed the number of the trial whose generator fell behind.
	slow      float64
	disturbed int
	trials    int
	elapsed   time.Duration
}

const fullMemory = 110 * scenarios.MiB

func newHarbour() *harbour {
	return &harbour{cpu: 250, memory: 82 * scenarios.MiB, slow: 1, disturbed: 4}
}

var (
	began    = time.Date(2026, 3, 14, 9, 26, 53, 0, time.UTC)
	proxy    = resources(100, 32)
	machine  = trial.Machine{OS: "linux", Arch: "amd64", Kernel: "6.12.0", CPU: "Example CPU @ 3.00GHz", Cores: 4, Memory: 8 * scenarios.GiB, Cgroup: 2}
	oomLines = []string{"cache: 41 MiB in 8192 entries", "GET /search?q=masts 200 12ms", "GET /search?q=hulls 200 14ms"}
)

// resources is a guaranteed container: CPU in millicores, memory in MiB.
func resources(cpu, mib int64) scenarios.Resources {
	c, m := scenarios.MilliCPU(cpu), scenarios.Bytes(mib)*scenarios.MiB
	return scenarios.Resources{CPURequest: c, CPULimit: c, MemoryRequest: m, MemoryLimit: m}
}

// fixtureFile is the scenario file of the runs here.
func fixtureFile() scenarios.File {
	ramp := scenarios.Scenario{Name: "ramp", Kind: scenarios.Ramp, Warmup: 5 * time.Second}
	for _, r := range []float64{50, 100, 150, 200} {
		ramp.Stages = append(ramp.Stages, scenarios.Stage{From: r, To: r, For: 10 * time.Second})
	}
	ramp.Stages[3].For = 30 * time.Second
	soak := scenarios.Scenario{Name: "soak", Kind: scenarios.Soak, Warmup: 10 * time.Second, Stages: []scenarios.Stage{{From: 200, To: 200, For: 90 * time.Second}}}
	return scenarios.File{
		Version: 1,
		Workload: scenarios.Workload{Kind: scenarios.Local, Name: "harbour", Replicas: 2, Containers: []scenarios.Container{
			{Name: "app", Command: []string{"harbour"}, Runtime: map[string]string{"GOMAXPROCS": "4", "GOMEMLIMIT": "450MiB"}, Resources: resources(1000, 512), Tune: true,
				Bounds: scenarios.Bounds{CPUMin: 50, CPUMax: 2000, MemoryMin: 16 * scenarios.MiB, MemoryMax: scenarios.GiB}},
			{Name: "proxy", Resources: proxy},
		}},
		Traffic:   scenarios.Traffic{Protocol: scenarios.HTTP1, Timeout: 2 * time.Second, Hits: []scenarios.Hit{{Name: "search", Weight: 1, Method: "GET", Path: "/search"}}},
		Scenarios: []scenarios.Scenario{ramp, soak},
		SLOs: []scenarios.SLO{
			{Metric: metric.ResponseTime, Quantile: 0.99, Strict: true, Time: 200 * time.Millisecond, Text: "p99 < 200ms"},
			{Metric: metric.ErrorRatio, Strict: true, Value: 0.001, Text: "errors < 0.1%"},
		},
		Tuning: scenarios.Tuning{Start: scenarios.Ample, CPU: true, Memory: true, QoS: scenarios.Burstable, MaxTrials: 24, MaxTime: 20 * time.Minute,
			Headroom: scenarios.Headroom{CPU: 0.2, Memory: 0.2}, Probe: "ramp", Confirm: "soak", Prices: scenarios.DefaultPrices()},
	}
}

// fixtureRun is a search that ends well: ample limits, CPU and memory bisected, a trial in doubt, an OOM kill, a soak.
func fixtureRun() Run { return searched(fixtureFile(), newHarbour()) }

// searched is the search of a file's limits for a service.
func searched(f scenarios.File, h *harbour) Run {
	r := Run{Version: "v0.1.0", RunID: "7f3a9c", Started: began, Machine: machine, File: f, Goal: trial.NewGoal(f)}
	trials, last, err := tuner.Search(context.Background(), r.Goal, nil, h, h.clock, func(trial.Trial) error { return nil })
	if err != nil {
		panic(err)
	}
	app := r.File.Workload.Containers[0]
	limits, _ := last.Result.Settings.Of(app.Name)
	last.Result.Advice = runtimes.Advise(limits, app.Runtime, app.Command)
	r.Trials, r.Result = trials, &last
	return r
}

func (h *harbour) clock() time.Duration { return h.elapsed }

// RunTrial plays one trial, up to a second after a kill.
func (h *harbour) RunTrial(_ context.Context, step trial.Step) (trial.Observation, error) {
	h.trials++
	shape := trial.NewGoal(fixtureFile()).Scenario(step.Scenario)
	o := trial.Observation{Start: began.Add(h.elapsed), Warmup: shape.Warmup, Planned: shape.Duration(), Window: shape.Duration() - shape.Warmup,
		Complete: true, Fresh: true, Startup: new(1300 * time.Millisecond)}
	app := step.Settings[0]
	if app.MemoryLimit < h.memory/2 {
		h.elapsed += 4 * time.Second
		return killedAtStart(o, app), nil
	}
	m := model{rand.New(rand.NewPCG(uint64(h.trials), 7)), h, float64(app.CPULimit) / h.cpu, app.MemoryLimit}
	for at := time.Second; at <= o.Warmup+o.Window; at += time.Second {
		killed := app.MemoryLimit < h.memory && at == shape.Duration()*6/10
		if killed {
			o.Kills = []trial.Kill{{Kind: trial.OOMKill, Container: "app", Replica: 1, At: at, ExitCode: new(137), Output: oomLines}}
			o.Window, o.Complete = at+time.Second-o.Warmup, false
		}
		o.Seconds = append(o.Seconds, m.second(shape, at, len(o.Kills) > 0))
	}
	m.fold(&o, step.Settings)
	if !o.Complete {
		o.Stopped, _ = trial.Lost(trial.NewGoal(fixtureFile()), step, o)
	}
	if h.trials == h.disturbed {
		o.Invalid = []trial.Doubt{{Kind: trial.GeneratorBound, Text: "the generator was throttled by its own CPU quota in 41 of 350 periods"}}
	}
	h.elapsed += o.Warmup + o.Window + 3*time.Second
	return o, nil
}

func killedAtStart(o trial.Observation, app trial.ContainerSettings) trial.Observation {
	o.Window, o.Warmup, o.Complete, o.NeverReady, o.Startup = 0, 0, false, true, nil
	for replica := range 2 {
		o.Kills = append(o.Kills, trial.Kill{Kind: trial.OOMAtStart, Container: "app", Replica: replica, At: -800 * time.Millisecond,
			ExitCode: new(137), Output: []string{"loading index …", "index: 31 MiB"}})
		o.Containers = append(o.Containers, trial.ContainerUse{Container: "app", Replica: replica, CPULimit: app.CPULimit, MemoryLimit: app.MemoryLimit,
			MemoryPeak: &app.MemoryLimit, OOMKills: new(int64(1)), Restarts: 1})
	}
	return o
}

// model is the service in one trial: room is its CPU limit over its need.
type model struct {
	random  *rand.Rand
	service *harbour
	room    float64
	limit   scenarios.Bytes
}

// noisy is x with a few percent of noise.
func (m model) noisy(x float64) float64 { return x * (1 + 0.04*m.random.NormFloat64()) }

// second is one row: work queues up if the load is over what the CPU limit allows.
func (m model) second(shape scenarios.Scenario, at time.Duration, killed bool) trial.Second {
	offered := rateAt(shape, at)
	load := offered / 200 / m.room // CPU needed over CPU limit
	s := trial.Second{At: at, Warmup: at <= shape.Warmup, Offered: offered, Achieved: offered, InFlight: int64(m.noisy(6 + 40*max(0, load-1)))}
	s.Throughput = math.Round(min(offered, offered/max(load, 1)))
	p50 := m.service.slow * m.noisy(9/(1-min(load, 0.95)*0.8)+500*max(0, load-1))
	if killed {
		s.Failed, s.Throughput, p50 = int64(offered/2), offered/2, p50*3
	}
	s.P50, s.P99 = new(millis(p50)), new(millis(m.noisy(p50*3.4)))
	grown := 1 - math.Exp(-at.Seconds()/12)
	for replica := range 2 {
		memory := scenarios.Bytes(34+float64(fullMemory/scenarios.MiB-36)*grown+0.4*m.random.NormFloat64()) * scenarios.MiB
		app := trial.ContainerSecond{CPU: new(m.noisy(min(load, 1) * m.room * m.service.cpu / 1000)), Throttled: new(throttled(load)),
			Memory: new(min(memory, m.limit*9/10)), OOMKills: new(int64(0))}
		if killed && replica == 1 {
			app.OOMKills, app.Restarts, app.Memory = new(int64(1)), 1, new(20*scenarios.MiB)
		}
		side := trial.ContainerSecond{CPU: new(m.noisy(offered / 10000)), Throttled: new(0.0), Memory: new(18 * scenarios.MiB), OOMKills: new(int64(0))}
		s.Containers = append(s.Containers, app, side)
	}
	if at == 4*time.Second {
		s.Containers = nil // a sample that was missed: a gap, not zeros
	}
	return s
}

func throttled(load float64) float64 { return min(0.98, max(0, (load-0.9)*6)) }

func millis(x float64) time.Duration {
	return time.Duration(x * float64(time.Millisecond)).Round(10 * time.Microsecond)
}

func rateAt(shape scenarios.Scenario, at time.Duration) float64 {
	for _, s := range shape.Stages {
		if at <= s.For {
			return s.From
		}
		at -= s.For
	}
	return 0
}

// fold sums up the seconds into the load and the use of an observation.
func (m model) fold(o *trial.Observation, settings trial.Settings) {
	load := &trial.Load{Outcomes: map[string]int64{}, MaxInFlight: 48}
	worst, n := time.Duration(0), 0.0
	for _, s := range o.Seconds {
		if s.Warmup {
			continue
		}
		n++
		load.Offered, load.Throughput = load.Offered+s.Offered, load.Throughput+s.Throughput
		load.Outcomes["ok"] += int64(s.Offered) - s.Failed
		load.Outcomes["refused"] += s.Failed
		worst = max(worst, *s.P99)
	}
	load.Hits = load.Outcomes["ok"] + load.Outcomes["refused"]
	load.Offered, load.Throughput = load.Offered/n, load.Throughput/n
	load.Achieved = load.Offered
	load.Response = quantiles(worst, 1)
	load.Service, load.Lag = quantiles(worst, 0.9), quantiles(2*time.Millisecond, 0.1)
	for _, r := range []float64{50, 100, 150, 200} {
		need := r / 200 / m.room
		load.Stages = append(load.Stages, trial.StageLoad{Offered: r, Throughput: min(r, r/max(need, 1)),
			Response: quantiles(millis(31/(1-min(need, 0.95)*0.8)+1700*max(0, need-1)), m.service.slow)})
	}
	load.Kinds = []trial.KindLoad{{Name: "home", Hits: load.Hits, OK: load.Outcomes["ok"], Statuses: map[int]int64{200: load.Outcomes["ok"]}}}
	if failed := load.Outcomes["refused"]; failed > 0 {
		load.Kinds[0].Statuses[503], load.Kinds[0].Unexpected = failed, "503 no backend"
	}
	load.Replicas = []int64{load.Outcomes["ok"] * 51 / 100, load.Outcomes["ok"] * 49 / 100}
	o.Load = load
	for replica := range 2 {
		for i, c := range settings {
			o.Containers = append(o.Containers, m.use(o, c, replica, 2*replica+i))
		}
	}
}

// use is the container at index of every second.
func (m model) use(o *trial.Observation, c trial.ContainerSettings, replica, index int) trial.ContainerUse {
	u := trial.ContainerUse{Container: c.Container, Replica: replica, CPULimit: c.CPULimit, MemoryLimit: c.MemoryLimit,
		StartupCPU: new(0.21), OOMKills: new(int64(0)), Refaults: new(int64(12)), LimitHits: new(int64(0))}
	sum, top, n, stopped, peak := 0.0, 0.0, 0.0, 0.0, scenarios.Bytes(0)
	for _, s := range o.Seconds {
		if s.Containers == nil || s.Warmup {
			continue
		}
		use := s.Containers[index]
		n, sum, top, stopped = n+1, sum+*use.CPU, max(top, *use.CPU), stopped+*use.Throttled
		peak = max(peak, *use.Memory)
		u.OOMKills, u.Restarts = use.OOMKills, use.Restarts
	}
	u.CPU, u.CPUP95, u.CPUMax = new(sum/n), new(0.97*top), new(top)
	u.Periods, u.ThrottledPeriods = new(int64(n*10)), new(int64(stopped*10))
	u.ThrottledTime = new(time.Duration(stopped * 4e7))
	u.WorkingSet, u.MemoryPeak = &peak, new(peak+scenarios.MiB)
	u.AnonPeak, u.FilePeak = new(peak*8/10), new(peak*2/10)
	return u
}

// quantiles of a distribution whose p99 is given, scaled.
func quantiles(p99 time.Duration, scale float64) []trial.Quantile {
	var all []trial.Quantile
	for _, q := range []struct{ q, of float64 }{{0.5, 0.29}, {0.75, 0.4}, {0.9, 0.62}, {0.95, 0.77}, {0.99, 1}, {0.999, 1.6}, {1, 2.1}} {
		all = append(all, trial.Quantile{Q: q.q, Time: time.Duration(float64(p99) * q.of * scale).Round(10 * time.Microsecond)})
	}
	return all
}
