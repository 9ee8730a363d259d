package kube

import (
	"strings"
	"testing"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// pods makes Pods from words: "R" Ready, "n" not Ready, "x" being deleted, "f" failed, "o" Ready of an older template.
func pods(words string) []*core.Pod {
	var all []*core.Pod
	for i, w := range words {
		p := &core.Pod{ObjectMeta: meta.ObjectMeta{
			Name: "p" + string(rune('0'+i)), Annotations: map[string]string{deployed.TrialAnnotation: "R-2"},
		}}
		switch w {
		case 'R', 'o', 'x':
			p.Status.Conditions = []core.PodCondition{{Type: core.PodReady, Status: core.ConditionTrue, LastTransitionTime: meta.Unix(1000, 0)}}
		case 'f':
			p.Status.Phase = core.PodFailed
		}
		if w == 'o' {
			p.Annotations[deployed.TrialAnnotation] = "R-1"
		}
		if w == 'x' {
			p.DeletionTimestamp = &meta.Time{}
		}
		all = append(all, p)
	}
	return all
}

func TestFailing(t *testing.T) {
	now := time.Unix(2000, 0)
	late := pods("n")[0]
	late.UID = "late"
	looping := pods("n")[0]
	looping.Status.ContainerStatuses = []core.ContainerStatus{{Name: "app", RestartCount: MostCrashes}}
	started := map[types.UID]time.Time{"late": now.Add(-31 * time.Second)}
	for name, c := range map[string]struct {
		pod   *core.Pod
		fails bool
	}{
		"late":           {late, true},
		"looping":        {looping, true},
		"without a node": {pods("n")[0], false},
		"Ready and restarted": {func() *core.Pod {
			p := pods("R")[0]
			p.Status.ContainerStatuses = looping.Status.ContainerStatuses
			return p
		}(), false},
	} {
		if got := failing([]*core.Pod{c.pod}, started, 30*time.Second, now); got != c.fails {
			t.Errorf("%s: %t, want %t", name, got, c.fails)
		}
	}
}

// Pulling an image is no part of a start, wherever the kubelet is with the others.
func TestCreated(t *testing.T) {
	running := core.ContainerStatus{State: core.ContainerState{Running: &core.ContainerStateRunning{}}}
	waiting := func(reason string) core.ContainerStatus {
		return core.ContainerStatus{State: core.ContainerState{Waiting: &core.ContainerStateWaiting{Reason: reason}}}
	}
	crashed := waiting("CrashLoopBackOff")
	crashed.LastTerminationState.Terminated = &core.ContainerStateTerminated{}
	initialized := []core.PodCondition{{Type: core.PodInitialized, Status: core.ConditionTrue}}
	for _, c := range []struct {
		name   string
		status core.PodStatus
		want   bool
	}{
		{"without a node", core.PodStatus{}, false},
		{"pulled", core.PodStatus{Conditions: initialized, ContainerStatuses: []core.ContainerStatus{waiting("ContainerCreating")}}, false},
		{"the second is pulled", core.PodStatus{Conditions: initialized, ContainerStatuses: []core.ContainerStatus{running, waiting("ContainerCreating")}}, false},
		{"pulled after the sidecar", core.PodStatus{Conditions: initialized, InitContainerStatuses: []core.ContainerStatus{running},
			ContainerStatuses: []core.ContainerStatus{waiting("PodInitializing")}}, false},
		{"the sidecar starts", core.PodStatus{InitContainerStatuses: []core.ContainerStatus{running}, ContainerStatuses: []core.ContainerStatus{waiting("PodInitializing")}}, true},
		{"running", core.PodStatus{Conditions: initialized, ContainerStatuses: []core.ContainerStatus{running}}, true},
		{"crashed", core.PodStatus{Conditions: initialized, ContainerStatuses: []core.ContainerStatus{crashed}}, true},
		{"its limits let it not be created", core.PodStatus{Conditions: initialized, ContainerStatuses: []core.ContainerStatus{waiting("CreateContainerError")}}, true},
	} {
		if got := ContainersCreated(&core.Pod{Status: c.status}); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

func TestRefused(t *testing.T) {
	image, room := pods("n")[0], pods("n")[0]
	image.Status.ContainerStatuses = []core.ContainerStatus{{Name: "app", State: core.ContainerState{Waiting: &core.ContainerStateWaiting{Reason: "InvalidImageName", Message: "no such image"}}}}
	room.Status.Conditions = []core.PodCondition{{Type: core.PodScheduled, Status: core.ConditionFalse, Reason: "Unschedulable", Message: "0/1 nodes: Insufficient memory"}}
	pulling := pods("n")[0]
	pulling.Status.ContainerStatuses = []core.ContainerStatus{{Name: "app", State: core.ContainerState{Waiting: &core.ContainerStateWaiting{Reason: "ImagePullBackOff", Message: "no route"}}}}
	starting := pods("n")[0]
	starting.Status.ContainerStatuses = []core.ContainerStatus{{Name: "app", State: core.ContainerState{Waiting: &core.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}}}
	for name, c := range map[string]struct {
		pod  *core.Pod
		says string
		hard bool
	}{
		"image": {image, "no such image", true}, "image, for now": {pulling, "no route", false}, "room": {room, "Insufficient memory", false}, "crash loop": {starting, "", false},
	} {
		why, hard := WhyPodsCannotRun([]*core.Pod{c.pod})
		if !strings.Contains(why, c.says) || (c.says == "") != (why == "") || hard != c.hard {
			t.Errorf("%s: %q %v, want %q %v", name, why, hard, c.says, c.hard)
		}
	}
}

// list is a ResourceList from pairs.
func list(pairs ...string) core.ResourceList {
	l := core.ResourceList{}
	for i := 0; i < len(pairs); i += 2 {
		l[core.ResourceName(pairs[i])] = resource.MustParse(pairs[i+1])
	}
	return l
}

func TestDiffers(t *testing.T) {
	want := scenarios.Resources{CPULimit: 500, MemoryLimit: 64 * scenarios.MiB, MemoryRequest: 32 * scenarios.MiB}
	good := core.ResourceRequirements{Limits: list("cpu", "500m", "memory", "64Mi"), Requests: list("cpu", "0.5", "memory", "32Mi")}
	for name, c := range map[string]struct {
		want   scenarios.Resources
		spec   core.ResourceRequirements
		status *core.ResourceRequirements
		says   string
	}{
		"as asked, a request that is not set is the limit": {want, good, &good, ""},
		"a webhook raised it":                              {want, core.ResourceRequirements{Limits: list("cpu", "500m", "memory", "1Gi"), Requests: good.Requests}, nil, "has CPU"},
		"not in force yet":                                 {want, good, &core.ResourceRequirements{Limits: list("cpu", "1", "memory", "64Mi")}, "runs with CPU"},
		"below what a kubelet can hold": {
			scenarios.Resources{CPULimit: 5, CPURequest: 5}, core.ResourceRequirements{Limits: list("cpu", "5m"), Requests: list("cpu", "5m")},
			&core.ResourceRequirements{Limits: list("cpu", "10m")}, ""},
	} {
		got := differs(c.want, c.spec, c.status)
		if !strings.Contains(got, c.says) || (c.says == "") != (got == "") {
			t.Errorf("%s: %q, want %q", name, got, c.says)
		}
	}
}

func settingsOf(container string, r scenarios.Resources) trial.Settings {
	return trial.Settings{{Container: container, Resources: r}}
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
		"it starts":  {core.ContainerStatus{State: running}, false},
		"OOM-killed": {core.ContainerStatus{State: ended(137, "OOMKilled")}, true},
		"OOM-killed, and started again": {core.ContainerStatus{State: running,
			LastTerminationState: ended(137, "OOMKilled"), RestartCount: 1}, true},
		"one crash": {core.ContainerStatus{State: ended(1, "Error")}, false},
		"the second try runs": {
			core.ContainerStatus{State: running, LastTerminationState: ended(1, "Error"), RestartCount: 1}, false},
		"the second try ends as it should": {core.ContainerStatus{State: ended(0, "Completed"),
			LastTerminationState: ended(1, "Error"), RestartCount: 1}, false},
		"two crashes": {core.ContainerStatus{State: backOff,
			LastTerminationState: ended(1, "Error"), RestartCount: 1}, true},
		"Ready at last": {core.ContainerStatus{State: running, Ready: true, RestartCount: 2}, false},
	} {
		c.status.Name = "app"
		if got := hopeless(
			[]*core.Pod{{Status: core.PodStatus{ContainerStatuses: []core.ContainerStatus{c.status}}}}); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
