package autoscaling

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestCombine(t *testing.T) {
	m := derived(300, 400, 77*mi, 96*mi)
	m.StatedPeak, m.Knee = 900, new(100.0)
	m.P99 = new(12 * time.Millisecond)
	c := Combine(app(), m, HitsMetric)
	if c == nil {
		t.Fatal("nothing suggested")
	}
	// 900/s needs 9 Pods, and one more for a loss. The load rises by 144/s while a Pod starts. Six Pods share that
	// rise, so the HPA adds a Pod at 76/s, which is a target of 69.1/s. It runs 12 Pods at the peak, or 15 at most.
	near(t, "target", c.Target, 69.09)
	if c.Plan.Pods != 10 || c.Replicas[0].Replicas != 12 || c.Min != 6 || c.Max != 15 || *c.Lead != time.Minute {
		t.Errorf("got %+v with %+v", c, c.Plan)
	}
	for patch, parts := range map[*Patch][]string{
		c.OnHits:  {"scaleTargetRef:", "minReplicas: 6", "maxReplicas: 15", "name: " + HitsMetric, `averageValue: "69"`},
		c.OnCPU:   {"scaleTargetRef:", "minReplicas: 6", "maxReplicas: 15", "averageValue: 207m"},
		c.OnQuery: {`threshold: "69.1"`},
		c.VPA:     {`updateMode: "Off"`, "controlledValues: RequestsOnly", "memory: 77Mi", "cpu: 400m"},
	} {
		for _, part := range parts {
			if !strings.Contains(patch.YAML, part) {
				t.Errorf("%q is not in:\n%s", part, patch.YAML)
			}
		}
	}
}

func TestASuggestionKeepsAMinimumOfZero(t *testing.T) {
	m := derived(300, 400, 77*mi, 96*mi)
	m.StatedPeak, m.Knee = 900, new(100.0)
	s := app().hpa(trial.CPU, 50)
	s.HPAs[0].Min = 0
	c := Combine(s, m, HitsMetric)
	for _, patch := range []*Patch{c.OnCPU, c.OnHits} {
		if !strings.Contains(patch.YAML, "minReplicas: 0") {
			t.Errorf("the minimum has changed:\n%s", patch.YAML)
		}
	}
}

func TestCombineChangesWhatIsThere(t *testing.T) {
	m := derived(300, 400, 77*mi, 96*mi)
	m.StatedPeak = 2000
	m.Knee, m.KneeTrial = new(120.0), 4
	s := app().hpa(trial.CPU, 50).vpa(Recreate)
	s.VPAs[0].Recommendations = []Recommendation{{Container: "app", Uncapped: Amounts{CPU: 250, Memory: 250 * mi}}}
	c := Combine(s, m, HitsMetric)
	// The owner's HPA is on its target at 250m, and the suggestion acts no later.
	if c.Plan.TargetCPU > 250 || c.Max < c.Plan.Pods || c.Limit != 120 ||
		!strings.Contains(c.OnCPU.YAML, "averageValue: 2") {
		t.Errorf("bounds %d to %d at %v a Pod, with:\n%s", c.Min, c.Max, c.Limit, c.OnCPU.YAML)
	}
	if c.OnHits.How != MergePatch || strings.Contains(c.OnHits.YAML, "scaleTargetRef") {
		t.Errorf("not the HPA that is there: %+v", c.OnHits)
	}
	if len(c.Compared) != 2 || !strings.Contains(c.Compared[0].Text, "17% less") || !strings.Contains(c.Compared[1].Text, "160% more than the limit that passed") {
		t.Errorf("compared: %+v", c.Compared)
	}
	if Combine(app(), nil, HitsMetric) != nil || Combine(app(), &Measured{}, HitsMetric) != nil {
		t.Error("suggests without a trial that says what a Pod takes")
	}
}

// Only one autoscaler may scale a workload, and none can scale a DaemonSet.
func TestCombineWithOtherAutoscalers(t *testing.T) {
	m := derived(300, 400, 77*mi, 96*mi)
	m.Slow = &Slow{SLO: 200 * time.Millisecond, Held: 120 * time.Millisecond}
	s := app().hpa(trial.CPU, 50)
	own := Combine(s, m, HitsMetric).OnQuery
	for _, part := range []string{`scaledobject.keda.sh/transfer-hpa-ownership: "true"`, "horizontalPodAutoscalerConfig:\n      name: " + s.HPAs[0].Name,
		"metricType: Value", " / 0.2, 1.2) and avg(", " > 92.4"} { // the first trigger leaves no Pod that much
		if own.How != Create || !strings.Contains(own.YAML, part) {
			t.Errorf("%s, lacks %q:\n%s", own.How, part, own.YAML)
		}
	}
	s = app()
	cron := Metric{Written: object{"type": "cron", "metadata": object{"desiredReplicas": "9"}}}
	s.ScaledObjects = []ScaledObject{{Ref: Ref{"keda.sh/v1alpha1", "ScaledObject", "shop", "mine"}, HPA: HPA{Min: 4, Max: 50, Metrics: []Metric{cron}}}}
	c := Combine(s, m, HitsMetric)
	if c.OnHits != nil || c.OnCPU != nil || c.OnQuery.How != MergePatch || c.OnQuery.Object.Name != "mine" || c.Min != 4 || c.Max != 50 {
		t.Errorf("with a ScaledObject: %+v", c)
	}
	if n := strings.Count(c.OnQuery.YAML, "type: "); n != 3 || !strings.Contains(c.OnQuery.YAML, "type: cron") {
		t.Errorf("%d triggers, want its own and two more:\n%s", n, c.OnQuery.YAML)
	}
	s = app()
	s.Workload.Kind = "DaemonSet"
	if c := Combine(s, m, HitsMetric); c.OnHits != nil || c.OnQuery != nil || c.VPA == nil {
		t.Errorf("for a DaemonSet: %+v", c)
	}
}

