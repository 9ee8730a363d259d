package sim

import (
	"context"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

func TestOnFargateEverySearchRequestsItsLimits(t *testing.T) {
	confirmed := 0
	for seed := range uint64(100) {
		f := randomFile(rand.New(rand.NewPCG(seed, 7)))
		onFargate := autoscaling.Snapshot{Workload: autoscaling.Workload{Fargate: true}}
		goal := autoscaling.WithPod(trial.NewGoal(f), onFargate)
		_, step := searched(t, goal, New(f))
		if !step.Result.Verified {
			continue
		}
		confirmed++
		for _, e := range step.Result.Evidence {
			settings := step.Result.Settings
			if settings.Request(e.Limit) != settings.Limit(e.Limit) || !strings.Contains(e.RequestReason, "Fargate") {
				t.Errorf("seed %d, qos %s: %v: %s", seed, f.Tuning.QoS, settings, e.RequestReason)
			}
		}
	}
	if confirmed < 50 {
		t.Errorf("only %d searches were confirmed", confirmed)
	}
}

// besideLivePods adds the CPU usage of a live Pod to each observation.
type besideLivePods struct {
	*Runner
	millicores int64
}

func (b besideLivePods) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := b.Runner.RunTrial(ctx, step)
	cpu := trial.Limit{Container: "app", Resource: trial.CPU}
	o.Live = []trial.LiveUse{{Limit: cpu, Kind: trial.LiveUsage, Amount: b.millicores, Source: "live Pod web-1"}}
	return o, err
}

// Four Pods share 2720m. Each round applies its result, and the HPA then chooses the Pods of the next.
func TestRoundsBesideAnHPAKeepThePodsAndTheRequest(t *testing.T) {
	f := file(0, 0)
	f.Tuning.QoS, f.Tuning.CPURequest = scenarios.Keep, scenarios.WarmUsage
	app := &f.Workload.Containers[0]
	app.Resources = scenarios.Resources{CPURequest: 1000, CPULimit: 2000}
	target := autoscaling.Metric{Type: autoscaling.ResourceMetric, Resource: trial.CPU, Target: autoscaling.Utilization}
	target.Utilization = 70
	around := autoscaling.Snapshot{HPAs: []autoscaling.HPA{{Min: 2, Max: 20, Current: 4}}}
	around.HPAs[0].Kind, around.HPAs[0].Metrics = "HorizontalPodAutoscaler", []autoscaling.Metric{target}
	for round := range 3 {
		container := autoscaling.Container{Name: "app", Role: autoscaling.App, Resources: app.Resources}
		around.Workload.Containers = []autoscaling.Container{container}
		r := besideLivePods{New(f), 2720 / int64(around.HPAs[0].Current)}
		goal := trial.NewGoal(f)
		trials, step, err := tuner.Search(t.Context(), goal, nil, r, r.Elapsed, func(trial.Trial) error { return nil })
		if err != nil || !step.Result.Verified {
			t.Fatalf("round %d: %v: %+v", round, err, step.Result)
		}
		measured := autoscaling.FromTrials(f, trials, *step.Result)
		pods := autoscaling.KeptPods(around, measured).After
		around = withChanges(t, around, autoscaling.Fit(around, measured).Changes)
		app.Resources, around.HPAs[0].Current = step.Result.Settings[0].Resources, pods
		point := float64(app.Resources.CPURequest) * float64(around.HPAs[0].Metrics[0].Utilization) / 100
		if pods != 4 || app.Resources.CPURequest < 680 || 1.1*point < 680 {
			t.Errorf("round %d: %d Pods of %v, on target at %vm", round, pods, app.Resources.CPURequest, point)
		}
	}
}
