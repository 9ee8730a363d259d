package autoscaling

import (
	"cmp"
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// pod is a Pod as the API server admits it.
type pod struct {
	containers []Container
	// own are the requests and limits of the Pod as a whole (spec.resources).
	own scenarios.Resources
}

// newPod completes the Pod's own requests as the API server does if the Pod has a limit: a missing one is what the
// containers request together, or else the limit. Source: k8s.io/kubernetes pkg/apis/core/v1/defaults.go.
func newPod(containers []Container, own scenarios.Resources) pod {
	if own.CPULimit == 0 && own.MemoryLimit == 0 {
		return pod{containers, own}
	}
	for _, r := range both {
		together := max(sum(containers, r, false), whileStarting(containers, r, false))
		own = withAmounts(own, r, cmp.Or(requestOf(own, r), together, limitOf(own, r)), limitOf(own, r))
	}
	return pod{containers, own}
}

func withAmounts(to scenarios.Resources, r trial.Resource, request, limit int64) scenarios.Resources {
	if r == trial.CPU {
		to.CPURequest, to.CPULimit = scenarios.MilliCPU(request), scenarios.MilliCPU(limit)
	} else {
		to.MemoryRequest, to.MemoryLimit = scenarios.Bytes(request), scenarios.Bytes(limit)
	}
	return to
}

func (p pod) qos() QoS {
	if p.own != (scenarios.Resources{}) {
		return QoSOf([]scenarios.Resources{p.own})
	}
	return QoSOf(lists.Map(p.containers, func(c Container) scenarios.Resources { return c.Resources }))
}

// counted are the request and limit (0: none) of the containers that m measures. If a request is missing, the HPA has
// no utilization at all.
func (p pod) counted(m Metric) (request, limit int64, missing []string) {
	r, all := m.Resource, running(p.containers)
	if m.Type == ContainerResourceMetric {
		c, ok := find(all, m.Container)
		if !ok {
			return 0, 0, []string{m.Container}
		}
		all = []Container{c}
	}
	limit = sum(all, r, true)
	if most := limitOf(p.own, r); most > 0 {
		limit = min(cmp.Or(limit, most), most)
	}
	if own := requestOf(p.own, r); own > 0 && m.Type != ContainerResourceMetric {
		return own, limit, nil
	}
	return sum(all, r, false), limit, lacking(all, r, false)
}

// PodChange is a change of the containers of a Pod template that may have requests and limits of its own.
type PodChange struct {
	// Own are those of the Pod as a whole, as the template has them.
	Own scenarios.Resources
	// Before and After have the same containers in the same order, init containers included, without any defaults.
	Before, After []Container
	// Injected: the Pods get containers that the template lacks.
	Injected bool
}

// OwnAfter is what apply leaves of the Pod's own values.
//
// Its requests would hide those of the containers, so they go, and its limits stay. That would cost a Guaranteed Pod
// its class. So if the changed containers request their limits, such a Pod loses its limits too, provided that its
// containers are Guaranteed without them. If they are not, it keeps everything.
func (c PodChange) OwnAfter() scenarios.Resources {
	own, changed, requestsLimits := c.Own, false, true
	for _, r := range both {
		for i, after := range c.After {
			was, is := admitted(c.Before[i].Resources, nil), admitted(after.Resources, nil)
			if requestOf(was, r) != requestOf(is, r) {
				own, changed = withAmounts(own, r, 0, limitOf(own, r)), true
				requestsLimits = requestsLimits && requestOf(is, r) == limitOf(is, r)
			}
		}
	}
	today := c.before()
	switch {
	case !changed || !requestsLimits || !today.guaranteedByOwn():
		return own
	case c.Injected || (pod{containers: c.After}).qos() != Guaranteed:
		return today.own
	}
	return scenarios.Resources{}
}

func (c PodChange) before() pod {
	containers := slices.Clone(c.Before)
	for i := range containers {
		containers[i].Resources = admitted(containers[i].Resources, nil)
	}
	return newPod(containers, c.Own)
}

func (p pod) guaranteedByOwn() bool { return p.own != (scenarios.Resources{}) && p.qos() == Guaranteed }

// podChange gives the containers these settings, as far as they are derived.
func (s Snapshot) podChange(settings trial.Settings, derives func(trial.Limit) bool) PodChange {
	w := s.Workload
	change := PodChange{Before: w.Containers, After: slices.Clone(w.Containers), Injected: len(w.SidecarsExpected) > 0}
	if w.PodLevel != nil {
		change.Own = *w.PodLevel
	}
	for _, p := range s.Pods {
		change.Injected = change.Injected || len(p.Containers) > len(w.Containers)
	}
	for i := range change.After {
		c := &change.After[i]
		given, found := settings.Of(c.Name)
		for _, r := range both {
			if found && derives(trial.Limit{Container: c.Name, Resource: r}) {
				c.Resources = withAmounts(c.Resources, r, requestOf(given.Resources, r), limitOf(given.Resources, r))
			}
		}
	}
	return change
}

// OwnAfter is what apply leaves of the requests and limits of the Pod as a whole, if it writes the result of a search.
func OwnAfter(s Snapshot, g trial.Goal, settings trial.Settings) scenarios.Resources {
	return s.podChange(settings, g.Derives).OwnAfter()
}

// WithPod tells a search what its Pod reserves beside the containers, whether the Pod as a whole is Guaranteed, and how
// long its probes let a start take.
func WithPod(g trial.Goal, s Snapshot) trial.Goal {
	for _, c := range s.Workload.Containers {
		if probe := cmp.Or(c.Startup, c.Liveness); probe != nil && (g.ProbeBudget == 0 || probe.budget() < g.ProbeBudget) {
			g.ProbeBudget = probe.budget()
		}
	}
	g.Reserved = ReservedBeside(g.Before, s)
	g.GuaranteedPod = s.podChange(nil, g.Derives).before().guaranteedByOwn()
	if g.GuaranteedPod && willRequestItsLimits(g) {
		// Whether the Pod's requests stay does not depend on the amounts that the search finds.
		anyResult := slices.Clone(g.Before)
		for i := range anyResult {
			anyResult[i].Resources = scenarios.Resources{CPURequest: 1, CPULimit: 1, MemoryRequest: 1, MemoryLimit: 1}
		}
		own := OwnAfter(s, g, anyResult)
		g.Reserved.Own = scenarios.Resources{CPURequest: own.CPURequest, MemoryRequest: own.MemoryRequest}
	}
	return g
}

// WithDefaults tells a search which values the LimitRanges give to a container that has none, and how many Pods may
// have to share a quota.
func WithDefaults(g trial.Goal, s Snapshot) trial.Goal {
	if scaler, found := s.Scaler(); found {
		g.MostPods = scaler.Max
	}
	defaults := admitted(scenarios.Resources{}, s.LimitRanges)
	g.DefaultCPULimit = defaults.CPULimit
	g.DefaultMemoryLimit = defaults.MemoryLimit
	g.DefaultMemoryRequest = defaults.MemoryRequest
	return g
}

// willRequestItsLimits is true if each request that a search derives for a Guaranteed Pod will equal its limit.
func willRequestItsLimits(g trial.Goal) bool {
	switch {
	case g.Reserved.Fargate:
		return true
	case g.Tuning.QoS == scenarios.Burstable: // only a memory request may be below its limit
		return !slices.ContainsFunc(g.Limits, func(l trial.Searched) bool { return policy.MayRequestLess(g, l) })
	}
	return g.Tuning.QoS != scenarios.NoCPULimit
}
