package policy

import (
	"slices"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Scheduled adds a container without a name, so that the requests add up to what the scheduler reserves.
func Scheduled(x trial.Reserved, s trial.Settings) trial.Settings {
	cpu, memory := slices.DeleteFunc(slices.Clone(s), func(c trial.ContainerSettings) bool { return slices.Contains(x.Sidecars, c.Container) }).Requested()
	return append(slices.Clone(s), trial.ContainerSettings{Resources: scenarios.Resources{
		CPURequest: max(x.Beside.CPURequest, x.Least.CPURequest-cpu), MemoryRequest: max(x.Beside.MemoryRequest, x.Least.MemoryRequest-memory)}})
}
