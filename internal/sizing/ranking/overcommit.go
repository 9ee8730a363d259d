package ranking

import (
	"cmp"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Overcommit says how far the memory limits of the running Pods exceed the memory that is there for them.
type Overcommit struct {
	Today MemorySum `json:"today"`
	// New has the proposed values; null: there are none.
	New *MemorySum `json:"new"`
	// OverShrunkNodes is the new limits over the nodes' memory, once that has fallen as the requests do. It is null if
	// the nodes are not known, or if the requests do not fall.
	OverShrunkNodes *float64 `json:"new_limits_over_shrunk_nodes_ratio"`
}

// MemorySum adds up all containers of all running Pods.
type MemorySum struct {
	Requests scenarios.Bytes `json:"requests_bytes"`
	Limits   scenarios.Bytes `json:"limits_bytes"`
	// Unlimited containers count in neither ratio.
	Unlimited int `json:"containers_without_limit"`
	// OverRequests is Limits over the requests of the same containers; null: none has a limit.
	OverRequests *float64 `json:"limits_over_requests_ratio"`
	// OverNodes is Limits over the nodes' allocatable memory; null: that is not known.
	OverNodes *float64 `json:"limits_over_nodes_ratio"`
}

// OvercommitOf is nil if no Pod runs.
func OvercommitOf(r Reading, proposals []trial.Proposal) *Overcommit {
	o := Overcommit{Today: sumOf(r, nil)}
	if o.Today.Limits == 0 && o.Today.Unlimited == 0 {
		return nil
	}
	proposed := map[[3]string][]trial.ProposedValue{}
	for _, p := range proposals {
		if p.Missing == "" {
			proposed[[3]string{p.Namespace, p.Kind, p.Name}] = p.Values
		}
	}
	if len(proposed) == 0 {
		return &o
	}
	o.New = new(sumOf(r, proposed))
	if o.New.OverNodes != nil && o.New.Requests > 0 && o.New.Requests < o.Today.Requests {
		o.OverShrunkNodes = new(*o.New.OverNodes * float64(o.Today.Requests) / float64(o.New.Requests))
	}
	return &o
}

// sumOf takes the proposed values by namespace, kind and name.
func sumOf(r Reading, proposed map[[3]string][]trial.ProposedValue) (sum MemorySum) {
	var limitedRequests scenarios.Bytes
	for _, w := range r.Workloads {
		pods := scenarios.Bytes(w.Replicas)
		for _, c := range w.Containers {
			request, limit := memoryWith(c, proposed[[3]string{w.Namespace, w.Kind, w.Name}])
			sum.Requests += pods * request
			sum.Limits += pods * limit
			if limit == 0 {
				sum.Unlimited += w.Replicas
			} else {
				limitedRequests += pods * request
			}
		}
	}
	if limitedRequests > 0 {
		sum.OverRequests = new(float64(sum.Limits) / float64(limitedRequests))
	}
	if r.NodeMemory != nil {
		sum.OverNodes = new(float64(sum.Limits) / float64(*r.NodeMemory))
	}
	return sum
}

// memoryWith starts from the Pod, which has what a LimitRange gave it, and changes only what the values change.
func memoryWith(c Container, values []trial.ProposedValue) (request, limit scenarios.Bytes) {
	request, limit = c.MemoryRequest, c.MemoryLimit
	var isStated, limitChanges bool
	for _, v := range values {
		switch {
		case v.Limit != trial.Limit{Container: c.Name, Resource: trial.Memory}:
		case v.Setting == trial.RequestSetting:
			if isStated = v.New > 0; v.New != v.Now {
				request = scenarios.Bytes(v.New)
			}
		case v.New != v.Now:
			limit, limitChanges = scenarios.Bytes(v.New), true
		}
	}
	if limitChanges && !isStated { // a missing request is the limit
		request = limit
	}
	return cmp.Or(request, limit), limit
}
