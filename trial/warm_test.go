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
		Limits: []Searched{{Limit: Limit{"app", Memory}}}, Tuning: scenarios.Tuning{Headroom: scenarios.DefaultHeadroom()}}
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

func TestATightHeapMustBeLevelForMinutes(t *testing.T) {
	for name, c := range map[string]struct {
		length, shrinks time.Duration
		settled         bool
	}{
		"flat for 3 min":        {3 * time.Minute, 0, false},
		"flat for 6 min":        {6 * time.Minute, 0, true},
		"it has just shrunk":    {6 * time.Minute, 3 * time.Minute, false},
		"it shrank a while ago": {9 * time.Minute, 3 * time.Minute, true},
	} {
		goal, soak := soakOf(c.length, func(at time.Duration) ContainerSecond {
			if at < c.shrinks {
				return ContainerSecond{Memory: new(220 * scenarios.MiB)}
			}
			return ContainerSecond{Memory: new(200 * scenarios.MiB)}
		})
		if all := UnsettledIn(goal, soak.Step, soak.Observation); len(all) > 0 {
			t.Errorf("%s, with an ordinary heap: %v", name, all)
		}
		soak.Step.TightHeaps = []string{"app"}
		if all := UnsettledIn(goal, soak.Step, soak.Observation); len(all) == 0 != c.settled {
			t.Errorf("%s: %v", name, all)
		}
	}
}
