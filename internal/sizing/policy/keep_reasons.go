package policy

import (
	"cmp"
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file has the rows of the table in keep.go, in the same order. The function of a row returns the sentence for the
// user if its reason holds, and "" if the reason does not hold.

const (
	notLowered    = "not lowered: "
	savesNothing  = "kept: a lower limit would save nothing"
	burstsAreFree = "without a limit, bursts may use spare CPU"
	usageUnknown  = "its usage is not known"
	alsoALimit    = "only a test can find a request that is also a limit"
)

// when returns the sentence if the condition is true, and "" otherwise.
func when(condition bool, sentence string) string {
	if condition {
		return sentence
	}
	return ""
}

// limitHasAnOwner returns a reason to leave the limit unchanged if another controller, such as an active VPA, manages
// the container's resources and today's limit is high enough. Otherwise it returns "".
func (d draft) limitHasAnOwner() string {
	owner := d.Production.LeftTo
	return when(owner != "" && !d.limitMustRise, "left as it is: "+owner)
}

// requestHasAnOwner returns a reason to leave the request unchanged if another controller, such as an active VPA,
// manages the request, and "" otherwise. As an exception, it returns "" if the request equals a limit that has to rise,
// so that the request rises too.
func (d draft) requestHasAnOwner() string {
	owner := d.Production.LeftTo
	risesWithLimit := d.limitMustRise && d.requestIsLimit()
	return when(owner != "" && !risesWithLimit, "left as it is: "+owner)
}

// outgrowsItsOwnersLimit reports whether a container whose values another controller sets, such as a VPA, needs more
// than today's limit. If that controller sets the limit too, only the results of a test count, because the controller
// reacts to production by itself.
func (c container) outgrowsItsOwnersLimit() bool {
	needed := c.withoutOwner().sizes().Limit
	today := c.todaysLimit()
	if c.goal.Before.Limit(c.Limit) == 0 || needed.Amount <= today {
		return false
	}
	testNeedsMore := c.Need.Amount > 0 && slices.ContainsFunc(needed.Floors, func(f trial.Floor) bool {
		return f.Source != trial.FromProduction && f.Amount > today
	})
	return testNeedsMore || !c.Production.LimitIsLeft
}

// untestedCPUIsAlsoALimit returns a reason to leave the CPU request and limit unchanged if no load test has run and the
// Pod can't use more CPU than it requests. Only a load test can show when such a Pod is throttled. Otherwise it returns
// "".
func (d draft) untestedCPUIsAlsoALimit() string {
	return when(d.Untested && CPUNeedsTest(d.goal, d.Container), notLowered+alsoALimit)
}

// cpuLimitIsUntested returns a reason to leave the CPU limit unchanged if no test has run, because a history can't show
// at which limit a container is throttled.
func (d draft) cpuLimitIsUntested() string {
	if d.goal.Before.Limit(d.Limit) == 0 {
		return when(d.Untested, burstsAreFree)
	}
	return when(d.Untested, savesNothing)
}

// memoryLimitIsUntested returns a reason not to lower today's memory limit if no load test has run and the user has not
// passed --memory-limit lowest. Otherwise it returns "".
func (d draft) memoryLimitIsUntested() string {
	switch {
	case !d.Untested || d.asksForLowestLimit():
		return ""
	case d.todaysLimit() == 0:
		return "none, as today: a first limit is a new way to be killed"
	case d.requestIsLimit() || d.isShrinkingJVM():
		return notLowered + "only a test can show that a lower one is safe"
	}
	return savesNothing
}

// historyIsOfALargerHeap returns a reason to leave the memory request of a JVM unchanged if no load test has run, the
// limit stays, and production's history shows more usage than today's limit allows. Such usage dates from a higher
// limit, and says nothing about today's request. Otherwise it returns "".
func (d draft) historyIsOfALargerHeap() string {
	limit := d.bounds.most
	limitStays := limit > 0 && limit <= d.todaysLimit() && limit >= d.goal.Before.Limit(d.Limit)
	usedMore := d.hasProductionsLiveData() && d.Production.Usage.Amount > d.todaysLimit()
	applies := d.Untested && !IsGuaranteed(d.goal)
	return when(applies && limitStays && usedMore, notLowered+"its history is of a larger heap")
}

// memoryLimitIsFree returns a reason not to lower today's memory limit if a load test has run and a lower limit would
// save no money. Otherwise it returns "". Only the request costs money, so a lower limit saves something only if the
// request falls with the limit.
func (d draft) memoryLimitIsFree() string {
	if d.Untested || !LimitStays(d.goal, d.Evidence) {
		return ""
	}
	_, why := d.todaysLimitWithinRanges()
	return why
}

// freeMemoryLimit returns today's memory limit, adjusted to what the LimitRanges allow. This is the amount that is kept
// when a lower limit would save no money.
func (d draft) freeMemoryLimit() int64 {
	amount, _ := d.todaysLimitWithinRanges()
	return amount
}

// todaysLimitWithinRanges returns today's memory limit, adjusted to what the LimitRanges allow, and a sentence that
// explains the amount.
func (c container) todaysLimitWithinRanges() (amount int64, why string) {
	today := cmp.Or(c.todaysLimit(), int64(c.goal.DefaultMemoryLimit))
	if today == 0 {
		return 0, "none, as today: a limit would save nothing"
	}
	amount = today
	why = savesNothing
	for _, r := range c.ranges() {
		if r.Max > 0 && r.Max < amount {
			amount = c.goal.Steps.Down(trial.Memory, r.Max)
			why = "the most that the cluster allows"
		}
		if r.MaxRatio == 0 {
			continue
		}
		tied := c.goal.Steps.Down(trial.Memory, int64(r.MaxRatio*c.requestWithoutRatio(today)))
		if tied > 0 && tied < amount {
			amount = tied
			why = "a LimitRange ties the request to the limit, so a higher limit would raise it"
		}
	}
	return amount, why
}

// requestWithoutRatio returns the memory request that the container would get with the given limit, if no LimitRange
// restricted the ratio of limit to request. It ignores the usage in the soak, because that usage changes with each
// soak, and each new limit would need another soak.
func (c container) requestWithoutRatio(limit int64) float64 {
	c.Used = c.testedMemory()
	c.goal.Ranges = lists.Map(c.goal.Ranges, func(r trial.Range) trial.Range {
		r.MaxRatio = 0
		return r
	})
	return float64(c.withoutOwner().testedMemoryRequest(limit).Amount)
}

// cpuLimitIsFree returns the explanation that a lower CPU limit, or a first one, would save no money, because only the
// request costs money. It returns "" if no load test has run, or if the container is to get the default CPU limit of a
// LimitRange.
func (d draft) cpuLimitIsFree() string {
	switch {
	case d.Untested:
		return ""
	case d.keepsOwnCPULimit():
		return savesNothing
	}
	return when(d.goal.DefaultCPULimit == 0, burstsAreFree)
}

// freeCPULimit returns the container's own CPU limit, or else the default of a LimitRange rounded down to a step, or 0.
// This is the amount that is kept when a lower limit would save no money.
func (d draft) freeCPULimit() int64 {
	if d.keepsOwnCPULimit() {
		return d.limitInManifest()
	}
	return d.goal.Steps.Down(trial.CPU, d.todaysBurstLimit())
}

// runOnlyRaises returns a reason not to lower today's request or limit if the user has passed --raise-only, or if the
// test has had a throwaway database. Otherwise it returns "".
func (d draft) runOnlyRaises() string {
	if d.hasLittleData() {
		return when(d.raisesOnly(), notLowered+"a throwaway database has little data")
	}
	return when(d.raisesOnly(), notLowered+"--raise-only")
}

// hasLittleData reports whether the test has brought its own dependencies, which began with empty volumes.
func (c container) hasLittleData() bool {
	return c.goal.Release != nil && len(c.goal.Release.Throwaway) > 0
}

// raisesOnly reports whether the run may only raise the values of this resource. A new service that sets neither a
// request nor a limit still gets both.
func (c container) raisesOnly() bool {
	isUndeployed := c.goal.Release != nil && !c.goal.Release.Deployed
	hasValues := c.goal.Before.Request(c.Limit) > 0 || c.goal.Before.Limit(c.Limit) > 0
	return (c.goal.Tuning.RaiseOnly || c.hasLittleData()) && (hasValues || !isUndeployed)
}

// todaysValue returns what the container has today for the setting in d, whatever QoS class the result is to have.
func (d draft) todaysValue() int64 {
	switch d.setting {
	case cpuRequest, memoryRequest:
		return cmp.Or(d.goal.Before.Request(d.Limit), d.limitInManifest())
	case cpuRequestAndLimit:
		return d.todaysRequest()
	case cpuLimit:
		return cmp.Or(d.limitInManifest(), d.freeCPULimit())
	}
	return d.todaysLimit()
}

// historyShowsNoUsage returns a reason to leave a request unchanged if no load test has run and production's usage is
// not known either. Otherwise it returns "".
func (d draft) historyShowsNoUsage() string {
	if !d.Untested || d.Production.Usage.isKnown() {
		return ""
	}
	wouldBeALimit := d.Resource == trial.Memory && IsGuaranteed(d.goal)
	return notLowered + cmp.Or(d.WhyKept, when(wouldBeALimit, alsoALimit), usageUnknown)
}

// nothingShowsAFirstRequest returns a reason to leave the memory request unset if the container has none today, and its
// load test gave no reliable usage to base a request on. Otherwise it returns "".
func (d draft) nothingShowsAFirstRequest() string {
	getsOneAnyway := d.Untested || d.requestCoversAJobsPeak() || d.goal.Reserved.Fargate
	if getsOneAnyway || d.todaysRequest() > 0 {
		return ""
	}
	return cmp.Or(d.callerKeepsRequest(), d.testShowsNoMemoryUsage())
}

// testShowsNoCPUUsage returns a reason not to lower today's CPU request if the request should be computed from the
// usage after the warm-up, but the load tests have not measured that usage. Otherwise it returns "".
func (d draft) testShowsNoCPUUsage() string {
	return when(!d.Untested && d.requestFollowsUsage && d.Warm == nil, "kept: "+usageUnknown)
}

// cpuRequestWithoutUsage returns the CPU request to use while no soak has measured the CPU usage: today's request, or
// else today's limit, or else a cautious default.
func (d draft) cpuRequestWithoutUsage() int64 {
	return cmp.Or(d.goal.Before.Request(d.Limit), d.limitInManifest(), int64(scenarios.ConservativeCPU))
}

// callerKeepsRequest returns the reason that the caller has given in Evidence.WhyKept for keeping today's request, or
// "" if the caller has given none.
func (d draft) callerKeepsRequest() string { return when(d.WhyKept != "", notLowered+d.WhyKept) }

// testShowsNoMemoryUsage returns a reason not to lower today's memory request if load tests have run, but have not
// measured the memory that the request has to cover. Otherwise, and always on Fargate, it returns "".
func (d draft) testShowsNoMemoryUsage() string {
	measured := d.Used.Amount > 0 || d.heapWillFill(d.bounds.most)
	if d.requestCoversAJobsPeak() {
		measured = d.Measured || d.Passed
	}
	return when(!d.Untested && !d.goal.Reserved.Fargate && !measured, notLowered+usageUnknown)
}

// untestedRequestWouldBeALimit returns a reason not to lower today's memory request if the Pod has to be Guaranteed and
// no load test has run. The request of such a Pod is also its limit, and only a load test can show that a lower limit
// is safe. Otherwise it returns "".
func (d draft) untestedRequestWouldBeALimit() string {
	return when(d.Untested && IsGuaranteed(d.goal), notLowered+alsoALimit)
}

// fargateHasNoOtherLimit returns a reason not to lower today's memory request after a load test if the Pod runs on
// Fargate, and "" otherwise. A Fargate Pod gets only what it requests, so the request of a container without a limit
// acts as its limit.
func (d draft) fargateHasNoOtherLimit() string {
	return when(!d.Untested && d.goal.Reserved.Fargate, notLowered+onFargate)
}

// requestLacksEvidence returns a reason not to lower today's request if too little is known about production's usage,
// for example because the Pods are less than an hour old. Otherwise it returns "".
func (d draft) requestLacksEvidence() string {
	return when(d.Production.RequestGap != "", notLowered+d.Production.RequestGap)
}

// noLimitIsLargeEnough returns a reason to leave the memory limit unset if the container has none today, and its usage
// in production plus headroom exceeds the highest limit that Plimsoll may set. Otherwise it returns "".
func (d draft) noLimitIsLargeEnough() string {
	use, found := lists.Find(d.countedUsages(), d.outgrowsAnyLimit)
	return when(found, "none, as today: "+use.text)
}

// needExceedsToday returns a reason not to lower today's request or limit if some evidence points to an even higher
// amount, but is too uncertain to justify a raise. Memory usage that may be page cache is an example. Without such
// evidence it returns "".
func (d draft) needExceedsToday() string {
	n, found := lists.Find(d.needs, func(n need) bool { return n.aboveToday })
	return when(found, notLowered+n.Why)
}

// limitIsCloseToUnreclaimable returns a reason not to lower today's memory limit if the limit is at most the memory
// that the kernel can't reclaim plus a wide margin, and "" otherwise. An earlier run of Plimsoll may have raised the
// limit to that amount, and this run must not undo the raise.
func (d draft) limitIsCloseToUnreclaimable() string {
	if !d.Production.Unreclaimable.isKnown() || d.todaysLimit() == 0 {
		return ""
	}
	f := d.fullness()
	return when(f.room <= f.most*(1+d.headroom+betweenSamples)*Noise, notLowered+d.unreclaimableText())
}

// limitWasRaisedAfterAKill returns a reason not to lower today's memory limit if a Pod was OOM-killed at a somewhat
// lower limit, and "" otherwise. The user has probably raised the limit because of that kill.
func (d draft) limitWasRaisedAfterAKill() string {
	return when(d.Production.Killed.isKnown() && d.afterKill().Amount == 0, notLowered+d.killText())
}

// podWasEvicted returns a reason not to lower today's memory request if a node has evicted a Pod for memory, and ""
// otherwise. A node first evicts the Pods that exceed their requests the most.
func (d draft) podWasEvicted() string {
	evicted := d.Production.Evicted
	return when(evicted.isKnown(), notLowered+evicted.Source+" was evicted for memory"+Since(evicted.Ago))
}

// limitLacksEvidence returns a reason not to lower today's memory limit if too little is known about production's
// peaks, for example because the last day was not recorded. Otherwise it returns "".
func (d draft) limitLacksEvidence() string {
	return when(d.Production.LimitGap != "", notLowered+d.Production.LimitGap)
}

// testIsLighterThanProduction returns a reason not to lower today's request or limit if production's Pods use clearly
// more than the load-tested Pod did, and less than a day of their usage is known. Otherwise it returns "".
func (d draft) testIsLighterThanProduction() string {
	return when(d.testProvesTooLittle(), notLowered+"the test is lighter than production")
}

// historyShowsNoMemory returns a reason not to lower today's memory limit if the user has passed --memory-limit lowest,
// but no load test has run and production's memory usage is not known either. Otherwise it returns "".
func (d draft) historyShowsNoMemory() string {
	return when(d.Untested && d.asksForLowestLimit() && !d.mostUsed().isKnown(), notLowered+usageUnknown)
}

// callerKeepsLimit returns the caller's own reason (Evidence.WhyKept) not to lower today's memory limit. It returns ""
// if the caller gave none, or if no load test has run, because the caller's reason is then only about the request.
func (d draft) callerKeepsLimit() string { return when(!d.Untested, d.callerKeepsRequest()) }

// limitInManifest returns today's limit without what a LimitRange or a VPA has added, or 0 if there is none.
func (d draft) limitInManifest() int64 { return d.goal.Before.Limit(d.Limit) }
