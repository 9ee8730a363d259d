package trial

import (
	"slices"

	"github.com/plimsoll/plimsoll/scenarios"
)

// Reserved is what the scheduler counts for a Pod besides the containers of a goal. Only the requests are set.
type Reserved struct {
	// Beside them run injected sidecars, and the overhead of a runtime class.
	Beside scenarios.Resources `json:"beside"`
	// Least is what the Pod reserves in any case, for its init containers. The goal's Sidecars run beside those too.
	Least    scenarios.Resources `json:"least"`
	Sidecars []string            `json:"sidecars,omitempty"`
}

// With adds a container without a name, so that the requests add up to what the scheduler reserves.
func (x Reserved) With(s Settings) Settings {
	cpu, memory := slices.DeleteFunc(slices.Clone(s), func(c ContainerSettings) bool { return slices.Contains(x.Sidecars, c.Container) }).Requested()
	return append(slices.Clone(s), ContainerSettings{Resources: scenarios.Resources{
		CPURequest: max(x.Beside.CPURequest, x.Least.CPURequest-cpu), MemoryRequest: max(x.Beside.MemoryRequest, x.Least.MemoryRequest-memory)}})
}
