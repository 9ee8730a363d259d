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
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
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
	k := copyIn(&kubernetes.Client{Typed: client}, deployed.Target{Kind: deployed.Deployment, Object: "web"})
	k.manifest = objects.Of(parse(t, befores["all there"]))
	k.SetFile(scenarios.File{
		Workload: scenarios.Workload{Containers: []scenarios.Container{{Name: "app", Tune: true}}},
	})
	of := func(request scenarios.MilliCPU) trial.Settings {
		return trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: request, CPULimit: 500, MemoryRequest: 1 << 30, MemoryLimit: 1 << 30}}}
	}
	if got := k.Made(t.Context(), of(100)); !slices.Equal(got, of(250)) {
		t.Errorf("%+v, want the request that a webhook raised", got)
	}
}

// The cluster wants at least 50m, and at most 6.5 GiB for a core, as GKE Autopilot does. It raises limits to requests.
func TestRequestsOutsideARatio(t *testing.T) {
	client := fake.NewSimpleClientset()
	client.PrependReactor("create", "pods", func(a clienttest.Action) (bool, runtime.Object, error) {
		pod := a.(clienttest.CreateAction).GetObject().(*core.Pod).DeepCopy()
		r := pod.Spec.Containers[0].Resources
		cpu := max(kubernetes.CPU(r.Requests), 50, scenarios.MilliCPU(kubernetes.Memory(r.Requests)/scenarios.MiB*1000/6656))
		r.Requests[core.ResourceCPU], r.Limits[core.ResourceCPU] = quantity(cpu), quantity(max(cpu, kubernetes.CPU(r.Limits)))
		return true, pod, nil
	})
	k := copyIn(&kubernetes.Client{Typed: client}, deployed.Target{Kind: deployed.Deployment, Object: "web"})
	k.manifest = objects.Of(parse(t, befores["all there"]))
	k.SetFile(scenarios.File{
		Workload: scenarios.Workload{Containers: []scenarios.Container{{Name: "app", Tune: true}}},
	})
	of := func(request, limit scenarios.MilliCPU, mib scenarios.Bytes) trial.Settings {
		return settingsOf("app", scenarios.Resources{CPURequest: request, CPULimit: limit, MemoryRequest: mib << 20, MemoryLimit: 4 << 30})
	}
	for name, c := range map[string]struct{ asked, want trial.Settings }{
		"within the ratio":       {of(500, 500, 1664), of(500, 500, 1664)},
		"a request is raised":    {of(100, 500, 1664), of(250, 500, 1664)}, // 1664Mi/6.5Gi
		"the limit would be too": {of(100, 100, 1664), of(50, 100, 1)},
		"no request helps":       {of(20, 20, 1664), of(20, 20, 1664)},
	} {
		if got := k.AdmittedSettings(t.Context(), c.asked); !slices.Equal(got, c.want) {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}
