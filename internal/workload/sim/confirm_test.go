package sim

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// A result with exit code 0 meets its SLOs in every scenario and at the load at which its HPA acts, and brings no error of the rules.
func TestConfirmedIsTrue(t *testing.T) {
	searches, confirmed, changed := uint64(2000), 0, 0
	if !tier.RunsE2E() {
		searches = 100
	}
	for seed := range searches {
		r := rand.New(rand.NewPCG(seed, 42))
		f := randomFile(r)
		around := randomAutoscalers(r, f)
		goal := autoscaling.WithDefaults(trial.NewGoal(f), around)
		trials, step := searched(t, goal, New(f))
		result := *step.Result
		if !result.Verified {
			continue
		}
		set := autoscaling.Fit(around, autoscaling.FromTrials(f, trials, result))
		if result.Conflicts = set.Conflicts; result.Breaks() {
			t.Errorf("seed %d: other values could cure %+v", seed, set.Conflicts)
			continue
		}
		confirmed, changed = confirmed+1, changed+min(len(set.Changes), 1)
		after := withChanges(t, around, set.Changes)
		for _, found := range autoscaling.Evaluate(after, autoscaling.NewMeasured(result.Settings, 1, nil)).Findings {
			if found.Severity == autoscaling.Error {
				t.Errorf("seed %d: %s: %s", seed, found.Rule, found.Why)
			}
		}
		var steps []trial.Step
		for _, s := range f.Scenarios {
			steps = append(steps, trial.Step{Scenario: s.Name})
		}
		for _, h := range after.HPAs {
			cores := 1.1 * float64(h.Metrics[0].Utilization) / 100 * result.Settings[0].CPURequest.Cores()
			rate := float64(f.Workload.Replicas) * cores / f.Workload.Simulated.CPUPerHit.Seconds()
			steps = append(steps, trial.Step{Scenario: "probe", Rate: rate, For: time.Minute})
		}
		for _, step := range steps {
			step.Settings, step.Fresh = result.Settings, true
			if v := judged(t, f, step); v.Judgement != trial.Pass {
				t.Errorf("seed %d: scenario %s, rate %.0f: %s", seed, step.Scenario, step.Rate, v.Why)
			}
		}
	}
	t.Logf("%d searches, %d confirmed, %d with a change of an autoscaler", searches, confirmed, changed)
	if confirmed < int(searches)*9/10 || changed < confirmed/10 {
		t.Errorf("of %d searches only %d were confirmed, and %d changed an autoscaler", searches, confirmed, changed)
	}
}

func judged(t *testing.T, f scenarios.File, step trial.Step) trial.Verdict {
	t.Helper()
	o, err := New(f).RunTrial(t.Context(), step)
	if err != nil {
		t.Fatal(err)
	}
	return trial.Judge(trial.NewGoal(f), step, o)
}

