package capacity_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/capacity"
	"github.com/plimsoll/plimsoll/internal/workload/sim"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// capacityFile is a simulated service with 500m that needs cpu for a hit.
func capacityFile(cpu time.Duration, noise float64, seed uint64) scenarios.File {
	f := scenarios.File{
		Workload: scenarios.Workload{Kind: scenarios.Simulated, Name: "web", Replicas: 1,
			Containers: []scenarios.Container{{Name: "app", Resources: scenarios.Resources{CPULimit: 500, MemoryLimit: scenarios.GiB}}},
			Simulated: &scenarios.SimulatedService{CPUPerHit: cpu, BaseService: 4 * time.Millisecond, StartupCPU: 300 * time.Millisecond,
				MemoryBase: 60 * scenarios.MiB, Noise: noise, Seed: seed}},
		Traffic: scenarios.Traffic{Timeout: 2 * time.Second},
		SLOs: []scenarios.SLO{{Metric: metric.ResponseTime, Quantile: 0.99, Strict: true, Time: 100 * time.Millisecond, Text: "p99 < 100ms"},
			{Metric: metric.ErrorRatio, Strict: true, Value: 0.001, Text: "errors < 0.1%"}},
	}
	return f
}

func capacityOf(t *testing.T, f scenarios.File, start, most float64) (capacity.Capacity, []trial.Trial) {
	t.Helper()
	var first int
	f.Scenarios, first = capacity.Rates(start, most, f, capacity.RateTime)
	runner := sim.New(f)
	test := capacity.Search{Goal: trial.NewGoal(f), Start: first, Boosts: true}
	trials, err := test.Run(t.Context(), runner, runner.Elapsed, func(trial.Trial) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	return test.Conclude(trials, nil), trials
}

// sweep is the highest rate that passes three times of three, up from a rate that is too low, in steps of 2%.
func sweep(t *testing.T, f scenarios.File) float64 {
	t.Helper()
	most := 0.0
	for rate := 5.0; rate < 20000; rate *= 1.03 {
		f.Scenarios = []scenarios.Scenario{{Name: "rate", Kind: scenarios.Soak, Warmup: 5 * time.Second, Stages: []scenarios.Stage{{From: rate, To: rate, For: 125 * time.Second}}}}
		runner, goal := sim.New(f), trial.NewGoal(f)
		for n := range 3 {
			step := trial.Step{Settings: goal.Before, Scenario: "rate"}
			tr, err := trial.RunTrial(t.Context(), goal, step, n+1, runner, runner.Elapsed)
			if err != nil {
				t.Fatal(err)
			}
			if tr.Verdict.Judgement == trial.Fail {
				return most
			}
		}
		most = rate
	}
	return most
}

func TestCapacityOfSimulatedServices(t *testing.T) {
	for _, cpu := range []time.Duration{200 * time.Microsecond, time.Millisecond, 3 * time.Millisecond, 20 * time.Millisecond} {
		for _, noise := range []float64{0, 0.05, 0.1} {
			t.Run(fmt.Sprintf("%v a request, noise %v", cpu, noise), func(t *testing.T) {
				f := capacityFile(cpu, noise, 7)
				c, trials := capacityOf(t, f, 50, 5000)
				if c.Hits == nil || !c.Held || c.Judgement != trial.Pass {
					for _, tr := range trials {
						t.Log(tr.Step.Scenario, tr.Verdict.Judgement, tr.Verdict.Why)
					}
					t.Fatalf("%v: %s", c, c.Why)
				}
				want := sweep(t, f)
				t.Logf("%v, by a sweep %.0f; %d trials", c, want, len(trials))
				if *c.Hits > 1.1*want || *c.Hits < 0.8*want {
					t.Errorf("capacity %.0f, by a sweep %.0f", *c.Hits, want)
				}
				if c.GaveWay != capacity.CPUGaveWay || len(trials) > 16 {
					t.Errorf("%s gave way (%s) after %d trials", c.GaveWay, c.Why, len(trials))
				}
			})
		}
	}
}

// scripted answers each trial by its rate and by how often that was tried.
type scripted func(rate float64, step trial.Step, times int) trial.Verdict

func run(t *testing.T, start, most float64, script scripted) (capacity.Capacity, []trial.Trial) {
	t.Helper()
	f := capacityFile(time.Millisecond, 0, 1)
	var first int
	f.Scenarios, first = capacity.Rates(start, most, f, capacity.RateTime)
	test := capacity.Search{Goal: trial.NewGoal(f), Start: first, Boosts: true}
	tried := map[string]int{}
	var trials []trial.Trial
	for range 40 {
		step, more := test.Next(trials)
		if !more {
			return test.Conclude(trials, nil), trials
		}
		tried[step.Scenario]++
		tr := trial.Trial{Number: len(trials) + 1, Step: step, Verdict: script(test.Scenario(step.Scenario).PeakRate(), step, tried[step.Scenario])}
		switch tr.Verdict.Mode {
		case "generator":
			tr.Observation.Invalid = []trial.Doubt{{Kind: trial.GeneratorBound}}
		case "busy":
			tr.Observation.Invalid, tr.Observation.BusyWith = []trial.Doubt{{Kind: trial.GeneratorBound}}, "cc1 used a core"
		case "cold":
			tr.Observation.Fresh, tr.Observation.Load = true, &trial.Load{Throughput: 20}
		}
		trials = append(trials, tr)
	}
	t.Fatal("no end after 40 trials")
	return capacity.Capacity{}, nil
}

func upTo(most float64) scripted {
	return func(rate float64, _ trial.Step, _ int) trial.Verdict {
		if rate <= most {
			return trial.Verdict{Judgement: trial.Pass}
		}
		return trial.Verdict{Judgement: trial.Fail, Why: "too slow", Culprit: &trial.Limit{Container: "app", Resource: trial.CPU}}
	}
}

func TestCapacitySearch(t *testing.T) {
	near := func(got *float64, want float64) bool { return got != nil && *got <= want*1.001 && *got > want/1.17 }
	t.Run("finds it from below and from above", func(t *testing.T) {
		for _, start := range []float64{3, 50, 340, 5000} {
			if c, trials := run(t, start, 100000, upTo(340)); !near(c.Hits, 340) || !c.Held || len(trials) > 30 {
				t.Errorf("from %v: %v after %d trials", start, c, len(trials))
			}
		}
	})
	t.Run("one failure is chance", func(t *testing.T) {
		c, _ := run(t, 50, 5000, func(rate float64, step trial.Step, times int) trial.Verdict {
			if times == 1 && step.Purpose == trial.Rate && rate < 120 && rate > 80 {
				return trial.Verdict{Judgement: trial.Fail}
			}
			return upTo(340)(rate, step, times)
		})
		if !near(c.Hits, 340) {
			t.Errorf("%v", c)
		}
	})
	t.Run("a runtime that compiles while it runs", func(t *testing.T) {
		c, _ := run(t, 50, 5000, func(rate float64, step trial.Step, times int) trial.Verdict {
			if step.Fresh && rate > 60 {
				return trial.Verdict{Judgement: trial.Fail, Mode: "cold"}
			}
			return upTo(340)(rate, step, times)
		})
		if !near(c.Hits, 340) || !c.Held || c.Cold == nil || *c.Cold != 20 || c.FailedIn == 0 {
			t.Errorf("%v", c)
		}
	})
	t.Run("replicas that are new each time, and cold", func(t *testing.T) {
		c, trials := run(t, 50, 5000, func(rate float64, step trial.Step, times int) trial.Verdict {
			if step.Purpose == trial.Hold && rate > 200 {
				return trial.Verdict{Judgement: trial.Fail, Mode: "cold"}
			}
			return upTo(340)(rate, step, times)
		})
		if c.Hits == nil || !c.Held || *c.Hits > 200 || *c.Hits < 150 || len(trials) > 20 || c.Cold != nil { // no warm one kept up with a higher rate
			t.Errorf("%v after %d trials", c, len(trials))
		}
	})
	t.Run("replicas that hang after too high a rate", func(t *testing.T) {
		for _, start := range []float64{50, 700} {
			hang := false
			c, _ := run(t, start, 5000, func(rate float64, step trial.Step, times int) trial.Verdict {
				hang = rate > 340 || hang && !step.Fresh
				if hang {
					rate = 5000
				}
				return upTo(340)(rate, step, times)
			})
			if !near(c.Hits, 340) || !c.Held {
				t.Errorf("from %v: %v", start, c)
			}
		}
	})
	t.Run("a rate that does not hold is not the capacity", func(t *testing.T) {
		c, _ := run(t, 50, 5000, func(rate float64, step trial.Step, times int) trial.Verdict {
			if step.Purpose == trial.Hold {
				return upTo(300)(rate, step, times)
			}
			return upTo(340)(rate, step, times)
		})
		if !near(c.Hits, 300) || !c.Held {
			t.Errorf("%v, held %v", c, c.Held)
		}
	})
	t.Run("new replicas take much less than warm ones", func(t *testing.T) {
		c, trials := run(t, 50, 5000, func(rate float64, step trial.Step, times int) trial.Verdict {
			if step.Purpose == trial.Hold {
				return upTo(900)(rate, step, times)
			}
			return upTo(2200)(rate, step, times)
		})
		if c.Hits == nil || *c.Hits > 900 || *c.Hits < 600 || !c.Held {
			t.Errorf("%v, held %v after %d trials", c, c.Held, len(trials))
		}
	})
	t.Run("up to the highest rate allowed", func(t *testing.T) {
		c, _ := run(t, 50, 1000, upTo(1e9))
		if !near(c.Hits, 1000) || c.Breaks != nil || !strings.Contains(c.String(), "at least") {
			t.Errorf("%v", c)
		}
	})
	t.Run("no rate passes", func(t *testing.T) {
		if c, _ := run(t, 50, 1000, upTo(0)); c.Judgement != trial.Fail || c.Hits != nil {
			t.Errorf("%+v", c)
		}
	})
	t.Run("the generator gives way", func(t *testing.T) {
		c, _ := run(t, 50, 100000, func(rate float64, _ trial.Step, _ int) trial.Verdict {
			if rate > 800 {
				return trial.Verdict{Judgement: trial.Inconclusive, Mode: "generator"}
			}
			return trial.Verdict{Judgement: trial.Pass}
		})
		if !near(c.Hits, 800) || c.GaveWay != capacity.GeneratorGaveWay || c.Breaks != nil {
			t.Errorf("%+v", c)
		}
	})
	t.Run("a busy machine is waited for, and named if it stays busy", func(t *testing.T) {
		for _, spoilt := range []int{trial.BusyRepeats, 100} {
			c, _ := run(t, 50, 5000, func(rate float64, step trial.Step, times int) trial.Verdict {
				if rate > 150 && times <= spoilt && (spoilt == 100 || rate < 210) {
					return trial.Verdict{Judgement: trial.Inconclusive, Mode: "busy"}
				}
				return upTo(340)(rate, step, times)
			})
			if stays := spoilt == 100; near(c.Hits, 340) == stays || strings.Contains(c.Why, "cc1") != stays {
				t.Errorf("%d trials spoilt: %v; %s", spoilt, c, c.Why)
			}
		}
	})
	t.Run("no trial can be judged", func(t *testing.T) {
		c, trials := run(t, 50, 1000, func(float64, trial.Step, int) trial.Verdict {
			return trial.Verdict{Judgement: trial.Inconclusive, Why: "metrics are missing"}
		})
		if c.Judgement != trial.Inconclusive || len(trials) != 3 || c.Why != "metrics are missing" {
			t.Errorf("%+v after %d trials", c, len(trials))
		}
	})
}

func TestCapacityStops(t *testing.T) {
	f := capacityFile(time.Millisecond, 0, 1)
	var first int
	f.Scenarios, first = capacity.Rates(50, 5000, f, capacity.RateTime)
	runner := sim.New(f)
	test := capacity.Search{Goal: trial.NewGoal(f), Start: first, Boosts: true}
	ctx, stop := context.WithCancelCause(t.Context())
	trials, err := test.Run(ctx, runner, runner.Elapsed, func(tr trial.Trial) error {
		if tr.Number == 2 {
			stop(errors.New("enough"))
		}
		return nil
	})
	if c := test.Conclude(trials, err); err == nil || len(trials) != 2 || c.Judgement != trial.Inconclusive || c.Hits == nil {
		t.Errorf("%+v after %d trials: %v", c, len(trials), err)
	}
}

// p99 needs 500 hits, and a rate gets two minutes for them: 4.25/s.
func TestRatesCanBeJudged(t *testing.T) {
	file := capacityFile(time.Millisecond, 0, 1)
	all, first := capacity.Rates(2, 100, file, capacity.RateTime)
	if least := all[0].PeakRate(); math.Abs(least-4.25) > 0.01 || first != 0 {
		t.Errorf("from %v/s on, first %d", least, first)
	}
	file.Scenarios = []scenarios.Scenario{{Warmup: 25 * time.Second}, {Warmup: 5 * time.Second}}
	if all, _ := capacity.Rates(2, 3, file, capacity.RateTime); all[len(all)-1].PeakRate() > 3.01 || all[0].Warmup != 25*time.Second {
		t.Errorf("up to %v/s, though 3/s are allowed; warm-up %v", all[len(all)-1].PeakRate(), all[0].Warmup)
	}
}

// No limit explains the failure; the container may use two cores.
func TestWhatGaveWayBesidesLimits(t *testing.T) {
	f := capacityFile(time.Millisecond, 0, 1)
	f.Scenarios, _ = capacity.Rates(50, 50, f, capacity.RateTime)
	for _, test := range []struct {
		cores float64
		peers []trial.Peer
		want  capacity.GaveWay
	}{
		{cores: 1, want: capacity.ThreadGaveWay},
		{cores: 0.4, want: capacity.ElseGaveWay},
		{cores: 0.4, peers: []trial.Peer{}, want: capacity.LockGaveWay},
		{cores: 0.4, peers: []trial.Peer{{Address: "db:5432", Connections: 10, Waiting: 10}}, want: capacity.DependencyGaveWay},
	} {
		failed := trial.Trial{Step: trial.Step{Scenario: f.Scenarios[0].Name}, Verdict: trial.Verdict{Judgement: trial.Fail, Mode: trial.Saturation, Why: "p99 2 s of 100 ms"},
			Observation: trial.Observation{Containers: []trial.ContainerUse{{Container: "app", CPU: &test.cores, CPULimit: 2000}}, Peers: test.peers}}
		c := capacity.Search{Goal: trial.NewGoal(f)}.Conclude([]trial.Trial{failed, failed}, nil)
		if c.GaveWay != test.want {
			t.Errorf("%+v: %s gave way: %s", test, c.GaveWay, c.Why)
		}
	}
}

func TestPodsForPeak(t *testing.T) {
	c := capacity.Capacity{Hits: new(340.0)}
	c.ForPeak(2000, 3)
	if p := *c.Peak; p.Pods != 6 || p.OneLess != 7 || p.ZoneLess != 9 {
		t.Errorf("%+v", p)
	}
}

func TestNoCapacityBesideMemoryThatIsAboutToFill(t *testing.T) {
	f := capacityFile(2*time.Millisecond, 0, 1)
	f.Workload.Simulated.MemoryLeakPerHit = 4 * scenarios.KiB // 1Gi in some 20 minutes
	found, trials := capacityOf(t, f, 100, 1000)
	if found.Judgement != trial.Inconclusive || found.Held || !strings.Contains(found.Why, "would reach a limit of 1024Mi") {
		t.Errorf("%s: %s", found.Judgement, found.Why)
	}
	if hold := trials[found.Trial-1].Observation.Window; hold != 5*time.Minute {
		t.Errorf("the hold lasted %v", hold)
	}
}
