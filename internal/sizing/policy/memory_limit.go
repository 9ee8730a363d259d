package policy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file is the first step for the memory limit. memory_production.go, heap.go and stall.go have more needs.

// No test has measured what a stall needs, so a limit that falls without a test keeps wide margins.
const (
	// overPeak is how many times its peak such a limit is, if a higher limit costs nothing.
	overPeak = 2
	// leastUntestedLimit protects small services, in which a few waiting requests may take more than all the rest.
	leastUntestedLimit = int64(128 * scenarios.MiB)
)

// memoryLimit decides the memory limit.
func (c container) memoryLimit() Value {
	return c.decide(memoryLimit, c.memoryLimitNeeds(), c.memoryLimitBounds())
}

// memoryLimitNeeds returns all amounts that the memory limit has to cover, each with its explanation.
func (c container) memoryLimitNeeds() []need {
	switch {
	case c.Untested && c.asksForLowestLimit():
		return c.lowestUntestedLimitNeeds()
	case c.Untested:
		return c.productionsLimitNeeds()
	}
	needs := slices.Concat(
		[]need{c.heldInTrials(), c.earlierResult()},
		c.stepsAboveFailures(c.Failures),
		[]need{c.cachesBesideNeed()},
		c.productionsLimitNeeds(),
		[]need{c.roomForStall()},
	)
	needs = append(needs, c.testedHeapNeeds(needs)...)
	return append([]need{c.generousMemory(needs)}, needs...)
}

// asksForLowestLimit reports whether the user wants a lower memory limit even if that saves no money.
func (c container) asksForLowestLimit() bool {
	return c.goal.Tuning.MemoryLimit == scenarios.LowestLimit
}

// LimitStays reports whether today's memory limit is kept from falling, because the limit is above the request, or
// because only the request is set. Only the request costs money, so a lower limit would be a risk that saves nothing.
// The limit still rises if the container needs more.
func LimitStays(g trial.Goal, e Evidence) bool {
	if e.Resource != trial.Memory || g.Tuning.MemoryLimit != scenarios.KeepLimit || quotaDemandsALimit(g, e) {
		return false
	}
	requestByDefault := g.DefaultMemoryRequest > 0 && g.DefaultMemoryRequest != g.DefaultMemoryLimit
	hasRequest := g.Before.Request(e.Limit) > 0 || requestByDefault
	return hasRequest && !memoryIsEqual(g, e.Container) && !e.FillsLimit
}

// quotaDemandsALimit reports whether a tested container has to get its first memory limit, because a ResourceQuota
// refuses a Pod without one, and no LimitRange has a default.
func quotaDemandsALimit(g trial.Goal, e Evidence) bool {
	hasLimit := g.Before.Limit(e.Limit) > 0 || g.DefaultMemoryLimit > 0
	isRequired := slices.ContainsFunc(rangesOf(g, e.Limit), func(r trial.Range) bool { return r.Required })
	return isRequired && !hasLimit && !e.Untested
}

// heldInTrials returns a minimum for the memory limit: the memory that the container needed in the load tests, plus
// headroom or slow growth, program files and what forked workers will copy. It returns the zero value if a better
// figure exists: the measured live data of a heap, or a limit from earlier load tests that is still high enough.
func (c container) heldInTrials() need {
	held := c.testedMemory()
	margin, margins := c.headroom*held.Amount, c.marginsText()
	growth := c.Growth * trial.SteadyHorizon.Hours()
	if growth > margin {
		margin = growth
		margins = ", plus " + c.growthText(growth, "three hours") + c.filesText() + c.workersText()
	}
	amount := held.Amount + margin + c.Files + c.Shared
	switch {
	case c.LiveData.Amount > 0:
		return need{}
	case c.heldMoreLater():
		return c.roundedUp(trial.FromTest, amount, "it held %s %s%s", c.text(held.Amount), inTrial(held), margins)
	case c.Earlier > 0 && margin > growth:
		return need{}
	}
	return c.roundedUp(trial.FromTest, amount, "%s%s", c.needText(), margins)
}

// heldMoreLater reports whether a trial has held clearly more memory than the limit was first sized for.
func (c container) heldMoreLater() bool {
	sizedFor := max(c.Need.Amount, float64(c.Earlier)/(1+c.headroom))
	return Outgrew(c.goal, trial.Memory, sizedFor, c.Level.Amount)
}

// testedMemory returns how much memory the container needed in the load tests: the amount from the short tests, or the
// amount that another trial has held if that amount is clearly higher.
func (c container) testedMemory() Figure {
	if c.heldMoreLater() {
		return c.Level
	}
	return c.Need
}

// cachesBesideNeed returns the lowest memory limit that has room for the usage in the load tests plus the configured
// caches and in-memory volumes at their full sizes. It returns the zero value if none of those is configured.
func (c container) cachesBesideNeed() need {
	size, names := c.configured()
	if size == 0 {
		return need{}
	}
	return c.roundedUp(trial.FromConfigured, (size+c.Need.Amount)*(1+c.headroom)+c.Files,
		"%s, and %s beside that%s", names, c.text(c.Need.Amount), c.headroomAndFilesText())
}

// configured returns the sum of the sizes that the user has set for caches and volumes in memory, and their names.
func (c container) configured() (size float64, names string) {
	var all []string
	for _, r := range []Reading{c.Production.Cache, c.Production.Saving, c.Production.Tmpfs} {
		if r.isKnown() {
			size += float64(r.Amount)
			all = append(all, c.text(float64(r.Amount))+" for "+r.Source)
		}
	}
	return size, strings.Join(all, ", ")
}

// lowestUntestedLimitNeeds returns the minimums for the memory limit if the user has passed --memory-limit lowest and
// no load test has run. Production's usage replaces the result of a test, with wide margins. Those margins may count a
// cache or a heap twice, so they never raise today's limit.
func (c container) lowestUntestedLimitNeeds() []need {
	needs := c.productionsLimitNeeds()
	most := c.mostUsed()
	held := float64(most.Amount)
	if !c.heapIsMeasured() && !memoryIsEqual(c.goal, c.Container) {
		needs = append(needs, c.upToTodaysLimit(overPeak*held, most.text, plus(overPeak-1)))
	}
	if size, names := c.configured(); size > 0 {
		why := fmt.Sprintf("%s, and up to %s beside that", names, c.text(held))
		needs = append(needs, c.upToTodaysLimit((size+held)*(1+c.headroom), why, plus(c.headroom)))
	}
	least := float64(leastUntestedLimit)
	needs = append(needs, c.upToTodaysLimit(least, "without a test, no limit falls below "+c.text(least), ""))
	return append(needs, c.untestedHeapNeed(needs))
}
