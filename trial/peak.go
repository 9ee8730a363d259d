package trial

// PeakPlan says how many Pods a peak needs, and how an HPA gets those Pods in time.
type PeakPlan struct {
	// Peak is the load of all Pods together, and Pods is how many Pods that load needs.
	Peak float64 `json:"peak_hits_per_second"`
	Pods int     `json:"pods"`
	// Passed is the most load that one Pod has passed. Needed is the most load that the plan lets one Pod get, while
	// the load rises or after the loss of a Pod.
	Passed float64 `json:"passed_hits_per_second_per_pod"`
	Needed float64 `json:"needed_hits_per_second_per_pod"`
	// SurvivesLoss is true if the other Pods get no more than Passed after the loss of one Pod at the peak.
	SurvivesLoss bool `json:"survives_loss_of_a_pod"`

	// OwnTarget is true if the next fields describe the workload's own autoscaler, which has a target on CPU. Otherwise
	// they describe a suggested autoscaler.
	OwnTarget bool `json:"own_target"`
	Min       int  `json:"min_replicas"`
	Max       int  `json:"max_replicas"`
	// TargetCPU is the target as the usage of a Pod, or 0 if the CPU of a hit is not known. TargetPercent is the same
	// target as a percentage of the request, or 0 if the target is absolute.
	TargetCPU     float64 `json:"target_millicores"`
	TargetPercent int     `json:"target_percent,omitempty"`
	// AddsAt is the load of each Pod above which the autoscaler adds a Pod. It includes the tolerance.
	AddsAt float64 `json:"adds_a_pod_at_hits_per_second_per_pod"`

	// ScaledBy names what decides the number of Pods, such as "HPA web". It is absent if the manifest decides.
	ScaledBy string `json:"scaled_by,omitempty"`
	// Replicas is the number of Pods that the workload has without the plan.
	Replicas int `json:"replicas_before"`
}

// IsShown reports whether a trial has passed at the most load that the plan lets one Pod get.
func (p PeakPlan) IsShown() bool { return p.Needed <= p.Passed*(1+1e-9) }
