package autoscaling

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestCombine(t *testing.T) {
	m := derived(300, 400, 77*mi, 96*mi).rising(1)
	m.Loads = Loads{Minimum: 50, Typical: 400, Peak: 900}
	m.P99 = new(12 * time.Millisecond)
	c := Combine(app(), m, HitsMetric)
	if c == nil {
		t.Fatal("nothing suggested")
	}
	// While a Pod starts, 60 more hits/s come: 2 Pods, so that it is not more than half of each. (100 − 1 ÷ 2 × 60) ÷ 1.1 = 63.6;
	// 50 → 1, 400 → 7, 900 → 15; 15 × 1.25 = 18.75 → 19
	near(t, "target", c.Target, 63.64)
	want := []int{1, 7, 15}
	for i, n := range c.Replicas {
		if n.Replicas != want[i] {
			t.Errorf("%s: %d replicas, want %d", n.Load, n.Replicas, want[i])
		}
	}
	if c.Min != 2 || c.Max != 19 || *c.Lead != time.Minute {
		t.Errorf("bounds %d to %d, lead %v; want 2 to 19, 1m", c.Min, c.Max, *c.Lead)
	}
	near(t, "fastest rise of two Pods", *c.FastestRise, 1)
	for _, part := range []string{"scaleTargetRef:", "kind: Deployment", "minReplicas: 2", "maxReplicas: 19", "name: http_requests_per_second", "averageValue: \"63\""} {
		if !strings.Contains(c.OnHits.YAML, part) {
			t.Errorf("the HPA lacks %q:\n%s", part, c.OnHits.YAML)
		}
	}
	if c.OnCPU == nil || !strings.Contains(c.OnCPU.YAML, "averageValue:") {
		t.Errorf("on CPU: %+v", c.OnCPU)
	}
	if !strings.Contains(c.OnQuery.YAML, `threshold: "63.6"`) || strings.Contains(c.OnQuery.YAML, "metricType: Value") {
		t.Errorf("on a query:\n%s", c.OnQuery.YAML)
	}
	for _, part := range []string{"updateMode: \"Off\"", "controlledValues: RequestsOnly", "memory: 77Mi", "cpu: 400m"} {
		if !strings.Contains(c.VPA.YAML, part) {
			t.Errorf("the VPA lacks %q:\n%s", part, c.VPA.YAML)
		}
	}
	if !strings.Contains(c.Predictive, "must begin 60/s before") || !strings.Contains(c.Predictive, "between 2 and 19") {
		t.Errorf("predictive: %s", c.Predictive)
	}
}

