package trial

import "github.com/plimsoll/plimsoll/scenarios"

// Reserved is what the scheduler counts for a Pod besides the containers of a goal. Only the requests are set.
type Reserved struct {
	// Beside them run injected sidecars, and the overhead of a runtime class.
	Beside scenarios.Resources `json:"beside"`
	// Least is what the Pod reserves in any case, for its init containers. The goal's Sidecars run beside those too.
	Least    scenarios.Resources `json:"least"`
	Sidecars []string            `json:"sidecars,omitempty"`
	// Own are the requests of the Pod as a whole, if they have to stay for it to stay Guaranteed.
	Own scenarios.Resources `json:"own,omitzero"`
	// Fargate: each Pod gets its own machine from EKS Fargate. Its requests choose the size, and it can't use more.
	Fargate bool `json:"fargate,omitempty"`
}
