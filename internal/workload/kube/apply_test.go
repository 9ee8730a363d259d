package kube

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// A search of CPU alone leaves the memory as somebody has set it since.
func TestAppliedIsWhatWasSearched(t *testing.T) {
	o := objects.Of(parse(t, befores["all there"]))
	o.SetKind("Deployment")
	e := objects.NewEdit(o.Object)
	found := trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: 200, CPULimit: 400, MemoryRequest: 64 << 20, MemoryLimit: 64 << 20}}}
	changes, err := applied(o, e, found, trial.Goal{Limits: []trial.Searched{{Limit: trial.Limit{Container: "app", Resource: trial.CPU}}}})
	if diff := cmp.Diff([]string{"app CPU request 1000m → 200m", "app CPU limit 1000m → 400m"}, changes); err != nil || diff != "" {
		t.Errorf("%v\n%s", err, diff)
	}
	want := map[string]any{"limits": map[string]any{"cpu": "400m", "memory": "1Gi"}, "requests": map[string]any{"cpu": "200m"}}
	if diff := cmp.Diff(want, at().At(e.Object)); diff != "" {
		t.Errorf("resources (-want +got):\n%s", diff)
	}
}

// The CPU that was tested becomes a request without a limit.
func TestAppliedWithoutCPULimit(t *testing.T) {
	o := objects.Of(parse(t, befores["all there"]))
	found := trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: 200, MemoryRequest: 64 << 20, MemoryLimit: 64 << 20}}}
	goal := trial.Goal{Tuning: scenarios.Tuning{QoS: scenarios.NoCPULimit},
		Limits: []trial.Searched{{Limit: trial.Limit{Container: "app", Resource: trial.CPU}}, {Limit: trial.Limit{Container: "app", Resource: trial.Memory}}}}
	e := objects.NewEdit(o.Object)
	if _, err := applied(o, e, found, goal); err != nil {
		t.Fatal(err)
	}
	want := map[string]any{"limits": map[string]any{"memory": "64Mi"}, "requests": map[string]any{"cpu": "200m", "memory": "64Mi"}}
	if diff := cmp.Diff(want, at().At(e.Object)); diff != "" {
		t.Errorf("resources (-want +got):\n%s", diff)
	}
}
