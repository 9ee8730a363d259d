package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// present are the values of a workload before its search.
var present = scenarios.Resources{CPURequest: 500, CPULimit: 500, MemoryRequest: 512 * scenarios.MiB, MemoryLimit: scenarios.GiB}

// openSoak is a service with a soak of "for: auto" and a budget of an hour.
func openSoak(change func(*Container)) *Runner {
	f := file(0, 0)
	f.Scenarios[1].AutoLength, f.Workload.Containers[0].Resources = true, present
	r := New(f)
	r.Goal.FillsHeaps = true
	change(&r.service.Containers[0])
	acceptCache(r)
	return r
}

// acceptCache gives the goal the key that a team sets if its cache fills for longer than a search waits by itself.
func acceptCache(r *Runner) {
	if r.service.Containers[0].LeakMost > 0 {
		r.Goal.Tuning.Check.AcceptedGrowth = 2 * scenarios.GiB
	}
}

// fills adds so much memory in so many minutes at the rate of the file.
func fills(c *Container, by scenarios.Bytes, minutes int) {
	c.LeakMost, c.Leak = by, by/scenarios.Bytes(minutes*60*200)
}

func jvm(c *Container, share float64) { c.HeapShare, c.BesideHeap = share, 120*scenarios.MiB }

func longSoaks(trials []trial.Trial) (n int) {
	for _, t := range trials {
		if t.Observation.Window > 5*time.Minute {
			n++
		}
	}
	return n
}

// lasts fails unless the result is confirmed, and carries the load for an hour within its memory request.
func lasts(t *testing.T, r *Runner, result *trial.Result) {
	t.Helper()
	if !result.Verified {
		t.Fatalf("not confirmed: %s", result.Why)
	}
	hour := []scenarios.Scenario{steady("hour", time.Hour)}
	o, err := NewRunner(r.service, hour, 0).RunTrial(t.Context(), trial.Step{Settings: result.Settings, Scenario: "hour", Fresh: true})
	if err != nil || len(o.Kills) > 0 || *o.Containers[0].WorkingSet > result.Settings[0].MemoryRequest {
		t.Errorf("%v at %+v: kills %+v, working set %v", err, result.Settings, o.Kills, *o.Containers[0].WorkingSet)
	}
}

func TestAFlatServiceHasOneSoakOfTwoMinutes(t *testing.T) {
	r := openSoak(func(*Container) {})
	trials, step := searched(t, r.Goal, r)
	soaks := slices.DeleteFunc(trials, func(t trial.Trial) bool { return !t.Step.Soak() })
	if len(soaks) != 1 || soaks[0].Observation.Window != scenarios.SoakWindow {
		t.Errorf("%d soaks, the first of %v", len(soaks), soaks[0].Observation.Window)
	}
	lasts(t, r, step.Result)
}

func TestThePlateauIsFoundOnce(t *testing.T) {
	for name, change := range map[string]func(*Container){
		"a cache":                  func(c *Container) { fills(c, 200*scenarios.MiB, 20) },
		"sessions in a large heap": func(c *Container) { jvm(c, 0.75); c.Anon /= 4; fills(c, 100*scenarios.MiB, 20) },
		"sessions in a small heap": func(c *Container) { jvm(c, 0.25); fills(c, 100*scenarios.MiB, 20) },
	} {
		t.Run(name, func(t *testing.T) {
			r := openSoak(change)
			trials, step := searched(t, r.Goal, r)
			if n := longSoaks(trials); n != 1 {
				t.Errorf("%d long soaks", n)
			}
			lasts(t, r, step.Result)
		})
	}
}

func TestTheLimitCoversAFullHeap(t *testing.T) {
	// A heap of 75% and 120Mi beside it need 480Mi, although it has touched only 34Mi.
	r := openSoak(func(c *Container) { jvm(c, 0.75); c.Anon /= 4 })
	if _, step := searched(t, r.Goal, r); !step.Result.Verified || step.Result.Settings[0].MemoryLimit < 480*scenarios.MiB {
		t.Errorf("filled by trials: %+v: %s", step.Result.Settings, step.Result.Why)
	}
	// Under a small limit a JVM takes half, so 250Mi pass and 300Mi do not.
	r = openSoak(func(c *Container) {
		jvm(c, 0.75)
		c.Anon, c.SmallHeapShare, c.BesideHeap = c.Anon/4, 0.5, 110*scenarios.MiB
	})
	r.Goal.Heaps = []trial.Heap{{Container: "app", Share: 0.75, SmallShare: 0.5, Fillable: true}}
	trials, step := searched(t, r.Goal, r)
	soaks := slices.DeleteFunc(trials, func(t trial.Trial) bool { return !t.Step.Soak() })
	if !step.Result.Verified || step.Result.Settings[0].MemoryLimit < 440*scenarios.MiB || len(soaks) != 2 { // one reads the live data
		t.Errorf("a small JVM, %d soaks: %+v: %s", len(soaks), step.Result.Settings, step.Result.Why)
	}
	r = openSoak(func(*Container) {})
	r.Goal.Heaps = []trial.Heap{{Container: "app", Source: "a flag", Least: 300 * scenarios.MiB, Most: 300 * scenarios.MiB}}
	_, step = searched(t, r.Goal, r)
	if c := step.Result.Settings[0]; c.MemoryLimit < (300+91)*scenarios.MiB || c.MemoryRequest > 110*scenarios.MiB ||
		step.Result.Evidence[1].Floors[0].Source != trial.FromHeap {
		t.Errorf("known by a flag: %+v: %s", c, step.Result.Evidence[1].LimitReason)
	}
}

