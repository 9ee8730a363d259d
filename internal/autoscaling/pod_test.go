package autoscaling

import (
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// wholePod has the values of app on the Pod, and none on its container.
func wholePod() Snapshot {
	s := app()
	s.Workload.PodLevel = new(s.Workload.Containers[0].Resources)
	return s.limits(0, 0, 0, 0)
}

func TestTheRulesJudgeThePodAsApplyLeavesIt(t *testing.T) {
	scaled, shared := wholePod().hpa(trial.CPU, 50), wholePod().with(Container{Name: "proxy", Role: App})
	bursts, guaranteed := derived(125, 500, 64*mi, 128*mi), derived(250, 250, 128*mi, 128*mi)
	memoryOnly := derived(500, 500, 128*mi, 128*mi)
	memoryOnly.searched = []trial.Limit{{Container: "app", Resource: trial.Memory}}
	checkRule(t, "R4", []ruleCase{
		{name: "its request goes", snapshot: scaled, measured: bursts, severity: Warning, why: []string{"4 times"}},
		{name: "its values go", snapshot: scaled, measured: guaranteed, severity: Warning, why: []string{"2 times"}},
		{name: "they stay", snapshot: shared.hpa(trial.CPU, 50), measured: guaranteed},
		{name: "CPU is not tuned", snapshot: scaled, measured: memoryOnly},
	})
	checkRule(t, "R13", []ruleCase{
		{name: "it may burst", snapshot: wholePod(), measured: bursts, severity: Warning, why: []string{"Burstable"}},
		{name: "its container takes over", snapshot: wholePod(), measured: guaranteed},
		{name: "a proxy shares its values", snapshot: shared, measured: guaranteed},
		{name: "CPU is not tuned", snapshot: wholePod(), measured: memoryOnly},
	})
}

func TestASearchKnowsWhatItsPodKeeps(t *testing.T) {
	injected := wholePod()
	injected.Workload.SidecarsExpected = []string{"istio-proxy"}
	stays := scenarios.Resources{CPURequest: 500, MemoryRequest: 256 * mi}
	for name, c := range map[string]struct {
		snapshot   Snapshot
		qos        scenarios.QoS
		guaranteed bool
		own        scenarios.Resources
	}{
		"no values of its own": {app(), scenarios.Keep, false, scenarios.Resources{}},
		"one container":        {wholePod(), scenarios.Keep, true, scenarios.Resources{}},
		"an init container":    {wholePod().with(Container{Name: "migrate", Role: Init}), scenarios.Keep, true, stays},
		"an injected one":      {injected, scenarios.Keep, true, stays},
		"the class may go":     {injected, scenarios.Burstable, true, scenarios.Resources{}},
	} {
		g := trial.Goal{Before: trial.Settings{{Container: "app"}}, Tuning: scenarios.Tuning{QoS: c.qos}}
		for _, r := range both {
			g.Limits = append(g.Limits, trial.Searched{Limit: trial.Limit{Container: "app", Resource: r}})
		}
		if g = WithPod(g, c.snapshot); g.GuaranteedPod != c.guaranteed || g.Reserved.Own != c.own {
			t.Errorf("%s: guaranteed %v, %+v", name, g.GuaranteedPod, g.Reserved)
		}
	}
}
