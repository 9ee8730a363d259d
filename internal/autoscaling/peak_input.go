package autoscaling

import (
	"cmp"
	"math"

	"github.com/plimsoll/plimsoll/trial"
)

// This file gives Peak.Plan what a snapshot and the trials say.

// PlanPeak returns the plan for the peak of a workload with the measured values. It returns nil if no trial tells what
// a Pod can take, and for a DaemonSet.
func PlanPeak(s Snapshot, m *Measured) *trial.PeakPlan {
	v := newView(s, m)
	if !v.knowsPassedLoad() || s.Workload.Kind == "DaemonSet" {
		return nil
	}
	peak, metric := v.decidingPeak(v.scaler())
	plan := peak.Plan()
	if planned := v.plannedMetric(v.scaler(), metric); plan.OwnTarget && v.wouldScaleIn(v.scaler(), metric, planned) {
		plan.TargetCPU = float64(v.absolute(v.scaler(), metric, planned).Average)
		plan.TargetPercent = 0
	}
	plan.ScaledBy = ScaledBy(s)
	plan.Replicas = v.replicas()
	return &plan
}

// LoadToTry returns the load that one Pod has to pass if the owner's settings are to stay. It returns 0 if a Pod has
// passed that load already, or if a trial above the peak has been judged.
func LoadToTry(s Snapshot, m *Measured) float64 {
	if PlanPeak(s, m) == nil || m.triedMore {
		return 0
	}
	v := newView(s, m)
	peak, _ := v.decidingPeak(v.scaler())
	passed := peak.Passed
	peak.Passed = math.MaxFloat32
	if needed := peak.Plan().Needed; needed > passed*(1+1e-9) {
		return needed
	}
	return 0
}

// KeptPods returns how many Pods the workload has at the peak: with today's values, and with the measured values and
// the changes of Fit. It returns nil if neither an HPA on CPU nor the plan decides that number.
func KeptPods(s Snapshot, m *Measured) *trial.KeptPods {
	plan := PlanPeak(s, m)
	if plan == nil || (!plan.OwnTarget && (plan.ScaledBy != "" || plan.Pods == plan.Replicas)) {
		return nil
	}
	kept := trial.KeptPods{Before: plan.Replicas, After: plan.Pods}
	v := newView(s, m)
	if plan.OwnTarget {
		h := v.scaler()
		peak, metric := v.decidingPeak(h)
		kept.After = peak.podsAt(plan.AddsAt, plan.Pods) // the cost includes a Pod that the HPA may add
		if today := v.pointOf(v.before, metric); today > 0 {
			kept.Before = min(peak.podsAt(peak.loadAt(today), h.Min), h.Max)
		}
	}
	return &kept
}

func (v view) knowsPassedLoad() bool {
	return v.measured != nil && v.measured.maxHits() != nil && *v.measured.maxHits() > 0
}

// scaler returns the workload's autoscaler, or a new HPA if the workload has none. A new HPA keeps a second Pod
// if the workload has one today.
func (v view) scaler() HPA {
	if len(v.scalers) == 0 {
		return HPA{Min: min(max(v.replicas(), 1), 2)}
	}
	return v.scalers[0]
}

// decidingPeak returns the metric on CPU that makes h add a Pod first, and the input of the plan for that metric. If h
// has no such metric, the input has no target.
func (v view) decidingPeak(h HPA) (first Peak, deciding Metric) {
	first = v.peakUnder(h)
	for _, m := range h.Metrics {
		peak, scales := v.peakFor(h, m)
		if scales && (first.Target == 0 || peak.loadAt(peak.Target) < first.loadAt(first.Target)) {
			first, deciding = peak, m
		}
	}
	return first, deciding
}

// peakUnder returns the input of the plan without the target of h.
func (v view) peakUnder(h HPA) Peak {
	m := v.measured
	peak := Peak{
		Load: v.peakLoad(), Passed: *m.maxHits(), IsFinal: m.triedMore || m.Knee != nil,
		Min: h.Min, Max: h.Max, Tolerance: h.tolerance(), Window: h.upWindow(),
		KeepsMin: h.Min == 0 || m.asToday.hpas,
	}
	if m.CPUPerHit != nil {
		peak.CPU = 1000 * *m.CPUPerHit
	}
	if m.Startup != nil {
		peak.Startup = *m.Startup
	}
	if m.Knee == nil { // the requests of a search are sized for the share of one of these Pods
		peak.Replicas = max(v.replicas(), m.sharedBy)
	}
	return peak
}

// peakLoad returns the stated peak. Without one, each of today's Pods gets what a Pod got in the test.
func (v view) peakLoad() float64 {
	m := v.measured
	return cmp.Or(m.StatedPeak, m.Loads.Peak*max(float64(v.replicas())/float64(max(m.Replicas, 1)), 1))
}

// peakFor returns the input of the plan for one metric of h. scales is false unless that metric is on CPU, adds Pods
// as the load rises, and the trials tell at which load.
func (v view) peakFor(h HPA, m Metric) (peak Peak, scales bool) {
	neverAdds := h.Behavior != nil && h.Behavior.Up.Select == "Disabled"
	if !v.knowsPassedLoad() || m.Resource != trial.CPU || v.after.point(m) == 0 || neverAdds {
		return peak, false
	}
	wanted := v.wantedMetric(h, m)
	peak = v.peakUnder(h)
	peak.CPU = v.cpuPerHit(m)
	peak.Target = v.pointOf(v.after, wanted)
	peak.LeastTarget = v.leastTarget(h, m, wanted)
	if m.Target == Utilization {
		peak.Request = 100 * peak.Target / float64(wanted.Utilization)
	}
	_, limit, _ := v.after.counted(m)
	isReachable := limit == 0 || !unreachable(float64(limit), v.after.point(wanted), h.tolerance())
	return peak, peak.CPU > 0 && isReachable
}

// cpuPerHit returns what the containers that m counts use for one hit a second, in millicores, or 0 if that is not
// known. It is production's figure if production uses more than the test did.
func (v view) cpuPerHit(m Metric) float64 {
	measured := v.measured
	perHit := measured.atStatedLoad(m).perHit
	countsAll := m.Type == ResourceMetric || len(running(v.next)) == 1
	if len(measured.stated) == 0 && countsAll && measured.CPUPerHit != nil {
		perHit = 1000 * *measured.CPUPerHit
	}
	if load := v.peakLoad(); perHit > 0 && load > 0 {
		return max(perHit, measured.inProduction(m)*float64(v.replicas())/load)
	}
	return perHit
}

// leastTarget returns the usage of a Pod, in millicores, below which no plan may set the target of m. So a test adds no
// Pods at a load that the live Pods have carried, and a trial that could not be judged lowers no target.
func (v view) leastTarget(h HPA, m, wanted Metric) float64 {
	switch {
	case v.keepsPoint(m) && (v.tightensLimit(m) || v.measured.asToday.tooLate):
		return v.measured.asToday.carriedBy(m)
	case v.keepsPoint(m):
		return v.pointOf(v.after, wanted)
	case v.measured.untested:
		return v.pointOf(v.after, m.atLeast(v.targetForProduction(h, m)))
	}
	return v.pointOf(v.after, m.withTarget(v.targetForProduction(h, m)))
}