func TestAJVMIsComputedAndNotSearched(t *testing.T) {
	for name, change := range map[string]func(*Container){
		"serial, 75%":      func(c *Container) { jvm(c, 0.75) },
		"serial, 25%":      func(c *Container) { jvm(c, 0.25) },
		"G1 with sessions": func(c *Container) { jvm(c, 0.75); c.Garbage = 20 * scenarios.MiB; fills(c, 150*scenarios.MiB, 30) },
	} {
		t.Run(name, func(t *testing.T) {
			r := openSoak(func(c *Container) { c.Anon, c.SmallHeapShare = c.Anon/4, 0.5; change(c) })
			r.Goal.Limits = r.Goal.Limits[1:] // only memory
			trials, step := searched(t, r.Goal, r)
			if len(trials) > 8 || slices.ContainsFunc(trials, func(t trial.Trial) bool { return len(t.Observation.Kills) > 0 }) {
				t.Errorf("%d trials, or a kill", len(trials))
			}
			if won := step.Result.Evidence[0].Floors[0]; won.Source != trial.FromHeap || won.Amount != int64(step.Result.Settings[0].MemoryLimit) {
				t.Errorf("%+v decided", won)
			}
			lasts(t, r, step.Result)
		})
	}
}

func TestAJVMWhoseProcessCanNotBeReadLasts(t *testing.T) {
	r := openSoak(func(c *Container) { jvm(c, 0.75); c.Anon, c.Unread = c.Anon/4, true; fills(c, 100*scenarios.MiB, 10) })
	_, step := searched(t, r.Goal, r)
	lasts(t, r, step.Result)
}

func TestALeakInsideAHeapIsNotConfirmed(t *testing.T) {
	r := openSoak(func(c *Container) { jvm(c, 0.75); c.Anon, c.Garbage, c.Leak = c.Anon/4, 100*scenarios.MiB, 200 })
	_, step := searched(t, r.Goal, r)
	if result := step.Result; result.Verified || len(result.Unsettled) == 0 || !result.Unsettled[0].LiveData || result.Settings[0].MemoryLimit != present.MemoryLimit {
		t.Errorf("%+v, %+v: %s", result.Settings, result.Unsettled, result.Why)
	}
}

func TestALeakLowersNoMemory(t *testing.T) {
	for _, auto := range []bool{true, false} {
		r := openSoak(func(c *Container) { c.Leak = 200 }) // 137Mi an hour
		r.Goal.Scenarios[1].AutoLength = auto
		_, step := searched(t, r.Goal, r)
		result, c := step.Result, step.Result.Settings[0]
		if result.Verified || c.MemoryRequest != present.MemoryRequest || c.MemoryLimit != present.MemoryLimit || c.CPULimit >= present.CPULimit {
			t.Errorf("auto %v: %+v: %s", auto, c, result.Why)
		}
		if !strings.Contains(result.Why, "grows by 137Mi an hour, and would reach a limit of ") || auto && result.Unsettled[0].Limit != present.MemoryLimit ||
			r.Elapsed() > r.Goal.Tuning.MaxTime {
			t.Errorf("auto %v, after %v: %s", auto, r.Elapsed(), result.Why)
		}
	}
}

func TestALargerBudgetGoesOn(t *testing.T) {
	r := openSoak(func(c *Container) { fills(c, 200*scenarios.MiB, 30) })
	r.Goal.Tuning.MaxTime = 25 * time.Minute
	trials, step := searched(t, r.Goal, r)
	if step.Result.Verified || len(step.Result.Unsettled) == 0 {
		t.Fatalf("within 25 minutes: %s", step.Result.Why)
	}
	r.Goal.Tuning.MaxTime = 90 * time.Minute
	_, step, err := tuner.Search(t.Context(), r.Goal, trials, r, r.Elapsed, func(trial.Trial) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	lasts(t, r, step.Result)
}

func TestASearchThatEndsBeforeItsSoakLowersNoMemory(t *testing.T) {
	r := openSoak(func(*Container) {})
	trials, _ := searched(t, r.Goal, r)
	before := trials[:slices.IndexFunc(trials, func(t trial.Trial) bool { return t.Step.Soak() })]
	if c := tuner.Abandon(r.Goal, before, "stopped").Result.Settings[0]; c.MemoryRequest != present.MemoryRequest || c.MemoryLimit != present.MemoryLimit {
		t.Errorf("%+v", c)
	}
}

func TestAnEarlierResultIsNotBisectedBelowItsPlateau(t *testing.T) {
	r := openSoak(func(c *Container) { fills(c, 200*scenarios.MiB, 10) })
	_, first := searched(t, r.Goal, r)
	r.Goal.Earlier = first.Result
	trials, again := searched(t, r.Goal, r)
	for _, x := range trials {
		if c := x.Step.Change; c != nil && c.Resource == trial.Memory {
			t.Errorf("trial %d tries %s", x.Number, c.Resource.Text(c.To))
		}
	}
	lasts(t, r, again.Result)
}
