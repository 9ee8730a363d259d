package policy

import (
	"sort"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// LeastSafe returns the lowest memory limit that is safe for the container, even if a higher limit is recommended. If
// stalls have to be covered, the result also says for how long a dependency may stop answering before waiting requests
// fill the recommended limit. recommended is 0 if the container gets no limit.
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

// neededLimit returns the lowest memory limit that the container needs while its dependencies answer normally. It
// ignores the rules that keep today's limit merely because too little is known about production. testAlone is true if
// such a rule applied, so that the result rests mainly on the load tests.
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
	c.goal.Tuning.RaiseOnly = false
	if c.hasLittleData() {
		release := *c.goal.Release
		release.Throwaway = nil
		c.goal.Release = &release
	}
	c.goal.Minimums = nil
	return c.withoutOwner().memoryLimit(), testAlone
}

// forget clears each measurement of production's usage that equals unwanted, so that a figure which may be mostly page
// cache does not count. It never clears p.Usage, which has no page cache in it.
func (p *Production) forget(unwanted Reading) {
	for _, r := range p.usages() {
		if *r == unwanted && r != &p.Usage {
			*r = Reading{}
		}
	}
}

// describeStall returns the report's figures about a dependency that stops answering: how many requests would wait, how
// much memory they would take, and for how long the given memory limit would last. A limit of 0 means no limit.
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
