package incluster

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// A search of CPU alone leaves the memory as somebody has set it since.
func TestAppliedIsWhatWasSearched(t *testing.T) {
	o := web()
	e := objects.NewEdit(o.Object)
	found := trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: 200, CPULimit: 400, MemoryRequest: 64 << 20, MemoryLimit: 64 << 20}}}
	changes, err := applied(o, e, found, trial.Goal{Limits: []trial.Searched{{Limit: trial.Limit{Container: "app", Resource: trial.CPU}}}})
	if diff := cmp.Diff([]string{"app CPU request 1000m → 200m", "app CPU limit 1000m → 400m"}, changes); err != nil || diff != "" {
		t.Errorf("%v\n%s", err, diff)
	}
	want := map[string]any{"limits": map[string]any{"cpu": "400m", "memory": "1Gi"}, "requests": map[string]any{"cpu": "200m"}}
	if diff := cmp.Diff(want, resourcesOf(e)); diff != "" {
		t.Errorf("resources (-want +got):\n%s", diff)
	}
}

// The CPU that was tested becomes a request without a limit.
func TestAppliedWithoutCPULimit(t *testing.T) {
	o := web()
	found := trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: 200, MemoryRequest: 64 << 20, MemoryLimit: 64 << 20}}}
	goal := trial.Goal{Tuning: scenarios.Tuning{QoS: scenarios.NoCPULimit},
		Limits: []trial.Searched{{Limit: trial.Limit{Container: "app", Resource: trial.CPU}}, {Limit: trial.Limit{Container: "app", Resource: trial.Memory}}}}
	e := objects.NewEdit(o.Object)
	if _, err := applied(o, e, found, goal); err != nil {
		t.Fatal(err)
	}
	want := map[string]any{"limits": map[string]any{"memory": "64Mi"}, "requests": map[string]any{"cpu": "200m", "memory": "64Mi"}}
	if diff := cmp.Diff(want, resourcesOf(e)); diff != "" {
		t.Errorf("resources (-want +got):\n%s", diff)
	}
}

func web() objects.Object {
	type fields = map[string]any
	app := fields{"name": "app", "resources": fields{"limits": fields{"cpu": "1", "memory": "1Gi"}, "requests": fields{"cpu": "1"}}}
	return objects.Of(fields{"kind": "Deployment", "spec": fields{"template": fields{"spec": fields{"containers": []any{app}}}}})
}

func resourcesOf(e *objects.Edit) any {
	return objects.Path{"spec", "template", "spec", "containers", "[app]", "resources"}.At(e.Object)
}

func TestAppliedToAGuaranteedPod(t *testing.T) {
	type fields = map[string]any
	size := func() fields { return fields{"cpu": "1", "memory": "256Mi"} }
	equal := scenarios.Resources{CPURequest: 200, CPULimit: 200, MemoryRequest: 64 << 20, MemoryLimit: 64 << 20}
	goal := trial.Goal{Limits: []trial.Searched{
		{Limit: trial.Limit{Container: "app", Resource: trial.CPU}},
		{Limit: trial.Limit{Container: "app", Resource: trial.Memory}},
	}}
	for name, c := range map[string]struct {
		containers []any
		own        fields
		podCPU     int64
	}{
		"its container takes over": {[]any{fields{"name": "app"}}, fields{"requests": size(), "limits": size()}, 0},
		"a proxy shares its values": {
			[]any{fields{"name": "app"}, fields{"name": "proxy"}}, fields{"requests": size(), "limits": size()}, 1000,
		},
		"its requests were only defaults": {
			[]any{fields{"name": "app"}, fields{"name": "proxy"}}, fields{"limits": size()}, 1000,
		},
	} {
		spec := fields{"containers": c.containers, "resources": c.own}
		o := objects.Of(fields{"kind": "Deployment", "spec": fields{"template": fields{"spec": spec}}})
		e := objects.NewEdit(o.Object)
		if _, err := applied(o, e, trial.Settings{{Container: "app", Resources: equal}}, goal); err != nil {
			t.Fatal(err)
		}
		after, _ := objects.Of(e.Object).Template()
		own := after.Spec.Resources
		if own.Requests.Cpu().MilliValue() != c.podCPU || !equality.Semantic.DeepEqual(own.Requests, own.Limits) {
			t.Errorf("%s: the Pod has %+v", name, own)
		}
	}
}
