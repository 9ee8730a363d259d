package sim

import (
	"context"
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

// version is a simulated release with its requests and limits.
type version struct {
	Service
	goal trial.Goal
	// spoil, unless it is nil, adds to an observation what the model can't show.
	spoil func(trial.Step, *trial.Observation)
}

// healthyVersion returns a release that uses 100m and 100Mi, and requests 150m and 160Mi under a limit of 512Mi.
func healthyVersion(t *testing.T, changes ...func(*version)) version {
	t.Helper()
	service, goal := leaking(t, 0)
	goal.Before[0].Resources = scenarios.Resources{
		CPURequest: 150, MemoryRequest: 160 * scenarios.MiB, MemoryLimit: 512 * scenarios.MiB,
	}
	goal.Release = &trial.Release{}
	goal.FillsHeaps = true
	service.Containers[0].Base = 10 * time.Millisecond
	v := version{Service: service, goal: goal}
	for _, change := range changes {
		if change != nil {
			change(&v)
		}
	}
	return v
}

// runner returns a runner of the version that knows when its soaks may end.
func (v version) runner(seed uint64) *Runner {
	r := NewRunner(v.Service, v.goal.Scenarios, seed)
	r.Goal = v.goal
	return r
}

// copyOf is a simulated version as a check meets it: its observations pass through version.spoil.
type copyOf struct {
	*Runner
	spoil func(trial.Step, *trial.Observation)
}

func (c copyOf) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := c.Runner.RunTrial(ctx, step)
	if c.spoil != nil {
		c.spoil(step, &o)
	}
	return o, err
}

