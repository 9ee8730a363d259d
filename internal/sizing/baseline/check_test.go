package baseline

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func checkGoal() Goal {
	shape := func(name string, kind scenarios.ScenarioKind, length time.Duration) scenarios.Scenario {
		return scenarios.Scenario{Name: name, Kind: kind, Stages: []scenarios.Stage{{From: 200, To: 200, For: length}}}
	}
	all := []scenarios.Scenario{shape("ramp", scenarios.Ramp, 10*time.Second), shape("soak", scenarios.Soak, 30*time.Second)}
	settings := trial.Settings{{Container: "app", Resources: scenarios.Resources{CPULimit: 1000, MemoryLimit: 100 * scenarios.MiB}}}
	return Goal{Kind: Repeated{}, MaxTime: 10 * time.Minute, Goal: trial.Goal{Before: settings, Replicas: 1,
		Scenarios: all,
		SLOs:      map[string][]scenarios.SLO{"ramp": nil, "soak": nil},
		Tuning:    scenarios.Tuning{Probe: "ramp", Confirm: "soak"}}}
}

// scripted is a runner whose n-th trial is that of the script, the last again and again.
type scripted struct {
	trials []trial.Trial
	n      int
	now    time.Duration
}

func (s *scripted) RunTrial(context.Context, trial.Step) (trial.Observation, error) {
	t := s.trials[min(s.n, len(s.trials)-1)]
	s.n++
	s.now += 20 * time.Second
	return t.Observation, nil
}

// ran runs a check over trials with these CPUs per hit, the soak first; the baseline is four trials of 1 ms.
func ran(t *testing.T, g Goal, observations ...trial.Trial) ([]trial.Trial, Check) {
	t.Helper()
	s := &scripted{trials: observations}
	m := Measurement{Goal: g}
	trials, err := m.RunTested(t.Context(), s, func() time.Duration { return s.now },
		func(trial.Trial) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	return trials, Conclude(g, trials, nil)
}

func fourTrials() []trial.Trial {
	var all []trial.Trial
	for i := range 4 {
		all = append(all, comparableTrial(i+1, []string{"soak", "ramp"}[i%2], 1, 10))
	}
	return all
}

func TestCheck(t *testing.T) {
	at := func(cpu float64) trial.Trial { return comparableTrial(1, "ramp", cpu, 10) }
	killed := at(1)
	killed.Observation.Kills = []trial.Kill{{Kind: trial.OOMKill, Container: "app", At: time.Second}}
	killed.Observation.Containers = []trial.ContainerUse{{Container: "app", CPULimit: 1000, MemoryLimit: 100 * scenarios.MiB, OOMKills: new(int64(1))}}
	starved := at(1)
	starved.Observation.Invalid = []trial.Doubt{{Kind: trial.GeneratorBound, Text: "the generator fell behind"}}
	for _, c := range []struct {
		name         string
		baseline     []trial.Trial
		observations []trial.Trial
		trials       int
		judgement    trial.Judgement
		why          string
	}{
		{"as good as the baseline", fourTrials(), []trial.Trial{at(1)}, 2, trial.Pass, "nothing got worse"},
		{"no baseline yet", nil, []trial.Trial{at(1)}, 4, trial.Pass, "no baseline"},
		{"30% more CPU per request", fourTrials(), []trial.Trial{at(1.3)}, 4, trial.Fail, "app CPU per request 30% worse"},
		{"worse once", fourTrials(), []trial.Trial{at(1.3), at(1)}, 8, trial.Pass, ""},
		{"better", fourTrials(), []trial.Trial{at(0.7)}, 2, trial.Pass, ""},
		{"killed", fourTrials(), []trial.Trial{killed}, 1, trial.Fail, "OOM-killed"},
		{"a starved generator", fourTrials(), []trial.Trial{starved}, 4, trial.Inconclusive, "the generator fell behind"},
		{"a starved generator once", fourTrials(), []trial.Trial{starved, at(1)}, 4, trial.Pass, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := checkGoal()
			if c.baseline != nil {
				g.Kind = Stored{Trials: c.baseline}
			}
			trials, check := ran(t, g, c.observations...)
			if len(trials) != c.trials || check.Judgement != c.judgement || !strings.Contains(check.Why, c.why) {
				t.Errorf("%d trials, want %d; %s, want %s: %s", len(trials), c.trials, check.Judgement, c.judgement, check.Why)
			}
		})
	}
}

