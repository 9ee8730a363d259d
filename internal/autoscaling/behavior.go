package autoscaling

// Behavior is spec.behavior of an HPA with all defaults filled in. Its keys are those of Kubernetes.
type Behavior struct {
	Up   ScalingRules `json:"scaleUp"`
	Down ScalingRules `json:"scaleDown"`
}

// ScalingRules limit the changes in one direction.
type ScalingRules struct {
	Window   int             `json:"stabilizationWindowSeconds"`
	Select   string          `json:"selectPolicy"` // Max, Min or Disabled
	Policies []ScalingPolicy `json:"policies"`
	// Tolerance is the quantity as it was written; HPA has its value.
	Tolerance string `json:"tolerance,omitempty"`
}

// ScalingPolicy allows a change of Value within Period.
type ScalingPolicy struct {
	Type   string `json:"type"` // Pods or Percent
	Value  int    `json:"value"`
	Period int    `json:"periodSeconds"`
}

// DefaultBehavior is what an empty behavior means (kubernetes/pkg/apis/autoscaling/v2/defaults.go).
func DefaultBehavior() Behavior {
	return Behavior{
		Up:   ScalingRules{Select: "Max", Policies: []ScalingPolicy{{"Pods", 4, 15}, {"Percent", 100, 15}}},
		Down: ScalingRules{Window: 300, Select: "Max", Policies: []ScalingPolicy{{"Percent", 100, 15}}},
	}
}
