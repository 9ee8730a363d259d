package main

import (
	"context"
	"math"
	"math/rand/v2"

	"github.com/plimsoll/plimsoll/internal/workload/sim"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// ending is how the search of one specimen ended, and whether its values are right.
type ending struct {
	specimen *specimen
	outcome  string
	why      string
	trials   int
	kills    int // trials with an OOM kill
	minutes  float64
	cut      bool    // by the budget
	joint    float64 // ratio of runs at the recommended settings that pass
	truths   []truth // one per limit; nil without values
	history  []trial.Trial
	result   *trial.Result
}

// search tunes the specimen, and compares the values with its true needs.
func search(s *specimen) (ending, error) {
	e, err := tune(s)
	if err == nil && e.result.Settings != nil {
		e.judge(e.result.Settings)
	}
	return e, err
}

// tune runs the search and the leak test of the specimen.
func tune(s *specimen) (ending, error) {
	runner := sim.NewRunner(s.service, s.goal.Scenarios, s.seed)
	runner.Goal = s.goal
	var tested trial.Runner = runner
	if s.hasLivePod {
		tested = besideLivePod{runner, s.service.Containers[0]}
	}
	unsaved := func(trial.Trial) error { return nil }
	trials, step, err := tuner.Search(context.Background(), s.goal, nil, tested, runner.Elapsed, unsaved)
	if err != nil {
		return ending{}, err
	}
	*step.Result, err = tuner.FollowUp(context.Background(), s.goal, trials, *step.Result,
		func(next trial.Step) (trial.Trial, error) {
			return trial.RunTrial(context.Background(), s.goal, next, len(trials)+1, tested, runner.Elapsed)
		})
	if err != nil {
		return ending{}, err
	}
	e := ending{specimen: s, outcome: string(step.Result.Outcome), why: step.Result.Why, history: trials, result: step.Result, trials: len(trials),
		minutes: runner.Elapsed().Minutes(), cut: step.Result.Outcome == trial.BudgetSpent}
	for _, t := range trials {
		if t.Verdict.Mode == trial.OOM || t.Verdict.Mode == trial.OOMStart {
			e.kills++
		}
	}
	return e, nil
}

func (e *ending) judge(settings trial.Settings) {
	r := rand.New(rand.NewPCG(e.specimen.seed, 99))
	e.truths = e.specimen.truths(settings, r)
	e.joint = e.specimen.passRatio(settings, r)
}

func with(s trial.Settings, l trial.Limit, value int64) trial.Settings {
	out := append(trial.Settings(nil), s...)
	for i := range out {
		if out[i].Container != l.Container {
			continue
		}
		if l.Resource == trial.CPU {
			out[i].CPULimit = scenarios.MilliCPU(value)
		} else {
			out[i].MemoryLimit = scenarios.Bytes(value)
		}
	}
	return out
}

// strategy recommends from usage that was read once, as tools do that test nothing.
type strategy struct {
	name        string
	cpu, memory float64 // factors on mean CPU usage and on peak memory
}

// strategies of well-known tools. One-second CPU rates hardly differ under steady load: p90 is the mean, p95 3% above it.
func strategies() []strategy {
	return []strategy{{"vpa p90 x1.15", 1.15, 1.15}, {"krr p95, max +15%", 1.03, 1.15}}
}

func try(st strategy, s *specimen) ending {
	settings := append(trial.Settings(nil), s.goal.Before...)
	for _, l := range s.goal.Limits {
		settings = with(settings, l.Limit, l.Max)
	}
	o, err := sim.NewRunner(s.service, s.goal.Scenarios, s.seed).RunTrial(context.Background(), trial.Step{Settings: settings, Scenario: "probe", Fresh: true})
	if err != nil {
		panic(err) // the scenario is ours
	}
	for _, c := range o.Containers {
		settings = with(settings, trial.Limit{Container: c.Container, Resource: trial.CPU}, int64(math.Ceil(*c.CPU*1000*st.cpu)))
		settings = with(settings, trial.Limit{Container: c.Container, Resource: trial.Memory}, int64(float64(*c.WorkingSet)*st.memory))
	}
	e := ending{specimen: s, outcome: st.name, trials: 1}
	e.judge(settings)
	return e
}