// What trials tell: the soak that passed at the derived limits, its start, the load shapes.
func TestFromTrials(t *testing.T) {
	settings := trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: 300, CPULimit: 400, MemoryRequest: 77 * mi, MemoryLimit: 96 * mi}}}
	other := trial.Settings{{Container: "app", Resources: scenarios.Resources{CPULimit: 800, MemoryLimit: 96 * mi}}}
	passed := func(number int, s trial.Settings, rate float64) trial.Trial {
		return trial.Trial{Number: number, Step: trial.Step{Settings: s}, Verdict: trial.Verdict{Judgement: trial.Pass}, Observation: trial.Observation{
			Startup: new(time.Duration(number) * time.Second), Load: &trial.Load{Throughput: rate, Response: []trial.Quantile{{Q: 0.99, Time: 9 * time.Millisecond}}},
			Containers: []trial.ContainerUse{{CPU: new(0.3)}, {CPU: new(0.3)}}}}
	}
	file := scenarios.File{Workload: scenarios.Workload{Replicas: 2}, Scenarios: []scenarios.Scenario{
		{Kind: scenarios.Ramp, Stages: []scenarios.Stage{{From: 0, To: 300, For: time.Minute}}},
		{Kind: scenarios.Soak, Stages: []scenarios.Stage{{From: 200, To: 200, For: time.Hour}}},
	}}
	failed := passed(4, settings, 500)
	failed.Verdict.Judgement = trial.Fail
	m := FromTrials(file, []trial.Trial{passed(1, other, 999), passed(2, settings, 200), failed}, trial.Result{Settings: settings})
	// 200 hits/s over 2 Pods; 0.6 cores over 200 hits/s = 3 ms
	near(t, "requests per Pod", *m.HitsPerPod, 100)
	near(t, "CPU per hit", *m.CPUPerHit, 0.003)
	if m.Trial != 2 || *m.Startup != 4*time.Second || m.Loads != (Loads{200, 300}) || *m.P99 != 9*time.Millisecond {
		t.Errorf("%+v", m)
	}
	unknown := passed(3, settings, 200)
	unknown.Observation.Containers[1].CPU = nil
	if m := FromTrials(file, []trial.Trial{passed(2, settings, 200), unknown}, trial.Result{Settings: settings}); m.CPUPerHit != nil {
		t.Error("the CPU of a request is known though that of one container is not")
	}
	if FromTrials(file, nil, trial.Result{}) != nil {
		t.Error("something measured though nothing was derived")
	}
}

// A suggestion takes the place of the metrics on CPU and hits, and loses no other.
func TestSuggestionsKeepOtherMetrics(t *testing.T) {
	m, s := derived(300, 400, 77*mi, 96*mi), app().hpa(trial.CPU, 50)
	m.CPUPerHit = new(0.002)
	s.HPAs[0].Metrics = append(s.HPAs[0].Metrics,
		Metric{Type: ResourceMetric, Resource: trial.Memory, Target: Utilization, Utilization: 85, Written: object{"type": "Resource", "resource": object{"name": "memory"}}})
	keda := Combine(s, m, HitsMetric).OnQuery.YAML
	for _, part := range []string{"type: memory", `value: "85"`, `ignoreNullValues: "false"`} {
		if !strings.Contains(keda, part) {
			t.Errorf("the ScaledObject lacks %q:\n%s", part, keda)
		}
	}
	s.HPAs[0].Metrics = append(s.HPAs[0].Metrics,
		Metric{Type: ExternalMetric, Name: "queue_depth", Written: object{"type": "External", "external": object{"metric": object{"name": "queue_depth"}}}})
	c := Combine(s, m, HitsMetric)
	for _, p := range []*Patch{c.OnCPU, c.OnHits} {
		if !strings.Contains(p.YAML, "queue_depth") || !strings.Contains(p.YAML, "name: memory") || strings.Contains(p.YAML, "averageUtilization: 50") {
			t.Errorf("want the queue and memory, without the old target on CPU:\n%s", p.YAML)
		}
	}
	if c.OnQuery != nil || !strings.Contains(strings.Join(c.Notes, " "), "lose its metric queue_depth") {
		t.Errorf("KEDA can't take the queue over: %+v, %q", c.OnQuery, c.Notes)
	}
}
