package deployed

import (
	"cmp"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// SettingsIn returns the requests and limits of the containers that run as long as the Pod does.
func SettingsIn(spec core.PodSpec) trial.Settings {
	return lists.Map(kubernetes.LongRunning(spec), func(c core.Container) trial.ContainerSettings {
		return trial.ContainerSettings{Container: c.Name, Resources: kubernetes.Resources(c.Resources)}
	})
}

// WithDefaultRequests returns r with each request that is not set replaced by its limit, as the API server does.
func WithDefaultRequests(r scenarios.Resources) scenarios.Resources {
	r.CPURequest = cmp.Or(r.CPURequest, r.CPULimit)
	r.MemoryRequest = cmp.Or(r.MemoryRequest, r.MemoryLimit)
	return r
}

// PodLevelResources returns the requests and limits of the Pod as a whole (spec.resources). They are zero if the Pod
// has none.
func PodLevelResources(spec core.PodSpec) scenarios.Resources {
	return kubernetes.Resources(*cmp.Or(spec.Resources, &core.ResourceRequirements{}))
}

// Inherited returns the resources of container c, with the limit of the whole Pod wherever c has no limit, as the
// kubelet enforces them. If c also lacks the request, it gets a share of the Pod's request that the other containers
// leave, because otherwise the inherited limit would count as its request.
func Inherited(spec core.PodSpec, c core.Container) scenarios.Resources {
	r := kubernetes.Resources(c.Resources)
	pod := WithDefaultRequests(PodLevelResources(spec))
	taken := requestsOfOthers(spec, c.Name)
	containers := len(kubernetes.LongRunning(spec))
	if r.CPULimit == 0 && pod.CPULimit > 0 {
		r.CPULimit = pod.CPULimit
		r.CPURequest = cmp.Or(r.CPURequest, max((pod.CPURequest-taken.CPURequest)/scenarios.MilliCPU(containers), 1))
	}
	if r.MemoryLimit == 0 && pod.MemoryLimit > 0 {
		share := (pod.MemoryRequest - taken.MemoryRequest) / scenarios.Bytes(containers) / scenarios.MiB * scenarios.MiB
		r.MemoryLimit = pod.MemoryLimit
		r.MemoryRequest = cmp.Or(r.MemoryRequest, max(share, scenarios.MiB))
	}
	return r
}

// requestsOfOthers returns the sum of the requests of all long-running containers except the named one.
func requestsOfOthers(spec core.PodSpec, container string) (sum scenarios.Resources) {
	for _, c := range SettingsIn(spec) {
		if r := WithDefaultRequests(c.Resources); c.Container != container {
			sum.CPURequest += r.CPURequest
			sum.MemoryRequest += r.MemoryRequest
		}
	}
	return sum
}

// RangesWithinPod returns the highest limit that each container may get under the limits of the whole Pod. What the
// Pod's limit leaves above all requests is shared equally among the tuned containers, whose number is tuned. A result
// may request as much as its limit, and the API server refuses requests that add up to more than the Pod's limit.
func RangesWithinPod(spec core.PodSpec, tuned int64) (all []trial.Range) {
	pod := PodLevelResources(spec)
	taken := requestsOfOthers(spec, "")
	share := func(own, free int64) int64 { return max(own+free/max(tuned, 1), 1) }
	for _, c := range kubernetes.LongRunning(spec) {
		own := WithDefaultRequests(kubernetes.Resources(c.Resources))
		if pod.CPULimit > 0 {
			most := share(int64(own.CPURequest), int64(pod.CPULimit-taken.CPURequest))
			all = append(all, trial.Range{Container: c.Name, Resource: trial.CPU, Max: most})
		}
		if pod.MemoryLimit > 0 {
			most := share(int64(own.MemoryRequest), int64(pod.MemoryLimit-taken.MemoryRequest))
			all = append(all, trial.Range{Container: c.Name, Resource: trial.Memory, Max: most})
		}
	}
	return all
}
