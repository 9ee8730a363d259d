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
	// realStall multiplies the measured memory of waiting requests, because they overlap only briefly in a test.
	realStall = 1.5
	// leastPerRequest is the least number of bytes that a waiting request counts, for its connection and its stack.
	// A test can't measure so little, because a few connections fit into the spare memory of any runtime.
	leastPerRequest = 96 * 1024
	// levelsOffBy says when memory has stopped growing with more requests: the last requests of the test have added so
	// many times less than the average request.
	levelsOffBy = 4
	// onePiece is how much memory a runtime may take from the kernel at once. Smaller growth may be chance.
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

// roomForStall returns a minimum for the memory limit, with room for the requests that wait in the container while a
// dependency, such as a database, does not answer. It returns the zero value if stalls need not be covered, or if the
// estimate is too uncertain or too high to justify a limit below today's.
func (c container) roomForStall() need {
	if c.PileUp == nil || c.whyStallKeepsLimit() != "" {
		return need{}
	}
	return exactly(trial.FromPileUp, c.limitForStall(), "%s", c.pileUpText())
}

// whyStallKeepsLimit returns a reason to keep today's memory limit for the requests that would wait in the container
// while a dependency does not answer. There is such a reason if their memory was not measured, or if the limit that
// they need is near or above today's limit, or above the allowed maximum. Otherwise it returns "". A container without
// a limit gets its first one in any case, because most clusters demand one.
func (c container) whyStallKeepsLimit() string {
	if c.PileUp == nil {
		return ""
	}
	today := c.todaysLimit()
	requestIsTheLimit := c.goal.Reserved.Fargate && c.todaysRequest() > 0
	if c.whyUnmeasured() != "" && today > 0 {
		return notLowered + "what a stall needs was not measured"
	}
	needed := c.limitForStall()
	mayNeed := notLowered + "a stall may need " + c.text(float64(needed))
	if today > 0 {
		return when(float64(needed)*Noise >= float64(today) || needed > c.Max, mayNeed)
	}
	return when(requestIsTheLimit && needed > c.todaysRequest(), mayNeed)
}

// pileUpText returns the sentence that explains a memory limit which was sized for the requests that wait in a stall.
func (c container) pileUpText() string {
	if c.whyUnmeasured() != "" {
		return "a wide margin, because no stall was tested"
	}
	return fmt.Sprintf("computed for %s queued while a dependency hangs for %s",
		units.Count(c.requestsInStall(), "HTTP request"), units.Time(c.goal.Tuning.PileUp.Stall))
}

// limitForStall returns the lowest memory limit with room for the requests that wait while a dependency does not
// answer. If a soak has already passed at a new limit that is only slightly lower, it returns the soak's limit, because
// a few Mi more in an estimate are not worth another soak.
func (c container) limitForStall() int64 {
	limit := c.limitForRequests(c.requestsInStall())
	soakedAtNewLimit := c.Soaked > 0 && c.Soaked != c.todaysLimit()
	if soakedAtNewLimit && !Outgrew(c.goal, trial.Memory, float64(c.Soaked), float64(limit)) {
		return min(limit, c.Soaked)
	}
	return limit
}

// requestsInStall returns how many requests wait in one Pod after a dependency has not answered for the configured
// time: the peak rate times that time, capped at the configured maximum of requests in flight.
func (c container) requestsInStall() int {
	asked := c.goal.Tuning.PileUp
	return min(int(math.Ceil(c.PileUp.Rate*asked.Stall.Seconds())), asked.MaxInFlight)
}

// limitForRequests returns the lowest memory limit with room for the container's usual memory plus n requests in
// flight, with headroom. The result may exceed the highest limit that is allowed.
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

// heldBeforeStall returns how many bytes the container holds while its dependencies answer normally: the larger of its
// usage in the load tests and in production. For a JVM whose live data was measured, garbage does not count.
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