// growingBy is a trial of so many seconds in which memory rises from 60Mi by so many Mi an hour.
func growingBy(perHour float64, seconds int) trial.Trial {
	t := comparableTrial(1, "ramp", 1, 10)
	t.Observation.Containers[0].MemoryLimit = scenarios.GiB
	for i := range seconds {
		memory := scenarios.Bytes((60 + perHour*float64(i)/3600) * float64(scenarios.MiB))
		t.Observation.Seconds = append(t.Observation.Seconds,
			trial.Second{At: time.Duration(i+1) * time.Second, Containers: []trial.ContainerSecond{{Memory: &memory}}})
	}
	return t
}

// Slow growth is a warning with its pace; a soak too short to tell is a note. Neither fails the check.
func TestCheckWarnsOfGrowth(t *testing.T) {
	g := checkGoal()
	g.Kind = Stored{Trials: fourTrials()}
	if _, check := ran(t, g, growingBy(25, 600)); check.Judgement == trial.Pass {
		t.Error("growth that is fast enough for a leak has passed")
	}
	trials, check := ran(t, g, growingBy(19, 600))
	if check.Judgement != trial.Pass || len(check.Findings) != 1 {
		t.Fatalf("%s: %s %+v", check.Judgement, check.Why, check.Findings)
	}
	f := check.Findings[0]
	if f.Rule != Growth || f.Error || f.Container != "app" || f.Trials[0] != trials[0].Number ||
		!strings.Contains(f.Text, "19Mi") {
		t.Errorf("%+v", f)
	}
	_, check = ran(t, g, growingBy(30, 100))
	if len(check.Findings) != 0 || !slices.Contains(check.Notes, "too short to rule out a memory leak of app: soak for 5 minutes or more") {
		t.Errorf("%+v %q", check.Findings, check.Notes)
	}
}

func TestCheckKeepsItsTime(t *testing.T) {
	g := checkGoal()
	g.MaxTime = 50 * time.Second // two trials of 20 s, and no room for a third
	trials, check := ran(t, g, comparableTrial(1, "ramp", 1, 10))
	if len(trials) != 2 || check.Judgement != trial.Pass {
		t.Errorf("%d trials, %s", len(trials), check.Why)
	}
}

// What ends a check before it has decided makes it no pass: a person, its time, a broken instrument, too little time.
func TestCheckCutShort(t *testing.T) {
	g := checkGoal()
	for name, c := range map[string]struct {
		broken error
		why    string
	}{
		"a person":            {why: "it was interrupted"},
		"a broken instrument": {broken: errors.New("no space left"), why: "no space left"},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			s := &scripted{trials: []trial.Trial{comparableTrial(1, "ramp", 1, 10)}}
			record := func(tr trial.Trial) error {
				if tr.Number == 3 && c.broken != nil {
					return c.broken
				}
				if tr.Number == 2 && c.broken == nil {
					cancel()
				}
				return nil
			}
			trials, err := (&Measurement{Goal: g}).RunTested(ctx, s, func() time.Duration { return s.now }, record)
			check := Conclude(g, trials, err)
			if len(trials) != 2 || err == nil || check.Judgement != trial.Inconclusive || !strings.Contains(check.Why, c.why) {
				t.Errorf("%d trials, %v, %s: %s", len(trials), err, check.Judgement, check.Why)
			}
			if notes := strings.Join(check.Notes, "\n"); strings.Contains(notes, "time for") {
				t.Errorf("time was not short: %s", notes)
			}
			trials[0].Verdict = trial.Verdict{Judgement: trial.Fail, Mode: trial.OOM, Why: "killed"}
			if check := Conclude(g, trials, err); check.Judgement != trial.Fail {
				t.Errorf("what was killed is %s: %s", check.Judgement, check.Why)
			}
		})
	}
	ctx, cancel := context.WithTimeoutCause(t.Context(), 0, errors.New("the 10s of --max-time were over"))
	defer cancel()
	<-ctx.Done()
	if why := trial.Interruption(ctx); !strings.Contains(why, "--max-time") {
		t.Errorf("a deadline is %q", why)
	}
	g.Kind, g.MaxTime = Stored{Trials: fourTrials()}, 50*time.Second // 8% worse in two trials, and no time for two more
	if trials, check := ran(t, g, comparableTrial(1, "ramp", 1.08, 10)); len(trials) != 2 || check.Judgement != trial.Inconclusive ||
		!strings.Contains(check.Why, "no time") || !strings.Contains(check.Why, "CPU per request") {
		t.Errorf("%d trials, %s: %s", len(trials), check.Judgement, check.Why)
	}
}

