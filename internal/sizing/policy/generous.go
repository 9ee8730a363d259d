package policy

import (
	"math"
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file has the first limits that cost nothing, because they lie above their requests. A test never shows the
// largest request of a service, so these limits are generous, and no trial looks for a lower one.

const (
	// wideMargin is the least room in a generous memory limit.
	wideMargin = float64(256 * scenarios.MiB)
	// laterGrowth is the factor by which memory may grow after the first trial before a generous limit has to rise,
	// and be confirmed again.
	laterGrowth = 1.25
	// overUsage is how many times its usage in the first trial a generous CPU limit is.
	overUsage = 2.5
	// oneCore is the step of a generous CPU limit, in millicores.
	oneCore = 1000
	// mostGrowth is the most Pods, as a multiple of today's, for which a generous limit leaves room in a quota. Many
	// charts allow 100 Pods, and room for all of those would leave each Pod a limit that one large request exceeds.
	mostGrowth = 5
)

// MemoryLimitCostsNothing reports whether a container gets its first memory limit, and a higher limit would leave its
// request as it is.
func MemoryLimitCostsNothing(g trial.Goal, e Evidence) bool {
	isFirst := e.Resource == trial.Memory && g.Before.Limit(e.Limit) == 0 && !LimitStays(g, e)
	return isFirst && higherLimitIsFree(g, e)
}

// higherLimitIsFree reports whether a higher memory limit would leave the request as it is, and would suit the user.
func higherLimitIsFree(g trial.Goal, e Evidence) bool {
	requestsFullHeap := e.FillsLimit || (e.isShrinkingJVM() && e.LiveData.Amount == 0 && !e.LiveDataUnread)
	isFree := g.Job == nil && !memoryIsEqual(g, e.Container) && !requestsFullHeap
	return isFree && g.Tuning.MemoryLimit == scenarios.KeepLimit
}

// CPULimitCostsNothing reports whether a container gets its first CPU limit, and a higher limit would leave its request
// as it is. A LimitRange may tie the request to the limit.
func CPULimitCostsNothing(g trial.Goal, l trial.Limit) bool {
	isTied := slices.ContainsFunc(rangesOf(g, l), func(r trial.Range) bool { return r.MaxRatio > 0 })
	return getsFirstCPULimit(g, l) && !isTied
}

// generousMemory returns a round memory limit that is twice what the container has held, and 256Mi more at least. The
// limit also covers the other needs. It returns the zero value if a higher limit would cost money.
func (c container) generousMemory(others []need) need {
	needed := c.limitSoFar(others)
	isAdded := c.goal.Before.Limit(c.Limit) == 0 && needed != unlimited
	today, _ := c.todaysLimitWithinRanges() // a LimitRange may have a default
	keepsDefault := LimitStays(c.goal, c.Evidence) && needed <= today
	if !isAdded || keepsDefault || !higherLimitIsFree(c.goal, c.Evidence) {
		return need{}
	}
	held := max(c.Held, c.heldBeforeStall())
	expected := max(held, laterGrowth*c.Need.Amount)
	limit := roundMemory(expected + max(expected, wideMargin) + c.Files + c.Shared)
	why := "it held " + c.text(held) + ", and more room costs nothing"
	if decides, isNeed := lists.Find(others, func(n need) bool { return n.Amount == needed }); isNeed && needed > limit {
		limit, why = roundMemory(float64(needed)), decides.Why+"; rounded up"
	}
	generous := exactly(trial.FromGenerous, limit, "%s", why)
	for _, r := range c.ranges() {
		most := c.goal.Steps.Down(trial.Memory, int64(r.MaxRatio*c.requestWithoutRatio(generous.Amount)))
		if r.MaxRatio > 0 && most < generous.Amount {
			generous = exactly(trial.FromBounds, most, "a LimitRange allows %v times the request", r.MaxRatio)
		}
	}
	return c.withinQuota(generous)
}

// IsGenerous reports whether v is a generous limit that no bound has cut. A limit that was cut is tested like a tight
// one.
func (v Value) IsGenerous() bool {
	return v.Floors[0].Source == trial.FromGenerous && v.Amount >= v.Floors[0].Amount
}

// roundMemory returns the first of 256Mi, 384Mi, 512Mi, 768Mi, 1Gi and so on that is not below the amount.
func roundMemory(amount float64) int64 {
	power := math.Exp2(math.Ceil(math.Log2(amount)))
	if amount <= 0.75*power {
		return int64(0.75 * power)
	}
	return int64(power)
}

// generousCPULimit returns a CPU limit of whole cores, with room for a start and for bursts.
func (c container) generousCPULimit() Value {
	used := max(c.Need.Amount, float64(c.Production.Usage.Amount))
	limit := max(c.Earlier, oneCore*int64(max(math.Ceil(overUsage*used/oneCore), 1)))
	needs := []need{
		c.withinQuota(exactly(trial.FromGenerous, limit, "room for starts and bursts, which costs nothing")),
		c.roundedUp(trial.FromTest, used*(1+c.headroom), "it used %s%s", c.text(used), c.marginsText()),
	}
	return c.decide(cpuRequestAndLimit, append(needs, c.stepsAboveFailures(c.Failures)...), c.searchBounds())
}

// withinQuota lowers a generous limit until a quota on limits has room for the Pods that an autoscaler may run, and for
// one more in a rollout.
func (c container) withinQuota(limit need) need {
	today := max(c.goal.Pods, 1)
	pods := max(today, min(c.goal.MostPods, mostGrowth*today)) + 1
	for _, r := range c.ranges() {
		if most := c.goal.Steps.Down(c.Resource, r.Max/int64(pods)); r.Required && r.Max > 0 && most < limit.Amount {
			limit = exactly(trial.FromBounds, most, "the quota has room for %d Pods of this size", pods)
		}
	}
	return limit
}
