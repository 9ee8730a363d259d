package tuner_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/workload/sim"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// shop is a simulated application. alter may change what a trial shows.
type shop struct {
	goal    trial.Goal
	service sim.Service
	runner  *sim.Runner
	alter   func(trial.Step, *trial.Observation)
}

func newShop(t *testing.T, seed uint64, workloads int) *shop {
	t.Helper()
	slo, err := scenarios.ParseSLO("p99 < 400ms")
	if err != nil {
		t.Fatal(err)
	}
	flat := func(length time.Duration) []scenarios.Stage {
		return []scenarios.Stage{{From: 100, To: 100, For: length}}
	}
	file := scenarios.File{SLOs: []scenarios.SLO{slo},
		Workload: scenarios.Workload{Replicas: 1, Containers: []scenarios.Container{{Name: "app", Tune: true,
			Resources: scenarios.Resources{CPURequest: 100, CPULimit: 2000, MemoryLimit: scenarios.GiB},
			Bounds:    scenarios.Bounds{CPUMin: 10, CPUMax: 4000, MemoryMin: 8 * scenarios.MiB, MemoryMax: 4 * scenarios.GiB}}}},
		Scenarios: []scenarios.Scenario{{Name: "short", Kind: scenarios.Ramp, Stages: flat(20 * time.Second)},
			{Name: "soak", Kind: scenarios.Soak, AutoLength: true, Stages: flat(2 * time.Minute)}},
		Tuning: scenarios.Tuning{Start: scenarios.Ample, CPU: true, Memory: true, QoS: scenarios.Keep, CPURequest: scenarios.WarmUsage, MaxTrials: 24,
			MaxTime: 90 * time.Minute, Headroom: scenarios.Headroom{CPU: 0.2, Memory: 0.2}, Probe: "short", Confirm: "soak"}}
	s := &shop{service: sim.Service{Replicas: 1, Rate: 100, Timeout: 5 * time.Second, LatencyNoise: 0.1, MemoryNoise: 0.03},
		alter: func(trial.Step, *trial.Observation) {}}
	a, r := trial.Application{Share: 1}, rand.New(rand.NewPCG(seed, 0))
	for i := range workloads {
		w := trial.Workload{Name: fmt.Sprint("s", i), Goal: trial.NewGoal(file)}
		w.Today = w.Goal.Before
		a.Workloads, s.service.Containers = append(a.Workloads, w), append(s.service.Containers, sim.Container{Name: w.Qualified("app"),
			Usage: float64(20 + r.IntN(500)), Base: 10 * time.Millisecond, Curve: sim.Queue(1), Anon: scenarios.Bytes(40+r.IntN(400)) * scenarios.MiB})
	}
	s.goal, s.runner = a.Goal(), sim.NewRunner(s.service, file.Scenarios, seed)
	s.runner.Goal = s.goal
	return s
}

func (s *shop) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := s.runner.RunTrial(ctx, step)
	s.alter(step, &o)
	return o, err
}

func (s *shop) search(t *testing.T) ([]trial.Trial, trial.Result) {
	t.Helper()
	trials, last, err := tuner.Search(t.Context(), s.goal, nil, s, s.runner.Elapsed, func(each trial.Trial) error {
		t.Log(each.Number, each.Step.Purpose, each.Verdict.Judgement, each.Verdict.Why)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return trials, *last.Result
}

func TestOneSoakConfirmsAllWorkloads(t *testing.T) {
	for seed := range uint64(12) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := newShop(t, seed, 5)
			for i := range seed % 3 { // caches that fill in 5 and 10 minutes
				c := &s.service.Containers[i]
				c.LeakMost, c.Leak = c.Anon, c.Anon/scenarios.Bytes(100*300*(i+1))
			}
			trials, result := s.search(t)
			for _, purpose := range []trial.Purpose{trial.Confirm, trial.Burst} {
				if !slices.ContainsFunc(result.At(trials), func(each trial.Trial) bool {
					return each.Step.Purpose == purpose && each.Verdict.Judgement == trial.Pass
				}) {
					t.Errorf("no trial to %s passed at all values: %s", purpose, result.Why)
				}
			}
			if !result.Verified || !s.service.Passes(result.Settings, s.service.Quiet(), 0.4) {
				t.Errorf("%v do not hold: %s", result.Settings, result.Why)
			}
			for i, c := range s.service.Containers {
				if limit, need := result.Settings[i].MemoryLimit, c.Anon+c.LeakMost; limit > need*7/4 {
					t.Errorf("%s needs %v, and gets %v", c.Name, need, limit)
				}
			}
		})
	}
}

func TestAnApplicationThatSharesNothingIsAged(t *testing.T) {
	for _, isolated := range []bool{true, false} {
		s := newShop(t, 1, 3)
		s.alter = func(_ trial.Step, o *trial.Observation) { o.Isolated = &isolated }
		_, result := s.search(t)
		for i, part := range result.Parts {
			if !part.Verified || (part.Aged != nil) != isolated {
				t.Errorf("isolated: %v; workload %d was aged by %+v: %s", isolated, i, part.Aged, part.Why)
			}
		}
	}
}

func TestFewerWorkloadsChangeAfterAFailureWithoutACause(t *testing.T) {
	s, silent := newShop(t, 1, 4), trial.Limit{Container: "s2/app", Resource: trial.Memory}
	need := int64(s.service.Containers[2].Anon)
	for i := range s.service.Containers { // they take what they get, and need little
		c := &s.service.Containers[i]
		c.Anon, c.HeapShare, c.HeapMost = c.Anon/3, 0.7, 3
	}
	s.alter = func(step trial.Step, o *trial.Observation) {
		for i := range o.Load.Response {
			if step.Settings.Limit(silent) < need {
				o.Load.Response[i].Time += time.Second
			}
		}
	}
	trials, result := s.search(t)
	var trying []int
	for _, each := range trials[1:3] {
		trying = append(trying, len(slices.DeleteFunc(slices.Clone(each.Step.Parts), func(p trial.Step) bool { return p.Beside })))
	}
	if !slices.Equal(trying, []int{4, 2}) || !result.Verified || result.Settings.Limit(silent) < need {
		t.Errorf("%v workloads changed, and it ends with %v: %s", trying, result.Settings, result.Why)
	}
}

func TestAnUnreachedWorkloadKeepsItsValues(t *testing.T) {
	s := newShop(t, 1, 3)
	s.alter = func(_ trial.Step, o *trial.Observation) { o.Unreached = []string{"s1"} }
	_, result := s.search(t)
	if !result.Verified || result.Parts[1].Outcome != trial.Kept || result.Settings[1] != s.goal.Before[1] || result.Settings[2] == s.goal.Before[2] {
		t.Errorf("%v: %s", result.Settings, result.Why)
	}
}

func TestAWorkloadWithoutValuesIsNamed(t *testing.T) {
	for name, spoil := range map[string]func(*sim.Container){
		"too large": func(c *sim.Container) { c.Anon = 8 * scenarios.GiB },
		"a leak":    func(c *sim.Container) { c.Leak = 2048 },
	} {
		s := newShop(t, 1, 3)
		spoil(&s.service.Containers[1])
		if _, result := s.search(t); result.Verified || !strings.HasPrefix(result.Why, "s1: ") {
			t.Errorf("%s: %s: %s", name, result.Outcome, result.Why)
		}
	}
}