// A mistake in the scenario file ends a check at once. Time was not short.
func TestCheckOfAMistake(t *testing.T) {
	g, mistaken := checkGoal(), comparableTrial(1, "ramp", 1, 10)
	mistaken.Step.Purpose = trial.Confirm
	mistaken.Verdict = trial.Verdict{Judgement: trial.Inconclusive, Why: "all requests got 404", Fix: "Correct the path."}
	if check := Conclude(g, []trial.Trial{mistaken}, nil); check.Judgement != trial.Inconclusive || strings.Contains(check.Why+strings.Join(check.Notes, ""), "time") {
		t.Errorf("%s: %s %q", check.Judgement, check.Why, check.Notes)
	}
}

// A container of the baseline that is gone is not measured; a figure that is gone is told.
func TestCheckTellsWhatItLacks(t *testing.T) {
	g := checkGoal()
	g.Kind = Stored{Trials: fourTrials()}
	for i := range g.storedTrials() {
		step := &g.storedTrials()[i].Step
		step.Settings = append(slices.Clone(step.Settings), trial.ContainerSettings{Container: "proxy"})
	}
	if _, check := ran(t, g, comparableTrial(1, "ramp", 1, 10)); check.Judgement != trial.Inconclusive || !strings.Contains(check.Why, "proxy") {
		t.Errorf("%s: %s", check.Judgement, check.Why)
	}
	g.Kind = Stored{Trials: fourTrials()}
	blind := comparableTrial(1, "ramp", 1, 10)
	blind.Observation.Load.Response = blind.Observation.Load.Response[:1]
	if _, check := ran(t, g, blind); check.Judgement != trial.Pass || !strings.Contains(strings.Join(check.Notes, "\n"), "p99 response time can't be compared") {
		t.Errorf("%s: %q", check.Judgement, check.Notes)
	}
	if _, check := ran(t, g, comparableTrial(1, "ramp", 1, 10)); !strings.Contains(strings.Join(check.Notes, "\n"), "smallest regressions") {
		t.Errorf("%q", check.Notes)
	}
}

// What is needed while starting is used, too; where that is not known nothing is too large.
func TestCheckTooLargeKnowsTheStart(t *testing.T) {
	for name, c := range map[string]struct {
		change          func(*trial.Observation)
		findings, notes int
	}{
		"as it is":              {func(*trial.Observation) {}, 2, 0},
		"a peak while starting": {func(o *trial.Observation) { o.Containers[0].MemoryPeak = new(290 * scenarios.MiB) }, 1, 0},
		"CPU while starting":    {func(o *trial.Observation) { o.Containers[0].StartupCPU = new(1.8) }, 1, 0},
		"no peak known":         {func(o *trial.Observation) { o.Containers[0].MemoryPeak = nil }, 1, 1},
		"no start-up known":     {func(o *trial.Observation) { o.Startup = nil }, 1, 1},
		"no fresh replicas":     {func(o *trial.Observation) { o.Fresh = false }, 0, 2},
	} {
		g := checkGoal()
		g.Goal.Before[0].MemoryLimit = 300 * scenarios.MiB
		trials := fourTrials()
		for i := range trials {
			o := &trials[i].Observation
			o.Containers[0].CPU, o.Containers[0].CPUMax = new(0.36), new(0.45)
			o.Fresh = true
			c.change(o)
		}
		check := Conclude(g, trials, nil)
		if len(check.Findings) != c.findings || len(check.Notes) != c.notes {
			t.Errorf("%s: %+v %q", name, check.Findings, check.Notes)
		}
	}
}

func TestMostUsedIsNotAboveTheLimit(t *testing.T) {
	for limit, want := range map[scenarios.MilliCPU]float64{0: 1.6, 2000: 1.6, 730: 0.73} {
		tr := comparableTrial(1, "ramp", 1, 10)
		o := &tr.Observation
		o.Fresh, o.Startup = true, new(time.Second)
		o.Containers[0].CPULimit, o.Containers[0].CPUMax, o.Containers[0].StartupCPU = limit, new(0.1), new(1.6)
		if cores, _ := MostUsed([]trial.Trial{tr}, "app"); cores != want {
			t.Errorf("with a limit of %v it used %g cores, want %g", limit, cores, want)
		}
	}
}

