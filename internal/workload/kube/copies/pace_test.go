package copies

import (
	"testing"

	core "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

func TestCopyEndsAtOnceAndKeepsItsProbes(t *testing.T) {
	const hooks = `lifecycle: {preStop: {sleep: {seconds: 20}}, postStart: {sleep: {seconds: 1}}}, ` +
		`startupProbe: {tcpSocket: {port: 80}, periodSeconds: 7}`
	var manifest map[string]any
	err := yaml.Unmarshal([]byte(`{kind: Deployment, spec: {template: {spec: {terminationGracePeriodSeconds: 60,
  initContainers: [{name: proxy, restartPolicy: Always, `+hooks+`}], `+
		`containers: [{name: app, `+hooks+`}]}}}}`), &manifest)
	if err != nil {
		t.Fatal(err)
	}
	o := objects.Of(manifest)
	endAtOnce(o)
	pod, err := o.Template()
	if err != nil || *pod.Spec.TerminationGracePeriodSeconds != 1 {
		t.Fatalf("%v: %v", err, &pod.Spec)
	}
	for _, c := range append(pod.Spec.InitContainers, pod.Spec.Containers...) {
		if c.Lifecycle.PreStop != nil || c.Lifecycle.PostStart == nil || c.StartupProbe.PeriodSeconds != 7 {
			t.Errorf("container %s: %v, %v", c.Name, c.Lifecycle, c.StartupProbe)
		}
	}
}

func TestOnlySimpleProbesAreHastened(t *testing.T) {
	for threshold, want := range map[int32]bool{1: true, 3: false} {
		p := &core.Pod{
			Spec: core.PodSpec{Containers: []core.Container{
				{Name: "app", ReadinessProbe: &core.Probe{PeriodSeconds: 10, SuccessThreshold: threshold}},
			}},
			Status: core.PodStatus{ContainerStatuses: []core.ContainerStatus{{Name: "app", Started: new(true)}}},
		}
		if got := awaitsProbe(p); got != want {
			t.Errorf("successThreshold %d: %v", threshold, got)
		}
	}
}
