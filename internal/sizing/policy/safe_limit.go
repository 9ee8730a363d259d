package policy

import (
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// LeastSafe returns the lowest memory limit that is safe for the container, even if a higher limit is recommended. The
// caller adds what the trials with a stall have shown.
func LeastSafe(g trial.Goal, e Evidence) *trial.SafeLimit {
	g.Tuning.MemoryLimit = scenarios.LowestLimit
	c := newContainer(g, e).withoutOwner()
	needed, testAlone := c.neededLimit()
	safe := &trial.SafeLimit{Least: scenarios.Bytes(needed.Amount), Why: needed.Why(), TestAlone: testAlone}
	if c.Stall == nil {
		return safe
	}
	if forStall := c.limitForStall(); forStall.Amount > needed.Amount {
		safe.Least = scenarios.Bytes(forStall.Amount)
		safe.Why = forStall.Why
	}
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
	c.Stall = nil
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
