package autoscaling

import (
	"math"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

const (
	// A plan lets the load rise from quietShare of the peak to the peak within riseTime.
	quietShare = 0.2
	riseTime   = 5 * time.Minute
	// actsSurely is how far a load has to be above the point at which an HPA acts, because the measured CPU varies.
	actsSurely = 1.05
	// mayNotAct is how far above that point an HPA may still wait, because a deployed Pod uses less CPU than the test.
	mayNotAct = 1.15
	// spareReplicas is a new maximum divided by the Pods at the peak.
	spareReplicas = 1.25
)

// Peak has all that the number of Pods and the settings of an HPA follow from. Loads are in hits per second.
type Peak struct {
	// Load is that of all Pods together, and Passed is the most load that one Pod has passed.
	Load, Passed float64
	// IsFinal is true if a trial has looked for a higher Passed. Only then do the owner's settings change for the loss
	// of a Pod or for a rising load.
	IsFinal bool
	// CPU is what a Pod uses for one hit a second, in millicores. It may be 0 if Target is.
	CPU float64
	// Startup is the time until a new Pod is Ready.
	Startup time.Duration
	// Replicas is the least number of Pods if the owner has no Target.
	Replicas int

	// Target is the usage of a Pod at which the owner's HPA is on its target, in millicores. It is 0 without an HPA on
	// CPU. The plan never raises Target, and lowers it no further than to LeastTarget.
	Target, LeastTarget float64
	// Request is the CPU that the target is a percentage of, in millicores. It is 0 for an absolute target.
	Request float64
	// Min, Max, Tolerance and Window, which delays each new Pod, are the owner's or else the defaults.
	Min, Max  int
	Tolerance float64
	Window    time.Duration
	// KeepsMin is true if Min stays, however fast the load may rise.
	KeepsMin bool
}

// Plan returns the Pods that the peak needs, and the settings of an HPA that gets those Pods in time. It is the one
// rule of tune, capacity and compat.
//
// The HPA adds a Pod no later than at the load that a Pod has passed. With two Pods or more, the other Pods have passed
// the load that they get after the loss of one Pod. While the load rises, no Pod gets more than it has passed.
func (p Peak) Plan() trial.PeakPlan {
	plan := trial.PeakPlan{Peak: p.Load, Passed: p.Passed, OwnTarget: p.Target > 0, Min: p.Min, AddsAt: p.Passed}
	if plan.OwnTarget {
		target, _ := p.rounded(min(p.Target, p.targetFor(p.Passed)))
		plan.AddsAt = p.loadAt(target)
		plan.Pods = p.surePodsAt(plan.AddsAt, p.Min)
	} else {
		plan.Pods = max(p.podsAt(p.Passed, p.Min), p.Replicas)
	}
	if p.IsFinal && plan.Pods > 1 {
		plan.Pods = max(plan.Pods, p.podsAt(p.Passed, 1)+1)
	}
	if p.podsAt(actsSurely*plan.AddsAt, p.Min) < plan.Pods {
		plan.AddsAt = min(plan.AddsAt, p.Load/float64(plan.Pods-1)/actsSurely)
	}
	if (p.IsFinal || !plan.OwnTarget) && !p.KeepsMin {
		plan.Min, plan.AddsAt = p.followRise(plan.AddsAt)
	}
	plan.TargetCPU = p.targetFor(plan.AddsAt)
	if plan.OwnTarget {
		plan.TargetCPU, plan.TargetPercent = p.rounded(plan.TargetCPU)
		plan.AddsAt = p.loadAt(plan.TargetCPU)
		plan.Pods = p.surePodsAt(plan.AddsAt, plan.Min)
	}
	plan.Max = p.Max
	if most := max(plan.Pods, p.podsAt(plan.AddsAt, plan.Min)); most > p.Max {
		plan.Max = int(math.Ceil(spareReplicas * float64(most)))
	}
	afterLoss := p.Load / float64(max(plan.Pods-1, 1))
	plan.SurvivesLoss = plan.Pods > 1 && afterLoss <= p.Passed*(1+1e-9)
	plan.Needed = afterLoss
	if plan.OwnTarget && !p.KeepsMin {
		plan.Needed = max(plan.Needed, p.mostDuringRise(plan.AddsAt, plan.Min))
	}
	if plan.OwnTarget && p.LeastTarget < p.Target {
		plan.Needed = max(plan.Needed, plan.AddsAt)
	}
	return plan
}

// loadAt returns the load of each Pod above which an HPA with this target, in millicores, adds a Pod.
func (p Peak) loadAt(target float64) float64 { return target * (1 + p.Tolerance) / p.CPU }

// targetFor is the inverse of loadAt.
func (p Peak) targetFor(addsAt float64) float64 { return addsAt * p.CPU / (1 + p.Tolerance) }

// podsAt returns the fewest Pods with which an HPA can stay at the peak, if it adds a Pod above the load addsAt. The
// HPA may run more, because it aims at its target and not at the end of its tolerance.
func (p Peak) podsAt(addsAt float64, least int) int {
	return ReplicasFor(p.Load, addsAt, max(least, 1), math.MaxInt32)
}

// surePodsAt is podsAt, but it returns the minimum if the HPA would only just add one Pod to that minimum, and if the
// minimum survives the loss of a Pod. The plan then holds whether the HPA adds that Pod or not.
func (p Peak) surePodsAt(addsAt float64, least int) int {
	mayStay := p.Replicas <= least && p.podsAt(mayNotAct*addsAt, least) == least
	addsOneAtMost := p.podsAt(addsAt/(1+p.Tolerance), least) <= least+1
	if mayStay && addsOneAtMost && p.podsAt(p.Passed, 1) < least {
		return least
	}
	return p.podsAt(addsAt, least)
}

// rounded returns the target that a manifest can hold and that is no later than target, within the owner's bounds.
// percent is 0 for an absolute target.
func (p Peak) rounded(target float64) (millicores float64, percent int) {
	step := 1.0
	if p.Request > 0 {
		step = p.Request / 100
	}
	least := math.Ceil(min(p.LeastTarget, p.Target)/step - 1e-6)
	steps := max(math.Floor(target/step+1e-6), least, 1)
	if p.Request > 0 {
		percent = int(steps)
	}
	return steps * step, percent
}

// rise returns how much the load of all Pods grows from the moment at which a Pod is needed until that Pod is Ready.
func (p Peak) rise() float64 {
	lead := leadTime(p.Startup) + p.Window
	return (1 - quietShare) * p.Load * lead.Seconds() / riseTime.Seconds()
}

// mostDuringRise returns the most load that one Pod gets while the load rises, under an HPA with at least so many Pods.
func (p Peak) mostDuringRise(addsAt float64, least int) float64 {
	pods := float64(ReplicasFor(quietShare*p.Load, addsAt, max(least, 1), math.MaxInt32))
	return min(addsAt+p.rise()/pods, p.Load/pods)
}

// followRise returns the minimum and the load at which an HPA has to add a Pod, so that no Pod gets more than it has
// passed while the load rises. It raises the minimum up to half of the peak's Pods, and then lets the HPA act earlier.
func (p Peak) followRise(addsAt float64) (least int, earlier float64) {
	for least = max(p.Min, 1); p.mostDuringRise(addsAt, least) > p.Passed*(1+1e-9); least++ {
		earlier = p.Passed - p.rise()/float64(least)
		if earlier > 0 && 2*least >= p.podsAt(earlier, least) {
			return least, earlier
		}
	}
	return least, addsAt
}
