package sim

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// byDefault is openSoak with the defaults of a generated file. The CPU limit is above its request too.
func byDefault(change func(*Container)) *Runner {
	r := openSoak(change)
	r.Goal.Before[0].CPULimit = 2000
	t := &r.Goal.Tuning
	t.QoS, t.CPURequest = scenarios.Keep, scenarios.WarmUsage
	t.MemoryLimit, t.PileUp = scenarios.KeepLimit, scenarios.DefaultPileUp()
	r.Goal.MakesStalls = true
	return r
}

func purposes(trials []trial.Trial) (all []trial.Purpose) {
	for _, t := range trials {
		all = append(all, t.Step.Purpose)
	}
	return all
}

func TestANewServiceRequestsTheCPUThatItUses(t *testing.T) {
	newService := func(change func(*scenarios.Tuning)) ([]trial.Trial, trial.ContainerSettings) {
		r := byDefault(func(c *Container) { c.PerRequest = 0 })
		r.Goal.Before[0].Resources = scenarios.Resources{}
		change(&r.Goal.Tuning)
		trials, step := searched(t, r.Goal, r)
		if !step.Result.Verified {
			t.Fatal(step.Reason)
		}
		return trials, step.Result.Settings[0]
	}
	trials, c := newService(func(*scenarios.Tuning) {})
	soak := trials[len(trials)-1]
	if ratio := c.CPURequest.Cores() / *soak.Observation.Containers[0].CPU; ratio < 1 || ratio > 1.4 {
		t.Errorf("the request is %.2f times the usage", ratio)
	}
	if c.CPULimit <= c.CPURequest || c.CPULimit != soak.Step.Settings[0].CPULimit {
		t.Errorf("%+v after a soak at %+v", c, soak.Step.Settings[0])
	}
	wanted := []trial.Purpose{trial.Begin, trial.Stalled, trial.Shape, trial.Confirm}
	if got := purposes(trials); !slices.Equal(got, wanted) || !soak.Observation.Fresh {
		t.Errorf("trials: %v; the soak has had new replicas: %v", got, soak.Observation.Fresh)
	}
	for name, restore := range map[string]func(*scenarios.Tuning){
		"qos: burstable":          func(t *scenarios.Tuning) { t.QoS = scenarios.Burstable },
		"--cpu-request full-node": func(t *scenarios.Tuning) { t.CPURequest = scenarios.FullNode },
	} {
		if _, c := newService(restore); c.CPURequest != c.CPULimit {
			t.Errorf("%s: %+v", name, c)
		}
	}
}

func TestALimitThatStaysIsNotSearched(t *testing.T) {
	r := byDefault(func(*Container) {})
	trials, step := searched(t, r.Goal, r)
	c, safe := step.Result.Settings[0], step.Result.Evidence[1].Safe
	wanted := []trial.Purpose{trial.Begin, trial.Stalled, trial.Shape, trial.Confirm}
	if got := purposes(trials); !slices.Equal(got, wanted) {
		t.Errorf("trials: %v", got)
	}
	if c.MemoryLimit != present.MemoryLimit || c.MemoryRequest > 110*scenarios.MiB || safe.Stall.Trial != 2 {
		t.Errorf("%+v; %+v", c, safe.Stall)
	}
	lasts(t, r, step.Result)

	r = byDefault(func(*Container) {})
	r.Goal.Tuning.MemoryLimit = scenarios.LowestLimit
	trials, step = searched(t, r.Goal, r)
	if got := step.Result.Settings[0].MemoryLimit; got != safe.Least {
		t.Errorf("the lowest limit is %v, and the lowest safe one was %v; trials: %v", got, safe.Least, purposes(trials))
	}
}

func TestAnEarlierResultDoesNotLowerALimitThatStays(t *testing.T) {
	r := byDefault(func(*Container) {})
	r.Goal.Tuning.MemoryLimit = scenarios.LowestLimit
	_, earlier := searched(t, r.Goal, r)

	r = byDefault(func(*Container) {})
	r.Goal.Earlier = earlier.Result
	trials, step := searched(t, r.Goal, r)
	got := step.Result.Settings[0].MemoryLimit
	if !step.Result.Verified || got != present.MemoryLimit || len(trials) > 3 {
		t.Errorf("%v after %v: %s", got, purposes(trials), step.Result.Why)
	}
}

