package autoscaling

import (
	"math"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// lighterTest has used so many millicores, and a live Pod more. The request follows the live Pod.
func lighterTest(tested, live float64, limit scenarios.MilliCPU) *Measured {
	request := scenarios.MilliCPU(math.Ceil(live*1.05/10) * 10)
	settings := derived(request, limit, 256*mi, 256*mi).Settings
	cpu := trial.Limit{Container: "app", Resource: trial.CPU}
	soak := trial.Trial{Number: 1, Step: trial.Step{Purpose: trial.Confirm, Settings: settings}}
	soak.Verdict.Judgement = trial.Pass
	soak.Observation.Load = &trial.Load{Throughput: 100}
	soak.Observation.Containers = []trial.ContainerUse{{Container: "app", CPU: new(tested / 1000)}}
	soak.Observation.Live = []trial.LiveUse{{Limit: cpu, Kind: trial.LiveUsage, Amount: int64(live)}}
	result := trial.Result{
		Settings: settings,
		Evidence: []trial.Evidence{
			{Limit: cpu, Warm: &trial.WarmUse{Mean: tested / 1000, P95: tested / 1000, Rate: 100}},
		},
	}
	m := FromTrials(scenarios.File{}, []trial.Trial{soak}, result)
	m.StatedPeak = 400
	return m
}

// fittedTarget is that of the first metric after Fit, as a percentage.
func fittedTarget(s Snapshot, m *Measured) int {
	for _, change := range Fit(s, m).Changes {
		target, _ := strconv.Atoi(change.Values[0].To)
		return target
	}
	return s.HPAs[0].Metrics[0].Utilization
}

func TestTheTargetFollowsTheUsageThatSetTheRequest(t *testing.T) {
	s, m := app().limits(1000, 0, 256*mi, 256*mi).hpa(trial.CPU, 70), lighterTest(470, 680, 0)
	// 680m of 720m
	target, kept := fittedTarget(s, m), KeptPods(s, m)
	if target != 95 || *kept != (trial.KeptPods{Before: 4, After: 4}) {
		t.Errorf("a target of %d%%, %+v", target, kept)
	}
	for _, f := range Fit(s, m).Report.Findings {
		if f.Severity != Info && (f.Rule == "R4" || f.Rule == "R5") {
			t.Errorf("after the change: %+v", f)
		}
	}
	checkRule(t, "R4", []ruleCase{
		{name: "unchanged", snapshot: s, measured: m, severity: Warning, patch: []string{"averageUtilization: 95"}},
	})
}

func TestAnHPAThatIsBehindActsNoLaterThanToday(t *testing.T) {
	s, m := app().limits(1000, 0, 256*mi, 256*mi).hpa(trial.CPU, 50), lighterTest(300, 950, 0)
	// With its tolerance, it wants at least 4 × 950m ÷ 550m Pods, before and after.
	target, kept := fittedTarget(s, m), KeptPods(s, m)
	if target != 50 || *kept != (trial.KeptPods{Before: 7, After: 7}) {
		t.Errorf("a target of %d%%, %+v", target, kept)
	}
}

func TestATestThatMayNotLowerTheRequestLeavesTheTarget(t *testing.T) {
	s, m := app().limits(1000, 0, 256*mi, 256*mi).hpa(trial.CPU, 70), lighterTest(45, 150, 0)
	m.Settings[0].CPURequest = 1000
	cpu := trial.Limit{Container: "app", Resource: trial.CPU}
	kept := trial.Evidence{Limit: cpu, RequestFloors: []trial.Floor{{Source: trial.FromToday, Amount: 1000}}}
	m.kept = keptRequests(trial.Result{Evidence: []trial.Evidence{kept}})
	if target := fittedTarget(s, m); target != 70 {
		t.Errorf("a target of %d%%", target)
	}
}

func TestAMemoryTargetFollowsProduction(t *testing.T) {
	s := app().limits(500, 500, 1024*mi, 1024*mi).hpa(trial.Memory, 80)
	m := derived(500, 500, 700*mi, 1024*mi)
	m.Replicas, m.use = 1, []trial.ContainerUse{{Container: "app", WorkingSet: new(100 * mi)}}
	m.live = map[trial.Limit]float64{{Container: "app", Resource: trial.Memory}: float64(700 * mi)}
	if target := fittedTarget(s, m); target < 100 {
		t.Errorf("a target of %d%% for Pods that use their whole request", target)
	}
}

// Added Pods would each use less, and the next search would lower the request again.
func TestAResultAddsNoPodsInProduction(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		request, target := scenarios.MilliCPU(200+r.IntN(4000)), 30+r.IntN(60)
		live := math.Round(float64(request) * float64(target) / 100 * (0.3 + 0.8*r.Float64()))
		limit := []scenarios.MilliCPU{0, 2 * request, scenarios.MilliCPU(1.2*live) + 10}[r.IntN(3)]
		m := lighterTest(live*(0.05+0.9*r.Float64()), live, limit)
		pods := desired(4, live, float64(request)*float64(target)/100, DefaultTolerance)
		for round := range 3 {
			s := app().limits(request, 0, 256*mi, 256*mi).hpa(trial.CPU, target)
			request, target = m.Settings[0].CPURequest, fittedTarget(s, m)
			after := desired(4, live, float64(request)*float64(target)/100, DefaultTolerance)
			if after > max(pods, 4) || KeptPods(s, m).After < after {
				t.Fatalf("round %d: %vm of %v at %d%% is %d Pods; predicted: %+v",
					round, live, request, target, after, KeptPods(s, m))
			}
		}
	}
}
