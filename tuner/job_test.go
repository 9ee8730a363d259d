package tuner_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// batchJob computes on one thread for 10 s, and needs 100Mi. change may alter the run with a number.
type batchJob struct {
	runs   int
	change func(run int, step trial.Step, work *time.Duration, memory *scenarios.Bytes)
}

func (j *batchJob) RunTrial(_ context.Context, step trial.Step) (trial.Observation, error) {
	c, work, memory := step.Settings[0], 10*time.Second, 100*scenarios.MiB
	if j.runs++; j.change != nil {
		j.change(j.runs, step, &work, &memory)
	}
	cores := min(cmp.Or(c.CPULimit.Cores(), 1), 1)
	o := trial.Observation{Job: &trial.JobRun{}, Complete: true, Window: time.Duration(float64(work) / cores),
		Containers: []trial.ContainerUse{{Container: c.Container, CPULimit: c.CPULimit, MemoryLimit: c.MemoryLimit, CPU: &cores,
			WorkingSet: new(min(memory, c.MemoryLimit)), OOMKills: new(int64)}}}
	if memory > c.MemoryLimit {
		o.Kills = []trial.Kill{{Kind: trial.OOMKill, Container: c.Container}}
	}
	return o, nil
}

func (j *batchJob) search(t *testing.T, resources, rest string) ([]trial.Trial, trial.Result) {
	t.Helper()
	text := "workload: {kind: kubernetes, object: job/a, containers: [{name: a, resources: {" + resources + "}}]}\n" + rest
	file, err := scenarios.Read("job.yaml", []byte(text), scenarios.Environment{})
	if err != nil {
		t.Fatal(err)
	}
	trials, last, err := tuner.Search(t.Context(), trial.NewGoal(file), nil, j, func() time.Duration { return 0 },
		func(trial.Trial) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	return trials, *last.Result
}

func TestJobGetsValues(t *testing.T) {
	for _, c := range []struct {
		resources, rest string
		cpu             float64 // 10 s over the allowed duration, plus 20%
		unlimited       bool
	}{
		{"", "job: {}", 800, false},
		{"", "job: {max_duration: 40s}", 300, false},
		{"requests: {cpu: 1}", "job: {}\ntuning: {qos: keep}", 800, true},
	} {
		trials, r := new(batchJob).search(t, c.resources, c.rest)
		got := r.Settings[0]
		if cpu := float64(got.CPURequest); !r.Verified || cpu < c.cpu || cpu > 1.12*c.cpu || c.unlimited != (got.CPULimit == 0) ||
			got.MemoryRequest != got.MemoryLimit || got.MemoryLimit < 120*scenarios.MiB || got.MemoryLimit > 133*scenarios.MiB {
			t.Errorf("%s: %+v: %s", c.rest, got, r.Why)
		}
		for _, run := range trials[len(trials)-3:] {
			if run.Verdict.Judgement != trial.Pass || !slices.Equal(run.Step.Settings, r.Settings) {
				t.Errorf("%s: trial %d does not confirm the values", c.rest, run.Number)
			}
		}
		if !slices.ContainsFunc(r.Job.Sizes, func(s trial.JobSize) bool { return s.CPU == got.CPURequest && s.Duration <= r.Job.Within }) {
			t.Errorf("%s: the request was not tested as a limit: %+v", c.rest, r.Job.Sizes)
		}
	}
}

func TestJobNeverRunsMoreOftenThanPlanned(t *testing.T) {
	for most := 1; most <= 14; most++ {
		trials, r := new(batchJob).search(t, "requests: {cpu: 3}", fmt.Sprintf("job: {}\ntuning: {qos: keep, budget: {trials: %d}}", most))
		if len(trials) > most || r.Verified != (most >= 5) { // generous limits, the request as a limit, and three runs
			t.Errorf("budget %d: %d runs; %s", most, len(trials), r.Why)
		}
	}
}

func TestJobIsConfirmedAnewAfterAFailure(t *testing.T) {
	confirming := 0
	job := batchJob{change: func(_ int, step trial.Step, _ *time.Duration, memory *scenarios.Bytes) {
		if step.Purpose == trial.Confirm {
			if confirming++; confirming == 3 {
				*memory = 140 * scenarios.MiB
			}
		}
	}}
	if _, r := job.search(t, "", "job: {}"); !r.Verified || confirming != 6 || r.Settings[0].MemoryLimit < 140*scenarios.MiB {
		t.Errorf("%d confirming runs: %+v", confirming, r.Settings)
	}
}

func TestJobThatFindsItsWorkDoneGetsNoValues(t *testing.T) {
	job := batchJob{change: func(run int, _ trial.Step, work *time.Duration, memory *scenarios.Bytes) {
		if run > 1 {
			*work, *memory = time.Second, scenarios.MiB
		}
	}}
	if trials, r := job.search(t, "", "job: {}"); len(trials) != 2 || r.Settings != nil || r.Outcome != trial.NotMeasured {
		t.Errorf("%d runs: %+v", len(trials), r)
	}
}

func TestJobRequestRisesOnlyForADeadline(t *testing.T) {
	for job, rises := range map[string]bool{"{}": false, "{max_duration: 15s}": true} {
		_, r := new(batchJob).search(t, "requests: {cpu: 500m}", "job: "+job+"\ntuning: {qos: keep}")
		if got := r.Settings[0].CPURequest; r.Outcome != trial.Derived || got < 500 || rises != (got > 500) {
			t.Errorf("job: %s gets %v: %s", job, got, r.Why)
		}
	}
}

func TestJobWithoutADeadlineStaysWithinItsBounds(t *testing.T) {
	_, r := new(batchJob).search(t, "limits: {cpu: 100m}", "job: {}\ntuning: {qos: guaranteed, bounds: {cpu: {min: 200m, max: 2}}}")
	if !r.Verified || r.Settings[0].CPULimit != 200 {
		t.Errorf("%+v: %s", r.Settings, r.Why)
	}
}