func TestOtherLoad(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*trial.Goal)
		other  bool
	}{
		"the same":           {func(*trial.Goal) {}, false},
		"another warm-up":    {func(g *trial.Goal) { g.Scenarios[0].Warmup = time.Second }, true},
		"other traffic":      {func(g *trial.Goal) { g.Traffic = "b" }, true},
		"traffic not known":  {func(g *trial.Goal) { g.Traffic = "" }, true},
		"a replica more":     {func(g *trial.Goal) { g.Replicas = 2 }, true},
		"replicas not known": {func(g *trial.Goal) { g.Replicas = 0 }, false},
		"a scenario less":    {func(g *trial.Goal) { g.Scenarios = g.Scenarios[:1] }, true},
	} {
		a, b := checkGoal().Goal, checkGoal().Goal
		a.Traffic, b.Traffic = "a", "a"
		c.change(&a)
		if how := OtherLoad(a, b); (how != "") != c.other {
			t.Errorf("%s: %q", name, how)
		}
	}
}

func TestCheckTooLarge(t *testing.T) {
	g := checkGoal()
	g.Goal.Before[0].MemoryLimit = 300 * scenarios.MiB
	_, check := ran(t, g, comparableTrial(1, "soak", 1.8, 10)) // 450m of 1000m: more than twice
	if check.Judgement != trial.Pass || len(check.Findings) != 2 || check.Findings[0].Rule != TooLarge || check.Findings[0].Error {
		t.Errorf("%s %+v", check.Judgement, check.Findings)
	}
	g.Before[0].CPURequest = 500
	if _, check = ran(t, g, comparableTrial(1, "soak", 1.8, 10)); !check.Findings[0].OnlyLimit || check.Findings[1].OnlyLimit {
		t.Errorf("the CPU request fits, and the memory request is its limit: %+v", check.Findings)
	}
	g.FailOnTooLarge = true
	if _, check = ran(t, g, comparableTrial(1, "soak", 1.8, 10)); check.Judgement != trial.Fail {
		t.Errorf("--fail-on too-large: %s", check.Judgement)
	}
	g.Goal.Before[0].CPULimit, g.Goal.Before[0].MemoryLimit = 900, 160*scenarios.MiB // exactly twice
	if _, check = ran(t, g, comparableTrial(1, "soak", 1.8, 10)); len(check.Findings) != 0 {
		t.Errorf("%+v", check.Findings)
	}
}

// A failure that the same trial does not repeat is no failure, and no pass either.
func TestCheckOneFailureOfTwoIsDoubt(t *testing.T) {
	g := checkGoal()
	trials := fourTrials()
	trials[1].Verdict = trial.Verdict{Judgement: trial.Fail, Mode: trial.HighLatency, Why: "p99 300 ms of 200 ms"}
	if c := Conclude(g, trials, nil); c.Judgement != trial.Inconclusive || !strings.Contains(c.Why, "trial 2") {
		t.Errorf("%s: %s", c.Judgement, c.Why)
	}
	trials[3].Verdict = trials[1].Verdict
	if c := Conclude(g, trials, nil); c.Judgement != trial.Fail {
		t.Errorf("%s: %s", c.Judgement, c.Why)
	}
}

func TestBaselineTrials(t *testing.T) {
	trials := fourTrials()
	trials[0].Step.Settings = trial.Settings{{Container: "app", Resources: scenarios.Resources{CPULimit: 500, MemoryLimit: 100 * scenarios.MiB}}}
	if all := Of(nil, trials); len(all) != 3 || all[0].Number != 2 {
		t.Errorf("%d trials at the last settings", len(all))
	}
	if all := Of(&trial.Result{Settings: trials[0].Step.Settings}, trials); len(all) != 1 || all[0].Number != 1 {
		t.Errorf("%d trials at the derived settings", len(all))
	}
	if all := Of(nil, nil); all != nil {
		t.Error("trials of nothing")
	}
}

