package policy

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file is the first step for the CPU request and the CPU limit.

const (
	// mostBurstRoom is how many times its request a CPU limit becomes at most, if the request has outgrown the limit.
	mostBurstRoom = 2
	// leastCPURequest is the lowest request that follows usage, in millicores.
	leastCPURequest = 10
	// A CPU request below smallRequest millicores is rounded to a multiple of smallSteps millicores.
	// Larger steps would raise a small request by too great a share.
	smallRequest = 100
	smallSteps   = 5
)

// cpuSizes returns the recommended CPU request and CPU limit. If the Pod can use spare CPU above its request, the
// request is computed from the measured usage. Otherwise the request is based on the lowest CPU limit at which a load
// test passed. If no load test has run, today's limit stays, and only production's usage can change the request.
func (c container) cpuSizes() Sizes {
	switch {
	case c.Untested:
		limit := c.decide(cpuLimit, nil, bounds{})
		return Sizes{Request: c.cpuRequestFromUsage(cmp.Or(limit.Amount, int64(c.goal.DefaultCPULimit))), Limit: limit}
	case c.goal.Reserved.Fargate:
		return c.equalCPUSizes("the same as the limit: " + onFargate)
	case FollowsUsage(c.goal, c.Limit):
		limit := c.burstLimit(c.Need.Amount * (1 + c.headroom))
		switch {
		case c.staysWithoutCPULimit():
		case CPULimitCostsNothing(c.goal, c.Limit):
			limit = c.generousCPULimit()
		case getsFirstCPULimit(c.goal, c.Limit):
			limit = c.testedCPU(cpuRequestAndLimit)
		}
		return Sizes{Request: c.cpuRequestFromUsage(limit.Amount), Limit: limit, Tested: limit}
	case NeedsQuota(c.goal, c.Container) || c.staysWithoutCPULimit():
		tested := c.withoutOwner().testedCPU(cpuRequest)
		return Sizes{Request: c.testedCPU(cpuRequest), Limit: c.burstLimit(float64(tested.Amount)), Tested: tested}
	case c.raisesOnly() && !IsGuaranteed(c.goal): // the request need not rise to a limit that is only kept
		tested := c.withoutOwner().testedCPU(cpuRequest)
		return Sizes{Request: c.testedCPU(cpuRequest), Limit: c.testedCPU(cpuRequestAndLimit), Tested: tested}
	}
	return c.equalCPUSizes("the same as the limit")
}

// equalCPUSizes returns a CPU limit that is based on the load tests, and a CPU request of the same amount. why explains
// the request to the user.
func (c container) equalCPUSizes(why string) Sizes {
	limit := c.testedCPU(cpuRequestAndLimit)
	return Sizes{Request: c.sameAsLimit(limit.Amount, why), Limit: limit, Tested: limit}
}

// staysWithoutCPULimit reports whether a container that has no CPU limit today should get none, because the evidence is
// too weak to choose a safe limit, or because nothing may be lowered. It returns false if the Pod has to be Guaranteed,
// which requires a limit.
func (c container) staysWithoutCPULimit() bool {
	unknown := c.Production.RequestGap != "" || c.testProvesTooLittle() || c.WhyKept != ""
	return (unknown || c.raisesOnly()) && c.goal.Before.Limit(c.Limit) == 0 && !IsGuaranteed(c.goal)
}

// testedCPU returns the CPU request or limit, as s says, that follows from load tests under different CPU limits. The
// result covers the lowest limit that passed plus headroom, a margin above each limit that failed, and production's
// usage.
func (c container) testedCPU(s setting) Value {
	passed := c.earlierResult()
	if c.Earlier == 0 {
		passed = c.roundedUp(trial.FromTest, c.Need.Amount*(1+c.headroom), "%s%s", c.needText(), c.marginsText())
	}
	failures := slices.DeleteFunc(slices.Clone(c.Failures), func(f Failure) bool {
		return f.AboveRequest && !getsFirstCPULimit(c.goal, c.Limit)
	})
	needs := slices.Concat([]need{passed}, c.stepsAboveFailures(failures), c.productionsCPUNeeds())
	return c.decide(s, needs, c.testedCPUBounds())
}

// cpuRequestFromUsage returns a CPU request that covers the usage of the warmed-up service at its peak rate, and the
// usage in production. The request is at most limit, unless limit is 0. The request has its own headroom, normally
// smaller than that of a limit, because a Pod that exceeds its request is not throttled.
func (c container) cpuRequestFromUsage(limit int64) Value {
	c.requestFollowsUsage = true
	c.headroom = requestHeadroom(c.goal)
	if c.Warm == nil && !c.Untested {
		return c.decide(cpuRequest, c.productionsCPUNeeds(), c.requestBounds(0, limit))
	}
	var warm float64
	if c.Warm != nil {
		warm = 1000 * c.Warm.AtPeak
	}
	highest := max(warm, float64(c.Production.Usage.Amount), float64(c.Production.HPAAim.Amount))
	if highest*(1+c.headroom) < smallRequest {
		c.goal.Steps.CPU = smallSteps
	}
	why := "it used %s when warm%s"
	if c.Warm != nil && c.Warm.AtPeak > c.Warm.P95 {
		why = "it would use %s at the peak rate%s"
	}
	tested := c.roundedUp(trial.FromUsage, warm*(1+c.headroom), why, c.text(warm), c.marginsText())
	needs := append([]need{tested}, c.productionsCPUNeeds()...)
	return c.decide(cpuRequest, needs, c.requestBounds(leastCPURequest, limit))
}

