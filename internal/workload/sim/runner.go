package sim

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Runner runs the trials of one service in virtual time, in one goroutine.
type Runner struct {
	// Goal is what a step that goes on until the service has settled is judged by.
	Goal      trial.Goal
	service   Service
	scenarios []scenarios.Scenario
	random    *rand.Rand
	elapsed   time.Duration
	leaked    []float64 // bytes per container since the replicas started
	answered  []float64 // the hits that a replica had answered after each second of its load
	levels    []float64 // the noise of each container's memory, which stays while the replicas do
	running   trial.Settings
}

var _ trial.Runner = (*Runner)(nil)

func NewRunner(s Service, all []scenarios.Scenario, seed uint64) *Runner {
	return &Runner{service: s, scenarios: all, random: rand.New(rand.NewPCG(seed, 0x9e3779b97f4a7c15)), leaked: make([]float64, len(s.Containers))}
}

// Elapsed is virtual time.
func (r *Runner) Elapsed() time.Duration { return r.elapsed }

// RunTrial fails only if the scenario does not exist.
func (r *Runner) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	scenario, found := lists.Find(r.scenarios, func(s scenarios.Scenario) bool { return s.Name == step.Scenario })
	if !found {
		return trial.Observation{}, fmt.Errorf("simulate: no scenario named %q", step.Scenario)
	}
	draws := r.service.draw(r.random)
	fresh := step.Fresh || !slices.Equal(r.running, step.Settings)
	if step.Replicas > 0 && step.Replicas != r.service.Replicas {
		r.service.Replicas, fresh = step.Replicas, true
	}
	if fresh || r.levels == nil {
		clear(r.leaked)
		r.answered = []float64{0}
		r.levels = draws.memory
	}
	draws.memory = r.levels
	draws.long = step.Load(scenario).Duration() >= time.Minute
	draws.warm, draws.disturbed = !fresh, r.service.Disturbed > 0 && r.random.Float64() < r.service.Disturbed
	r.running, draws.fullHeaps = step.Settings, step.FullHeaps
	t := trialRun{service: &r.service, goal: r.Goal, random: r.random, step: step, scenario: step.Load(scenario), draws: draws, fresh: fresh, leaked: r.leaked, start: r.elapsed}
	t.answered = r.answered
	o := t.run()
	r.answered = t.answered
	if r.service.Isolated {
		o.Isolated = new(true)
	}
	r.elapsed += t.took
	if ctx.Err() != nil {
		o.Invalid = append(o.Invalid, trial.Doubt{Kind: trial.StoppedByUser, Text: trial.Interruption(ctx)})
	}
	return o, nil
}

// New makes a Runner for a scenario file with a simulated workload. The first container does the work; the others use a hundredth
// of it.
func New(f scenarios.File) *Runner {
	m := f.Workload.Simulated
	rate := max(1, f.PeakRate()) / float64(max(1, f.Workload.Replicas))
	s := Service{Replicas: max(1, f.Workload.Replicas), Rate: rate, Timeout: cmp.Or(f.Traffic.Timeout, 10*time.Second), LatencyNoise: m.Noise,
		MemoryNoise: m.Noise, UsageNoise: m.Noise / 10, StartTimeout: f.Workload.Startup}
	for i, c := range f.Workload.Containers {
		share := 1.0
		if i > 0 {
			share = 0.01
		}
		s.Containers = append(s.Containers, fromFile(c.Name, m, rate, share))
	}
	r := NewRunner(s, f.Scenarios, m.Seed)
	r.Goal = trial.NewGoal(f)
	return r
}

// fromFile takes the hits in flight from Little's law: rate × time of a hit.
func fromFile(name string, m *scenarios.SimulatedService, rate, share float64) Container {
	hit := m.BaseService.Seconds() + m.CPUPerHit.Seconds()
	inFlight := rate * hit
	return Container{
		PerRequest: scenarios.Bytes(share * float64(m.MemoryPerHit)),

		Name:     name,
		Usage:    rate * m.CPUPerHit.Seconds() * 1000 * share,
		Base:     time.Duration(share * float64(m.BaseService+2*m.CPUPerHit)),
		Curve:    Queue(1),
		StartCPU: m.StartupCPU.Seconds() * share,
		Anon:     scenarios.Bytes(share * (float64(m.MemoryBase) + inFlight*float64(m.MemoryPerHit) + float64(m.MemoryCache))),
		Leak:     scenarios.Bytes(share * float64(m.MemoryLeakPerHit)),
	}
}
