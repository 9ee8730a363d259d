package tuner_test

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/workload/sim"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// slowAndQuiet misses the default SLO with any limits.
const slowAndQuiet = `
version: 1
workload:
  kind: simulated
  name: slow
  containers: [{name: app, resources: {requests: {cpu: 1, memory: 512Mi}, limits: {cpu: 2, memory: 1Gi}}}]
  simulated: {cpu_per_hit: 100ms, base_service: 400ms, memory_base: 100Mi}
traffic: {hits: [{name: main}]}
scenarios:
  - {name: short, kind: ramp, from: 2/s, warmup: auto, stages: [{to: 2/s, for: auto}]}
  - {name: soak, kind: soak, rate: 2/s, warmup: auto, for: auto}
slos: auto
tuning: {start: START, qos: keep}
`

func TestASearchWithoutSLOs(t *testing.T) {
	for start, secondLimit := range map[string]scenarios.Bytes{"ample": 0, "current": scenarios.GiB} {
		text := strings.Replace(slowAndQuiet, "START", start, 1)
		file, err := scenarios.Read("slow.yaml", []byte(text), scenarios.Environment{})
		if err != nil {
			t.Fatal(err)
		}
		goal, model := trial.NewGoal(file.ForSearch()), sim.New(file.ForSearch())
		forget := func(trial.Trial) error { return nil }
		trials, end, err := tuner.Search(t.Context(), goal, nil, model, model.Elapsed, forget)
		if err != nil || !end.Result.Verified || end.Result.Standard.Trial != 1 {
			t.Fatalf("start %s: %v, %+v", start, err, end.Result)
		}
		if !goal.AllAtMax(trials[0].Step.Settings) {
			t.Errorf("start %s: the standard is from %v", start, trials[0].Step.Settings)
		}
		if got := trials[1].Step.Settings[0].MemoryLimit; secondLimit > 0 && got != secondLimit {
			t.Errorf("start %s: the search begins with %v", start, got)
		}
		for _, later := range trials[1:] {
			if later.Step.Standard.Trial != 1 || !later.Step.Soak() && later.Observation.Planned > time.Minute {
				t.Errorf("start %s: trial %d took %v, with %+v", start, later.Number, later.Elapsed, later.Step.Standard)
			}
		}
	}
}
