package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/workload/sim"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// application is services in a tree of calls. A request takes the sum of their times, so they share one SLO.
type application struct {
	specimen
	// alone are the services, each with an SLO that is as many times its own response time.
	alone []specimen
	// callers has for each service the one that calls it.
	callers []int
}

// newApplication draws services of one container that don't leak. With warm they have CPU limits above their requests, as most real ones do.
func newApplication(r *rand.Rand, services int, warm bool) application {
	a, factor := application{specimen: specimen{seed: r.Uint64()}}, uniform(r, 2, 8)
	for len(a.alone) < services {
		s := newSpecimen(r, levels[1])
		s.service.Containers = s.service.Containers[:1]
		s.service.Timeout, s.bound = time.Minute, factor*s.service.Containers[0].Base.Seconds()
		if s.goal = goalOf(s); !s.leaks && s.works() {
			a.callers, a.alone, a.bound = append(a.callers, r.IntN(max(len(a.alone), 1))), append(a.alone, s), a.bound+s.bound
		}
	}
	whole := trial.Application{Share: 1}
	a.service = a.alone[0].service
	a.service.Containers = nil
	for i := range a.alone {
		s := &a.alone[i]
		c := s.service.Containers[0]
		if s.goal.Tuning.MaxTime = 90 * time.Minute; warm {
			s.goal.Tuning.QoS, s.goal.Tuning.CPURequest = scenarios.Keep, scenarios.WarmUsage
			s.goal.Before[0].CPURequest, s.goal.Before[0].CPULimit = 100, 16000
		}
		w := trial.Workload{Name: fmt.Sprint("s", i), Goal: s.goal}
		w.Goal.SLOs, c.Name = goalOf(a.specimen).SLOs, w.Qualified(c.Name)
		whole.Workloads, a.service.Containers = append(whole.Workloads, w), append(a.service.Containers, c)
	}
	a.goal = whole.Goal()
	return a
}

// hiding is a simulator in which a service that fails under load hides the failures of others, as in a real application: those behind it get
// no load, and half of the other kills come too late for a trial that is lost.
type hiding struct {
	*sim.Runner
	application
	random *rand.Rand
}

func (h hiding) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := h.Runner.RunTrial(ctx, step)
	if err != nil || o.NeverReady {
		return o, err
	}
	down, killed := make([]bool, len(h.callers)), false
	for i := range o.Containers {
		c := &o.Containers[i]
		if starved := i > 0 && down[h.callers[i]]; starved || *c.OOMKills > 0 && killed && h.random.IntN(2) == 0 {
			o.Kills = slices.DeleteFunc(o.Kills, func(k trial.Kill) bool { return k.Container == c.Container })
			*c = trial.ContainerUse{Container: c.Container, CPULimit: c.CPULimit, MemoryLimit: c.MemoryLimit, CPU: new(0.001), OOMKills: new(int64),
				WorkingSet: new(*c.WorkingSet / 2), Periods: c.Periods, ThrottledPeriods: new(int64)}
			for _, second := range o.Seconds {
				second.Containers[i].Throttled = new(0.0)
			}
			down[i] = starved
			continue
		}
		down[i], killed = *c.OOMKills > 0 || *c.CPU > 0.99*c.CPULimit.Cores(), killed || *c.OOMKills > 0
	}
	return o, nil
}

// together is how the search of an application ended.
type together struct {
	ending
	// slowest is the most trials of a service alone. ratios has each value over that of its service alone.
	slowest int
	ratios  []float64
}

func (a application) search() (together, error) {
	runner := hiding{sim.NewRunner(a.service, a.goal.Scenarios, a.seed), a, rand.New(rand.NewPCG(a.seed, 1))}
	runner.Goal = a.goal
	trials, step, err := tuner.Search(context.Background(), a.goal, nil, runner, runner.Elapsed, func(trial.Trial) error { return nil })
	if err != nil {
		return together{}, err
	}
	result := step.Result
	t := together{ending: ending{outcome: string(result.Outcome), why: result.Why, trials: len(trials), history: trials, result: result}}
	if result.Verified {
		t.joint = a.passRatio(result.Settings, runner.random)
	}
	for i := range a.alone {
		alone, err := search(&a.alone[i])
		if err != nil {
			return t, err
		}
		if t.slowest = max(t.slowest, alone.trials); result.Verified && alone.result.Verified {
			is, was := result.Settings[i], alone.result.Settings[0]
			t.ratios = append(t.ratios, float64(is.CPURequest)/float64(was.CPURequest), float64(is.MemoryLimit)/float64(was.MemoryLimit))
		}
	}
	return t, nil
}

// measureApplications prints a row for each size and kind. With show it prints the trials of that application too.
func measureApplications(w io.Writer, count int, seed uint64, show int) error {
	fmt.Fprintf(w, "seed %d, %d applications a row\nCPU limit services confirmed   hold trials slowest alone within 25%%\n", seed, count)
	for _, limit := range []string{"kept", "searched"} {
		for _, services := range []int{10, 50} {
			all, errs := make([]together, count), make([]error, count)
			parallel(count, func(i int) {
				if all[i], errs[i] = newApplication(rand.New(rand.NewPCG(seed, uint64(i))), services, limit == "kept").search(); i != show {
					all[i].history = nil
				}
			})
			if err := errors.Join(errs...); err != nil {
				return err
			}
			var confirmed, hold, trials, slowest, near, values float64
			for i, t := range all {
				for _, each := range t.history {
					fmt.Fprintf(w, "%d %s %s %s\n", each.Number, each.Step.Purpose, partsText(each), each.Verdict.Why)
				}
				if hold, trials, slowest = hold+t.joint, trials+float64(t.trials), slowest+float64(t.slowest); t.result.Verified {
					confirmed++
				}
				if t.joint < 0.9 && show >= 0 {
					fmt.Fprintf(w, "  application %d holds in %.0f%% after %d trials: %s\n", i, 100*t.joint, t.trials, t.why)
				}
				for _, ratio := range t.ratios {
					if values++; math.Abs(ratio-1) <= 0.25 {
						near++
					}
				}
			}
			n := float64(count)
			fmt.Fprintf(w, "%-9s %8d %8.1f%% %5.1f%% %6.1f %13.1f %9.1f%%\n", limit, services, 100*confirmed/n, 100*hold/confirmed, trials/n, slowest/n, 100*near/values)
		}
	}
	return nil
}

// partsText has a letter for each service: passed, failed or inconclusive; ? if it learnt nothing; a dot, or F, if it only served.
func partsText(t trial.Trial) (text string) {
	for i, v := range t.Verdict.Parts {
		switch beside := t.Step.Parts[i].Beside; {
		case v == nil && beside:
			text += "."
		case v == nil:
			text += "?"
		case beside:
			text += "F"
		default:
			text += string(v.Judgement[:1])
		}
	}
	return text
}