func TestALimitFallsOnlyForAHeapThatFillsIt(t *testing.T) {
	for name, c := range map[string]struct {
		garbage scenarios.Bytes
		falls   bool
	}{"G1": {20 * scenarios.MiB, true}, "the serial collector": {0, false}} {
		r := byDefault(func(app *Container) { jvm(app, 0.5); app.Garbage, app.PerRequest = c.garbage, 0 })
		_, step := searched(t, r.Goal, r)
		if limit := step.Result.Settings[0].MemoryLimit; (limit < present.MemoryLimit) != c.falls {
			t.Errorf("%s: a limit of %v: %s", name, limit, step.Result.Evidence[1].LimitReason)
		}
		lasts(t, r, step.Result)
	}
}

// besideLivePod adds a live Pod that uses 100Mi, as the tested one does at first.
type besideLivePod struct{ *Runner }

func (r besideLivePod) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := r.Runner.RunTrial(ctx, step)
	memory := trial.Limit{Container: "app", Resource: trial.Memory}
	o.Live = []trial.LiveUse{{Limit: memory, Kind: trial.LiveUsage, Amount: int64(100 * scenarios.MiB)}}
	return o, err
}

// tuned returns the trials of a search, and its result after the leak test.
func tuned(t *testing.T, r *Runner, runner trial.Runner) ([]trial.Trial, trial.Result) {
	t.Helper()
	trials, step, err := tuner.Search(t.Context(), r.Goal, nil, runner, r.Elapsed, unsaved)
	if err != nil {
		t.Fatal(err)
	}
	result, err := tuner.FollowUp(t.Context(), r.Goal, trials, *step.Result, func(s trial.Step) (trial.Trial, error) {
		return trial.RunTrial(t.Context(), r.Goal, s, len(trials)+1, runner, r.Elapsed)
	})
	if err != nil {
		t.Fatal(err)
	}
	return trials, result
}

// said returns the reason and the warnings of a result.
func said(r trial.Result) string { return r.Why + "\n" + strings.Join(r.Warnings, "\n") }

func TestASoakWaitsOnlyForWhatCanChangeAValue(t *testing.T) {
	cache := func(c *Container) { fills(c, 50*scenarios.MiB, 10) }
	leaks := func(perHour scenarios.Bytes) func(*Container) {
		return func(c *Container) { c.Leak = perHour / (3600 * 200) }
	}
	for name, c := range map[string]struct {
		change           func(*Container)
		live             bool
		waits, confirmed bool
		named            string
	}{
		"noise":                       {change: func(*Container) {}, confirmed: true},
		"a cache without a live Pod":  {change: cache, waits: true, confirmed: true},
		"a slow leak":                 {change: leaks(150 * scenarios.MiB), live: true, named: "leaks"},
		"a leak that fills the limit": {change: leaks(600 * scenarios.MiB), live: true, waits: true, named: "app leaks"},
	} {
		r := byDefault(c.change)
		if name == "noise" {
			r.service.Jitter = 0.03
		}
		var runner trial.Runner = r
		if c.live {
			runner = besideLivePod{r}
		}
		trials, result := tuned(t, r, runner)
		waited := slices.ContainsFunc(trials, func(t trial.Trial) bool { return t.Observation.Window > 6*time.Minute })
		if waited != c.waits || result.Verified != c.confirmed || !strings.Contains(said(result), c.named) {
			t.Errorf("%s: waited: %v, after %v: %s", name, waited, purposes(trials), said(result))
		}
	}
}

// Noise that wanders can make two minutes look flatter than they are, so a few of these leaks are ruled out wrongly.
func TestALeakUnderNoiseIsSeldomRuledOut(t *testing.T) {
	ruledOut := 0
	for seed := range uint64(20) {
		first := byDefault(func(c *Container) { c.Leak = 90 * scenarios.MiB / (3600 * 200) })
		first.service.Jitter = 0.01
		r := NewRunner(first.service, first.Goal.Scenarios, seed)
		r.Goal = first.Goal
		r.Goal.MakesStalls = false // the seeds are those of a search without one
		_, result := tuned(t, r, besideLivePod{r})
		isNamed := strings.Contains(said(result), "an hour")
		if !isNamed && result.LeakTest.Growth[0].Smallest < 90*float64(scenarios.MiB) {
			ruledOut++
		}
	}
	if ruledOut > 3 {
		t.Errorf("%d of 20 leaks were ruled out", ruledOut)
	}
}

