package kube

import (
	"cmp"
	"fmt"
	"slices"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// A Pod may have requests and limits of its own (spec.resources). Its limits stay in force and bound the search. Its
// requests count instead of those of its containers, so they go as soon as a container gets another request.
// That is how trials run. autoscaling.PodChange says what apply leaves.

var podRequestsPath = objects.Path{"spec", "template", "spec", "resources", "requests"}

// overriding returns the resources whose Pod-level request would override the container requests in settings. These are
// the resources for which spec has a Pod-level request and settings change the request of a tuned container.
func overriding(spec core.PodSpec, tuned []scenarios.Container, settings trial.Settings) (all []trial.Resource) {
	pod := trial.Settings{{Resources: deployed.PodLevelResources(spec)}}
	now := deployed.SettingsIn(spec)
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

// WritePodLevel adjusts the Pod-level requests and limits to the new settings of the containers, and returns each
// change as text. injected says that the Pods get injected containers that spec does not list.
func WritePodLevel(e *objects.Edit, spec core.PodSpec, settings trial.Settings, injected bool) ([]string, error) {
	change := autoscaling.PodChange{Own: deployed.PodLevelResources(spec), Injected: injected}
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

// PodLevelField is a change of one Pod-level request or limit.
type PodLevelField struct {
	kind     string
	resource trial.Resource
	was, is  int64
}

// PodLevelFields returns a change for each Pod-level request or limit that differs between the old resources, was, and
// the new resources, is.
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
	pod := deployed.PodLevelResources(spec)
	if pod.CPULimit > 0 || pod.MemoryLimit > 0 {
		all = append(all, "its Pods have limits of their own (spec.resources), so nothing above these is tried")
	}
	if pod.CPURequest > 0 || pod.MemoryRequest > 0 {
		all = append(all,
			"its Pods have requests of their own (spec.resources), which count instead of those of their containers. "+
				"The trials remove them, and so does \"plimsoll apply\", unless the Pod needs them to stay Guaranteed")
	}
	return all
}
