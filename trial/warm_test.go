package trial

import (
	"math"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// soakOf lasts so long at 100 hits/s, after a start of 8 s of CPU time in 5 s.
func soakOf(length time.Duration, second func(at time.Duration) ContainerSecond) (Goal, Trial) {
	goal := Goal{Scenarios: []scenarios.Scenario{{Name: "soak", Kind: scenarios.Soak, Stages: []scenarios.Stage{{From: 100, To: 100, For: 2 * time.Minute}}}},
		Limits: []Searched{{Limit: Limit{"app", Memory}}}, Tuning: scenarios.Tuning{Headroom: scenarios.Headroom{CPU: 0.2, Memory: 0.2}}}
	t := Trial{Number: 7, Step: Step{Purpose: Confirm, Scenario: "soak", Settle: &Settle{Most: time.Hour, Sizing: true}},
		Observation: Observation{Window: length, Startup: new(5 * time.Second), Load: &Load{Offered: 100},
			Containers: []ContainerUse{{Container: "app", CPU: new(0.01), StartupCPU: new(8.0)}}}}
	for at := time.Second; at <= length; at += time.Second {
		t.Observation.Seconds = append(t.Observation.Seconds, Second{At: at, Offered: 100, Containers: []ContainerSecond{second(at)}})
	}
	return goal, t
}

func TestTheStartAndTheWarmStateAreTwoFigures(t *testing.T) {
	goal, soak := soakOf(10*time.Minute, func(at time.Duration) ContainerSecond {
		if at <= 90*time.Second {
			return ContainerSecond{CPU: new(0.6)}
		}
		return ContainerSecond{CPU: new(0.15)}
	})
	warm := WarmUseOf(goal, soak, "app", 200)
	if math.Abs(warm.P95-0.15) > 1e-9 || math.Abs(warm.AtPeak-0.3) > 1e-9 {
		t.Errorf("%+v", warm)
	}
	cold := ColdUseOf(soak, "app", *warm)
	if got, want := cold.String(), "at its start, app takes 1600m for 5 s until it is Ready, and up to 600m for 1 min 30 s under load"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if b := cold.BoostFor(0.2); b == nil || b.Factor != 8 || b.ProbeFailures != 16 { // 8 s at 0.2 cores take 40 s
		t.Errorf("%+v", b)
	}
	if b := cold.BoostFor(1); b != nil {
		t.Errorf("a start that takes less than twice the request gets %+v", b)
	}
	soak.Observation.Containers[0].CPU = nil
	if use := WarmUseOf(goal, soak, "app", 100); use != nil {
		t.Errorf("unknown usage is %+v", use)
	}
}

func TestLiveDataIsJudgedBesideAFullHeap(t *testing.T) {
	goal := Goal{Limits: []Searched{{Limit: Limit{"app", Memory}, Max: 4 << 30}}, Tuning: scenarios.Tuning{Headroom: scenarios.Headroom{Memory: 0.2}}}
	step := Step{Purpose: Room, Whole: true, Settle: &Settle{Sizing: true}, CollectedHeaps: []string{"app"},
		Settings: Settings{{Container: "app", Resources: scenarios.Resources{MemoryLimit: 1000 * scenarios.MiB}}}}
	// The heap has 750Mi, and holds 450Mi well.
	for name, c := range map[string]struct {
		memory, live        shape
		unsettled, outgrows bool
	}{
		"both are level":         {line(870, 870), line(50, 50), false, false},
		"sessions grow":          {line(870, 870), line(50, 100), true, false},
		"they fill the heap":     {line(870, 870), line(300, 450), true, true},
		"memory beside it grows": {line(870, 885), line(50, 50), true, false}, // little beside 870Mi, but much beside 120Mi
	} {
		o := memorySoak(10*time.Minute, time.Second, c.memory, 1000)
		o.Programs = []Program{{Container: "app", Heap: &Heap{Share: 0.75}}}
		for i := 0; i < 600; i += 90 { // a large heap is collected seldom
			o.Seconds[i].Containers[0].LiveData = new(scenarios.Bytes(c.live(float64(i)/600) * float64(scenarios.MiB)))
		}
		all := UnsettledIn(goal, step, o)
		if len(all) > 0 != c.unsettled || c.unsettled && all[0].Outgrows(goal, step) != c.outgrows {
			t.Errorf("%s: %+v", name, all)
		}
	}
}

func TestAWarmUpInAShortSoakIsNotTheWarmUsage(t *testing.T) {
	for early, want := range map[float64]float64{0.14: 0.06, 0.065: 0.065} {
		goal, soak := soakOf(2*time.Minute, func(at time.Duration) ContainerSecond {
			if at <= time.Minute {
				return ContainerSecond{CPU: new(early)}
			}
			return ContainerSecond{CPU: new(0.06)}
		})
		if warm := WarmUseOf(goal, soak, "app", 100); math.Abs(warm.P95-want) > 1e-9 {
			t.Errorf("after %v cores: %+v", early, warm)
		}
	}
}