// requestHeadroom returns the safety margin, such as 0.05 for 5%, that is added to the measured CPU usage to get a CPU
// request. The result of an earlier version may have only the margin for CPU limits.
func requestHeadroom(g trial.Goal) float64 {
	return *cmp.Or(g.Tuning.Headroom.CPURequest, &g.Tuning.Headroom.CPU)
}

// productionsCPUNeeds returns the amounts of CPU that the request has to cover because of production: the usual usage
// of the live Pods, and the usage at which their HPA adds a Pod.
func (c container) productionsCPUNeeds() []need {
	use := c.Production.Usage
	used := float64(use.Amount)
	usual := c.roundedUp(trial.FromProduction, used*(1+c.headroom),
		"%s used %s%s", use.Source, c.text(used), plus(c.headroom))
	return []need{usual, c.loadThatHPAAllows()}
}

// loadThatHPAAllows returns a minimum for the CPU request: the usage up to which the HPA adds no Pod, plus headroom. On
// a busy node, a Pod with a lower request would never reach the HPA's target. The result never raises today's request.
// It is the zero value if that usage is unknown, or if a load test shows the peak and the history is under a day long.
func (c container) loadThatHPAAllows() need {
	aim := c.Production.HPAAim
	peakIsRecorded := aim.Covers >= EnoughPast
	testShowsPeak := c.Warm != nil && FollowsUsage(c.goal, c.Limit)
	if !aim.isKnown() || (testShowsPeak && !peakIsRecorded) {
		return need{}
	}
	factor := 1 + c.headroom
	if !cpuMayBurst(c.goal, c.Container) {
		factor = max(factor, limitOverAim)
	}
	carried := float64(aim.Amount)
	why := fmt.Sprintf("no history shows its peak, and its HPA aims at %s", c.text(carried))
	if peakIsRecorded {
		why = fmt.Sprintf("its HPA lets a Pod use %s at the peak", c.text(carried))
	}
	if c.roundUp(carried*factor) >= c.todaysRequest() {
		return aboveToday(why)
	}
	return c.roundedUp(trial.FromProduction, carried*factor, "%s%s", why, plus(factor-1))
}

// keepsOwnCPULimit reports whether the container has a CPU limit today, and the scenario file asks to keep that limit.
func (c container) keepsOwnCPULimit() bool {
	return c.goal.Tuning.QoS == scenarios.Keep && c.goal.Before.Limit(c.Limit) > 0
}

// todaysBurstLimit returns today's CPU limit for a container that may use more CPU than it requests. The result is the
// container's own limit if the scenario file asks to keep that limit, or else the default limit of a LimitRange, or
// else 0 for no limit.
func (c container) todaysBurstLimit() int64 {
	if c.keepsOwnCPULimit() {
		return c.goal.Before.Limit(c.Limit)
	}
	return int64(c.goal.DefaultCPULimit)
}

// burstLimit returns the CPU limit of a container that may use more CPU than it requests. needed is the CPU that the
// load test required, plus headroom, in millicores. Today's limit normally stays, and a missing limit stays missing.
// The limit rises if it leaves too little room for bursts above needed, or if a load test has failed at the limit.
func (c container) burstLimit(needed float64) Value {
	today := c.todaysBurstLimit()
	if today == 0 {
		return c.decide(cpuLimit, nil, bounds{})
	}
	var needs []need
	if !c.keepsOwnCPULimit() {
		byDefault := c.goal.Steps.Down(trial.CPU, today)
		needs = append(needs, exactly(trial.FromBounds, byDefault, "a LimitRange gives every container a CPU limit"))
	}
	room := float64(mostBurstRoom)
	if todaysRequest := c.goal.Before.Request(c.Limit); todaysRequest > 0 && today > todaysRequest {
		room = min(room, float64(today)/float64(todaysRequest))
	}
	warm := IsWarm(c.goal, c.Limit)
	if !warm || needed > float64(today) {
		forBursts := c.roundedUp(trial.FromTest, room*needed, "leaves room for bursts above %s", c.text(needed))
		needs = append(needs, forBursts)
	}
	failures := slices.DeleteFunc(slices.Clone(c.Failures), func(f Failure) bool { return !warm && !f.AboveRequest })
	needs = append(needs, c.stepsAboveFailures(failures)...)
	if warm {
		needs = append(needs, c.earlierResult())
	}
	return c.decide(cpuLimit, needs, c.burstLimitBounds(needed))
}
