package trial

import (
	"math"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

func TestDriftComparesLikeTrials(t *testing.T) {
	var trials []Trial
	add := func(scenario string, rate, cores float64, j Judgement) {
		trials = append(trials, Trial{Number: len(trials) + 1, Step: Step{Scenario: scenario}, Verdict: Verdict{Judgement: j},
			Observation: Observation{Load: &Load{Achieved: rate, Throughput: rate}, Containers: []ContainerUse{{Container: "app", CPU: &cores}}}})
	}
	app := Settings{{Container: "app"}}
	add("short", 100, 0.4, Pass)
	add("short", 100, 0.1, Fail)
	add("soak", 100, 0.9, Pass)
	add("short", 50, 0.4, Pass)
	add("short", 100, 0.8, Pass)
	trials[4].Step.Settings = Settings{{Container: "app", Resources: scenarios.Resources{MemoryLimit: 64 << 20}}}
	add("short", 100, 0.2, Pass)
	trials[5].Observation.Window = time.Hour
	if d := DriftOf(trials, app); d != nil {
		t.Errorf("no two are alike, but %+v", d)
	}
	add("short", 100, 0.52, Pass) // 5.2 ms over 4 ms
	if d := DriftOf(trials, app); d == nil || d.LeastTrial != 1 || d.MostTrial != 7 || math.Abs(d.Ratio()-0.3) > 1e-9 {
		t.Errorf("%+v", d)
	}
}
