package autoscaling

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// tickets returns a new service whose HPA has 2 to 10 Pods and a target of 80%. One of its Pods uses 469m at 150/s.
func tickets() Peak {
	return Peak{
		Load: 300, Passed: 150, CPU: 469.0 / 150, Startup: 5 * time.Second,
		Target: 400, Request: 500, Min: 2, Max: 10, Tolerance: 0.1,
	}
}

func TestPlan(t *testing.T) {
	type answer struct {
		pods, least, most, percent int
		survives, shown            bool
	}
	withoutHPA := func(p *Peak) { p.Target, p.Request, p.Min, p.Max, p.Replicas = 0, 0, 1, 0, 2 }
	for name, c := range map[string]struct {
		changes []func(*Peak)
		want    answer
	}{
		"the owner's target stays": {nil, answer{3, 2, 10, 80, true, true}},
		"a maximum that is too low": {
			[]func(*Peak){func(p *Peak) { p.Max = 2 }}, answer{3, 2, 4, 80, true, true},
		},
		"a third Pod that the HPA would only just add": {
			[]func(*Peak){func(p *Peak) { p.Passed, p.IsFinal = 300, true }}, answer{2, 2, 10, 80, true, true},
		},
		"a third Pod that runs today": {
			[]func(*Peak){func(p *Peak) { p.Replicas, p.Passed, p.IsFinal = 3, 300, true }},
			answer{3, 2, 10, 80, true, true},
		},
		"two Pods that the HPA adds at once": {
			[]func(*Peak){func(p *Peak) { p.Load, p.Min, p.Max, p.Passed, p.IsFinal = 1500, 10, 20, 300, true }},
			answer{11, 10, 20, 80, true, true},
		},
		"a third Pod that the HPA surely adds": {
			[]func(*Peak){func(p *Peak) { p.Target, p.Passed, p.IsFinal = 350, 300, true }},
			answer{3, 2, 10, 70, true, true},
		},
		"a target beyond the passed load": {
			[]func(*Peak){func(p *Peak) { p.Target = 600 }}, answer{3, 2, 10, 81, true, true},
		},
		"the owner's tolerance": {
			[]func(*Peak){func(p *Peak) { p.Tolerance = 0.5 }}, answer{3, 2, 10, 59, true, true},
		},
		"a late target that has passed the loss": {
			[]func(*Peak){func(p *Peak) { p.Target, p.Passed, p.IsFinal = 600, 300, true }},
			answer{2, 2, 10, 120, true, true},
		},
		"a target that must stay": {
			[]func(*Peak){func(p *Peak) { p.Target, p.LeastTarget, p.IsFinal = 600, 600, true }},
			answer{2, 2, 10, 120, false, false},
		},
		"one Pod can't wait for a slow start": {
			[]func(*Peak){func(p *Peak) { p.Min, p.Startup, p.IsFinal = 1, time.Minute, true }},
			answer{3, 2, 10, 80, true, true},
		},
		"no trial has shown the rise": {
			[]func(*Peak){func(p *Peak) { p.Min, p.Startup = 1, time.Minute }}, answer{3, 1, 10, 80, true, false},
		},
		"no trial has shown the loss": {[]func(*Peak){withoutHPA}, answer{2, 2, 3, 0, false, false}},
		"the loss has passed": {
			[]func(*Peak){withoutHPA, func(p *Peak) { p.Passed, p.IsFinal = 300, true }}, answer{2, 1, 3, 0, true, true},
		},
		"the loss has failed": {
			[]func(*Peak){withoutHPA, func(p *Peak) { p.IsFinal = true }}, answer{3, 2, 4, 0, true, true},
		},
	} {
		peak := tickets()
		for _, change := range c.changes {
			change(&peak)
		}
		p := peak.Plan()
		if got := (answer{p.Pods, p.Min, p.Max, p.TargetPercent, p.SurvivesLoss, p.IsShown()}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

// playRise returns the most load that a Pod gets while the load rises under the plan, and the Pods at the peak.
func playRise(p Peak, plan trial.PeakPlan) (most float64, pods int) {
	lead := int(leadTime(p.Startup).Seconds())
	target := plan.TargetCPU / p.CPU
	pods = ReplicasFor(quietShare*p.Load, plan.AddsAt, plan.Min, plan.Max)
	var wanted []int
	for second := range 1500 {
		load := p.Load * min(quietShare+(1-quietShare)*float64(second)/riseTime.Seconds(), 1)
		if second >= lead {
			pods = max(pods, wanted[second-lead])
		}
		wanted = append(wanted, min(desired(pods, load/float64(pods), target, p.Tolerance), plan.Max))
		most = max(most, load/float64(pods))
	}
	return most, pods
}

func TestAPlanHoldsWhileTheLoadRises(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		p := tickets()
		p.IsFinal = true
		p.Load = p.Passed * (0.5 + 3.5*r.Float64())
		p.Target = float64(5 * (60 + r.IntN(90)))
		p.Min = 1 + r.IntN(3)
		p.Startup = time.Duration(r.IntN(120)) * time.Second
		plan := p.Plan()
		most, pods := playRise(p, plan)
		isLater := plan.TargetCPU > p.Target+1e-6 || plan.Min < p.Min
		if most > p.Passed*1.01 || pods < plan.Pods || pods > plan.Pods+1 || isLater || !plan.IsShown() {
			t.Fatalf("a Pod gets %.0f/s, and %d run at the peak: %+v gives %+v", most, pods, p, plan)
		}
	}
}

// searchedFor returns what a search has measured with one Pod's share of 300/s, and the trials above that share.
func searchedFor(pods int, above ...trial.Judgement) *Measured {
	settings := derived(500, 0, 256*mi, 256*mi).Settings
	share := 300 / float64(pods)
	soak := trial.Trial{Number: 1, Step: trial.Step{Purpose: trial.Confirm, Settings: settings}}
	soak.Verdict.Judgement = trial.Pass
	soak.Observation.Load = &trial.Load{Throughput: share}
	soak.Observation.Containers = []trial.ContainerUse{{Container: "app", CPU: new(0.469)}}
	trials := []trial.Trial{soak}
	for _, judgement := range above {
		step := trial.Step{Purpose: trial.Scaling, Settings: settings, Rate: 300}
		trials = append(trials, trial.Trial{Number: 2, Step: step, Verdict: trial.Verdict{Judgement: judgement}})
	}
	load := scenarios.Scenario{Stages: []scenarios.Stage{{From: share, To: share, For: time.Minute}}}
	result := trial.Result{Verified: true, Settings: settings, Peak: &trial.PeakPlan{Peak: 300}}
	return FromTrials(scenarios.File{Scenarios: []scenarios.Scenario{load}}, trials, result)
}

func TestTheTrialAboveThePeakDecidesTheReplicas(t *testing.T) {
	s := app()
	s.Workload.Replicas = new(2)
	if load := LoadToTry(s, searchedFor(2)); load != 300 {
		t.Errorf("the trial has %v/s", load)
	}
	for judgement, pods := range map[trial.Judgement]int{trial.Pass: 2, trial.Fail: 3, trial.Inconclusive: 2} {
		plan := PlanPeak(s, searchedFor(2, judgement))
		if plan.Pods != pods || plan.SurvivesLoss != (judgement != trial.Inconclusive) {
			t.Errorf("after %s: %+v", judgement, plan)
		}
	}
}

func TestATrialThatCouldNotBeJudgedLowersNoTarget(t *testing.T) {
	s := app().limits(0, 0, 0, 0).hpa(trial.CPU, 120)
	if set := Fit(s, searchedFor(2, trial.Inconclusive)); len(set.Changes) > 0 {
		t.Errorf("%+v", set.Changes)
	}
	if target := fittedTarget(s, searchedFor(2, trial.Fail)); target != 81 {
		t.Errorf("a target of %d%% after a failure", target)
	}
}

// A deployed Pod may use a little less CPU than in the test, and the HPA then never adds the last Pod.
func TestATrialShowsWhetherThePeakNeedsAPodThatIsOnlyJustAdded(t *testing.T) {
	s := app().limits(0, 0, 0, 0).hpa(trial.CPU, 80)
	s.Workload.Replicas, s.HPAs[0].Current = new(2), 2
	if load := LoadToTry(s, searchedFor(2)); load != 300 {
		t.Errorf("the trial has %v/s", load)
	}
	for judgement, pods := range map[trial.Judgement]int{trial.Pass: 2, trial.Fail: 3, trial.Inconclusive: 3} {
		plan := PlanPeak(s, searchedFor(2, judgement))
		if plan.Pods != pods || plan.TargetPercent != 80 || !plan.SurvivesLoss {
			t.Errorf("after %s: %+v", judgement, plan)
		}
		suggested, paid := Combine(s, searchedFor(2, judgement), HitsMetric), KeptPods(s, searchedFor(2, judgement))
		if suggested.Replicas[0].Replicas != pods || paid.After != 3 {
			t.Errorf("after %s, compat has %+v, and the cost is for %+v", judgement, suggested.Replicas, paid)
		}
	}
}

func TestTheMaximumForAFailedZoneIsThatOfThePlan(t *testing.T) {
	m := searchedFor(2)
	m.PeakPods = 40
	if suggested := Combine(app().hpa(trial.CPU, 80), m, HitsMetric); suggested.Max != 40 || suggested.Plan.Max != 40 {
		t.Errorf("the suggestion has %d, and its plan %d", suggested.Max, suggested.Plan.Max)
	}
}

func TestTuneAndCompatAgree(t *testing.T) {
	s, m := app().limits(0, 0, 0, 0).hpa(trial.CPU, 80), searchedFor(2)
	s.HPAs[0].Max = 2
	plan, suggested := PlanPeak(s, m), Combine(s, m, HitsMetric)
	if LoadToTry(s, m) != 0 || plan.Pods != 3 || plan.TargetPercent != 80 || *suggested.Plan != *plan {
		t.Errorf("tune has %+v, and compat %+v", plan, suggested.Plan)
	}
	want := trial.ChangedValue{Name: "maxReplicas", Field: "spec.maxReplicas", From: "2", To: "4", IsBound: true}
	if changes := Fit(s, m).Changes; len(changes) != 1 || len(changes[0].Values) != 1 || changes[0].Values[0] != want {
		t.Errorf("%+v", changes)
	}
}
