package apply

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestFit(t *testing.T) {
	today := time.Date(2030, 6, 1, 0, 0, 0, 0, time.UTC)
	large := scenarios.Resources{CPURequest: 100, CPULimit: 2000, MemoryRequest: 3 << 30, MemoryLimit: 3 << 30}
	found := trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: 80, CPULimit: 80, MemoryRequest: 82 << 20, MemoryLimit: 82 << 20}}}
	hpa := func(percent int) []autoscaling.HPA {
		return []autoscaling.HPA{{Ref: autoscaling.Ref{Kind: "HorizontalPodAutoscaler", Name: "web"}, Min: 1, Max: 5,
			Metrics: []autoscaling.Metric{{Type: autoscaling.ResourceMetric, Resource: trial.CPU, Target: autoscaling.Utilization, Utilization: percent}}}}
	}
	type world struct {
		reports.Run
		autoscaling.Snapshot
	}
	for name, c := range map[string]struct {
		change      func(*world)
		words, says string
	}{
		"it fits":                   {func(*world) {}, "", ""},
		"by another address":        {func(w *world) { w.Snapshot.Origin.Server = "https://vpn" }, "", ""},
		"deleted and made again":    {func(w *world) { w.Snapshot.Origin.UID = "2" }, "", ""},
		"another image":             {func(w *world) { w.Workload.Containers[0].Image = "web:2" }, "image", "tested with web:1, and runs web:2"},
		"two years old":             {func(w *world) { w.Started = today.AddDate(-2, 0, 0) }, "age", "730 days ago"},
		"resized since":             {func(w *world) { w.Workload.Containers[0].Resources.CPULimit = 500 }, "resources", "app CPU limit was 2000m when the search began, and is 500m now"},
		"a heap above the limit":    {func(w *world) { w.Workload.Containers[0].Command = []string{"java", "-Xmx2g"} }, "heap", "-Xmx of container app is 2g"},
		"a small heap":              {func(w *world) { w.Workload.Containers[0].Env = map[string]string{"GOMEMLIMIT": "20MiB"} }, "", ""},
		"the HPA could never scale": {func(w *world) { w.HPAs = hpa(99) }, "autoscalers", "R3"},
		"the HPA scales earlier":    {func(w *world) { w.HPAs = hpa(50) }, "", "warning: R4"},
		"the search warned":         {func(w *world) { w.Result.Result.Warnings = []string{"it leaks"} }, "", "warning: it leaks"},
		"an older report":           {func(w *world) { w.Run.Origin, w.Started = nil, time.Time{} }, "", "does not say which cluster"},
		"it failed with autoscalers": {func(w *world) {
			w.Compat = &reports.Compat{Coexistence: &autoscaling.Coexistence{Judgement: trial.Fail}}
		}, "autoscalers", "does not fit"},
		"production is larger than staging": {func(w *world) {
			w.Snapshot.Origin.Server, w.Snapshot.Origin.UID, w.Workload.Containers[0].Resources.CPULimit = "https://production", "2", 4000
		}, "cluster", "ran in the cluster at https://staging"},
	} {
		t.Run(name, func(t *testing.T) {
			origin := func() *trial.Origin {
				return &trial.Origin{Server: "https://staging", UID: "1", Images: map[string]string{"app": "web:1"}}
			}
			w := world{
				reports.Run{Started: today.AddDate(0, 0, -29), Origin: origin(), Result: &trial.Step{Result: &trial.Result{Settings: found}},
					Goal: trial.Goal{Before: trial.Settings{{Container: "app", Resources: large}}, Limits: []trial.Searched{
						{Limit: trial.Limit{Container: "app", Resource: trial.CPU}}, {Limit: trial.Limit{Container: "app", Resource: trial.Memory}}}}},
				autoscaling.Snapshot{Origin: origin(), Workload: autoscaling.Workload{Replicas: new(4),
					Containers: []autoscaling.Container{{Name: "app", Image: "web:1", Role: autoscaling.App, Resources: large}}}},
			}
			c.change(&w)
			f := Result{Report: w.Run, Settings: found}.Fit(w.Snapshot, trial.Settings{{Container: "app", Resources: w.Workload.Containers[0].Resources}}, today)
			if words, _ := f.Refusal(); words != c.words || !strings.Contains(f.Text(), c.says) {
				t.Errorf("needs --allow %q, want %q, and to say %q:%s", words, c.words, c.says, f.Text())
			}
		})
	}
}
