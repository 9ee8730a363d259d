package copies

import (
	"reflect"
	"slices"
	"testing"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

func copyWithPod(t *testing.T, spec string) *Copy {
	t.Helper()
	var manifest map[string]any
	if err := yaml.Unmarshal([]byte("{apiVersion: apps/v1, kind: Deployment, spec: {template: {spec: "+spec+"}}}"), &manifest); err != nil {
		t.Fatal(err)
	}
	return &Copy{Kube: &kube.Kube{}, manifest: objects.Of(manifest)}
}

func oneSidecar() Sidecars {
	amounts := func(cpu, memory string) core.ResourceList {
		return core.ResourceList{core.ResourceCPU: resource.MustParse(cpu), core.ResourceMemory: resource.MustParse(memory)}
	}
	return Sidecars{PullSecrets: []core.LocalObjectReference{{Name: "tools"}}, Containers: []core.Container{{Name: kubernetes.CountersSidecar(0),
		RestartPolicy: new(core.ContainerRestartPolicyAlways), Resources: core.ResourceRequirements{Requests: amounts("20m", "32Mi"), Limits: amounts("100m", "64Mi")}}}}
}

func TestSidecarsComeAndGo(t *testing.T) {
	const limited = "{name: app, resources: {limits: {cpu: 500m, memory: 128Mi}}}"
	for spec, want := range map[string]struct {
		class core.PodQOSClass
		pod   scenarios.Resources
	}{
		"{containers: [{name: app}]}":     {class: core.PodQOSBestEffort},
		"{containers: [" + limited + "]}": {class: core.PodQOSGuaranteed},
		"{initContainers: [{name: migrate, fieldOfTomorrow: x}], containers: [" + limited + "]}": {class: core.PodQOSBurstable},
		"{resources: {requests: {cpu: 500m}, limits: {cpu: 500m, memory: 128Mi}}, containers: [" + limited + "]}": {core.PodQOSGuaranteed,
			scenarios.Resources{CPURequest: 600, CPULimit: 600, MemoryLimit: 192 * scenarios.MiB}},
	} {
		k := copyWithPod(t, spec)
		k.SetSidecars(oneSidecar())
		e := objects.NewEdit(k.manifest.Object)
		for range 2 { // trials
			if err := k.writeSidecars(e); err != nil {
				t.Fatal(err)
			}
		}
		got, _ := objects.Of(e.Object).Template()
		if pod := got.Spec; kubernetes.QoS(pod) != want.class || deployed.PodLevelResources(pod) != want.pod ||
			!*pod.ShareProcessNamespace || len(pod.ImagePullSecrets) != 1 ||
			len(pod.InitContainers) != len(k.Pod().Spec.InitContainers)+1 || !isCountersSidecar(pod.InitContainers[0]) || len(kubernetes.LongRunning(pod)) != 1 {
			t.Errorf("%s became %v", spec, e.Object)
		}
		k.SetSidecars(Sidecars{})
		if err := k.writeSidecars(e); err != nil || !reflect.DeepEqual(e.Object, k.manifest.Object) {
			t.Errorf("%s is %v without them (%v)", spec, e.Object, err)
		}
	}
}

func TestSharesPodLimit(t *testing.T) {
	const half = "resources: {limits: {memory: 64Mi}}"
	for spec, want := range map[string]bool{
		"{containers: [{name: a}, {name: b}]}":                                                          false,
		"{resources: {limits: {memory: 128Mi}}, containers: [{name: a}]}":                               false,
		"{resources: {limits: {memory: 128Mi}}, containers: [{name: a, " + half + "}, {name: b}]}":      true,
		"{resources: {limits: {memory: 128Mi}}, containers: [{name: a, " + half + "}, {" + half + "}]}": false,
	} {
		if got := copyWithPod(t, spec).SharesPodLimit(false); got != want {
			t.Errorf("%s: %v", spec, got)
		}
	}
}

// The search may give a all that b does not request, and b may use more than that.
func TestSharesPodLimitInASearch(t *testing.T) {
	for request, want := range map[string]bool{"16Mi": true, "64Mi": false} {
		k := copyWithPod(t, "{resources: {limits: {memory: 256Mi}}, containers: [{name: a, resources: {limits: {memory: 64Mi}}},"+
			"{name: b, resources: {requests: {memory: "+request+"}, limits: {memory: 64Mi}}}]}")
		k.SetFile(scenarios.File{
			Workload: scenarios.Workload{Containers: []scenarios.Container{{Name: "a", Tune: true}, {Name: "b"}}},
		})
		if k.SharesPodLimit(false) || k.SharesPodLimit(true) != want {
			t.Errorf("b requests %s: shared in a search: %v", request, k.SharesPodLimit(true))
		}
	}
}

func TestSidecarsTakeTheRoomOfTheReader(t *testing.T) {
	one := oneSidecar().Containers[0]
	for sidecars, want := range map[int]scenarios.MilliCPU{1: 1100, 2: 1200} {
		k := copyWithPod(t, "{}")
		k.SetOtherPods(core.ResourceList{core.ResourceCPU: resource.MustParse("1100m")})
		k.SetSidecars(Sidecars{Containers: slices.Repeat([]core.Container{one}, sidecars)})
		if k.ReserveForSidecars(one.Resources.Limits); kubernetes.CPU(k.OtherPods()) != want {
			t.Errorf("%d sidecars: %v, want %v", sidecars, kubernetes.CPU(k.OtherPods()), want)
		}
	}
}
