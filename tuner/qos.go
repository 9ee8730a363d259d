package tuner

import (
	"cmp"
	"fmt"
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

// needsQuota: the CPU request of a container with room is found by testing it as a limit.
func needsQuota(g trial.Goal, container string) bool {
	return hasRoom(g, container) && g.Tuning.CPURequest != scenarios.WarmUsage
}

// quotas are the values with each CPU request that needs a quota as its limit: a Pod on a full node gets its request and no more.
func (s *search) quotas() trial.Settings { return s.withRequests(s.values()) }

// printed are the values to recommend.
func (s *search) printed() trial.Settings {
	settings := s.quotas()
	for i := range settings {
		if c := &settings[i]; needsQuota(s.goal, c.Container) {
			c.CPULimit = scenarios.MilliCPU(cpuLimit(s.goal, s.bracketOf(trial.Limit{Container: c.Container, Resource: trial.CPU}), int64(c.CPURequest)))
		}
	}
	return settings
}

// mostRoom is the most that a CPU limit is raised to, in times of a request that has grown.
const mostRoom = 2

// cpuLimit is never lower than before, as far as the cluster allows: that would save nothing. If a LimitRange has a default, there can't be none.
func cpuLimit(g trial.Goal, b *bracket, request int64) int64 {
	before, _ := g.Before.Of(b.Container)
	limit := int64(g.DefaultCPULimit)
	if g.Tuning.QoS == scenarios.Keep {
		limit = cmp.Or(int64(before.CPULimit), limit)
	}
	if limit == 0 {
		return 0
	}
	room := float64(mostRoom)
	if before.CPURequest > 0 && limit > int64(before.CPURequest) {
		room = min(room, float64(limit)/float64(before.CPURequest))
	}
	limit = max(limit, b.roundUp(room*float64(request)), b.room)
	for _, r := range g.Ranges {
		if r.Resource != trial.CPU || r.Container != "" && r.Container != b.Container {
			continue
		}
		if r.Max > 0 {
			limit = min(limit, r.Max)
		}
		if r.MaxRatio > 0 && request > 0 {
			limit = min(limit, int64(r.MaxRatio*float64(request)))
		}
	}
	return max(g.Steps.Down(trial.CPU, limit), request)
}

// leastMargin above the usage is one step of a small heap: Go's grows by 4Mi.
const leastMargin = float64(4 * scenarios.MiB)

// withRequests sets requests. The CPU request is the limit that was tested, or what the warm service uses. The memory request is the usage
// at the stated load, which the scheduler should count, and half the headroom: another Pod settles a little higher. Forked workers will
// copy what they share. Under guaranteed the request is the limit, and so it is if usage is not known, as in Kubernetes.
func (s *search) withRequests(settings trial.Settings) trial.Settings {
	out := slices.Clone(settings)
	for i := range out {
		c := &out[i]
		if b := s.bracketOf(trial.Limit{Container: c.Container, Resource: trial.CPU}); b != nil && b.warm {
			c.CPURequest = s.warmRequest(b, c.CPULimit)
		} else if b != nil {
			c.CPURequest = c.CPULimit
		}
		if s.goal.Derives(trial.Limit{Container: c.Container, Resource: trial.Memory}) {
			c.MemoryRequest = c.MemoryLimit
			if used, _ := s.memoryUsed(c.Container); used > 0 && !guaranteed(s.goal) && s.goal.Job == nil {
				used += max(used*s.goal.Tuning.Headroom.Memory/2, leastMargin) + float64(s.bracketOf(trial.Limit{Container: c.Container, Resource: trial.Memory}).shared)
				c.MemoryRequest = min(scenarios.Bytes(s.goal.Steps.RoundUp(trial.Memory, used)), c.MemoryLimit)
			}
		}
	}
	return s.goal.Allowed(out)
}

// memoryUsed is the working set of the last soak that passed, or of the one that showed the plateau if that is larger. Before one has
// passed, it is the median of the short trials, and soak is nil.
func (s *search) memoryUsed(container string) (used float64, soak *trial.Trial) {
	var all []float64
	for i := range slices.Backward(s.trials) {
		t := &s.trials[i]
		switch memory := s.memoryIn(t, container); {
		case t.Verdict.Judgement != trial.Pass || memory == 0, len(t.Step.FullHeaps) > 0:
		case t.Step.Soak():
			if p := s.memory.plateau; p != nil {
				if settled := s.memoryIn(p, container); settled > memory {
					return settled, p
				}
			}
			return memory, t
		default:
			all = append(all, memory)
		}
	}
	if len(all) == 0 {
		return 0, nil
	}
	slices.Sort(all)
	return all[len(all)/2], nil
}

// memoryIn is the working set of a trial, as it would be with the heap of production.
func (s *search) memoryIn(t *trial.Trial, container string) float64 {
	_, used := usageOf(t, container)
	if b := s.bracketOf(trial.Limit{Container: container, Resource: trial.Memory}); used > 0 && b.heap != nil && slices.Contains(t.Step.TightHeaps, container) {
		return s.loosened(b, used)
	}
	return used
}

func (s *search) requestReason(l trial.Limit, settings trial.Settings) string {
	request := l.Resource.Text(settings.Request(l))
	b := s.bracketOf(l)
	switch {
	case b.warm:
		return request + ": " + s.warmReason(b)
	case l.Resource == trial.CPU:
		return request + ": the CPU that was tested; on a full node a Pod gets no more than its request"
	case s.goal.Job != nil:
		return request + ": equal to the limit, because a Job above its request may be evicted and lose its work"
	case guaranteed(s.goal):
		return request + ": equal to the limit (guaranteed)"
	}
	used, soak := s.memoryUsed(l.Container)
	usage := "the usage in short trials"
	switch {
	case used == 0:
		return request + ": the limit, because usage is not known"
	case soak != nil && slices.Contains(soak.Step.TightHeaps, l.Container):
		usage = fmt.Sprintf("the usage in the soak of trial %d, the garbage that a JVM keeps by default", soak.Number)
	case soak != nil:
		usage = fmt.Sprintf("the usage in the soak of trial %d", soak.Number)
	}
	if b.shared > 0 {
		usage += ", the pages that its workers will copy"
	}
	reason := request + ": " + usage + ", plus half the headroom (at least 4Mi), rounded up"
	if settings.Request(l) == settings.Limit(l) {
		reason += ", but no more than the limit"
	}
	return reason
}