// inHeapBeforeStall returns how many bytes of the heap are in use while the container's dependencies answer normally.
// For a JVM, that is its live data. If the live data was not measured, it returns all the memory that the container
// holds.
func (c container) inHeapBeforeStall() float64 {
	if c.LiveData.Amount == 0 {
		return c.heldBeforeStall()
	}
	return max(c.LiveData.Amount, float64(c.Production.HeapData.Amount))
}

// addedInStall returns how many bytes n requests add while they wait for a dependency that does not answer, including a
// safety factor. If their memory was not measured, it returns a generous guess, which is at least the container's usual
// memory and at least 256Mi.
func (c container) addedInStall(n int) float64 {
	least := float64(n) * leastPerRequest
	if c.whyUnmeasured() != "" {
		return max(c.heldBeforeStall(), wideMargin, least, realStall*float64(c.PileUp.KilledAt))
	}
	return max(realStall*c.addedOnLine(n), least)
}

// whyUnmeasured returns why the memory of requests that wait for a stalled dependency is unknown, or "" if a load test
// has measured that memory. A test in which memory stopped growing with more requests counts only if the replies came a
// few at a time, as from a fixed pool of workers. Otherwise the requests may never have reached the server.
// A heap that grew while the server was kept busy proves nothing either, because that step sends thousands of requests.
func (c container) whyUnmeasured() string {
	if c.Heap != nil && c.PileUp.Line.Busy >= onePiece {
		return "the heap grew under load, but that may be only garbage"
	}
	if c.PileUp.Unmeasured != "" || c.PileUp.InTurns {
		return c.PileUp.Unmeasured
	}
	if _, levelsOff := c.slopeOfLine(); levelsOff {
		return "memory hardly rose with the requests, and no fixed pool of workers explains that"
	}
	return ""
}

// addedOnLine returns how many bytes n requests in flight add, according to a load test that measured memory at rising
// numbers of concurrent requests. It uses the first measurement with n requests or more, and extrapolates if n is
// beyond the last measurement.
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

// slopeOfLine returns how many bytes each further request in flight is expected to add, beyond the highest concurrency
// that a load test has measured. levelsOff is true if memory had nearly stopped growing at that concurrency. The slope
// is normally the steeper of the whole test and its last step, because spare memory hides the first requests.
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
		return whole, !c.PileUp.InTurns && !(line.Spare == 0 && risesSteadily(points))
	case line.Busy >= onePiece && !c.PileUp.InTurns:
		return whole, false
	}
	return max(whole, end), false
}

// risesSteadily reports whether each request has added about the same memory in all steps of a load test. Then even a
// small last step is no single piece that a runtime has taken from the kernel.
func risesSteadily(points []trial.PileUpPoint) bool {
	least := math.Inf(1)
	most := 0.0
	for i, p := range points[1:] {
		slope := float64(p.Memory-points[i].Memory) / float64(p.InFlight-points[i].InFlight)
		least = min(least, slope)
		most = max(most, slope)
	}
	return len(points) > 2 && least > 0 && most <= Noise*least
}

// requestsAfter returns how many requests a load test with rising concurrency sent in all its steps after the step p.
// points has one entry for each step.
func requestsAfter(points []trial.PileUpPoint, p trial.PileUpPoint) int {
	sent := 0
	for _, later := range points {
		if later.InFlight > p.InFlight {
			sent += later.InFlight
		}
	}
	return sent
}

// addedBySlowPool returns how many more bytes a server's pool of workers would take during a dependency's stall, if the
// pool kept growing as fast as it did in the load test, which is shorter than a stall. It returns 0 if the test showed
// no sign of such a pool.
func (c container) addedBySlowPool() float64 {
	if !c.PileUp.InTurns {
		return 0
	}
	rest := max(c.goal.Tuning.PileUp.Stall-scenarios.KeptBusyFor, 0)
	return float64(c.PileUp.Line.Busy) * rest.Seconds() / scenarios.KeptBusyFor.Seconds()
}