// A search that went on cold leaves short trials of fresh replicas; what is compared with them is as cold.
func TestCheckIsAsColdAsItsBaseline(t *testing.T) {
	g := checkGoal()
	short := func() trial.Step {
		step, _ := g.Kind.next(g, []trial.Trial{comparableTrial(1, "soak", 1, 10)}, 0)
		return step
	}
	if short().Fresh {
		t.Error("fresh replicas for a short trial without a baseline")
	}
	g.Kind = Stored{Trials: fourTrials()}
	for i := range g.storedTrials() {
		g.storedTrials()[i].Observation.Fresh = true
	}
	if !short().Fresh {
		t.Error("warm replicas, though every short trial of the baseline had fresh ones")
	}
	g.storedTrials()[1].Observation.Fresh = false
	if short().Fresh {
		t.Error("fresh replicas, though a short trial of the baseline had warm ones")
	}
}

// A baseline has three trials to compare with if one of its soaks went on.
func TestABaselineOfThreeTrialsNeedsAThirdTrial(t *testing.T) {
	g := checkGoal()
	g.Kind = Stored{Trials: []trial.Trial{
		comparableTrial(2, "ramp", 1, 10), comparableTrial(3, "soak", 1, 10), comparableTrial(4, "ramp", 1.02, 10),
	}}
	trials, check := ran(t, g, comparableTrial(1, "ramp", 0.99, 10), comparableTrial(1, "ramp", 1, 10), comparableTrial(1, "ramp", 1.01, 10))
	if len(trials) != 3 || check.Judgement != trial.Pass {
		t.Fatalf("%d trials, %s: %s", len(trials), check.Judgement, check.Why)
	}
	two := find(t, Compare(g.storedTrials(), trials[:2]).Differences, "CPU per hit")
	three := find(t, check.Differences, "CPU per hit")
	t.Logf("the smallest regression is %s with two trials, and %s with three", two.Size(two.SmallestWorse), three.Size(three.SmallestWorse))
	if two.SmallestWorse < 5 || three.SmallestWorse > 0.3 {
		t.Error("want over 500% and under 30%")
	}
}

func TestTheNoiseOfAFallIsNoLessThanTheSmallestRegression(t *testing.T) {
	if got := (Difference{Change: -0.01, Noise: 0.5, SmallestWorse: 1}).NoiseText(); got != "±100%" {
		t.Errorf("the noise is %s", got)
	}
}

func TestACheckDoesNotEndWithASingleRepeat(t *testing.T) {
	for names, want := range map[string]int{"soak ramp spike": 4, "ramp soak ramp spike": 3, "ramp ramp": 4} {
		var stored Stored
		for i, name := range strings.Fields(names) {
			stored.Trials = append(stored.Trials, comparableTrial(i+1, name, 1, 10))
		}
		g := checkGoal()
		g.Kind = stored
		if trials, _ := ran(t, g, comparableTrial(1, "ramp", 1, 10)); len(trials) != want {
			t.Errorf("a baseline of %s: %d trials, want %d", names, len(trials), want)
		}
	}
}

func TestATrialWithoutCountersHidesNoUsage(t *testing.T) {
	unread := trial.Trial{Verdict: trial.Verdict{Judgement: trial.Inconclusive}, Observation: trial.Observation{
		Containers: []trial.ContainerUse{{Container: "app"}}, Invalid: []trial.Doubt{{Kind: trial.CountersMissing}},
	}}
	repeated := trial.Trial{Observation: trial.Observation{
		Containers: []trial.ContainerUse{{Container: "app", CPUMax: new(0.25)}},
	}}
	if cores := MostCoresUnderLoad([]trial.Trial{unread, repeated}, "app"); cores != 0.25 {
		t.Errorf("%v cores, want those of the repeated trial", cores)
	}
	if cores := MostCoresUnderLoad([]trial.Trial{unread}, "app"); !math.IsNaN(cores) {
		t.Errorf("%v cores, although none are known", cores)
	}
}

// A label accepts only the exit code 1.
func TestAWeakerTestThatMeasuredNothingIsInconclusive(t *testing.T) {
	g := checkGoal()
	g.Versus.Weakened = []Finding{{Rule: WeakerTest, Error: true, Text: "the rate falls"}}
	if check := Conclude(g, nil, nil); check.Judgement != trial.Inconclusive {
		t.Errorf("without a trial: %s: %s", check.Judgement, check.Why)
	}
	if _, check := ran(t, g, comparableTrial(1, "ramp", 1, 10)); check.Judgement != trial.Fail {
		t.Errorf("with trials: %s: %s", check.Judgement, check.Why)
	}
}