func randomFile(r *rand.Rand) scenarios.File {
	f := file(0, 0)
	f.Workload.Replicas = 1 + r.IntN(3)
	f.Workload.Simulated.CPUPerHit = time.Duration(200+r.IntN(2500)) * time.Microsecond
	f.Workload.Simulated.MemoryBase = scenarios.Bytes(16+r.IntN(600)) * scenarios.MiB
	f.Tuning.QoS = []scenarios.QoS{scenarios.Keep, scenarios.Keep, scenarios.Burstable, scenarios.Guaranteed, scenarios.NoCPULimit}[r.IntN(5)]
	cpu, memory := scenarios.MilliCPU(50+r.IntN(1000)), scenarios.Bytes(64+r.IntN(1000))*scenarios.MiB
	f.Workload.Containers[0].Resources = []scenarios.Resources{
		{},
		{CPURequest: cpu, CPULimit: cpu, MemoryRequest: memory, MemoryLimit: memory},
		{CPURequest: cpu, MemoryRequest: memory},
		{CPURequest: cpu, CPULimit: cpu * scenarios.MilliCPU(2+r.IntN(3)), MemoryRequest: memory, MemoryLimit: 2 * memory},
	}[r.IntN(4)]
	rate := func(most float64) float64 { return 100 + r.Float64()*(most-100) }
	short := rate(400)
	f.Scenarios[0].Stages[0].From, f.Scenarios[0].Stages[0].To = short, short
	for i := range r.IntN(3) {
		peak := rate(900)
		f.Scenarios = append(f.Scenarios, scenarios.Scenario{Name: "more" + strconv.Itoa(i), Stages: [][]scenarios.Stage{
			{{From: 200, To: 200, For: 5 * time.Second}, {From: peak, To: peak, For: 10 * time.Second}, {From: 200, To: 200, For: 5 * time.Second}},
			{{From: 100, To: peak, For: 30 * time.Second}},
			{{From: peak / 2, To: peak / 2, Amplitude: peak / 2, Period: 10 * time.Second, For: 20 * time.Second}},
		}[r.IntN(3)]})
	}
	f.Tuning.CPURequest = []scenarios.CPURequest{scenarios.WarmUsage, scenarios.FullNode}[r.IntN(2)]
	return f
}

func randomAutoscalers(r *rand.Rand, f scenarios.File) autoscaling.Snapshot {
	s := autoscaling.Snapshot{Workload: autoscaling.Workload{Ref: autoscaling.Ref{APIVersion: "apps/v1", Kind: "Deployment", Name: "web"},
		Containers: []autoscaling.Container{{Name: "app", Role: autoscaling.App, Resources: f.Workload.Containers[0].Resources}}}}
	if r.IntN(4) > 0 {
		s.HPAs = []autoscaling.HPA{{Ref: autoscaling.Ref{Kind: "HorizontalPodAutoscaler", Name: "web"}, Min: 2, Max: 10, Metrics: []autoscaling.Metric{
			{Type: autoscaling.ResourceMetric, Resource: trial.CPU, Target: autoscaling.Utilization, Utilization: 30 + r.IntN(170)}}}}
	}
	if r.IntN(3) == 0 {
		s.VPAs = []autoscaling.VPA{{Ref: autoscaling.Ref{Kind: "VerticalPodAutoscaler", Name: "web"}, Mode: autoscaling.Recreate,
			Policies: []autoscaling.Policy{{Container: "app", Limits: true, Max: autoscaling.Amounts{CPU: scenarios.MilliCPU(r.IntN(900))}}}}}
	}
	return s
}

// withChanges reads the changes as a person would.
func withChanges(t *testing.T, s autoscaling.Snapshot, changes []trial.AutoscalerChange) autoscaling.Snapshot {
	s.HPAs, s.VPAs = slices.Clone(s.HPAs), slices.Clone(s.VPAs)
	for _, c := range changes {
		for _, v := range c.Values {
			n, _ := strconv.Atoi(strings.TrimRight(v.To, "mMGi"))
			bytes := scenarios.Bytes(n) * scenarios.MiB
			if strings.HasSuffix(v.To, "Gi") {
				bytes *= 1024
			}
			if c.Kind == "HorizontalPodAutoscaler" {
				s.HPAs[0].Metrics[0].Utilization = n
				continue
			}
			switch p := &s.VPAs[0].Policies[0]; strings.TrimPrefix(v.Field, "spec.resourcePolicy.containerPolicies[app].") {
			case "minAllowed.cpu":
				p.Min.CPU = scenarios.MilliCPU(n)
			case "maxAllowed.cpu":
				p.Max.CPU = scenarios.MilliCPU(n)
			case "minAllowed.memory":
				p.Min.Memory = bytes
			case "maxAllowed.memory":
				p.Max.Memory = bytes
			case "controlledValues":
				p.Limits = v.To != "RequestsOnly"
			case "controlledResources":
				p.Controlled = []trial.Resource{trial.Resource(strings.Trim(v.To, "[]"))}
			default:
				t.Fatalf("unexpected change %+v", v)
			}
		}
	}
	return s
}

