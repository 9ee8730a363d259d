package policy

import (
	"sort"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// LeastSafe returns the lowest memory limit that is safe for the container, whatever today's limit is. The result also
// says how long a stall the recommended limit covers. A recommended limit of 0 is not set.
func LeastSafe(g trial.Goal, e Evidence, recommended int64) *trial.SafeLimit {
	c := newContainer(g, e).withoutOwner()
	needed, testAlone := c.neededLimit()
	safe := &trial.SafeLimit{Least: scenarios.Bytes(needed.Amount), Why: needed.Why(), TestAlone: testAlone}
	if c.PileUp == nil {
		return safe
	}
	if forStall := c.limitForStall(); forStall > needed.Amount {
		safe.Least = scenarios.Bytes(forStall)
		safe.Why = c.pileUpText()
	}
	safe.Stall = c.describeStall(recommended)
	return safe
}

// neededLimit returns the lowest memory limit that the container needs without a stall. It leaves out whatever only
// keeps today's limit for lack of evidence, and testAlone is true if it had to leave out something like that.
func (c container) neededLimit() (limit Value, testAlone bool) {
	testAlone = c.Production.LimitGap != "" || c.testProvesTooLittle()
	for _, use := range c.usages() {
		if c.outgrowsAnyLimit(use) {
			testAlone = true
			c.Production.forget(use.Reading)
		}
	}
	c.Production.RequestGap = ""
	c.Production.LimitGap = ""
	c.Production.HPAAim = Reading{}
	c.Soak = SoakUse{}
	c.PileUp = nil
	c.Earlier = 0
	c.WhyKept = ""
	c.goal.Tuning.MemoryLimit = scenarios.LowestLimit
	c.goal.Minimums = nil
	return c.withoutOwner().memoryLimit(), testAlone
}

// forget clears each of production's readings that equals unwanted, which is a reading that may be page cache. It keeps
// p.Usage, even if that is equal too.
func (p *Production) forget(unwanted Reading) {
	for _, r := range p.usages() {
		if *r == unwanted && r != &p.Usage {
			*r = Reading{}
		}
	}
}

// describeStall returns what the report says about a stall under that memory limit.
func (c container) describeStall(limit int64) *trial.Stall {
	p := c.PileUp
	asked := c.goal.Tuning.PileUp
	stall := &trial.Stall{Length: asked.Stall, Rate: p.Rate, InFlight: c.requestsInStall()}
	stall.Unmeasured = c.whyUnmeasured()
	if stall.Unmeasured != "" {
		c.PileUp = nil
		withoutStall := c.memoryLimit().Amount
		wouldBeLower := withoutStall > 0 && (limit == 0 || withoutStall < limit)
		stall.KeepsLimit = wouldBeLower && limit == c.todaysLimit()
		stall.Killed = p.KilledAt > 0
		return stall
	}
	stall.Line = p.Line.Points
	stall.Computed = stall.Line[0].Memory + scenarios.Bytes(c.addedOnLine(stall.InFlight))
	_, stall.LevelsOff = c.slopeOfLine()
	stall.Fits = asked.MaxInFlight
	if limit > 0 {
		stall.Fits = sort.Search(asked.MaxInFlight, func(n int) bool { return c.limitForRequests(n+1) > limit })
	}
	if limit >= c.limitForStall() {
		stall.Fits = max(stall.Fits, stall.InFlight)
	}
	stall.CoversAny = stall.Fits == asked.MaxInFlight
	if !stall.CoversAny {
		stall.Covers = time.Duration(float64(stall.Fits)/p.Rate) * time.Second
	}
	return stall
}
