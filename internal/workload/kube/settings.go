package kube

import (
	"fmt"
	"slices"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// milliOf returns an amount of CPU as a string in the API server's notation, or nil for 0, which means not set.
func milliOf(m scenarios.MilliCPU) any {
	if m == 0 {
		return nil
	}
	return resource.NewMilliQuantity(int64(m), resource.DecimalSI).String()
}

// bytesOf returns an amount of memory as a string in the API server's notation, or nil for 0, which means not set.
func bytesOf(b scenarios.Bytes) any {
	if b == 0 {
		return nil
	}
	return resource.NewQuantity(int64(b), resource.BinarySI).String()
}

// ContainerListOf returns the name of the list in spec that holds the named container: "initContainers" or
// "containers".
func ContainerListOf(spec core.PodSpec, name string) string {
	if slices.ContainsFunc(spec.InitContainers, func(c core.Container) bool { return c.Name == name }) {
		return "initContainers"
	}
	return "containers"
}

// write sets the requests and limits of the tuned containers in the Pod template for a trial, and removes the Pod-level
// requests that would override them. The original values are recorded in r.
func write(r *record, e *objects.Edit, spec core.PodSpec, tuned []scenarios.Container, settings trial.Settings) error {
	if err := writeContainers(r, e, spec, tuned, settings); err != nil {
		return err
	}
	for _, of := range overriding(spec, tuned, settings) {
		if err := r.set(e, append(slices.Clone(podRequestsPath), string(of)), nil); err != nil {
			return err
		}
	}
	return nil
}

func writeContainers(
	r *record, e *objects.Edit, spec core.PodSpec, tuned []scenarios.Container, settings trial.Settings,
) error {
	for _, c := range tuned {
		want, ok := settings.Of(c.Name)
		if !c.Tune {
			continue
		}
		if !ok {
			return fmt.Errorf("no settings for container %s", c.Name)
		}
		at := ResourcesPath(spec, c.Name)
		for _, x := range []struct {
			of, name string
			value    any
		}{
			{"limits", "cpu", milliOf(want.CPULimit)}, {"limits", "memory", bytesOf(want.MemoryLimit)},
			{"requests", "cpu", milliOf(want.CPURequest)}, {"requests", "memory", bytesOf(want.MemoryRequest)},
		} {
			if err := r.set(e, append(slices.Clone(at), x.of, x.name), x.value); err != nil {
				return err
			}
		}
	}
	return nil
}

// differs describes how a container's resources differ from want. It compares want with the container's spec, and also
// with the limits that the kubelet reports as in force, unless status is nil. It returns "" if all agree.
func differs(want scenarios.Resources, spec core.ResourceRequirements, status *core.ResourceRequirements) string {
	want = deployed.WithDefaultRequests(want)
	if got := kubernetes.Resources(spec); got != want {
		return fmt.Sprintf("has %s, under test are %s", inWords(got), inWords(want))
	}
	if status == nil {
		return ""
	}
	got := kubernetes.Resources(*status)
	// The smallest quota is 10m (kubelet/cm, MilliCPUToQuota).
	if (want.CPULimit > 10 && got.CPULimit != want.CPULimit) || got.MemoryLimit != want.MemoryLimit {
		return fmt.Sprintf("runs with %s, under test are %s", inWords(got), inWords(want))
	}
	return ""
}

func inWords(r scenarios.Resources) string {
	return fmt.Sprintf("CPU %v/%v and memory %v/%v (request/limit)", r.CPURequest, r.CPULimit, r.MemoryRequest,
		r.MemoryLimit)
}

// WriteSettings writes the requests and limits of each container in settings into the Pod template. It keeps no record
// of the original values.
func WriteSettings(e *objects.Edit, spec core.PodSpec, settings trial.Settings) error {
	containers := lists.Map(settings, func(s trial.ContainerSettings) scenarios.Container {
		return scenarios.Container{Name: s.Container, Tune: true}
	})
	return writeContainers(&record{}, e, spec, containers, settings)
}

// WriteTrialSettings changes the tuned containers as a trial does, but keeps no record. It is for an object that is
// deleted after the trial.
func WriteTrialSettings(e *objects.Edit, spec core.PodSpec, tuned []scenarios.Container, s trial.Settings) error {
	return write(&record{}, e, spec, tuned, s)
}

// ResourcesPath returns the path to the requests and limits of the named container in the Pod template.
func ResourcesPath(spec core.PodSpec, container string) objects.Path {
	return objects.Path{
		"spec", "template", "spec", ContainerListOf(spec, container), "[" + container + "]", "resources",
	}
}
