package policy

import (
	"cmp"
	"slices"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// guaranteed: every request is to equal its limit. A missing request is the limit, as in Kubernetes.
func guaranteed(g trial.Goal) bool {
	return g.Tuning.QoS == scenarios.Guaranteed || g.Tuning.QoS == scenarios.Keep && !slices.ContainsFunc(g.Before, func(c trial.ContainerSettings) bool {
		return c.CPULimit == 0 || c.MemoryLimit == 0 || cmp.Or(c.CPURequest, c.CPULimit) != c.CPULimit || cmp.Or(c.MemoryRequest, c.MemoryLimit) != c.MemoryLimit
	})
}

// hasRoom: the CPU limit of the container is to be above its request, or not set.
func hasRoom(g trial.Goal, container string) bool {
	c, _ := g.Before.Of(container)
	return g.Derives(trial.Limit{Container: container, Resource: trial.CPU}) &&
		(g.Tuning.QoS == scenarios.NoCPULimit || g.Tuning.QoS == scenarios.Keep && c.CPURequest > 0 && (c.CPULimit == 0 || c.CPULimit > c.CPURequest))
}

// NeedsQuota is true if the CPU request of a container is below its limit, and is found by testing it as a limit.
func NeedsQuota(g trial.Goal, container string) bool {
	return hasRoom(g, container) && g.Tuning.CPURequest != scenarios.WarmUsage
}

// IsWarm is true of a CPU limit that is not searched, because the request follows what the warm container uses.
func IsWarm(g trial.Goal, l trial.Limit) bool {
	return l.Resource == trial.CPU && hasRoom(g, l.Container) && !NeedsQuota(g, l.Container)
}