func TestCombineChangesWhatIsThere(t *testing.T) {
	m := derived(300, 400, 77*mi, 96*mi)
	m.Loads = Loads{Peak: 2000}
	m.Knee, m.KneeTrial = new(120.0), 4
	s := app().hpa(trial.CPU, 50).vpa(Recreate)
	s.VPAs[0].Recommendations = []Recommendation{{Container: "app", Uncapped: Amounts{CPU: 250, Memory: 250 * mi}}}
	c := Combine(s, m, HitsMetric)
	if c.Min != 2 || c.Max != 25 || c.Limit != 120 { // a tenth for the tolerance, a tenth to double in ten minutes: 2000 ÷ 100 = 20; × 1.25 = 25
		t.Errorf("bounds %d to %d at %v a Pod, want 2 to 25 at 120", c.Min, c.Max, c.Limit)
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

func TestASuggestionActsInTimeWithTheOwnersTolerance(t *testing.T) {
	for _, tolerance := range []float64{0, 0.5, 1.5} {
		for _, rise := range []float64{0, 1} {
			m := derived(300, 400, 77*mi, 96*mi).rising(rise)
			m.Loads = Loads{Peak: 900}
			s := app().hpa(trial.CPU, 50)
			s.HPAs[0].UpTolerance = &tolerance
			c := Combine(s, m, HitsMetric)
			actsAt := c.Target * (1 + tolerance)
			whenReady := actsAt + rise*c.Lead.Seconds()/float64(c.Min)
			if actsAt <= c.Limit/2 || whenReady > c.Limit+1e-9 {
				t.Errorf("tolerance %v, rise %v: the HPA acts at %.1f/s, and a Pod of %v/s then gets up to %.1f/s",
					tolerance, rise, actsAt, c.Limit, whenReady)
			}
		}
	}
}

// The planned load decides how many Pods there are at least, and how early the next one starts.
func TestCombineIsInTime(t *testing.T) {
	for _, c := range []struct {
		name   string
		rise   float64
		loads  Loads
		min    int
		target float64
	}{
		{"flat: half of it in quiet hours, and it may double in ten minutes", 0, Loads{400, 400, 400}, 3, 100 / 1.2},
		{"steep: 240/s come while a Pod starts", 4, Loads{50, 400, 2000}, 6, 54.5},
		{"steep, but the peak is low: all Pods run all the time", 4, Loads{50, 200, 300}, 4, 100 / 1.2},
		{"all fits into one Pod", 4, Loads{5, 20, 80}, 1, 100 / 1.2},
	} {
		m := derived(300, 400, 77*mi, 96*mi).rising(c.rise)
		m.Loads = c.loads
		got := Combine(app(), m, HitsMetric)
		if got.Min != c.min || len(got.Notes) > 0 != (c.min == 4) {
			t.Errorf("%s: at least %d, want %d; notes %v", c.name, got.Min, c.min, got.Notes)
		}
		near(t, c.name, got.Target, c.target)
	}
}

// Only one autoscaler may scale a workload, and none can scale a DaemonSet.
func TestCombineWithOtherAutoscalers(t *testing.T) {
	m := derived(300, 400, 77*mi, 96*mi)
	m.Slow = &Slow{SLO: 200 * time.Millisecond, Held: 120 * time.Millisecond}
	s := app().hpa(trial.CPU, 50)
	own := Combine(s, m, HitsMetric).OnQuery
	for _, part := range []string{`scaledobject.keda.sh/transfer-hpa-ownership: "true"`, "horizontalPodAutoscalerConfig:\n      name: " + s.HPAs[0].Name,
		"metricType: Value", " / 0.2, 1.2) and avg(", " > 91.7"} { // 100 ÷ 1.2 × 1.1: the first trigger leaves no Pod that much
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
	// 200 hits/s over 2 Pods; 0.6 cores over 200 hits/s = 3 ms; 300 ÷ 60 s = 5/s²
	near(t, "requests per Pod", *m.HitsPerPod, 100)
	near(t, "CPU per hit", *m.CPUPerHit, 0.003)
	if m.Trial != 2 || *m.Startup != 4*time.Second || m.Rise != 5 || m.Loads != (Loads{200, 200, 300}) || *m.P99 != 9*time.Millisecond {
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

// A copy was tested with the share of one of four Pods: the suggested HPA is for the load of all.
func TestCombineIsForAllPods(t *testing.T) {
	m := Measured{Replicas: 1, HitsPerPod: new(100.0), Startup: new(time.Second), Loads: Loads{Minimum: 20, Typical: 50, Peak: 80}}
	for replicas, most := range map[int]int{1: 2, 4: 5} {
		s := Snapshot{Workload: Workload{Replicas: &replicas}}
		if c := Combine(s, &m, HitsMetric); c.Max != most {
			t.Errorf("%d Pods: at most %d of them, want %d", replicas, c.Max, most)
		}
	}
	// The load was planned for four Pods. How many run at the moment does not change it, but they are not scaled down either.
	for replicas, most := range map[int]int{2: 5, 9: 9} {
		s := Snapshot{Workload: Workload{Replicas: &replicas}}
		if c := Combine(s, m.Over(4), HitsMetric); c.Max != most {
			t.Errorf("%d Pods now, load for 4: at most %d of them, want %d", replicas, c.Max, most)
		}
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
