package kube

import (
	"cmp"
	"fmt"
	"slices"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// A Pod may have requests and limits of its own (spec.resources). Its limits stay in force and bound the search. Its
// requests count instead of those of its containers, so they go as soon as a container gets another request.
// That is how trials run. autoscaling.PodChange says what apply leaves.

var podRequestsPath = objects.Path{"spec", "template", "spec", "resources", "requests"}

func podLevel(spec core.PodSpec) scenarios.Resources {
	return kubernetes.Resources(*cmp.Or(spec.Resources, &core.ResourceRequirements{}))
}

// Inherited returns the resources of a container with the Pod's limits where it has none, as the kubelet enforces them. Then it
// also needs a request, or the limit would be taken for one: a share of what the others leave of the Pod's.
func Inherited(spec core.PodSpec, c core.Container) scenarios.Resources {
	r, pod, taken := kubernetes.Resources(c.Resources), requested(podLevel(spec)), requestsBeside(spec, c.Name)
	containers := len(kubernetes.LongRunning(spec))
	if r.CPULimit == 0 && pod.CPULimit > 0 {
		r.CPULimit, r.CPURequest = pod.CPULimit, cmp.Or(r.CPURequest, max((pod.CPURequest-taken.CPURequest)/scenarios.MilliCPU(containers), 1))
	}
	if r.MemoryLimit == 0 && pod.MemoryLimit > 0 {
		share := (pod.MemoryRequest - taken.MemoryRequest) / scenarios.Bytes(containers) / scenarios.MiB * scenarios.MiB
		r.MemoryLimit, r.MemoryRequest = pod.MemoryLimit, cmp.Or(r.MemoryRequest, max(share, scenarios.MiB))
	}
	return r
}

// requestsBeside is the sum of the other containers' requests.
func requestsBeside(spec core.PodSpec, container string) (sum scenarios.Resources) {
	for _, c := range SettingsIn(spec) {
		if r := requested(c.Resources); c.Container != container {
			sum.CPURequest, sum.MemoryRequest = sum.CPURequest+r.CPURequest, sum.MemoryRequest+r.MemoryRequest
		}
	}
	return sum
}

// withinPod shares what the Pod's limit leaves above all requests among so many tuned containers: a result may request its limit, and the
// API server refuses requests that add up to more than the Pod's limit.
func withinPod(spec core.PodSpec, tuned int64) (all []trial.Range) {
	pod, taken := podLevel(spec), requestsBeside(spec, "")
	share := func(own, free int64) int64 { return max(own+free/max(tuned, 1), 1) }
	for _, c := range kubernetes.LongRunning(spec) {
		own := requested(kubernetes.Resources(c.Resources))
		if pod.CPULimit > 0 {
			all = append(all, trial.Range{Container: c.Name, Resource: trial.CPU, Max: share(int64(own.CPURequest), int64(pod.CPULimit-taken.CPURequest))})
		}
		if pod.MemoryLimit > 0 {
			all = append(all, trial.Range{Container: c.Name, Resource: trial.Memory, Max: share(int64(own.MemoryRequest), int64(pod.MemoryLimit-taken.MemoryRequest))})
		}
	}
	return all
}

// overriding are the Pod's requests that would hide those of settings.
func overriding(spec core.PodSpec, tuned []scenarios.Container, settings trial.Settings) (all []trial.Resource) {
	pod, now := trial.Settings{{Resources: podLevel(spec)}}, SettingsIn(spec)
	for _, r := range []trial.Resource{trial.CPU, trial.Memory} {
		if pod.Request(trial.Limit{Resource: r}) > 0 && slices.ContainsFunc(tuned, func(c scenarios.Container) bool {
			l := trial.Limit{Container: c.Name, Resource: r}
			return c.Tune && cmp.Or(settings.Request(l), settings.Limit(l)) != cmp.Or(now.Request(l), now.Limit(l))
		}) {
			all = append(all, r)
		}
	}
	return all
}

// WritePodLevel makes the Pod's own values fit the new settings of its containers, and returns each change as text.
// injected says that its Pods get containers that spec lacks.
func WritePodLevel(e *objects.Edit, spec core.PodSpec, settings trial.Settings, injected bool) ([]string, error) {
	change := autoscaling.PodChange{Own: podLevel(spec), Injected: injected}
	for i, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		container := autoscaling.Container{Name: c.Name, Resources: kubernetes.Resources(c.Resources)}
		if i < len(spec.InitContainers) && !kubernetes.IsSidecar(c) {
			container.Role = autoscaling.Init
		}
		change.Before = append(change.Before, container)
		if given, found := settings.Of(c.Name); found {
			container.Resources = given.Resources
		}
		change.After = append(change.After, container)
	}
	var changes []string
	for _, field := range PodLevelFields(change.Own, change.OwnAfter()) {
		path := objects.Path{"spec", "template", "spec", "resources", field.kind + "s", string(field.resource)}
		if err := (&record{}).set(e, path, field.value()); err != nil {
			return nil, err
		}
		changes = append(changes, field.String())
	}
	return changes, nil
}

// PodLevelField is a change of one request or limit of the Pod as a whole.
type PodLevelField struct {
	kind     string
	resource trial.Resource
	was, is  int64
}

// PodLevelFields are those that differ.
func PodLevelFields(was, is scenarios.Resources) []PodLevelField {
	return slices.DeleteFunc([]PodLevelField{
		{"request", trial.CPU, int64(was.CPURequest), int64(is.CPURequest)},
		{"limit", trial.CPU, int64(was.CPULimit), int64(is.CPULimit)},
		{"request", trial.Memory, int64(was.MemoryRequest), int64(is.MemoryRequest)},
		{"limit", trial.Memory, int64(was.MemoryLimit), int64(is.MemoryLimit)},
	}, func(f PodLevelField) bool { return f.was == f.is })
}

func (f PodLevelField) value() any {
	if f.resource == trial.CPU {
		return milliOf(scenarios.MilliCPU(f.is))
	}
	return bytesOf(scenarios.Bytes(f.is))
}

func (f PodLevelField) String() string {
	is := "the sum of its containers"
	if f.is > 0 {
		is = f.resource.Text(f.is)
	}
	return fmt.Sprintf("Pod %s %s %s → %s", f.resource.Name(), f.kind, f.resource.Text(f.was), is)
}

func podLevelNotes(spec core.PodSpec) (all []string) {
	pod := podLevel(spec)
	if pod.CPULimit > 0 || pod.MemoryLimit > 0 {
		all = append(all, "its Pods have limits of their own (spec.resources), so nothing above these is tried")
	}
	if pod.CPURequest > 0 || pod.MemoryRequest > 0 {
		all = append(all, "its Pods have requests of their own (spec.resources), which count instead of those of their containers. "+
			"The trials remove them, and so does \"plimsoll apply\", unless the Pod needs them to stay Guaranteed")
	}
	return all
}
