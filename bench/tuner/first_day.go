package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/sim"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file measures whether the first values of a new service still fit after 45 minutes of its traffic.

const firstDay = 45 * time.Minute

// habits returns what real services do over time. The one container of a specimen has the habit.
func habits() []trait {
	app := func(s *specimen) *sim.Container { return &s.service.Containers[0] }
	perHit := func(s *specimen, bytes float64, within time.Duration) scenarios.Bytes {
		return max(scenarios.Bytes(bytes/within.Seconds()/s.service.Rate), 1)
	}
	compiles := func(s *specimen, r *rand.Rand) {
		app(s).Compiling, app(s).CompiledAfter = uniform(r, 1, 4), logUniform(r, 500, 5000)
	}
	return []trait{
		{"flat", func(*specimen, *rand.Rand) {}},
		{"a compiler warms up", compiles},
		{"a cache fills by requests, in 2 to 20 min", func(s *specimen, r *rand.Rand) {
			app(s).LeakMost = scenarios.Bytes(float64(app(s).Anon) * logUniform(r, 0.1, 1))
			app(s).Leak = perHit(s, float64(app(s).LeakMost), time.Duration(uniform(r, 2, 20)*float64(time.Minute)))
		}},
		{"entries expire after 1 to 30 min", func(s *specimen, r *rand.Rand) {
			app(s).EntryLife = time.Duration(logUniform(r, 1, 30) * float64(time.Minute))
			app(s).Leak = perHit(s, float64(app(s).Anon)*logUniform(r, 0.02, 0.3), app(s).EntryLife)
		}},
		{"a JVM that compiles", func(s *specimen, r *rand.Rand) {
			compiles(s, r)
			app(s).HeapShare, app(s).SmallHeapShare = []float64{0.25, 0.75}[r.IntN(2)], 0.5
			app(s).Anon, app(s).BesideHeap = app(s).Anon/4, scenarios.Bytes(uniform(r, 80, 250))*scenarios.MiB
		}},
	}
}

// newService draws a service without requests and limits, which is tuned with the defaults for a cluster.
func newService(r *rand.Rand, habit trait, isolated bool) (*specimen, error) {
	rate := float64(int(logUniform(r, 5, 100)))
	file, err := scenarios.Read("new.yaml", fmt.Appendf(nil, `
workload: {kind: kubernetes, object: deployment/app, port: 80, containers: [{name: app}]}
traffic: {hits: [{name: main}]}
scenarios:
  - {name: short, kind: ramp, from: %[1]v/s, warmup: auto, stages: [{to: %[1]v/s, for: auto}]}
  - {name: soak, kind: soak, rate: %[1]v/s, warmup: auto, for: auto}
slos: auto`, rate), scenarios.Environment{})
	s := &specimen{goal: trial.NewGoal(file), seed: r.Uint64(), trait: habit.name}
	s.goal.FillsHeaps, s.goal.MakesStalls = true, true
	s.service = sim.Service{
		Replicas: 1, Rate: rate, Timeout: 10 * time.Second, Isolated: isolated,
		LatencyNoise: 0.05, MemoryNoise: 0.02, UsageNoise: 0.02, Jitter: 0.002,
		Containers: []sim.Container{{
			Name: "app", Usage: logUniform(r, 20, 200), Base: 20 * time.Millisecond, Curve: sim.Queue(1), StartCPU: 2,
			Anon: scenarios.Bytes(logUniform(r, 40, 400)) * scenarios.MiB, PerRequest: 20 * scenarios.KiB,
		}},
	}
	habit.give(s, r)
	return s, err
}

// fitted is how the values of a new service compare with its usage after firstDay.
type fitted struct {
	ending
	killed bool
	// cpu and memory are the requests over the usage. cpuFits also allows a difference of 15m.
	cpu, memory float64
	cpuFits     bool
}

func (f fitted) memoryFits() bool { return f.memory >= 0.95 && f.memory <= 1.4 }

// afterFirstDay tunes the service, and runs it with the confirmed values.
func afterFirstDay(s *specimen) (fitted, error) {
	e, err := tune(s)
	f := fitted{ending: e}
	if err != nil || !e.result.Verified {
		return f, err
	}
	day := scenarios.Scenario{Name: "day", Kind: scenarios.Soak, Warmup: firstDay - time.Minute,
		Stages: []scenarios.Stage{{From: s.service.Rate, To: s.service.Rate, For: firstDay}}}
	step := trial.Step{Settings: e.result.Settings, Scenario: day.Name, Fresh: true}
	o, err := sim.NewRunner(s.service, []scenarios.Scenario{day}, s.seed+1).RunTrial(context.Background(), step)
	if err != nil {
		return f, err
	}
	set, used := e.result.Settings[0], o.Containers[0]
	f.killed = len(o.Kills) > 0
	f.cpu, f.memory = set.CPURequest.Cores() / *used.CPU, float64(set.MemoryRequest)/float64(*used.WorkingSet)
	difference := set.CPURequest.Cores() - *used.CPU
	f.cpuFits = (f.cpu >= 1 && f.cpu <= 1.3) || max(difference, -difference) <= 0.015
	return f, nil
}

// firstDays returns the endings of that many services with the habit.
func firstDays(habit trait, isolated bool, services int, seed uint64) ([]fitted, error) {
	all, errs := make([]fitted, services), make([]error, services)
	parallel(services, func(i int) {
		var s *specimen
		if s, errs[i] = newService(rand.New(rand.NewPCG(seed, uint64(i))), habit, isolated); errs[i] == nil {
			all[i], errs[i] = afterFirstDay(s)
		}
	})
	return all, errors.Join(errs...)
}

// measureFirstDay prints two rows for each habit: for services that share nothing, and for those that do.
func measureFirstDay(w io.Writer, services int, seed uint64) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintf(table, "seed %d, %d services each\tshares nothing\tconfirmed\tkilled\tCPU request fits\tmedian\t"+
		"memory request fits\tmedian\tminutes, median\tlongest\n", seed, services)
	for _, habit := range habits() {
		for _, isolated := range []bool{true, false} {
			all, err := firstDays(habit, isolated, services, seed)
			if err != nil {
				return err
			}
			fmt.Fprintf(table, "%s\t%v\t%s\n", habit.name, isolated, firstDayRow(all))
		}
	}
	return table.Flush()
}

func firstDayRow(all []fitted) string {
	var cpu, memory, minutes []float64
	count := func(is func(fitted) bool) int { return lists.Count(all, is) }
	for _, f := range all {
		if minutes = append(minutes, f.minutes); f.result.Verified {
			cpu, memory = append(cpu, f.cpu), append(memory, f.memory)
		}
	}
	return fmt.Sprintf("%d\t%d\t%d\t%s\t%d\t%s\t%s\t%.1f", len(cpu), count(func(f fitted) bool { return f.killed }),
		count(func(f fitted) bool { return f.cpuFits }), middle(cpu), count(fitted.memoryFits), middle(memory),
		middle(minutes), slices.Max(minutes))
}
