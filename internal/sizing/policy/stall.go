package policy

import (
	"cmp"
	"math"
	"slices"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file has what a stall of the dependencies asks of a memory limit. docs/internals/sizing.md gives the reason for
// each constant.

const (
	// firstRoom is the room with which a new limit is first tried in a stall. It suffices for many services, and then
	// they need only one stall.
	firstRoom = float64(48 * scenarios.MiB)
	// wholeBacklog is how many times more memory may grow after a stall if the dependencies get the whole backlog.
	wholeBacklog = 3
	// moreWaiting is by how many standard deviations more requests may wait in production than in the test.
	moreWaiting = 2
	// heapStep multiplies a limit that has failed in a stall, if the heap follows the limit.
	heapStep = 2
)

// Stall is what is known of a container's memory while its dependencies do not answer.
type Stall struct {
	// Survivals are the trials in which the container has survived a stall, in their order.
	Survivals []Survival
	// FailedAt is the highest limit at which it has not survived.
	FailedAt int64
	// Hopeless is true if it survives at no limit that is allowed.
	Hopeless bool
	// Untested is true if no stall can be made.
	Untested bool
}

// Survival is a trial in which a container has survived a stall.
type Survival struct {
	Limit int64
	// Held is the most memory that the container held. Usual is the same in a trial without a stall.
	Held, Usual float64
	// FullHeap is true if a JVM has touched its whole heap at the start.
	FullHeap bool
	// CappedGrowth is by how much memory grew after the stall, if a dependency was spared a part of the backlog.
	CappedGrowth float64
	// Connections is how many the Pod had to its dependencies during the stall.
	Connections int
	// Waiting is the most requests that waited at once.
	Waiting int
}

// roomForStall returns a minimum for the memory limit, with room for the requests that wait in the container while its
// dependencies do not answer. A stall alone never raises today's limit, but it may keep that limit from falling.
func (c container) roomForStall() need {
	if c.Stall == nil {
		return need{}
	}
	without := c.withoutOwner()
	without.Stall = nil
	otherwise := without.memoryLimit().Amount
	today := c.limitInForce()
	room := c.limitForStall()
	keep := func(why string) need { return exactly(trial.FromToday, today, "%s", notLowered+why) }
	switch {
	case otherwise == 0:
		return need{}
	case today == 0, c.stallMayRaise:
		return room
	case c.Stall.Hopeless:
		return keep("a stall needs more")
	case otherwise > today && (!c.Stall.Untested || c.Stall.FailedAt > 0):
		return room
	case c.Stall.Untested && !c.asksForLowestLimit():
		return keep("no stall was tested; --memory-limit lowest lowers it without one")
	case float64(room.Amount)*Noise >= float64(today) || room.Amount > c.Max:
		return keep("a stall may need all of it")
	}
	return room
}

// limitInForce returns the memory that the container can get today: its limit, the default of a LimitRange that it is
// to keep, or its request on Fargate. It returns 0 if nothing limits the container.
func (c container) limitInForce() int64 {
	switch {
	case c.goal.Reserved.Fargate:
		return cmp.Or(c.todaysLimit(), c.todaysRequest())
	case LimitStays(c.goal, c.Evidence):
		return cmp.Or(c.todaysLimit(), int64(c.goal.DefaultMemoryLimit))
	}
	return c.todaysLimit()
}

// LimitToSurvive returns the memory limit that the container would get if a stall could raise today's limit.
func LimitToSurvive(g trial.Goal, e Evidence) int64 {
	c := newContainer(g, e).withoutOwner()
	c.stallMayRaise = true
	return c.memoryLimit().Amount
}

// limitForStall returns the lowest memory limit that has room for a stall, whatever today's limit is.
func (c container) limitForStall() need {
	s := c.Stall
	if s.Hopeless {
		return c.limitForUntestedStall()
	}
	needs := []need{c.stepAboveStall()}
	if s.Untested {
		needs = append(needs, c.limitForUntestedStall())
	}
	for _, survival := range s.Survivals {
		needs = append(needs, c.limitAfter(survival))
	}
	needed := slices.MaxFunc(needs, func(a, b need) int { return cmp.Compare(a.Amount, b.Amount) })
	switch {
	case s.Untested:
		return needed
	case len(s.Survivals) > 0:
		return c.orLastSurvived(needed)
	case s.FailedAt > 0 || c.Earlier > 0:
		return needed
	}
	return c.roundedUp(trial.FromPileUp, c.heldBeforeStall()+firstRoom+c.Files+c.Shared,
		"%s, and %s for a stall%s", c.text(c.heldBeforeStall()), c.text(firstRoom), c.filesText()+c.workersText())
}

// stepAboveStall returns a limit above the highest that has failed in a stall, or the zero value if none has failed.
func (c container) stepAboveStall() need {
	step := failureStep
	if c.heapFollowsLimit() {
		step = heapStep
	}
	failed := float64(c.Stall.FailedAt)
	return c.roundedUp(trial.FromPileUp, min(step*failed, float64(c.Max)),
		"%s failed in a stall%s", c.text(failed), plus(step-1))
}

// limitAfter returns the limit for the peak of a stall that the container has survived. What the stall has added also
// has to fit on top of a Pod whose caches are full, and a real backlog may take more than the tested one.
func (c container) limitAfter(s Survival) need {
	usual := s.Usual
	if s.FullHeap {
		usual = c.Ceiling(s.Limit) + c.besideHeap()
	}
	added := max(s.Held-usual, 0)
	peak := max(s.Held, c.heldBeforeStall()+added)
	why := "it held " + c.text(s.Held) + " in a stall"
	if c.text(peak) != c.text(s.Held) {
		why = "a stall adds " + c.text(added) + " to its " + c.text(c.heldBeforeStall())
	}
	backlog := c.sparedIn(s)
	backlog += (added + backlog) * s.moreByChance()
	if backlog >= float64(scenarios.MiB) {
		why += ", and a backlog may add " + c.text(backlog)
	}
	switch {
	case !s.FullHeap:
		limit := (peak+backlog)*(1+c.headroom) + c.Files + c.Shared
		return c.roundedUp(trial.FromPileUp, limit, "%s%s", why, c.marginsText())
	case c.restIsFixed():
		return need{}
	}
	rest := c.besideHeap() + added + backlog
	limit := c.limitWithRoomForHeap(0, rest*(1+c.headroom)+c.Files)
	return exactly(trial.FromPileUp, limit, "it needs %s beside its heap in a stall%s%s",
		c.text(rest), c.headroomAndFilesText(), c.fullHeapText(limit))
}

// sparedIn returns how much more memory the container might have taken after a stall, if its dependencies had got the
// whole backlog at once. A forked worker that waits to connect has hardly begun its request. So for a server that
// forks, what the workers with a connection have added counts for all that waited.
func (c container) sparedIn(s Survival) float64 {
	factor := float64(wholeBacklog)
	if admitted := c.goal.Tuning.PileUp.Requests; c.Shared > 0 && admitted > 0 {
		factor = max(factor, float64(s.Connections)/float64(admitted))
	}
	return (factor - 1) * s.CappedGrowth
}

// moreByChance returns the share by which more requests may wait in another stall. Real requests arrive at random, so
// their number varies by its square root, which exceeds the headroom if only a few dozen wait.
func (s Survival) moreByChance() float64 {
	if s.Waiting == 0 {
		return 0
	}
	return moreWaiting / math.Sqrt(float64(s.Waiting))
}

// orLastSurvived returns the limit of the last stall that the container has survived, if that limit is close to the
// needed one, because each other limit takes another stall.
func (c container) orLastSurvived(needed need) need {
	last := c.Stall.Survivals[len(c.Stall.Survivals)-1].Limit
	tooLow := last <= c.Stall.FailedAt || Outgrew(c.goal, trial.Memory, float64(last), float64(needed.Amount))
	if tooLow || last == needed.Amount || float64(last) > Noise*float64(needed.Amount) {
		return needed
	}
	return exactly(trial.FromPileUp, last, "room for the %s that it held in a stall", c.text(c.mostInStall()))
}

// mostInStall returns the most memory that the container has held in a stall that it survived.
func (c container) mostInStall() (most float64) {
	for _, s := range c.Stall.Survivals {
		most = max(most, s.Held)
	}
	return most
}

// limitForUntestedStall returns twice the memory that the container holds, and at least 256Mi more.
func (c container) limitForUntestedStall() need {
	held := c.heldBeforeStall()
	return c.roundedUp(trial.FromPileUp, held+max(held, wideMargin)+c.Files+c.Shared,
		"%s, and %s for a stall%s", c.text(held), c.text(max(held, wideMargin)), c.filesText()+c.workersText())
}

// heldBeforeStall returns how many bytes the container holds while its dependencies answer normally: the larger of its
// usage in the load tests and in production. For a JVM whose live data was measured, garbage does not count.
func (c container) heldBeforeStall() float64 {
	if c.LiveData.Amount > 0 {
		return max(c.LiveData.Amount, float64(c.Production.HeapData.Amount)) + c.besideHeap()
	}
	configured, _ := c.configured()
	held := max(c.testedMemory().Amount, c.Need.Amount+configured)
	if !c.heapIsMeasured() {
		held = max(held, float64(c.Production.Usage.Amount))
	}
	return held
}
