package envelope

import (
	"context"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/capacity"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestEveryRowHoldsItsRateAndThePeakIsSoakedAsPrinted(t *testing.T) {
	s, search := plain(), searchFor(t, 600)
	found, trials := s.run(t, search)
	for _, row := range found.Rows {
		c := row.Choice
		if c == nil || !s.holds(search, c.Shape, c.Memory, row.Hits) {
			t.Fatalf("row %+v: %+v does not hold", row, c)
		}
		if c.OneLess != nil && *c.OneLess && !s.holds(search, Shape{c.Replicas - 1, c.CPU}, c.Memory, row.Hits) {
			t.Errorf("%v is said to hold %g/s with one Pod less", c.Shape, row.Hits)
		}
	}
	_, result := search.Conclude(trials, nil)
	c, soak := found.AtPeak().Choice, trials[found.Trial-1].Step
	if !result.Verified || !soak.Fresh || soak.Rate != 600 || soak.Replicas != c.Replicas || result.Replicas != c.Replicas ||
		!slices.Equal(soak.Settings, search.settings(c.CPU, c.Memory)) || !slices.Equal(soak.Settings, result.Settings) {
		t.Errorf("printed %+v, soaked %+v, result %+v", c, soak, result)
	}
	if p := found.Proof; p == nil || !p.Soaked || math.Abs(*p.Error) > 0.15 || slices.ContainsFunc(found.Points()[:len(found.Points())-1], func(m Point) bool { return m.Shape == p.Shape }) {
		t.Errorf("the proof is %+v", p)
	}
	if found.Ceiling != nil || *found.Drift.Change != 0 {
		t.Errorf("ceiling %+v, drift %+v", found.Ceiling, found.Drift)
	}
}

func TestOneThreadGetsNoSecondCore(t *testing.T) {
	s := plain()
	s.usable = func(float64) float64 { return 1 }
	found, _ := s.run(t, searchFor(t, 900))
	if c := found.AtPeak().Choice; c == nil || c.CPU > 1000 || c.Replicas < 3 {
		t.Errorf("chose %+v", c)
	}
	if at, _ := found.At(Shape{1, 2000}); at.GaveWay != capacity.ThreadGaveWay {
		t.Errorf("at 2000m %q gave way", at.GaveWay)
	}
}

func TestADatabaseIsNamedAndNothingIsAdvisedAboveIt(t *testing.T) {
	s := plain()
	s.database = 800
	found, _ := s.run(t, searchFor(t, 500))
	if c := found.Ceiling; c == nil || c.Who != "db:5432" || c.Hits > 720 || c.Hits < 640 { // p99 reaches 200 ms at 720/s
		t.Fatalf("the ceiling is %+v", c)
	}
	if found.Judgement != trial.Pass || found.Rows[2].Choice != nil || !strings.Contains(found.Rows[2].Why, "more Pods do not help") {
		t.Errorf("%s; twice the peak: %+v", found.Judgement, found.Rows[2])
	}
	if found, _ = s.run(t, searchFor(t, 1000)); found.Judgement != trial.Fail {
		t.Errorf("a peak above the database: %s, %s", found.Judgement, found.Why)
	}
}

func TestAFullMachineIsNoSharedBottleneck(t *testing.T) {
	s := plain()
	s.machine = 2
	found, _ := s.run(t, searchFor(t, 500))
	last := found.Scaling[len(found.Scaling)-1]
	if found.Ceiling != nil || last.GaveWay != MachineGaveWay {
		t.Errorf("ceiling %+v, last point %+v", found.Ceiling, last)
	}
}

