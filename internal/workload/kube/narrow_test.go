package kube

import (
	"slices"
	"testing"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"
	clienttest "k8s.io/client-go/testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func quantity(m scenarios.MilliCPU) resource.Quantity {
	return *resource.NewMilliQuantity(int64(m), resource.DecimalSI)
}

func TestRaisedBy(t *testing.T) {
	cpu, memory := trial.Limit{Container: "app", Resource: trial.CPU}, trial.Limit{Container: "app", Resource: trial.Memory}
	goal := trial.Goal{
		Before: trial.Settings{{Container: "app", Resources: scenarios.Resources{CPULimit: 1000}}, {Container: "proxy"}},
		Limits: []trial.Searched{{Limit: cpu, Min: 20, Max: 1000}, {Limit: memory, Min: 32 << 20, Max: 1 << 30}},
	}
	pod := func(request, limit scenarios.MilliCPU) *core.Pod {
		list := func(cpu scenarios.MilliCPU) core.ResourceList {
			return core.ResourceList{core.ResourceCPU: quantity(cpu), core.ResourceMemory: *resource.NewQuantity(32<<20, resource.BinarySI)}
		}
		return &core.Pod{Spec: core.PodSpec{Containers: []core.Container{
			{Name: "app", Resources: core.ResourceRequirements{Requests: list(request), Limits: list(limit)}},
			{Name: "proxy", Resources: core.ResourceRequirements{Requests: list(500), Limits: list(500)}}, // by a LimitRange; not searched
		}}}
	}
	for name, c := range map[string]struct {
		made *core.Pod
		want []trial.Range
	}{
		"as asked":       {pod(20, 20), nil},
		"raised":         {pod(250, 250), []trial.Range{{Container: "app", Resource: trial.CPU, Min: 250}}},
		"only the limit": {pod(20, 100), []trial.Range{{Container: "app", Resource: trial.CPU, Min: 100}}},
	} {
		if got := raisedBy(c.made, goal, smallest(goal)); !slices.Equal(got, c.want) {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

// A check tests what the Pods really have, and not what the template says.
func TestMade(t *testing.T) {
	client := fake.NewSimpleClientset()
	client.PrependReactor("create", "pods", func(a clienttest.Action) (bool, runtime.Object, error) {
		pod := a.(clienttest.CreateAction).GetObject().(*core.Pod).DeepCopy()
		r := &pod.Spec.Containers[0].Resources
		r.Requests = core.ResourceList{core.ResourceCPU: quantity(250), core.ResourceMemory: r.Limits[core.ResourceMemory]}
		return true, pod, nil
	})
	k := copyIn(&kubernetes.Client{Typed: client}, Target{kind: deployment, Object: "web"})
	k.manifest = object{unstructuredOf(parse(t, befores["all there"]))}
	k.file.Workload.Containers = []scenarios.Container{{Name: "app", Tune: true}}
	of := func(request scenarios.MilliCPU) trial.Settings {
		return trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: request, CPULimit: 500, MemoryRequest: 1 << 30, MemoryLimit: 1 << 30}}}
	}
	if got := k.Made(t.Context(), of(100)); !slices.Equal(got, of(250)) {
		t.Errorf("%+v, want the request that a webhook raised", got)
	}
}
