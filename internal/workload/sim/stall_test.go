package sim

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// newService is byDefault for a service that has no memory request and no limit yet.
func newService(change func(*Container)) *Runner {
	r := byDefault(change)
	r.Goal.Before[0].MemoryRequest = 0
	r.Goal.Before[0].MemoryLimit = 0
	return r
}

func stallsIn(trials []trial.Trial) []trial.Trial {
	return slices.DeleteFunc(slices.Clone(trials), func(t trial.Trial) bool { return t.Step.Purpose != trial.Stalled })
}

// survivedAt reports whether a stall has passed with this limit.
func survivedAt(trials []trial.Trial, l trial.Limit, value int64) bool {
	return slices.ContainsFunc(stallsIn(trials), func(t trial.Trial) bool {
		return t.Verdict.Judgement == trial.Pass && t.Step.Settings.Limit(l) == value
	})
}

func TestANewServiceGetsALimitThatSurvivedAStall(t *testing.T) {
	for perRequest, stalls := range map[scenarios.Bytes]int{8 * scenarios.KiB: 1, 512 * scenarios.KiB: 3} {
		r := newService(func(c *Container) { c.PerRequest = perRequest })
		trials, step := searched(t, r.Goal, r)
		e := step.Result.Evidence[1]
		peak := int64(r.service.Containers[0].Anon + 1024*perRequest)
		isClose := e.Recommended > peak && e.Recommended <= max(peak*2, int64(384*scenarios.MiB))
		if !step.Result.Verified || !survivedAt(trials, e.Limit, e.Recommended) || !isClose {
			t.Errorf("%v for each request: %d for a peak of %d: %s", perRequest, e.Recommended, peak, e.LimitReason)
		}
		if len(stallsIn(trials)) != stalls || slices.Contains(purposes(trials), trial.Burst) {
			t.Errorf("%v for each request: %v", perRequest, purposes(trials))
		}
		if e.Request > 120*int64(scenarios.MiB) {
			t.Errorf("the stall has raised the request to %d", e.Request)
		}
	}
}

func TestALimitThatStaysAndDoesNotSurviveSaysWhatWould(t *testing.T) {
	r := byDefault(func(c *Container) { c.PerRequest = scenarios.MiB })
	r.Goal.Before[0].MemoryRequest = 256 * scenarios.MiB
	r.Goal.Before[0].MemoryLimit = 512 * scenarios.MiB
	trials, step := searched(t, r.Goal, r)
	e := step.Result.Evidence[1]
	offer := int64(e.Safe.Stall.Survives)
	if e.Recommended != 512*int64(scenarios.MiB) || !step.Result.Verified || !survivedAt(trials, e.Limit, offer) {
		t.Errorf("%d stays, and %d is offered after %v: %s", e.Recommended, offer, purposes(trials), e.LimitReason)
	}
	for _, want := range []string{"does not survive a stall of 30 s", trial.Memory.Text(offer) + " survives"} {
		if !strings.Contains(e.LimitReason, want) || len(step.Result.Warnings) > 0 {
			t.Errorf("want %q, and no warning: %s; %q", want, e.LimitReason, step.Result.Warnings)
		}
	}
}

func TestTheSearchForADiffStallsOnlyALimitThatItChanges(t *testing.T) {
	for limit, wantsStall := range map[scenarios.Bytes]bool{512 * scenarios.MiB: false, 64 * scenarios.MiB: true} {
		r := byDefault(func(c *Container) { c.PerRequest = 8 * scenarios.KiB })
		r.Goal.FollowsCheck = true
		r.Goal.Before[0].MemoryRequest = 48 * scenarios.MiB
		r.Goal.Before[0].MemoryLimit = limit
		trials, step := searched(t, r.Goal, r)
		if !step.Result.Verified || (len(stallsIn(trials)) > 0) != wantsStall {
			t.Errorf("from a limit of %v: %v: %s", limit, purposes(trials), step.Result.Why)
		}
	}
}

// reporting changes what a simulated service has shown.
type reporting struct {
	*Runner
	change func(*trial.Observation)
}

func (r reporting) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := r.Runner.RunTrial(ctx, step)
	r.change(&o)
	return o, err
}

func TestANewServiceWithoutAStallThatPasses(t *testing.T) {
	inStall := func(change func(*trial.StallRun)) func(*trial.Observation) {
		return func(o *trial.Observation) {
			if o.Stall != nil {
				change(o.Stall)
			}
		}
	}
	for name, c := range map[string]struct {
		change    func(*trial.Observation)
		stalls    int
		confirmed bool
		reason    string
	}{
		"it talks to nobody": {
			func(o *trial.Observation) { o.Dependencies = &trial.Dependencies{} }, 0, true, "more room costs nothing",
		},
		"its dependency has no name": {
			func(o *trial.Observation) { o.Dependencies = &trial.Dependencies{Others: []string{"192.0.2.1:5432"}} },
			0, true, "; no stall was tested",
		},
		"the relay is not used": {
			inStall(func(s *trial.StallRun) { s.Hung = nil }), 1, true, "; no stall was tested",
		},
		"its heap runs out at any limit": {
			inStall(func(s *trial.StallRun) { s.OutOfHeap = []string{"app"} }), 1, false, "its heap ran out",
		},
	} {
		r := newService(func(c *Container) { c.PerRequest = 0 })
		trials, step, err := tuner.Search(t.Context(), r.Goal, nil, reporting{r, c.change}, r.Elapsed, unsaved)
		if err != nil {
			t.Fatal(err)
		}
		e := step.Result.Evidence[1]
		if e.Recommended < int64(300*scenarios.MiB) || !strings.Contains(e.LimitReason, c.reason) {
			t.Errorf("%s: %d: %s", name, e.Recommended, e.LimitReason)
		}
		if len(stallsIn(trials)) != c.stalls || step.Result.Verified != c.confirmed {
			t.Errorf("%s: %v: %s", name, purposes(trials), step.Reason)
		}
	}
}

func TestEveryConfirmedLimitThatChangesHasSurvivedAStall(t *testing.T) {
	changed := 0
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 3))
		goal, service := randomSearch(r)
		goal.MakesStalls = true
		goal.Shaped = true
		goal.Tuning.PileUp = scenarios.DefaultPileUp()
		goal.Tuning.MemoryLimit = []scenarios.MemoryLimit{scenarios.KeepLimit, scenarios.LowestLimit}[r.IntN(2)]
		for i := range goal.Before {
			today := &goal.Before[i]
			today.MemoryLimit = scenarios.Bytes(r.IntN(4)*(16+r.IntN(600))) * scenarios.MiB
			today.MemoryRequest = today.MemoryLimit / 2 * scenarios.Bytes(r.IntN(3))
			service.Containers[i].PerRequest = scenarios.Bytes(r.IntN(600)) * scenarios.KiB
		}
		trials, step := searched(t, goal, NewRunner(service, goal.Scenarios, r.Uint64()))
		for _, e := range step.Result.Evidence {
			stays := e.Recommended == 0 || e.Recommended == goal.Before.Limit(e.Limit)
			if !step.Result.Verified || stays || e.Safe == nil || e.Safe.Stall == nil {
				continue
			}
			changed++
			if !survivedAt(trials, e.Limit, e.Recommended) && !strings.Contains(e.LimitReason, "no stall was tested") {
				t.Errorf("seed %d: %s is %d after %v: %s", seed, e.Limit, e.Recommended, purposes(trials), e.LimitReason)
			}
		}
	}
	if changed < 30 {
		t.Errorf("only %d limits have changed", changed)
	}
}