func TestKeepKeepsTheKindOfValues(t *testing.T) {
	const memory = 512 * scenarios.MiB
	for name, c := range map[string]struct {
		before scenarios.Resources
		want   func(scenarios.Resources) bool
	}{
		"Guaranteed": {scenarios.Resources{CPULimit: 1000, MemoryLimit: memory},
			func(r scenarios.Resources) bool {
				return r.CPULimit == r.CPURequest && r.MemoryLimit == r.MemoryRequest
			}},
		"no CPU limit":    {scenarios.Resources{CPURequest: 1000}, func(r scenarios.Resources) bool { return r.CPULimit == 0 }},
		"room":            {scenarios.Resources{CPURequest: 100, CPULimit: 2000}, func(r scenarios.Resources) bool { return r.CPULimit == 2000 }},
		"room that grows": {scenarios.Resources{CPURequest: 100, CPULimit: 200}, func(r scenarios.Resources) bool { return r.CPULimit >= 2*r.CPURequest }},
		"no resources": {scenarios.Resources{},
			func(r scenarios.Resources) bool { return r.CPULimit == r.CPURequest && r.MemoryLimit > r.MemoryRequest }},
	} {
		f := file(0, 0)
		f.Tuning.QoS, f.Workload.Containers[0].Resources = scenarios.Keep, c.before
		trials, step := searched(t, trial.NewGoal(f), New(f))
		r := step.Result
		got := r.Settings[0].Resources
		if !r.Verified || !c.want(got) || got.CPURequest < 240 || got.CPURequest > 600 || r.Recovery == nil {
			t.Errorf("%s: %+v, recovery %v: %s", name, got, r.Recovery, r.Why)
		}
		for _, at := range []trial.Settings{r.Settings, r.Under()} {
			if !slices.ContainsFunc(trials, func(x trial.Trial) bool { return x.Step.Scenario == "confirm" && x.Step.Settings.SameLimits(at) }) {
				t.Errorf("%s: no soak at %+v", name, at)
			}
		}
		if least := r.Evidence[0].LeastSafe; got.CPULimit != got.CPURequest && least != int64(got.CPURequest) {
			t.Errorf("%s: the lowest safe limit is %d, and the request %d", name, least, got.CPURequest)
		}
	}
}

func TestAnEarlierResultMustPassTheShortScenario(t *testing.T) {
	f := file(0, 0)
	f.Scenarios[0].Stages[0].From, f.Scenarios[0].Stages[0].To = 600, 600
	goal := trial.NewGoal(f)
	_, earlier := searched(t, goal, New(f))
	goal.Earlier = earlier.Result
	f.Workload.Simulated.CPUPerHit *= 2
	_, step := searched(t, goal, New(f))
	if v := judged(t, f, trial.Step{Scenario: "probe", Settings: step.Result.Settings}); !step.Result.Verified || v.Judgement != trial.Pass {
		t.Errorf("%+v: %s; the short scenario: %s", step.Result.Settings, step.Result.Why, v.Why)
	}
}

func TestASlowStartIsAWarningIfNoHigherLimitIsAllowed(t *testing.T) {
	f := file(0, 0)
	f.Workload.Containers[0].Bounds.CPUMax = 130
	f.Workload.Startup, f.Workload.Simulated.CPUPerHit, f.Workload.Simulated.StartupCPU = 30*time.Second, 200*time.Microsecond, 3*time.Second
	_, step := searched(t, trial.NewGoal(f), New(f))
	if r := step.Result; !strings.Contains(strings.Join(r.Warnings, "\n"), "of the 30 s allowed") || !r.Verified {
		t.Errorf("%+v, warnings %q", r.Startup, r.Warnings)
	}
}
