package trial

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// plainTrial passes: 10 s of 200 hits/s at a p99 of 20 ms, far from its limits, on a machine with room.
func plainTrial() (Goal, Step, Observation) {
	limits := scenarios.Resources{CPULimit: 1000, MemoryLimit: 100 * scenarios.MiB}
	goal := Goal{Replicas: 1, Limits: []Searched{{Limit{"app", Memory}, 1, int64(scenarios.GiB)}},
		Scenarios: []scenarios.Scenario{{Name: "short", Stages: []scenarios.Stage{{From: 200, To: 200, For: 10 * time.Second}}}},
		SLOs:      map[string][]scenarios.SLO{"short": {{Metric: metric.ResponseTime, Quantile: 0.99, Time: 50 * time.Millisecond, Text: "p99 <= 50ms"}}}}
	return goal, Step{Purpose: Validate, Scenario: "short", Settings: Settings{{"app", limits}}}, Observation{
		Window: 10 * time.Second, Complete: true,
		Load: &Load{Offered: 200, Achieved: 200, Throughput: 200, Hits: 2000, Outcomes: map[string]int64{"ok": 2000},
			Response: []Quantile{{Q: 0.99, Time: 20 * time.Millisecond}}},
		Containers: []ContainerUse{{Container: "app", CPULimit: limits.CPULimit, MemoryLimit: limits.MemoryLimit, CPU: new(0.2), OOMKills: new(int64(0)),
			Periods: new(int64(100)), ThrottledPeriods: new(int64(0)), WorkingSet: new(40 * scenarios.MiB), CPUWait: new(0.6), MachineCPU: new(1.0), MachineCores: 2}},
	}
}

func TestAFullMachineExcusesOnlyFailuresThatItExplains(t *testing.T) {
	for name, c := range map[string]struct {
		slow   bool
		change func(*ContainerUse)
		want   Judgement
	}{
		"slow":               {true, func(*ContainerUse) {}, Inconclusive},
		"quick all the same": {false, func(*ContainerUse) {}, Pass},
		"wait not known":     {true, func(c *ContainerUse) { c.CPUWait = nil }, Inconclusive},
		"hardly waited":      {true, func(c *ContainerUse) { c.CPUWait = new(0.01) }, Fail},
		"machine has room":   {true, func(c *ContainerUse) { c.MachineCPU = new(1.2) }, Fail},
		"machine not known":  {true, func(c *ContainerUse) { c.MachineCPU = nil }, Fail},
		"at its limit":       {true, func(c *ContainerUse) { c.CPU = new(0.99) }, Fail},
		"OOM-killed":         {true, func(c *ContainerUse) { c.OOMKills = new(int64(1)) }, Fail},
	} {
		goal, step, o := plainTrial()
		o.Containers[0].MachineCPU = new(1.99)
		if c.change(&o.Containers[0]); c.slow {
			o.Load.Response[0].Time = time.Second
		}
		if v := Judge(goal, step, o); v.Judgement != c.want || strings.Contains(v.Why, "the machine was full") != (c.want == Inconclusive) {
			t.Errorf("%s: %s: %s", name, v.Judgement, v.Why)
		}
	}
}

func TestABusyMachineExcusesNoWrongReplies(t *testing.T) {
	goal, step, o := plainTrial()
	goal.SLOs["short"] = []scenarios.SLO{{Metric: metric.ErrorRatio, Value: 0.01, Text: "errors <= 1%"}}
	o.Containers[0].MachineCPU = new(1.99)
	o.Invalid = []Doubt{{GeneratorBound, "the generator was late"}}
	for outcome, want := range map[string]Judgement{"unexpected_status": Fail, "timeout": Inconclusive} {
		o.Load.Outcomes = map[string]int64{outcome: o.Load.Hits}
		if v := Judge(goal, step, o); v.Judgement != want {
			t.Errorf("%s: %s: %s", outcome, v.Judgement, v.Why)
		}
	}
}

func TestThrashingFailsAlthoughTheGeneratorWasLate(t *testing.T) {
	goal, step, o := plainTrial()
	o.Invalid = []Doubt{{GeneratorBound, "the generator was late"}}
	if v := Judge(goal, step, o); v.Judgement != Inconclusive {
		t.Errorf("without thrashing: %+v", v)
	}
	o.Containers[0].WorkingSet, o.Containers[0].Refaults = new(99*scenarios.MiB), new(int64(50000))
	if v := Judge(goal, step, o); v.Mode != Thrashing {
		t.Errorf("with it: %+v", v)
	}
}

func TestABurstPassesIfItIsGotOver(t *testing.T) {
	for slowUntil, want := range map[int]string{3: "recovered at once", 6: "recovered within 3 s", 8: "had not recovered", 10: "had not recovered"} {
		goal, step, o := plainTrial()
		step.Purpose, step.Rate, o.Load.Response[0].Time = Burst, 200, time.Second
		for n := 1; n <= 10; n++ { // the burst is the third second
			p99 := 20 * time.Millisecond
			if n >= 3 && n <= slowUntil {
				p99 = time.Second
			}
			o.Seconds = append(o.Seconds, Second{At: time.Duration(n) * time.Second, Offered: 200, Throughput: 200, P99: &p99})
		}
		if v := Judge(goal, step, o); !strings.Contains(v.Why, want) || (v.Judgement == Pass) != (slowUntil < 8) {
			t.Errorf("slow until second %d: %s: %s", slowUntil, v.Judgement, v.Why)
		}
	}
}

func TestRareKindsOfHitAreNamed(t *testing.T) {
	kinds := []KindLoad{{Name: "list", Hits: 9000, OK: 9000}, {Name: "export", Hits: 5}, {Name: "delete"}}
	got := Caveats(Trial{Verdict: Verdict{Judgement: Pass}, Observation: Observation{Load: &Load{Kinds: kinds}}})
	if len(got) != 2 || !strings.HasPrefix(got[0], `5 of 5 requests of kind "export" failed`) || !strings.HasPrefix(got[1], `kind "delete" got only 0 requests`) {
		t.Errorf("%q", got)
	}
}
