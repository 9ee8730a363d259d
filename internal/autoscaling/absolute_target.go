package autoscaling

import (
	"math"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// An HPA divides the usage by the requests of the Pods that run. So a percentage that was raised for smaller requests
// is too high for the old Pods, and the HPA removes some of them if the rollout is slow or paused. An absolute target
// means the same for old and new Pods.

// wouldScaleIn reports whether fitted raises the percentage of m for the sake of a smaller request.
func (v view) wouldScaleIn(h HPA, m, fitted Metric) bool {
	if metadata, _ := m.Written["metadata"].(object); metadata["type"] != nil {
		return false // KEDA refuses metricType beside this older key
	}
	before, _, _ := v.before.counted(m)
	after, _, _ := v.after.counted(m)
	_, halfApplied := v.recordedTarget(h, m)
	return m.Target == Utilization && fitted.Utilization > m.Utilization && (after < before || halfApplied)
}

// actsAsToday reports whether fitted differs from today's point of m only by the rounding of its target.
func (v view) actsAsToday(m, fitted Metric) bool {
	today := v.pointOf(v.before, m)
	point := v.pointOf(v.after, fitted)
	return today > 0 && math.Abs(point-today) < point/float64(fitted.target())
}

// absolute returns fitted with the usage of a Pod as its target, in place of a percentage.
func (v view) absolute(h HPA, m, fitted Metric) Metric {
	point := v.pointOf(v.after, fitted)
	asToday := v.actsAsToday(m, fitted)
	forProduction := fitted.target() == v.targetForProduction(h, fitted)
	fitted.Target = AverageValue
	switch { // both were rounded up to a whole percentage
	case asToday:
		point = v.pointOf(v.before, m)
	case forProduction:
		point = float64(v.targetForProduction(h, fitted))
	}
	unit := 1.0
	if m.Resource == trial.Memory {
		unit = float64(scenarios.MiB)
	}
	fitted.Utilization = 0
	fitted.MadeAbsolute = true
	fitted.Average = int64(unit * math.Ceil(point/unit-1e-9))
	return fitted
}