func unsaved(trial.Trial) error { return nil }

func TestAQuotaThatLeavesTheCopyLessLowersNoLimit(t *testing.T) {
	r, room := byDefault(func(*Container) {}), present.MemoryLimit/2
	var err error
	if r.Goal, err = r.Goal.Within(trial.Range{Resource: trial.Memory, Max: int64(room), Spare: true}); err != nil {
		t.Fatal(err)
	}
	trials, step := searched(t, r.Goal, r)
	for _, tried := range trials {
		if limit := tried.Step.Settings[0].MemoryLimit; limit > room {
			t.Errorf("trial %d has a limit of %v", tried.Number, limit)
		}
	}
	result := step.Result
	warned := strings.Contains(strings.Join(result.Warnings, "\n"), "was tested at 512Mi")
	if !result.Verified || result.Settings[0].MemoryLimit != present.MemoryLimit || !warned {
		t.Errorf("%+v: %s; %q", result.Settings, result.Why, result.Warnings)
	}
}

// besideGrowingPod has a live Pod that holds a fifth more once a soak has run.
type besideGrowingPod struct{ besideLivePod }

func (r besideGrowingPod) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := r.besideLivePod.RunTrial(ctx, step)
	if step.Soak() || step.Purpose == trial.Burst {
		o.Live[0].Amount += o.Live[0].Amount / 5
	}
	return o, err
}

func TestALittleMoreForAStallNeedsNoSecondSoak(t *testing.T) {
	r := byDefault(func(c *Container) { c.PerRequest = 300 * scenarios.KiB })
	r.Goal.Tuning.MemoryLimit = scenarios.LowestLimit
	trials, step, err := tuner.Search(t.Context(), r.Goal, nil, besideGrowingPod{besideLivePod{r}}, r.Elapsed, unsaved)
	if err != nil {
		t.Fatal(err)
	}
	soaks := slices.DeleteFunc(purposes(trials), func(p trial.Purpose) bool { return p != trial.Confirm })
	if e := step.Result.Evidence[1]; len(soaks) != 1 || e.Recommended != int64(e.Safe.Least) {
		t.Errorf("%v gave %d, and %v is safe", purposes(trials), e.Recommended, e.Safe.Least)
	}
}

// Whatever today's values and the budget are, a search ends, and takes no risk that saves nothing.
func TestRandomSearchesTakeNoNeedlessRisk(t *testing.T) {
	kept := 0
	for seed := range uint64(260) {
		r := rand.New(rand.NewPCG(seed, 2))
		goal, service := randomSearch(r)
		goal.Tuning.MemoryLimit, goal.Tuning.PileUp = scenarios.KeepLimit, scenarios.DefaultPileUp()
		for i := range goal.Before {
			today := &goal.Before[i]
			today.MemoryLimit = scenarios.Bytes(r.IntN(4)*(16+r.IntN(600))) * scenarios.MiB
			today.MemoryRequest = today.MemoryLimit / 2 * scenarios.Bytes(r.IntN(3))
			service.Containers[i].PerRequest = scenarios.Bytes(r.IntN(300)) * scenarios.KiB
			service.Containers[i].HeapShare = 0
		}
		result := checkSearch(t, seed, goal, NewRunner(service, goal.Scenarios, r.Uint64()))
		for _, e := range result.Evidence {
			request, limit := goal.Before.Request(e.Limit), goal.Before.Limit(e.Limit)
			switch tighter := e.Recommended > 0 && (limit == 0 || e.Recommended < limit); {
			case e.Resource != trial.Memory:
			case tighter && request > 0 && request < limit && goal.Tuning.QoS != scenarios.Guaranteed:
				t.Errorf("seed %d: %s fell from %d to %d: %s", seed, e.Limit, limit, e.Recommended, e.LimitReason)
			case tighter && e.Recommended < min(int64(e.Safe.Least), int64(2*scenarios.GiB)):
				t.Errorf("seed %d: %s is %d, and %v is safe", seed, e.Limit, e.Recommended, e.Safe.Least)
			case limit > 0 && request == limit && e.Request != e.Recommended:
				t.Errorf("seed %d: a request of %d no longer equals its limit of %d", seed, e.Request, e.Recommended)
			case e.Recommended == limit && result.Verified:
				kept++
			}
		}
	}
	if kept < 10 {
		t.Errorf("only %d confirmed limits stayed", kept)
	}
}
