package kube

import (
	"testing"

	core "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

func TestCopyEndsAtOnceAndKeepsItsProbes(t *testing.T) {
	const hooks = `lifecycle: {preStop: {sleep: {seconds: 20}}, postStart: {sleep: {seconds: 1}}}, startupProbe: {tcpSocket: {port: 80}, periodSeconds: 7}`
	var manifest map[string]any
	err := yaml.Unmarshal([]byte(`{kind: Deployment, spec: {template: {spec: {terminationGracePeriodSeconds: 60,
  initContainers: [{name: proxy, restartPolicy: Always, `+hooks+`}], containers: [{name: app, `+hooks+`}]}}}}`), &manifest)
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

func TestHopeless(t *testing.T) {
	ended := func(code int32, reason string) core.ContainerState {
		return core.ContainerState{Terminated: &core.ContainerStateTerminated{ExitCode: code, Reason: reason}}
	}
	running := core.ContainerState{Running: &core.ContainerStateRunning{}}
	backOff := core.ContainerState{Waiting: &core.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
	for name, c := range map[string]struct {
		status core.ContainerStatus
		want   bool
	}{
		"it starts":                        {core.ContainerStatus{State: running}, false},
		"OOM-killed":                       {core.ContainerStatus{State: ended(137, "OOMKilled")}, true},
		"OOM-killed, and started again":    {core.ContainerStatus{State: running, LastTerminationState: ended(137, "OOMKilled"), RestartCount: 1}, true},
		"one crash":                        {core.ContainerStatus{State: ended(1, "Error")}, false},
		"the second try runs":              {core.ContainerStatus{State: running, LastTerminationState: ended(1, "Error"), RestartCount: 1}, false},
		"the second try ends as it should": {core.ContainerStatus{State: ended(0, "Completed"), LastTerminationState: ended(1, "Error"), RestartCount: 1}, false},
		"two crashes":                      {core.ContainerStatus{State: backOff, LastTerminationState: ended(1, "Error"), RestartCount: 1}, true},
		"Ready at last":                    {core.ContainerStatus{State: running, Ready: true, RestartCount: 2}, false},
	} {
		c.status.Name = "app"
		if got := hopeless([]*core.Pod{{Status: core.PodStatus{ContainerStatuses: []core.ContainerStatus{c.status}}}}); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestOnlySimpleProbesAreHastened(t *testing.T) {
	for threshold, want := range map[int32]bool{1: true, 3: false} {
		p := &core.Pod{
			Spec:   core.PodSpec{Containers: []core.Container{{Name: "app", ReadinessProbe: &core.Probe{PeriodSeconds: 10, SuccessThreshold: threshold}}}},
			Status: core.PodStatus{ContainerStatuses: []core.ContainerStatus{{Name: "app", Started: new(true)}}},
		}
		if got := awaitsProbe(p); got != want {
			t.Errorf("successThreshold %d: %v", threshold, got)
		}
	}
}
