package autoscaling

import (
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// launchUnder returns the result of a launch of 4 Pods under an HPA with 1 to 10 Pods. The container "app" requests
// 500m and 400Mi and uses 400m and 100Mi. The container "proxy" requests 500m and 100Mi and uses 100m and 50Mi.
func launchUnder(change func(*HPA), metrics ...Metric) trial.LaunchResult {
	h := HPA{Ref: Ref{Kind: "HorizontalPodAutoscaler", Name: "web"}, Min: 1, Max: 10}
	h.Metrics = metrics
	if change != nil {
		change(&h)
	}
	s := Snapshot{HPAs: []HPA{h}}
	soak := trial.Trial{Number: 1, Step: trial.Step{Purpose: trial.Confirm}}
	soak.Verdict.Judgement = trial.Pass
	soak.Observation.Load = &trial.Load{Throughput: 20}
	add := func(name string, cores float64, request, used scenarios.Bytes) {
		resources := scenarios.Resources{CPURequest: 500, CPULimit: 500, MemoryRequest: request * scenarios.MiB}
		container := Container{Name: name, Role: App, Resources: resources}
		s.Workload.Containers = append(s.Workload.Containers, container)
		soak.Step.Settings = append(soak.Step.Settings, trial.ContainerSettings{Container: name, Resources: resources})
		use := trial.ContainerUse{Container: name, CPU: &cores, WorkingSet: new(used * scenarios.MiB)}
		soak.Observation.Containers = append(soak.Observation.Containers, use)
	}
	add("app", 0.4, 400, 100)
	add("proxy", 0.1, 100, 50)
	// With this fact, the HPA keeps today's targets.
	soak.Observation.Live = []trial.LiveUse{{Kind: trial.LiveScaled}}
	result := trial.Result{Verified: true, Settings: soak.Step.Settings}
	load := scenarios.Scenario{Stages: []scenarios.Stage{{From: 20, To: 20, For: time.Minute}}}
	m := FromTrials(scenarios.File{Scenarios: []scenarios.Scenario{load}}, []trial.Trial{soak}, result)
	m.SetPeak(80)
	found := ForLaunch(s, m, *PlanPeak(s, m))
	found.Judgement = trial.Pass
	return found
}

func percentOf(r trial.Resource, percent int) Metric {
	return Metric{
		Type: ResourceMetric, Resource: r, Target: Utilization, Utilization: percent,
	}
}

func TestALaunchGetsThePodsThatItsHPAWouldRun(t *testing.T) {
	type metrics = []Metric
	ofApp := percentOf(trial.CPU, 40)
	ofApp.Type = ContainerResourceMetric
	ofApp.Container = "app"
	average := Metric{
		Type: ResourceMetric, Resource: trial.CPU, Target: AverageValue, Average: 250,
	}
	queue := Metric{Type: ExternalMetric, Name: "queue_length"}
	neverScalesUp := func(h *HPA) {
		h.Behavior = new(DefaultBehavior())
		h.Behavior.Up.Select = "Disabled"
	}
	for name, c := range map[string]struct {
		metrics      metrics
		change       func(*HPA)
		needed, runs int
		unknown      []string
		fails        bool
	}{
		// All Pods together use 4 × 500m = 2000m, of which app uses 1600m. Each holds 150Mi of 500Mi.
		"CPU":                {metrics: metrics{percentOf(trial.CPU, 40)}, needed: 5, runs: 5}, // 2000m ÷ 400m
		"a container's CPU":  {metrics: metrics{ofApp}, needed: 8, runs: 8},                    // 1600m ÷ 200m
		"an average value":   {metrics: metrics{average}, needed: 8, runs: 8},                  // 2000m ÷ 250m
		"the highest metric": {metrics: metrics{percentOf(trial.CPU, 40), average}, needed: 8, runs: 8},
		"above the maximum":  {metrics: metrics{percentOf(trial.CPU, 10)}, needed: 19, runs: 19},
		"above the limit":    {metrics: metrics{percentOf(trial.CPU, 95)}, needed: 4, runs: 1, fails: true},
		"scaling up is off": {
			metrics: metrics{percentOf(trial.CPU, 40)}, change: neverScalesUp, needed: 4, runs: 1, fails: true,
		},
		"memory below its target": {metrics: metrics{percentOf(trial.Memory, 80)}, needed: 4, runs: 1, fails: true},
		"memory and a minimum": {
			metrics: metrics{percentOf(trial.Memory, 80)}, change: func(h *HPA) { h.Min = 4 },
			needed: 4, runs: 4,
		},
		"an external metric": {metrics: metrics{queue}, needed: 4, runs: 1, unknown: []string{"queue_length"}},
		"an external metric and CPU": {
			metrics: metrics{queue, average}, needed: 8, runs: 8, unknown: []string{"queue_length"},
		},
	} {
		got := launchUnder(c.change, c.metrics...)
		if got.Pods != c.needed || got.HPA.Pods != c.runs || !slices.Equal(got.HPA.Unknown, c.unknown) ||
			(got.Verdict() == trial.Fail) != c.fails {
			t.Errorf("%s: got %+v with %+v", name, got, *got.HPA)
		}
	}
}
