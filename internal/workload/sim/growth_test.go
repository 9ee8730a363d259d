package sim

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// leaking has a generated file, 100Mi at the start, and a limit that it fills in more than an hour.
func leaking(t *testing.T, miPerHour float64) (Service, trial.Goal) {
	t.Helper()
	file, err := scenarios.Read("scenarios.yaml", scenarios.InitCommand([]string{"./app"}, ""), scenarios.Environment{})
	if err != nil {
		t.Fatal(err)
	}
	file.Workload.Containers[0].Resources = scenarios.Resources{CPURequest: 500, MemoryLimit: scenarios.GiB}
	rate := file.PeakRate()
	return Service{Replicas: 1, Rate: rate, Timeout: time.Second, Containers: []Container{{Name: "app", Usage: 100, Base: time.Millisecond, Curve: Queue(1),
		Anon: 100 * scenarios.MiB, Leak: scenarios.Bytes(miPerHour * float64(scenarios.MiB) / 3600 / rate)}}}, trial.NewGoal(file)
}

func TestCheckFailsOnlyANewLeak(t *testing.T) {
	for _, c := range []struct {
		before, now float64
		want        trial.Judgement
	}{{0, 0, trial.Pass}, {0, 422, trial.Fail}, {0, 60, trial.Fail}, {100, 100, trial.Pass}, {100, 422, trial.Fail}} {
		s, goal := leaking(t, c.before)
		earlier, _ := checkOf(t, s, goal, nil, 1)
		s, _ = leaking(t, c.now)
		trials, check := checkOf(t, s, goal, earlier, 2)
		_, followUp := baseline.SplitOffLeakTest(trials)
		if check.Judgement != c.want || (len(followUp) > 0) != (c.want == trial.Fail) {
			t.Errorf("from %vMi to %vMi an hour, after %d trials: %s: %s", c.before, c.now, len(trials), check.Judgement,
				check.Why)
		}
	}
}

func TestASoakGoesOnBeforeItsBaselineIsMeasured(t *testing.T) {
	onRunner := func(v *version) { v.goal.Release = nil }
	before, after := healthyVersion(t, onRunner), healthyVersion(t, onRunner, leaksBy(422, 0))
	if _, check := checkChange(t, baseline.Afterwards, before, after, 1); !check.FailsBy(baseline.Growth) {
		t.Errorf("%s: %s", check.Judgement, check.Why)
	}
}

func TestNoDoubledP99IsPlainlyGreen(t *testing.T) {
	random, blind := rand.New(rand.NewPCG(3, 5)), 0
	for i := range uint64(200) {
		s, goal := checkedService(random)
		s.LatencyNoise = 0.5 * random.Float64()
		earlier, _ := checkOf(t, s, goal, nil, 2*i)
		s.Containers[0].Base *= 2
		trials, check := checkOf(t, s, goal, earlier, 2*i+1)
		if check.Judgement == trial.Pass && (check.Unseen == "" || len(trials) <= 4) {
			t.Errorf("noise of %.2f: passed after %d trials: %q", s.LatencyNoise, len(trials), check.Unseen)
		}
		if check.Unseen != "" && !slices.ContainsFunc(check.Findings, func(f baseline.Finding) bool { return f.Error }) {
			blind++
		}
	}
	if blind == 0 {
		t.Error("no service was noisy enough to hide it")
	}
}

func TestTuneAndCheckGiveALeakTheSameWords(t *testing.T) {
	for perHour, leaks := range map[float64]bool{0: false, 5: false, 60: true, 422: true} {
		s, goal := leaking(t, 0)
		earlier, _ := checkOf(t, s, goal, nil, 1)
		s, _ = leaking(t, perHour)
		_, check := checkOf(t, s, goal, earlier, 2)
		goal.MakesStalls = true // so that its limit falls
		r := NewRunner(s, goal.Scenarios, 1)
		r.Goal = goal
		_, result := tuned(t, r, r)
		inCheck, _ := check.LeakTest.Leak()
		inTune, found := result.LeakTest.Leak()
		if found != leaks || result.Verified == leaks || inTune.Kind != inCheck.Kind {
			t.Errorf("%vMi an hour: tune says %q, and check says %q", perHour, result.Why, check.Why)
		}
		pace, _, _ := strings.Cut(inCheck.String(), ", and would")
		if leaks && (!strings.Contains(result.Why, pace) || result.Settings[0].MemoryLimit != scenarios.GiB) {
			t.Errorf("%vMi an hour: %+v: tune says %q, and check says %q", perHour, result.Settings, result.Why, pace)
		}
	}
}

func TestATightCPULimitDoesNotSlowTheLeakTestDown(t *testing.T) {
	s, goal := leaking(t, 0)
	goal.Tuning.QoS = scenarios.Burstable
	goal.Tuning.Check.MaxSpeedup = 5
	r := NewRunner(s, goal.Scenarios, 1)
	r.Goal = goal
	_, result := tuned(t, r, r)
	if limit := result.Settings[0].CPULimit; !result.Verified || limit > 300 || result.LeakTest.Speedup < 4.5 {
		t.Errorf("a CPU limit of %v, and a leak test at %.1f times the rate", limit, result.LeakTest.Speedup)
	}
}

func TestAJobGetsNoLeakTest(t *testing.T) {
	run := trial.Trial{Step: trial.Step{Purpose: trial.Confirm}, Verdict: trial.Verdict{Judgement: trial.Pass}}
	run.Observation.Seconds = []trial.Second{{At: time.Second}}
	goal := trial.Goal{Job: &scenarios.Job{}}
	result, err := tuner.FollowUp(t.Context(), goal, []trial.Trial{run}, trial.Result{Verified: true}, nil)
	if err != nil || !result.Verified || result.LeakTest != nil {
		t.Errorf("%+v, %v", result, err)
	}
}

func TestAKillInTheLeakTestConfirmsNothing(t *testing.T) {
	s, goal := leaking(t, 0)
	goal.Tuning.Check.MaxSpeedup = 5 // so that a leak test follows
	r := NewRunner(s, goal.Scenarios, 1)
	trials, step := searched(t, goal, r)
	killed := trial.Verdict{Judgement: trial.Fail, Why: "app was OOM-killed"}
	killed.Culprit = &trial.Limit{Container: "app", Resource: trial.Memory}
	result, err := tuner.FollowUp(t.Context(), goal, trials, *step.Result, func(s trial.Step) (trial.Trial, error) {
		return trial.Trial{Step: s, Verdict: killed}, nil
	})
	if err != nil || !step.Result.Verified || result.Verified || result.LeakTest.Untested == "" {
		t.Errorf("%s: %+v, %v", result.Why, result.LeakTest, err)
	}
}