func TestNothingIsExtrapolatedOrDrawnAcrossAWholeCore(t *testing.T) {
	point := func(n int, cpu scenarios.MilliCPU, hits float64) Point {
		return Point{Shape: Shape{n, cpu}, Hits: &hits, Cause: Cause{GaveWay: capacity.CPUGaveWay}}
	}
	e := Envelope{Sizes: []Point{point(1, 250, 100), point(1, 1000, 400), point(1, 1200, 500), point(1, 1800, 700), point(1, 2000, 900)},
		Scaling: []Point{point(1, 250, 100), point(2, 250, 200), point(4, 250, 300)}}
	for shape, want := range map[Shape]float64{
		{1, 500}: 200, {3, 250}: 250, {2, 500}: 300, // as 4 × 250m
		{1, 200}: 0, {1, 1100}: 0, {1, 1900}: 0, {1, 2100}: 0, {5, 250}: 0, {2, 1000}: 0, {0, 250}: 0,
	} {
		if at, known := e.At(shape); known != (want > 0) || known && (math.Abs(at.Hits-want) > 1e-6 || at.Measured) {
			t.Errorf("%v: %+v, known: %v; want %g", shape, at, known, want)
		}
	}
	if _, known := e.At(Shape{1, 1500}); !known {
		t.Error("1500m lies between 1200m and 1800m")
	}
}

func TestAWrongModelIsCaughtByItsProof(t *testing.T) {
	s, search := plain(), searchFor(t, 600)
	s.yield = func(cores float64) float64 { // only the sizes that are measured do well
		return map[bool]float64{true: 1, false: 0.6}[slices.Contains(search.Plan.CPUs, scenarios.MilliCPU(math.Round(1000*cores)))]
	}
	search.Plan.CPUs = []scenarios.MilliCPU{250, 1000}
	found, _ := s.run(t, search)
	if !found.Proof.Refutes() {
		t.Fatalf("the proof is %+v", found.Proof)
	}
	for _, row := range found.Rows {
		if c := row.Choice; c != nil && (!c.Measured && row.Hits != 600 || !s.holds(search, c.Shape, c.Memory, row.Hits)) {
			t.Errorf("advised for %g/s: %+v", row.Hits, c)
		}
	}
}

func TestDriftShows(t *testing.T) {
	s := plain()
	s.before = func(s *service, step trial.Step) {
		if step.Soak() {
			s.perCore = 280
		}
	}
	if found, _ := s.run(t, searchFor(t, 600)); found.Drift == nil || *found.Drift.Change > -0.2 {
		t.Errorf("the drift is %+v", found.Drift)
	}
}

func TestMemoryIsRaisedWhileMeasuringAndAfterASoak(t *testing.T) {
	s, search := plain(), searchFor(t, 600)
	s.memory = 700
	s.before = func(s *service, step trial.Step) {
		if step.Soak() {
			s.memory = 1000
		}
	}
	found, _ := s.run(t, search)
	if c := found.AtPeak().Choice; found.Trial == 0 || found.Sizes[0].GaveWay != capacity.CPUGaveWay || c.Memory < 1000*scenarios.MiB {
		t.Errorf("%s: %+v", found.Why, c)
	}
}

func TestARunResumesAfterAnyTrial(t *testing.T) {
	search := searchFor(t, 600)
	want, all := plain().run(t, search)
	for n := 0; n < len(all); n += 3 {
		if found, _ := search.Conclude(all[:n], context.Canceled); found.Ended {
			t.Errorf("ended after %d of %d trials", n, len(all))
		}
		if got, trials := plain().run(t, search, all[:n]...); !reflect.DeepEqual(got, want) || len(trials) != len(all) {
			t.Errorf("resumed after %d trials: %d trials, %+v", n, len(trials), got)
		}
	}
}

func TestDoubtsEndARunUntilItIsResumed(t *testing.T) {
	search := searchFor(t, 600)
	var trials []trial.Trial
	for next := search.walk(nil).next; next != nil; next = search.walk(trials).next {
		trials = append(trials, trial.Trial{Number: len(trials) + 1, Step: *next, Verdict: trial.Verdict{Judgement: trial.Inconclusive, Why: "no metrics"}})
	}
	if found, result := search.Conclude(trials, nil); len(trials) != mostDoubts || found.Why != "no metrics" || result.Verified {
		t.Errorf("after %d trials: %+v", len(trials), found)
	}
	search.Goal.ResumedAt = len(trials)
	if found, _ := plain().run(t, search, trials...); found.Judgement != trial.Pass {
		t.Errorf("resumed: %s", found.Why)
	}
}

