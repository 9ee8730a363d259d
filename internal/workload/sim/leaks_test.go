package sim

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/trial"
)

// checkAlone runs a check of this kind without a version before, within that time.
func checkAlone(t *testing.T, kind baseline.Kind, v version, within time.Duration) ([]trial.Trial, baseline.Check) {
	t.Helper()
	m := baseline.Measurement{Goal: baseline.Goal{Goal: v.goal, Kind: kind, MaxTime: within}}
	r := v.runner(1)
	trials, err := m.RunTested(t.Context(), r, r.Elapsed, unsaved)
	if err != nil {
		t.Fatal(err)
	}
	return trials, baseline.Conclude(m.Goal, trials, nil)
}

func TestGrowthInAShortSoakOfAFixedLengthIsFollowedUp(t *testing.T) {
	isShort := func(v *version) {
		soak := &v.goal.Scenarios[len(v.goal.Scenarios)-1]
		soak.AutoLength, soak.Warmup = false, 0
		soak.Stages[0].For = time.Minute
		v.goal.Release = nil
	}
	for perHour, want := range map[float64]trial.Judgement{0: trial.Pass, 200: trial.Fail} {
		trials, c := checkAlone(t, baseline.Repeated{}, healthyVersion(t, isShort, leaksBy(perHour, 0)), time.Hour)
		_, followUp := baseline.SplitOffLeakTest(trials)
		if c.Judgement != want || (len(followUp) > 0) != (perHour > 0) {
			t.Errorf("%.0fMi an hour: %s after %d more trials: %s", perHour, c.Judgement, len(followUp), c.Why)
		}
	}
}

func TestAHighMemoryLimitHidesNoLeak(t *testing.T) {
	hasRoom := func(v *version) { v.goal.Before[0].MemoryLimit = 4 << 30 }
	_, c := checkBeside(t, healthyVersion(t, hasRoom), healthyVersion(t, hasRoom, leaksBy(60, 0)), 1)
	if !c.FailsBy(baseline.Growth) {
		t.Errorf("%s: %s", c.Judgement, c.Why)
	}
}

func TestEveryCommandGivesOneLeakTheSameSize(t *testing.T) {
	random := rand.New(rand.NewPCG(165, 1))
	for seed := range uint64(8) {
		perHour := 30 * math.Pow(40, random.Float64())
		noise := 0.05 * random.Float64()
		deployed := func(v *version) {
			v.goal.Release = nil
			v.goal.Tuning.MaxTime = 30 * time.Minute
		}
		isNoisy := func(v *version) { v.MemoryNoise = noise }
		sound := healthyVersion(t, deployed, isNoisy)
		leaking := healthyVersion(t, deployed, isNoisy, leaksBy(perHour, 0))

		base, _ := checkAlone(t, baseline.Repeated{}, sound, time.Hour)
		stored := baseline.Stored{Goal: sound.goal}
		stored.Trials, stored.LeakTrials = baseline.SplitOffLeakTest(base)
		_, alone := checkAlone(t, baseline.Repeated{}, leaking, 25*time.Minute)
		_, againstStored := checkAlone(t, stored, leaking, 25*time.Minute)
		_, release := checkBeside(t, healthyVersion(t, isNoisy), healthyVersion(t, isNoisy, leaksBy(perHour, 0)), seed)
		r := leaking.runner(seed)
		_, search := tuned(t, r, r)

		if search.Verified {
			t.Errorf("%.0fMi an hour: tune has confirmed its values", perHour)
		}
		for _, c := range []baseline.Check{alone, againstStored, release} {
			if !c.FailsBy(baseline.Growth) {
				t.Errorf("%.0fMi an hour: %s: %s", perHour, c.Judgement, c.Why)
			}
		}
		for command, test := range map[string]*trial.LeakTest{"check": alone.LeakTest, "tune": search.LeakTest,
			"check --baseline": againstStored.LeakTest, "check --before": release.LeakTest} {
			if leak, found := test.Leak(); !found || math.Abs(leak.PerHour/(1<<20)/perHour-1) > 0.15 {
				t.Errorf("%.0fMi an hour at a noise of %.2f: %s has found %+v", perHour, noise, command, test)
			}
		}
	}
}

func TestNoCheckPassesBesideGrowthThatItHadNoTimeToExplain(t *testing.T) {
	fixedLength := func(v *version) {
		for i := range v.goal.Scenarios {
			v.goal.Scenarios[i] = v.goal.Scenarios[i].Lasting(0, 2*time.Minute)
			v.goal.Scenarios[i].AutoLength = false
		}
	}
	for _, lengths := range []func(*version){nil, fixedLength} {
		for _, kind := range []baseline.Kind{baseline.Repeated{}, baseline.Release{}} {
			_, check := checkAlone(t, kind, healthyVersion(t, lengths, leaksBy(600, 0)), 7*time.Minute)
			if check.Judgement != trial.Inconclusive || !check.Filling || !strings.Contains(check.Why, "600Mi an hour") {
				t.Errorf("%T: %s: %s", kind, check.Judgement, check.Why)
			}
		}
	}
}

func TestAFirstAnswerFollowsUpSteadyGrowth(t *testing.T) {
	for perHour, want := range map[float64]trial.Judgement{0: trial.Pass, 300: trial.Fail, 1200: trial.Fail} {
		trials, first := checkAlone(t, baseline.Quick{}, healthyVersion(t, leaksBy(perHour, 0)), 25*time.Minute)
		if first.Judgement != want || (len(trials) > 1) != (perHour > 0) {
			t.Errorf("%.0fMi an hour: %s after %d trials: %s", perHour, first.Judgement, len(trials), first.Why)
		}
	}
}
