package tuner_test

import (
	"context"
	"slices"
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

// changing answers from slow whenever isSlow says so.
type changing struct {
	quick, slow trial.Runner
	isSlow      func(trial.Step) bool
}

func (c changing) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	if c.isSlow(step) {
		return c.slow.RunTrial(ctx, step)
	}
	return c.quick.RunTrial(ctx, step)
}

func TestAnUnexplainedSlowTrialIsComparedWithGenerousLimitsAgain(t *testing.T) {
	read := func(service string) scenarios.File {
		text := strings.NewReplacer("START", "ample", "400ms", service).Replace(slowAndQuiet)
		file, err := scenarios.Read("slow.yaml", []byte(text), scenarios.Environment{})
		if err != nil {
			t.Fatal(err)
		}
		return file.ForSearch()
	}
	goal, begun := trial.NewGoal(read("400ms")), 0
	for name, c := range map[string]struct {
		isSlow    func(trial.Step) bool
		confirmed bool
		standards int
	}{
		"the database gets slower": {func(trial.Step) bool { begun++; return begun > 1 }, true, 2},
		"only the new values slow": {func(s trial.Step) bool { return !goal.AllAtMax(s.Settings) }, false, 3},
	} {
		runner := changing{sim.New(read("400ms")), sim.New(read("1500ms")), c.isSlow}
		clock, forget := func() time.Duration { return 0 }, func(trial.Trial) error { return nil }
		trials, end, err := tuner.Search(t.Context(), goal, nil, runner, clock, forget)
		if err != nil {
			t.Fatal(err)
		}
		standards := slices.DeleteFunc(trials, func(t trial.Trial) bool { return !t.SetsStandard() })
		if end.Result.Verified != c.confirmed || len(standards) != c.standards {
			t.Errorf("%s: %d trials measured the standard; %s", name, len(standards), end.Result.Why)
		}
	}
}
