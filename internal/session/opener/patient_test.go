package opener

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/workload/sim"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

func TestABusyMachineIsNamedAndWaitedFor(t *testing.T) {
	file, _, err := subject.Files{}.Read("../testdata/open_lengths.yaml")
	if err != nil {
		t.Fatal(err)
	}
	const steal = "its host takes 57% of the CPU time (steal)"
	for name, c := range map[string]struct {
		others       string
		late, trials int
		outcome      trial.Outcome
		waits        []int
	}{
		"it calms down":      {steal, 7, 0, trial.Derived, []int{4, 8, 16, 32, 60, 60, 60}},
		"it stays busy":      {steal, 99, 12, trial.NotMeasured, append([]int{4, 8, 16, 32}, slices.Repeat([]int{60}, 8)...)},
		"nothing else works": {"", 99, 5, trial.NotMeasured, nil},
	} {
		model, goal := sim.New(file), trial.NewGoal(file)
		var waits []int
		late := edited{model, func(o *trial.Observation) {
			if c.late--; c.late >= 0 {
				o.Invalid = append(o.Invalid, trial.Doubt{Kind: trial.GeneratorBound, Text: "requests were sent late"})
			}
		}}
		runner := &patient{Runner: late, goal: goal, say: func(string) {},
			watch: func() func(trial.Observation) string { return func(trial.Observation) string { return c.others } },
			wait: func(_ context.Context, most time.Duration) error {
				waits = append(waits, int(most.Seconds()))
				return nil
			}}
		trials, last, err := tuner.Search(t.Context(), goal, nil, runner, model.Elapsed, func(trial.Trial) error { return nil })
		if err != nil || last.Result.Outcome != c.outcome || (c.trials > 0 && len(trials) != c.trials) ||
			!slices.Equal(waits, c.waits) {
			t.Errorf("%s: %v, %s after %d trials and waits of %v", name, err, last.Result.Outcome, len(trials), waits)
		}
		if why := trials[0].Verdict.Why; strings.HasPrefix(why, "the machine is busy: "+steal) != (c.others != "") {
			t.Errorf("%s: %s", name, why)
		}
	}
}

func TestAFirstCheckWaitsForABusyNode(t *testing.T) {
	file, _, err := subject.Files{}.Read("../testdata/open_lengths.yaml")
	if err != nil {
		t.Fatal(err)
	}
	model, goal := sim.New(file), baseline.Goal{Goal: trial.NewGoal(file), Kind: baseline.Quick{}, MaxTime: time.Hour}
	waits, said := 0, ""
	pause := func(context.Context, time.Duration) error { waits++; return nil }
	runner := patientOnNodes(&testbed.Testbed{Goal: goal.Goal, Pause: pause}, func(text string) { said = text })
	runner.Runner = edited{model, func(o *trial.Observation) {
		if c := &o.Containers[0]; waits < 3 {
			c.CPU, c.MachineCPU, c.MachineCores, c.CPUWait = new(0.2), new(2.0), 2, new(0.5)
			o.Invalid = append(o.Invalid, trial.Doubt{Kind: trial.GeneratorBound})
		}
	}}
	m := baseline.Measurement{Goal: goal}
	trials, err := m.RunTested(t.Context(), runner, model.Elapsed, func(trial.Trial) error { return nil })
	if c := baseline.Conclude(goal, trials, err); c.Judgement != trial.Pass || !strings.Contains(said, "90% of the node's 2 CPUs") {
		t.Errorf("after %d waits and %q: %+v", waits, said, c)
	}
}

// edited changes what a runner observes.
type edited struct {
	trial.Runner
	edit func(*trial.Observation)
}

func (e edited) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := e.Runner.RunTrial(ctx, step)
	e.edit(&o)
	return o, err
}
