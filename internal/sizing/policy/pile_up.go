package policy

import (
	"fmt"
	"math"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file has what a stalled dependency asks of a memory limit. docs/internals/sizing.md gives the reason for each
// constant.

const (
	// realStall is how many times more a real stall takes than the measured line, in which requests overlap briefly.
	realStall = 1.5
	// leastPerRequest is a connection with its buffers and its stack. A few connections hide in the spare memory of
	// any runtime, so the line can't show that amount.
	leastPerRequest = 96 * 1024
	// levelsOffBy is how many times flatter than the whole line its last step is if the line levels off.
	levelsOffBy = 4
	// onePiece is how much memory a runtime may take from the kernel at once. A smaller step is no bend in the line.
	onePiece = 4 * scenarios.MiB
	// wideMargin is the least room for a stall that was not measured, in a Pod that has to get its first limit.
	wideMargin = float64(256 * scenarios.MiB)
	// beyondAnyNode replaces the upper bound, so that a result can name a limit which the bounds do not allow.
	beyondAnyNode = int64(16 * 1024 * scenarios.GiB)
)

// PileUp is what is known of the requests that wait in a container while a dependency stalls.
type PileUp struct {
	// Rate is how many requests a second begin to wait in one Pod, at the peak.
	Rate float64
	// Line is the memory at several numbers of requests in flight. It has two points or more, unless Unmeasured is set.
	Line trial.PileUpLine
	// Unmeasured says why there is no line.
	Unmeasured string
	// InTurns is true if the replies came a few at a time, as they do from a fixed pool of workers.
	InTurns bool
	// KilledAt is the limit at which the pile-up was OOM-killed. It is 0 if there was no kill.
	KilledAt int64
}

// roomForStall returns a memory limit with room for the requests that pile up while a dependency stalls. That amount is
// an estimate, so it never raises today's limit: whyStallKeepsLimit then keeps today's limit instead.
func (c container) roomForStall() need {
	if c.PileUp == nil || c.whyStallKeepsLimit() != "" {
		return need{}
	}
	return exactly(trial.FromPileUp, c.limitForStall(), "%s", c.pileUpText())
}

// whyStallKeepsLimit returns why today's limit stays because of a stall, or "" if the limit may follow the pile-up.
// A limit is not lowered by less than noise, or each run would change it.
func (c container) whyStallKeepsLimit() string {
	if c.PileUp == nil {
		return ""
	}
	today := c.todaysLimit()
	needsAFirstLimit := today == 0 && IsGuaranteed(c.goal)
	if c.whyUnmeasured() != "" && !needsAFirstLimit {
		return notLowered + "what a stall needs was not measured"
	}
	needed := c.limitForStall()
	mayNeed := notLowered + "a stall may need " + c.text(float64(needed))
	requestIsTheLimit := c.goal.Reserved.Fargate && c.todaysRequest() > 0
	switch {
	case today > 0:
		return when(float64(needed)*Noise >= float64(today) || needed > c.Max, mayNeed)
	case requestIsTheLimit && needed > c.todaysRequest():
		return mayNeed
	}
	return when(needed > c.Max && !needsAFirstLimit, mayNeed+", which is more than is allowed")
}

// pileUpText returns the sentence that explains a memory limit which was sized for the requests that wait in a stall.
func (c container) pileUpText() string {
	if c.whyUnmeasured() != "" {
		return "a wide margin for a stall, which was not measured"
	}
	return fmt.Sprintf("computed for the %s that wait in a stall of %s",
		units.Count(c.requestsInStall(), "request"), units.Time(c.goal.Tuning.PileUp.Stall))
}

// limitForStall returns the least limit that covers the stall. It returns the limit of a soak that has passed, unless
// the stall has outgrown that limit: a few Mi more of an estimate are not worth another soak.
func (c container) limitForStall() int64 {
	limit := c.limitForRequests(c.requestsInStall())
	soakedAtNewLimit := c.Soaked > 0 && c.Soaked != c.todaysLimit()
	if soakedAtNewLimit && !Outgrew(c.goal, trial.Memory, float64(c.Soaked), float64(limit)) {
		return min(limit, c.Soaked)
	}
	return limit
}

// requestsInStall returns how many requests wait at the end of the stall.
func (c container) requestsInStall() int {
	asked := c.goal.Tuning.PileUp
	return min(int(math.Ceil(c.PileUp.Rate*asked.Stall.Seconds())), asked.MaxInFlight)
}

// limitForRequests returns the least limit with room for n requests in flight. Their data may be in the heap, and their
// connections are beside the heap.
func (c container) limitForRequests(n int) int64 {
	c.Max = beyondAnyNode
	added := c.addedInStall(n)
	limit := c.roundUp((c.heldBeforeStall()+added)*(1+c.headroom) + c.Files + c.Shared)
	if c.Heap == nil {
		return limit
	}
	if c.heapFollowsLimit() {
		heap := min((c.inHeapBeforeStall()+added)*(1+c.headroom), c.Ceiling(c.Max))
		limit = max(limit, c.roundUp(c.limitForHeap(heap)))
	}
	if c.restIsFixed() {
		return limit
	}
	return c.limitWithRoomForHeap(limit, (c.besideHeap()+float64(n)*leastPerRequest)*(1+c.headroom)+c.Files)
}

// heldBeforeStall returns what the container usually holds, in the test or in production. The garbage of a JVM does
// not count.
func (c container) heldBeforeStall() float64 {
	if c.LiveData.Amount > 0 {
		return c.inHeapBeforeStall() + c.besideHeap()
	}
	configured, _ := c.configured()
	held := max(c.testedMemory().Amount, c.Need.Amount+configured)
	if !c.heapIsMeasured() {
		held = max(held, float64(c.Production.Usage.Amount))
	}
	return held
}

// inHeapBeforeStall returns the live data of a JVM. If that was not read, it returns all that the container holds.
func (c container) inHeapBeforeStall() float64 {
	if c.LiveData.Amount == 0 {
		return c.heldBeforeStall()
	}
	return max(c.LiveData.Amount, float64(c.Production.HeapData.Amount))
}

// addedInStall returns the memory that n requests in flight add in a real stall. If that was not measured, it returns
// a guess: as much again as the container holds, and wideMargin at least.
func (c container) addedInStall(n int) float64 {
	least := float64(n) * leastPerRequest
	if c.whyUnmeasured() != "" {
		return max(c.heldBeforeStall(), wideMargin, least, realStall*float64(c.PileUp.KilledAt))
	}
	return max(realStall*c.addedOnLine(n), least)
}

// whyUnmeasured returns why the memory that a stall needs is unknown, or "" if it was measured. If memory stayed flat
// as requests piled up, that counts as a fixed pool of workers only if the replies came in turns. Otherwise the
// requests may have reused spare memory, or never reached the server.
func (c container) whyUnmeasured() string {
	if c.PileUp.Unmeasured != "" || c.PileUp.InTurns {
		return c.PileUp.Unmeasured
	}
	if _, levelsOff := c.slopeOfLine(); levelsOff {
		return "memory hardly rose with the requests, and no fixed pool of workers explains that"
	}
	return ""
}

// addedOnLine returns how much memory n requests in flight add. It reads that amount from the points of memory against
// requests in flight that a trial has measured, and extrapolates beyond the last point.
func (c container) addedOnLine(n int) float64 {
	points := c.PileUp.Line.Points
	for _, p := range points {
		if p.InFlight >= n {
			return float64(p.Memory - points[0].Memory)
		}
	}
	last := points[len(points)-1]
	slope, _ := c.slopeOfLine()
	return float64(last.Memory-points[0].Memory) + slope*float64(n-last.InFlight) + c.addedBySlowPool()
}

// slopeOfLine returns the bytes per request by which memory is extrapolated beyond the last point of the pile-up, and
// whether the growth levels off. Spare workers and spare memory hide the first requests, so the last step counts if it
// is the steepest. That step does not count if a busy server has started all its new workers in it.
func (c container) slopeOfLine() (bytes float64, levelsOff bool) {
	line := c.PileUp.Line
	points := line.Points
	first := points[0]
	beforeLast := points[len(points)-2]
	last := points[len(points)-1]
	if c.PileUp.InTurns {
		last.Memory -= line.Busy // addedBySlowPool extends that part by time, and not by requests
	} else {
		first.Memory -= line.Spare // the requests may have filled the spare memory too
	}
	slopeFrom := func(p trial.PileUpPoint) float64 {
		grown := float64(last.Memory - p.Memory)
		if c.Heap != nil { // under a generous limit, a heap grows by garbage that it would otherwise collect
			grown -= float64(line.Garbage) * float64(requestsAfter(points, p))
		}
		return max(grown, 0) / float64(last.InFlight-p.InFlight)
	}
	whole := slopeFrom(first)
	end := slopeFrom(beforeLast)
	switch {
	case levelsOffBy*end <= whole:
		return end, true
	case last.Memory-beforeLast.Memory < onePiece:
		return whole, !c.PileUp.InTurns
	case line.Busy >= onePiece && !c.PileUp.InTurns:
		return whole, false
	}
	return max(whole, end), false
}

// requestsAfter returns the total number of requests that the pile-up sent in its steps after the point p.
func requestsAfter(points []trial.PileUpPoint, p trial.PileUpPoint) int {
	sent := 0
	for _, later := range points {
		if later.InFlight > p.InFlight {
			sent += later.InFlight
		}
	}
	return sent
}

// addedBySlowPool returns what a pool of workers adds in the rest of a stall, if the pool goes on growing as it did
// while it was kept busy. Its replies still came in turns then, so the pool is either full or starts workers slowly.
func (c container) addedBySlowPool() float64 {
	if !c.PileUp.InTurns {
		return 0
	}
	rest := max(c.goal.Tuning.PileUp.Stall-scenarios.KeptBusyFor, 0)
	return float64(c.PileUp.Line.Busy) * rest.Seconds() / scenarios.KeptBusyFor.Seconds()
}
