package render

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/yamledit"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// PodPath leads to the spec of the Pods of a workload.
func PodPath(workload any) yamledit.Path {
	if Word(workload, "kind") == "CronJob" {
		return yamledit.Keys("spec.jobTemplate.spec.template.spec")
	}
	return yamledit.Keys("spec.template.spec")
}

// ContainerPath is nil if the workload has no such container.
func ContainerPath(workload any, name string) yamledit.Path {
	for _, list := range []string{"containers", "initContainers"} {
		if p := PodPath(workload).To(list, yamledit.Named(name)); p.Get(workload) != nil {
			return p
		}
	}
	return nil
}

// ContainerOf returns a container of a workload with its image and its resources.
// An amount that another tool fills in is taken for the wanted one.
func ContainerOf(workload any, want trial.ContainerSettings) autoscaling.Container {
	was := ContainerPath(workload, want.Container).Get(workload)
	read := func(keys string, scale resource.Scale, wanted int64) int64 {
		q, err := resource.ParseQuantity(cmp.Or(Word(was, "resources."+keys), "0"))
		if err != nil {
			return wanted
		}
		return q.ScaledValue(scale)
	}
	return autoscaling.Container{Name: want.Container, Image: Word(was, "image"), Resources: scenarios.Resources{
		CPURequest:    scenarios.MilliCPU(read("requests.cpu", resource.Milli, int64(want.CPURequest))),
		CPULimit:      scenarios.MilliCPU(read("limits.cpu", resource.Milli, int64(want.CPULimit))),
		MemoryRequest: scenarios.Bytes(read("requests.memory", 0, int64(want.MemoryRequest))),
		MemoryLimit:   scenarios.Bytes(read("limits.memory", 0, int64(want.MemoryLimit))),
	}}
}

// Texts returns the Text of each value.
func Texts(all []any) []string { return lists.Map(all, Text) }

// RuntimeOf returns the variables of a container, and its command with the arguments.
func RuntimeOf(container any) (env map[string]string, command []string) {
	env = map[string]string{}
	for _, variable := range List(container, "env") {
		env[Word(variable, "name")] = Word(variable, "value")
	}
	return env, Texts(slices.Concat(List(container, "command"), List(container, "args")))
}
