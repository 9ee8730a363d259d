package policy

import (
	"cmp"
	"slices"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// guaranteed: every request is to equal its limit.
func guaranteed(g trial.Goal) bool {
	switch {
	case g.Reserved.Fargate, g.Tuning.QoS == scenarios.Guaranteed:
		return true
	case g.Tuning.QoS != scenarios.Keep:
		return false
	}
	return g.GuaranteedPod || !slices.ContainsFunc(g.Before, burstable)
}

// burstable: it lacks a limit, or requests less. A missing request is the limit, as in Kubernetes.
func burstable(c trial.ContainerSettings) bool {
	if c.CPULimit == 0 || c.MemoryLimit == 0 {
		return true
	}
	return cmp.Or(c.CPURequest, c.CPULimit) != c.CPULimit || cmp.Or(c.MemoryRequest, c.MemoryLimit) != c.MemoryLimit
}

// memoryIsEqual is true if the memory request of a container is to equal its limit, as it may today.
func memoryIsEqual(g trial.Goal, container string) bool {
	c, _ := g.Before.Of(container)
	equalToday := c.MemoryLimit > 0 && cmp.Or(c.MemoryRequest, c.MemoryLimit) == c.MemoryLimit
	return guaranteed(g) || equalToday && g.Tuning.MemoryLimit != ""
}

// hasRoom: the CPU limit of the container is to be above its request, or not set.
func hasRoom(g trial.Goal, container string) bool {
	if guaranteed(g) {
		return false
	}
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

// onFargate makes the request cover all that the limit does, whatever tuning.qos says: the requests choose the Pod's
// machine, so there is nothing to burst into.
func (s sizing) onFargate() Sizes {
	var limit Value
	if s.Resource == trial.Memory {
		limit = s.memoryLimit()
	} else {
		limit = s.testedCPU()
	}
	if limit.Amount > 0 {
		request := s.sameAsLimit(limit.Amount, "the same as the limit: on Fargate, a Pod gets only what it requests")
		return Sizes{request, limit, limit}
	}
	// The limit stays unset for lack of evidence. Today's request is then the ceiling that nothing justifies lowering.
	l := floors{sizing: s}
	for _, floor := range limit.Floors {
		if floor.Amount > 0 {
			l.exactly(floor.Source, floor.Amount, "%s; on Fargate, a Pod gets only what it requests", floor.Why)
		}
	}
	if today := s.goal.Before.Request(s.Limit); today > 0 {
		l.exactly(trial.FromToday, today, "not lowered: on Fargate, a Pod gets only what it requests")
	}
	l.atLeast(max(s.Min, 1))
	return Sizes{l.largest(0, ""), limit, limit}
}
