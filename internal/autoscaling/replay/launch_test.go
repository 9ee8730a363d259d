package replay

import (
	"slices"
	"testing"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// launchUnder returns the result of a launch of 4 Pods under an HPA with 1 to 10 Pods. The container "app" requests
// 500m and 400Mi and uses 400m and 100Mi. The container "proxy" requests 500m and 100Mi and uses 100m and 50Mi.
func launchUnder(change func(*autoscaling.HPA), metrics ...autoscaling.Metric) trial.LaunchResult {
	h := autoscaling.HPA{Ref: autoscaling.Ref{Kind: "HorizontalPodAutoscaler", Name: "web"}, Min: 1, Max: 10}
	h.Metrics = metrics
	if change != nil {
		change(&h)
	}
	s := autoscaling.Snapshot{HPAs: []autoscaling.HPA{h}}
	soak := trial.Trial{Number: 1, Step: trial.Step{Purpose: trial.Confirm}}
	soak.Verdict.Judgement = trial.Pass
	soak.Observation.Load = &trial.Load{Throughput: 20}
	add := func(name string, cores float64, request, used scenarios.Bytes) {
		resources := scenarios.Resources{CPURequest: 500, CPULimit: 500, MemoryRequest: request * scenarios.MiB}
		container := autoscaling.Container{Name: name, Role: autoscaling.App, Resources: resources}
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
	found := ForLaunch(s, autoscaling.FromTrials(scenarios.File{}, []trial.Trial{soak}, result), 4)
	found.Judgement = trial.Pass
	return found
}

func percentOf(r trial.Resource, percent int) autoscaling.Metric {
	return autoscaling.Metric{
		Type: autoscaling.ResourceMetric, Resource: r, Target: autoscaling.Utilization, Utilization: percent,
	}
}

func TestALaunchGetsThePodsThatItsHPAWouldRun(t *testing.T) {
	type metrics = []autoscaling.Metric
	ofApp := percentOf(trial.CPU, 40)
	ofApp.Type = autoscaling.ContainerResourceMetric
	ofApp.Container = "app"
	average := autoscaling.Metric{
		Type: autoscaling.ResourceMetric, Resource: trial.CPU, Target: autoscaling.AverageValue, Average: 250,
	}
	queue := autoscaling.Metric{Type: autoscaling.ExternalMetric, Name: "queue_length"}
	neverScalesUp := func(h *autoscaling.HPA) {
		h.Behavior = new(autoscaling.DefaultBehavior())
		h.Behavior.Up.Select = "Disabled"
	}
	for name, c := range map[string]struct {
		metrics      metrics
		change       func(*autoscaling.HPA)
		needed, runs int
		unknown      []string
		fails        bool
	}{
		// All Pods together use 4 × 500m = 2000m, of which app uses 1600m. Each holds 150Mi of 500Mi.
		"CPU":                {metrics: metrics{percentOf(trial.CPU, 40)}, needed: 5, runs: 5}, // 2000m ÷ 400m
		"a container's CPU":  {metrics: metrics{ofApp}, needed: 8, runs: 8},                    // 1600m ÷ 200m
		"an average value":   {metrics: metrics{average}, needed: 8, runs: 8},                  // 2000m ÷ 250m
		"the highest metric": {metrics: metrics{percentOf(trial.CPU, 40), average}, needed: 8, runs: 8},
		"above the maximum":  {metrics: metrics{percentOf(trial.CPU, 10)}, needed: 20, runs: 20, fails: true},
		"above the limit":    {metrics: metrics{percentOf(trial.CPU, 95)}, needed: 4, runs: 1, fails: true},
		"scaling up is off": {
			metrics: metrics{percentOf(trial.CPU, 40)}, change: neverScalesUp, needed: 5, runs: 1, fails: true,
		},
		"memory below its target": {metrics: metrics{percentOf(trial.Memory, 80)}, needed: 4, runs: 1, fails: true},
		"memory above its target": {metrics: metrics{percentOf(trial.Memory, 20)}, needed: 4, runs: 10},
		"memory and a minimum": {
			metrics: metrics{percentOf(trial.Memory, 80)}, change: func(h *autoscaling.HPA) { h.Min = 4 },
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