func TestAShortBudgetLeavesPointsOutAndSaysSo(t *testing.T) {
	search := searchFor(t, 300)
	search.Plan.Budget = 5 * time.Minute
	found, trials := plain().run(t, search)
	if !slices.ContainsFunc(found.Skipped, func(s Skipped) bool { return s.Why == noTime }) || found.Trial == 0 {
		t.Errorf("skipped %v; %s", found.Skipped, found.Why)
	}
	for _, x := range trials {
		if x.Step.Rate > search.Plan.MaxRate || x.Step.Replicas > search.Plan.MaxReplicas {
			t.Errorf("trial %d is beyond the plan: %+v", x.Number, x.Step)
		}
	}
}

// A real run ends at its budget. The soak of the answer must be over by then.
func TestTimeIsKeptForTheSoak(t *testing.T) {
	for budget := 4 * time.Minute; budget <= 10*time.Minute; budget += 30 * time.Second {
		s, search := plain(), searchFor(t, 300)
		search.Plan.Budget, search.Plan.CPUs, search.Plan.MaxReplicas = budget, []scenarios.MilliCPU{250, 500}, 2
		found, trials := s.run(t, search)
		if c := found.AtPeak().Choice; found.Trial == 0 || !found.Ended || s.elapsed > budget || !s.holds(search, c.Shape, c.Memory, 300) {
			t.Errorf("within %v: soak %d of %d trials in %v; %s", budget, found.Trial, len(trials), s.elapsed, found.Why)
		}
	}
}

func TestPodsThatPassMoreThanTheirSumAreNoise(t *testing.T) {
	s := plain()
	if found, _ := s.run(t, searchFor(t, 600)); found.Noise(found.Scaling[1]) != 0 {
		t.Errorf("noise in %s", pointsText(found))
	}
	s.before = func(s *service, step trial.Step) {
		s.perCore = map[bool]float64{true: 280, false: 400}[step.Replicas == 1]
	}
	if found, _ := s.run(t, searchFor(t, 600)); found.Noise(found.Scaling[1]) < 0.3 {
		t.Errorf("no noise in %s", pointsText(found))
	}
}

func TestAServiceThatNeverPassesFails(t *testing.T) {
	s := plain()
	s.base = time.Second
	if found, _ := s.run(t, searchFor(t, 100)); found.Judgement != trial.Fail || found.AtPeak().Choice != nil {
		t.Errorf("%s: %s", found.Judgement, found.Why)
	}
}

func TestALeakIsNotConfirmed(t *testing.T) {
	search := searchFor(t, 600)
	found, trials := plain().run(t, search)
	trials[found.Trial-1].Verdict.Growth = []trial.Growth{{Metric: "memory", Trend: trial.Grows, Why: "app grows"}}
	if found, result := search.Conclude(trials, nil); result.Verified || found.Judgement != trial.Inconclusive || !strings.Contains(found.Why, "app grows") {
		t.Errorf("%s: %+v", found.Judgement, result)
	}
}

func TestMemoryThatIsAboutToFillIsNotConfirmed(t *testing.T) {
	search := searchFor(t, 600)
	found, trials := plain().run(t, search)
	o := &trials[found.Trial-1].Observation
	for at := time.Second; at <= o.Planned; at += time.Second { // 3Mi a minute: too little for a trend over the whole soak
		memory := *o.Containers[0].WorkingSet - scenarios.Bytes(3*(o.Planned-at).Minutes()*float64(scenarios.MiB))
		o.Seconds = append(o.Seconds, trial.Second{At: at, Warmup: at <= o.Warmup, Containers: []trial.ContainerSecond{{Memory: &memory}}})
	}
	if found, result := search.Conclude(trials, nil); result.Verified || !strings.Contains(found.Why, "grows by 180Mi an hour") {
		t.Errorf("%s: %s", found.Judgement, found.Why)
	}
}

func TestMemoryWithAKnownHeapIsNotLowered(t *testing.T) {
	search := searchFor(t, 600)
	search.Goal.Heaps = []trial.Heap{{Container: "app", Share: 0.75}}
	if found, trials := plain().run(t, search); trials[found.Trial-1].Step.Settings[0].MemoryLimit != 512*scenarios.MiB {
		t.Errorf("%+v", trials[found.Trial-1].Step.Settings)
	}
}
