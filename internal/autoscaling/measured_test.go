package autoscaling

import (
	"math"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestAutoscalersSeeTheCPUOfTheAgedService(t *testing.T) {
	settings := trial.Settings{{Container: "app"}}
	cold := trial.Trial{Step: trial.Step{Purpose: trial.Confirm, Settings: settings}}
	cold.Verdict.Judgement = trial.Pass
	cold.Observation.Load = &trial.Load{Offered: 20, Throughput: 20}
	cold.Observation.Containers = []trial.ContainerUse{{Container: "app", CPU: new(0.1)}}
	result := trial.Result{Settings: settings, Aged: &trial.Aged{Hits: 36000}, Evidence: []trial.Evidence{{
		Limit: trial.Limit{Container: "app", Resource: trial.CPU}, Warm: &trial.WarmUse{Mean: 0.02, P95: 0.02, Rate: 20},
	}}}
	m := FromTrials(scenarios.File{}, []trial.Trial{cold}, result)
	used, _ := m.used(Metric{Type: ResourceMetric, Resource: trial.CPU})
	if math.Abs(used-20) > 0.01 || math.Abs(*m.CPUPerHit-0.001) > 1e-6 {
		t.Errorf("it uses %vm, and %v s for each hit", used, *m.CPUPerHit)
	}
}
