package trial

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// leakingSoak returns a soak at 50 hits a second. Each container leaks 10 bytes a hit below 30Mi of garbage, and has a
// burst of CPU every 100 s. One second has a peak of memory, and one has 7 failed hits.
func leakingSoak(length time.Duration, containers int) (Goal, Trial) {
	random := rand.New(rand.NewPCG(1, 2))
	soak := scenarios.Scenario{Name: "soak", Kind: scenarios.Soak, Warmup: 400 * time.Second,
		Stages: []scenarios.Stage{{From: 50, To: 50, For: length}}}
	o := Observation{Warmup: soak.Warmup, Window: length - soak.Warmup, Load: &Load{Offered: 50}}
	for replica := range containers {
		o.Containers = append(o.Containers, ContainerUse{Container: "app", Replica: replica, CPU: new(0.2)})
	}
	for n := 1; n <= int(length.Seconds()); n++ {
		s := Second{At: time.Duration(n) * time.Second, Warmup: n <= 400, Offered: 50, Throughput: 50}
		memory := 100*scenarios.MiB + scenarios.Bytes(500*n+random.IntN(30<<20))
		cpu := 0.1
		if n%100 < 10 {
			cpu = 1
		}
		if n == 3333 {
			memory = 900 * scenarios.MiB
			s.Failed = 7
		}
		s.Containers = slices.Repeat([]ContainerSecond{{CPU: &cpu, Memory: &memory}}, containers)
		o.Seconds = append(o.Seconds, s)
	}
	goal := Goal{Scenarios: []scenarios.Scenario{soak}, Replicas: containers}
	return goal, Trial{Number: 1, Step: Step{Purpose: Confirm, Scenario: "soak"}, Observation: o}
}

// mergedTrial returns t as a run log keeps it.
func mergedTrial(goal Goal, t Trial) Trial {
	t.Observation = withMergedSeconds(goal, t)
	return t
}

func TestTheRowsOfATrialAreBounded(t *testing.T) {
	for _, c := range []struct {
		length            time.Duration
		containers        int
		leastRows, atMost int
	}{
		{time.Hour, 1, 3600, 3600},
		{time.Hour + time.Second, 1, 1200, 1503}, // 300 first seconds, 1,200 merged rows, and the ends of the parts
		{168 * time.Hour, 1, 1400, 1503},
		{2 * time.Hour, 20, 400, 503}, // 8,000 / 20 rows, and a quarter more
	} {
		got := mergedTrial(leakingSoak(c.length, c.containers)).Observation.Seconds
		var covered time.Duration
		for _, s := range got {
			if covered += s.Length(); covered != s.At || s.Warmup != (s.At <= 400*time.Second) {
				t.Fatalf("%v: after %v comes %+v", c.length, covered, s)
			}
		}
		if covered != c.length || len(got) < c.leastRows || len(got) > c.atMost {
			t.Errorf("%v with %d containers: %d rows cover %v", c.length, c.containers, len(got), covered)
		}
	}
}

func TestMergedSecondsKeepWhatIsJudgedLater(t *testing.T) {
	goal, whole := leakingSoak(24*time.Hour, 1)
	whole.Observation.Kills = []Kill{{Kind: OOMKill, Container: "app", At: 20*time.Hour + 17*time.Second}}
	for _, s := range whole.Observation.Seconds[20*3600+17:] {
		*s.Containers[0].Memory -= 90 * scenarios.MiB
	}
	kept := mergedTrial(goal, whole)

	if got, want := WarmUseOf(goal, kept, "app", 100), WarmUseOf(goal, whole, "app", 100); *got != *want {
		t.Errorf("the warm CPU is %+v, want %+v", got, want)
	}
	if got := failedHits(kept.Observation) - failedHits(whole.Observation); got != 0 {
		t.Errorf("%d more hits have failed", got)
	}
	got, want := podRun{kept}.seriesOf("app", MemoryLeak), podRun{whole}.seriesOf("app", MemoryLeak)
	if got.hits != want.hits || got.took != want.took || slices.Max(got.values) != float64(900*scenarios.MiB) {
		t.Errorf("%v hits in %v and a peak of %v, want %v in %v and 900Mi",
			got.hits, got.took, slices.Max(got.values), want.hits, want.took)
	}
	if leak, _ := got.trend(0); !leak.steady || math.Abs(leak.slope-10) > 0.5 {
		t.Errorf("the leak is %+v, want a steady one of 10 bytes a hit", leak)
	}
}

func TestMergedSecondsKeepTheRecoveryFromABurst(t *testing.T) {
	goal, whole := leakingSoak(2*time.Hour, 1)
	whole.Step.Purpose = Burst
	whole.Step.Rate = 50
	for n := 1760; n < 1772; n++ { // the burst begins after 400 s and a fifth of 6,800 s, and lasts 5 s
		whole.Observation.Seconds[n].InFlight = 500
	}
	if got := RecoveryOf(goal, mergedTrial(goal, whole)); got == nil || got.Took != 7*time.Second {
		t.Errorf("the recovery is %+v, want one within 7 s", got)
	}
}

func TestMergedSecondsInventNoReading(t *testing.T) {
	goal, whole := leakingSoak(2*time.Hour, 1)
	for _, s := range whole.Observation.Seconds {
		s.Containers[0] = ContainerSecond{}
	}
	for _, s := range mergedTrial(goal, whole).Observation.Seconds {
		if s.Containers[0] != (ContainerSecond{}) || s.P50 != nil || s.P99 != nil {
			t.Fatalf("%+v", s)
		}
	}
}