// checkChange runs the check of the version after as the product does. stage says when the version before runs.
func checkChange(t *testing.T, stage baseline.Stage, before, after version, seed uint64,
) ([]trial.Trial, baseline.Check) {
	t.Helper()
	m := baseline.Measurement{Goal: baseline.NewGoal(after.goal), Say: func(string) {}}
	m.Versus = baseline.VersionBefore{Name: "the base version", Stage: stage}
	m.Versus.Terms = baseline.NewTerms(before.goal, after.goal)
	m.MaxTime = baseline.DefaultTime(m.Goal)
	m.OpenBefore = func() (baseline.Version, error) {
		before.goal.Scenarios = after.goal.Scenarios
		before.goal.SLOs = after.goal.SLOs
		other := copyOf{before.runner(seed + 1), before.spoil}
		return baseline.Version{Goal: before.goal, Runner: other, Clock: other.Elapsed,
			EndLoadsAt: func(func(time.Duration) bool) {}, Close: func() error { return nil }}, nil
	}
	tested := copyOf{after.runner(seed), after.spoil}
	trials, err := m.RunTested(t.Context(), tested, tested.Elapsed, func(trial.Trial) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	m.CloseBefore()
	m.RunBefore(t.Context(), trials)
	return trials, baseline.Conclude(m.Goal, trials, nil)
}

// checkBeside runs the check of a release with the version before beside it.
func checkBeside(t *testing.T, before, after version, seed uint64) ([]trial.Trial, baseline.Check) {
	t.Helper()
	return checkChange(t, baseline.Beside, before, after, seed)
}

// leaksBy returns a change that makes a version keep so many Mi an hour, up to most. 0 is without an end.
func leaksBy(miPerHour float64, most scenarios.Bytes) func(*version) {
	return func(v *version) {
		v.Containers[0].Leak = scenarios.Bytes(miPerHour * float64(scenarios.MiB) / 3600 / v.Rate)
		v.Containers[0].LeakMost = most * scenarios.MiB
	}
}

// both returns a change that makes all of these changes.
func both(changes ...func(*version)) func(*version) {
	return func(v *version) {
		for _, change := range changes {
			change(v)
		}
	}
}

func usesCPU(millicores float64) func(*version) {
	return func(v *version) { v.Containers[0].Usage = millicores }
}

func repliesIn(p99 time.Duration) func(*version) {
	return func(v *version) { v.Containers[0].Base = p99 }
}

func hasHeap(mi scenarios.Bytes) func(*version) {
	return func(v *version) {
		size := mi * scenarios.MiB
		v.goal.Heaps = []trial.Heap{{Container: v.goal.Before[0].Container, Source: "a flag", Least: size, Most: size}}
	}
}

func runsAJVM(v *version) {
	c := &v.Containers[0]
	c.Anon = 20 * scenarios.MiB
	c.BesideHeap = 60 * scenarios.MiB
	c.HeapShare = 0.5
}

func TestAReleaseAnswersForWhatItChanges(t *testing.T) {
	strict := func(v *version) { v.goal.Tuning.Check.FailOnChange = true }
	accepts := func(v *version) { v.goal.Tuning.Check.AcceptedGrowth = 150 * scenarios.MiB }
	faster := func(v *version) { v.goal.Tuning.Check.MaxSpeedup = 20 }
	tooLarge := func(v *version) { v.Containers[0].Anon = 600 * scenarios.MiB }
	requestsLess := func(v *version) { v.goal.Before[0].CPURequest = 50 }
	for name, c := range map[string]struct {
		before, after func(*version)
		// fails is the rule of the first error. shared and worse are parts of the note and of the clear change.
		fails         baseline.Rule
		shared, worse string
		searches      bool
	}{
		"no change":               {},
		"a cache that fills":      {after: leaksBy(600, 15)},
		"a slow cache":            {before: faster, after: both(faster, leaksBy(120, 40))},
		"a slow leak":             {after: leaksBy(100, 0), fails: baseline.Growth},
		"a leak in a JVM":         {before: runsAJVM, after: both(runsAJVM, leaksBy(100, 0)), fails: baseline.Growth},
		"a JVM without a leak":    {before: runsAJVM, after: runsAJVM},
		"a leak past the request": {after: leaksBy(2048, 0), fails: baseline.Growth, worse: "memory"},
		"an accepted growth":      {after: both(leaksBy(100, 0), accepts)},
		"more than is accepted":   {after: both(leaksBy(300, 0), accepts), fails: baseline.Growth},
		"a leak of both":          {before: leaksBy(100, 0), after: leaksBy(100, 0), shared: "grows by"},
		"a faster leak":           {before: leaksBy(100, 0), after: leaksBy(300, 0), fails: baseline.Growth},
		"more CPU that fits":      {after: usesCPU(130), worse: "30% more CPU"},
		"the same, if strict":     {after: both(usesCPU(130), strict), fails: baseline.Regression, worse: "CPU"},
		"slower replies":          {after: repliesIn(140 * time.Millisecond), worse: "14 times as long"},
		"CPU above the request":   {after: usesCPU(250), fails: baseline.TooSmall, worse: "CPU", searches: true},
		"a lower request":         {after: requestsLess, fails: baseline.TooSmall, searches: true},
		"both above the request":  {before: usesCPU(250), after: usesCPU(260), shared: "CPU request"},
		"one just above it":       {before: usesCPU(160), after: usesCPU(170), shared: "CPU request"},
		"a heap of both":          {before: hasHeap(600), after: hasHeap(600), shared: "heap may grow"},
		"a larger heap": {before: hasHeap(400), after: hasHeap(600), fails: baseline.TooSmall,
			searches: true},
		"a kill":       {after: tooLarge, fails: baseline.Failed, searches: true},
		"a missed SLO": {after: repliesIn(400 * time.Millisecond), fails: baseline.Failed, worse: "as long"},
		"an SLO that both miss": {before: repliesIn(300 * time.Millisecond), after: repliesIn(300 * time.Millisecond),
			shared: "p99"},
		"a leak that also costs CPU": {after: both(usesCPU(250), leaksBy(1024, 0)), fails: baseline.Growth,
			worse: "CPU"},
		"a cache that also costs CPU": {after: both(usesCPU(250), leaksBy(1024, 55)), fails: baseline.TooSmall,
			worse: "CPU", searches: true},
		"a slow cache that also costs CPU": {before: faster, after: both(faster, usesCPU(250), leaksBy(30, 40)),
			fails: baseline.TooSmall, worse: "CPU", searches: true},
		"a leak behind that SLO": {before: repliesIn(300 * time.Millisecond),
			after: both(repliesIn(300*time.Millisecond), leaksBy(200, 0)), fails: baseline.Growth, shared: "p99"},
	} {
		t.Run(name, func(t *testing.T) {
			after := healthyVersion(t, c.after)
			trials, check := checkBeside(t, healthyVersion(t, c.before), after, 1)
			if (c.fails == "") != (check.Judgement == trial.Pass) || (c.fails != "" && !check.FailsBy(c.fails)) {
				t.Errorf("%s after %d trials: %s", check.Judgement, len(trials), check.Why)
			}
			var shared string
			for _, f := range check.Findings {
				if f.Shared {
					shared += f.Text
				}
			}
			for got, want := range map[*string]string{&shared: c.shared, new(check.ClearChange()): c.worse} {
				if (*got == "") != (want == "") || !strings.Contains(*got, want) {
					t.Errorf("got %q, want %q", *got, want)
				}
			}
			if got := check.NeedsHigherValues(trials); got != c.searches {
				t.Errorf("a search follows: %v", got)
			}
			if (check.Change.MemoryBefore > 0) != (name == "a kill") {
				t.Errorf("the memory before a kill is %v", check.Change.MemoryBefore)
			}
			if c.searches && check.LacksOnlyCPU(after.goal, trials) != strings.Contains(check.Why, "CPU request") {
				t.Errorf("the search takes the wrong resources after: %s", check.Why)
			}
		})
	}
}

// The services differ in their noise, and in how close they are to their requests and to their SLO.
func TestAnUnchangedReleaseIsNeverRed(t *testing.T) {
	random := rand.New(rand.NewPCG(14, 1))
	for i := range uint64(100) {
		usage := 100 + 100*random.Float64()
		p99 := time.Duration((20 + 250*random.Float64()) * float64(time.Millisecond))
		noise := random.Float64()
		v := healthyVersion(t, usesCPU(usage), repliesIn(p99), func(v *version) {
			v.LatencyNoise = 0.1 * noise
			v.UsageNoise = 0.03 * noise
			v.MemoryNoise = 0.03 * noise
			v.Jitter = 0.01 * noise
		})
		if _, check := checkBeside(t, v, v, 2*i); check.Judgement != trial.Pass {
			t.Errorf("%.0fm, a p99 of %v, noise %.2f: %s: %s", usage, p99, noise, check.Judgement, check.Why)
		}
	}
}

func TestASearchGoesOnFromTheSoakOfACheck(t *testing.T) {
	after := healthyVersion(t, usesCPU(250))
	checked, _ := checkBeside(t, healthyVersion(t), after, 1)
	after.goal.Tuning.RaiseOnly = true
	r := after.runner(3)
	trials, last, err := tuner.Search(t.Context(), after.goal, tuner.FromCheck(after.goal, checked), r, r.Elapsed,
		func(trial.Trial) error { return nil })
	if err != nil || !last.Result.Verified || last.Result.Settings[0].CPURequest < 250 {
		t.Fatalf("%v: %s: %v", err, last.Reason, last.Result.Settings)
	}
	if slices.ContainsFunc(trials[1:], func(t trial.Trial) bool { return t.Step.Soak() }) {
		t.Errorf("the soak was repeated, in %d trials", len(trials))
	}
}

func TestASearchRepeatsNoSoakAtValuesThatAreTooLow(t *testing.T) {
	after := healthyVersion(t, hasHeap(1024), leaksBy(600, 15))
	checked, _ := checkBeside(t, healthyVersion(t), after, 1)
	after.goal.Tuning.RaiseOnly = true
	after.goal.FollowsCheck = true
	first := tuner.FromCheck(after.goal, checked)
	first[0].Observation.Seconds = first[0].Observation.Seconds[:60] // the cache still fills
	r := after.runner(3)
	trials, last, err := tuner.Search(t.Context(), after.goal, first, r, r.Elapsed,
		func(trial.Trial) error { return nil })
	if err != nil || !last.Result.Verified {
		t.Fatalf("%v: %s", err, last.Reason)
	}
	for _, done := range trials[1:] {
		if limit := done.Step.Settings[0].MemoryLimit; limit < scenarios.GiB {
			t.Errorf("trial %d had a limit of %v: %s", done.Number, limit, done.Step.Reason)
		}
	}
}

func TestASearchStopsOnALeak(t *testing.T) {
	for perHour, within := range map[float64]time.Duration{100: 13 * time.Minute, 2048: 13 * time.Minute} {
		v := healthyVersion(t, leaksBy(perHour, 0))
		v.goal.Tuning.MaxTime = 30 * time.Minute
		r := v.runner(1)
		ignore := func(trial.Trial) error { return nil }
		trials, last, err := tuner.Search(t.Context(), v.goal, nil, r, r.Elapsed, ignore)
		wasKilled := slices.ContainsFunc(trials, func(t trial.Trial) bool { return len(t.Observation.Kills) > 0 })
		if err != nil || len(last.Result.Unsettled) == 0 || last.Result.Verified || wasKilled || r.Elapsed() > within {
			t.Errorf("%vMi an hour, after %v: %v: %s", perHour, r.Elapsed(), err, last.Reason)
		}
	}
}

func TestASoakThatIsTheOnlyScenarioRunsOnce(t *testing.T) {
	onlySoaks := func(v *version) { v.goal.Tuning.Probe = v.goal.Tuning.Confirm }
	hasItsProgramRead := func(v *version) {
		v.spoil = func(_ trial.Step, o *trial.Observation) {
			o.Programs = []trial.Program{{Container: v.Containers[0].Name}}
		}
	}
	for name, c := range map[string]struct {
		version       version
		hasShortTrial bool
	}{
		"the soak has read the program":         {healthyVersion(t, onlySoaks, hasItsProgramRead), false},
		"an unread program may have a heap":     {healthyVersion(t, onlySoaks), true},
		"the file has a short scenario as well": {healthyVersion(t, hasItsProgramRead), true},
	} {
		trials, check := checkBeside(t, c.version, c.version, 1)
		got := slices.ContainsFunc(trials, func(t trial.Trial) bool { return t.Step.Purpose == trial.Validate })
		if got != c.hasShortTrial || check.Judgement != trial.Pass {
			t.Errorf("%s: short trial %v, want %v; %s: %s", name, got, c.hasShortTrial, check.Judgement, check.Why)
		}
	}
}
