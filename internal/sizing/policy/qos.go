package policy

import (
	"cmp"
	"slices"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file says how the requests of a Pod relate to its limits.

// IsGuaranteed reports whether every request of the Pod is to equal its limit.
func IsGuaranteed(g trial.Goal) bool {
	switch {
	case g.Reserved.Fargate, g.Tuning.QoS == scenarios.Guaranteed:
		return true
	case g.Tuning.QoS != scenarios.Keep:
		return false
	}
	return g.GuaranteedPod || !slices.ContainsFunc(g.Before, isBurstable)
}

// isBurstable reports whether a container lacks a limit, or requests less than a limit. A missing request equals the
// limit, as in Kubernetes.
func isBurstable(c trial.ContainerSettings) bool {
	if c.CPULimit == 0 || c.MemoryLimit == 0 {
		return true
	}
	return cmp.Or(c.CPURequest, c.CPULimit) != c.CPULimit || cmp.Or(c.MemoryRequest, c.MemoryLimit) != c.MemoryLimit
}

// memoryIsEqual reports whether the new memory request of a container has to equal its new limit, because the Pod is
// Guaranteed or because the two are equal today. Being equal today does not count if g.Tuning.MemoryLimit is empty, as
// in runs that an older release of Plimsoll has stored.
func memoryIsEqual(g trial.Goal, container string) bool {
	c, _ := g.Before.Of(container)
	equalToday := c.MemoryLimit > 0 && cmp.Or(c.MemoryRequest, c.MemoryLimit) == c.MemoryLimit
	return IsGuaranteed(g) || (equalToday && g.Tuning.MemoryLimit != "")
}

// cpuMayBurst reports whether the CPU limit of a container is to be above its request, or unset.
func cpuMayBurst(g trial.Goal, container string) bool {
	if IsGuaranteed(g) || !g.Derives(trial.Limit{Container: container, Resource: trial.CPU}) {
		return false
	}
	c, _ := g.Before.Of(container)
	bursts := c.CPULimit == 0 || c.CPULimit > c.CPURequest
	if c.CPURequest == 0 {
		bursts = g.Tuning.CPURequest == scenarios.WarmUsage
	}
	return g.Tuning.QoS == scenarios.NoCPULimit || (g.Tuning.QoS == scenarios.Keep && bursts)
}

// NeedsQuota reports whether the trials have to set a CPU limit (a CFS quota) in order to find the CPU request of a
// container, although the recommended limit will be higher or unset. The quota imitates a full node, on which a Pod
// gets only the CPU that it requests.
func NeedsQuota(g trial.Goal, container string) bool {
	return cpuMayBurst(g, container) && g.Tuning.CPURequest != scenarios.WarmUsage
}

// FollowsUsage reports whether l names the CPU of a container whose request is computed from its usage after the
// warm-up. It returns false for memory, and if the CPU request has to be found by load tests under CPU limits.
func FollowsUsage(g trial.Goal, l trial.Limit) bool {
	return l.Resource == trial.CPU && cpuMayBurst(g, l.Container) && !NeedsQuota(g, l.Container)
}

// getsFirstCPULimit reports whether a container gets a CPU limit above a request that follows the usage. That is so if
// the container has neither value today.
func getsFirstCPULimit(g trial.Goal, l trial.Limit) bool {
	hasValues := g.Before.Request(l) > 0 || g.Before.Limit(l) > 0
	return FollowsUsage(g, l) && g.Tuning.QoS == scenarios.Keep && !hasValues
}

// IsWarm reports whether the CPU request follows the usage, and no trial searches the CPU limit.
func IsWarm(g trial.Goal, l trial.Limit) bool {
	return FollowsUsage(g, l) && (!getsFirstCPULimit(g, l) || CPULimitCostsNothing(g, l))
}

// CPUNeedsTest reports whether the container can't count on more CPU than it requests, so that only a load test can
// find its CPU request. Production's history is not enough, because it shows means over minutes, and throttling happens
// within milliseconds.
func CPUNeedsTest(g trial.Goal, container string) bool {
	c, _ := g.Before.Of(container)
	hasOnlyALimit := c.CPURequest == 0 && g.Tuning.QoS == scenarios.Keep
	isCapped := c.CPULimit > 0 && (hasOnlyALimit || !cpuMayBurst(g, container))
	return IsGuaranteed(g) || NeedsQuota(g, container) || isCapped
}

// MayRequestLess reports whether the recommended memory request of the container that l names may be lower than its
// memory limit. It returns false if the two have to be equal, as in a Guaranteed Pod, and if l names CPU.
func MayRequestLess(g trial.Goal, l trial.Searched) bool {
	if g.Job != nil {
		return LimitStays(g, Evidence{Searched: l})
	}
	return l.Resource == trial.Memory && !memoryIsEqual(g, l.Container)
}
