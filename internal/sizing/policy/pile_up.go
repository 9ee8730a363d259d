package policy

import (
	"fmt"
	"math"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// docs/internals/sizing.md says where these come from.
const (
	// realStall is how much more a real stall takes than the line: staged requests overlap only briefly.
	realStall = 1.5
	// leastPerRequest is a connection with its buffers and its stack. A few of them hide in the spare memory of any
	// runtime, so the line can't show that.
	leastPerRequest = 96 * 1024
	// A line levels off if its last step is that many times flatter than the whole.
	levelsOffBy = 4
	// A runtime takes memory from the kernel in pieces, so a step of less than onePiece is no bend in the line.
	onePiece = 4 * scenarios.MiB
	// linesDiffer by that factor from run to run. A limit is not lowered by less, or each run would change it.
	linesDiffer = 1.1
	// If a Pod needs a limit, has none today and has no line, a stall gets as much again as the container holds, and
	// wideMargin at least.
	wideMargin = float64(256 * scenarios.MiB)
)

// PileUp is what is known of the requests that wait in a container while a dependency stalls.
type PileUp struct {
	// Rate is how many requests a second begin to wait in one Pod, at the peak.
	Rate float64
	// Line has two points at least, unless Unmeasured says why not.
	Line       trial.PileUpLine
	Unmeasured string
	// InTurns is true if the replies came a few at a time, as they do from a fixed pool of workers.
	InTurns bool
	// KilledAt is the limit at which the pile-up was OOM-killed; 0: it was not.
	KilledAt int64
}

// inFlight is how many requests wait at the end of the stall.
func (s sizing) inFlight() int {
	asked := s.goal.Tuning.PileUp
	return min(int(math.Ceil(s.PileUp.Rate*asked.Stall.Seconds())), asked.MaxInFlight)
}

// unmeasured returns why it is not known what a stall needs, or "" if it is known. A flat line shows a fixed pool only
// if the replies came in turns. Otherwise the requests may have reused spare memory, or never reached the server.
func (s sizing) unmeasured() string {
	if s.PileUp.Unmeasured != "" || s.PileUp.InTurns {
		return s.PileUp.Unmeasured
	}
	if _, levelsOff := s.perRequest(); levelsOff {
		return "memory hardly rose with the requests, and no fixed pool of workers explains that"
	}
	return ""
}

// perRequest is the slope at which the line goes on. Spare workers and spare memory hide the first requests, so the
// last step counts if it is the steepest, unless a busy server has started all its new workers in that step.
func (s sizing) perRequest() (bytes float64, levelsOff bool) {
	line := s.PileUp.Line
	points := line.Points
	first, before, last := points[0], points[len(points)-2], points[len(points)-1]
	if s.PileUp.InTurns {
		last.Memory -= line.Busy // onLine extends that part by time, and not by requests
	} else {
		first.Memory -= line.Spare // the requests may have filled it too
	}
	slopeFrom := func(p trial.PileUpPoint) float64 {
		grown := float64(last.Memory - p.Memory)
		if s.Heap != nil { // under a generous limit, a heap grows by garbage that it would otherwise collect
			grown -= float64(line.Garbage) * float64(requestsAfter(points, p))
		}
		return max(grown, 0) / float64(last.InFlight-p.InFlight)
	}
	whole, end := slopeFrom(first), slopeFrom(before)
	switch small := last.Memory-before.Memory < onePiece; {
	case levelsOffBy*end <= whole:
		return end, true
	case small:
		return whole, !s.PileUp.InTurns
	case line.Busy >= onePiece && !s.PileUp.InTurns:
		return whole, false
	}
	return max(whole, end), false
}

// requestsAfter is how many requests the steps after p have sent.
func requestsAfter(points []trial.PileUpPoint, p trial.PileUpPoint) (sent int) {
	for _, later := range points {
		if later.InFlight > p.InFlight {
			sent += later.InFlight
		}
	}
	return sent
}

// onLine is how much more memory the line has at n requests in flight than at one.
func (s sizing) onLine(n int) float64 {
	points := s.PileUp.Line.Points
	for _, p := range points {
		if p.InFlight >= n {
			return float64(p.Memory - points[0].Memory)
		}
	}
	last := points[len(points)-1]
	slope, _ := s.perRequest()
	return float64(last.Memory-points[0].Memory) + slope*float64(n-last.InFlight) + s.slowGrowth()
}

// slowGrowth returns what a pool adds in the rest of a stall if it goes on growing as it did while it was kept busy.
// Its replies still came in turns then, so the pool is either full or starts its workers slowly.
func (s sizing) slowGrowth() float64 {
	if !s.PileUp.InTurns {
		return 0
	}
	rest := max(s.goal.Tuning.PileUp.Stall-scenarios.KeptBusyFor, 0)
	return float64(s.PileUp.Line.Busy) * rest.Seconds() / scenarios.KeptBusyFor.Seconds()
}

// piledUp is the memory that n requests in flight add in a real stall.
func (s sizing) piledUp(n int) float64 {
	least := float64(n) * leastPerRequest
	if s.unmeasured() != "" {
		return max(s.usual(), wideMargin, least, realStall*float64(s.PileUp.KilledAt))
	}
	return max(realStall*s.onLine(n), least)
}

// usual is what a container holds before a stall, in the test or in production. A JVM's garbage does not count.
func (s sizing) usual() float64 {
	if s.LiveData.Amount > 0 {
		return s.usualInHeap() + s.rest()
	}
	configured, _ := s.configured()
	held := max(s.tested().Amount, s.Need.Amount+configured)
	if used, _ := s.live(trial.LiveUsage); !s.heapIsMeasured() {
		held = max(held, float64(used.Amount))
	}
	return held
}

// usualInHeap is all that it holds, unless a JVM's live data was read.
func (s sizing) usualInHeap() float64 {
	if s.LiveData.Amount == 0 {
		return s.usual()
	}
	live, _ := s.live(trial.LiveHeapData)
	return max(s.LiveData.Amount, float64(live.Amount))
}

// limitForPileUp is the least limit with room for n requests in flight. Their data may be in the heap, and their
// connections are beside it.
func (s sizing) limitForPileUp(n int) int64 {
	s.Max = beyondAnyNode // the figure is named even if the bounds do not allow it
	more := s.piledUp(n)
	limit := s.roundUp((s.usual()+more)*(1+s.headroom) + s.Files + s.Shared)
	if s.Heap == nil {
		return limit
	}
	if s.heapFollowsLimit() {
		heap := min((s.usualInHeap()+more)*(1+s.headroom), s.Ceiling(s.Max))
		limit = max(limit, s.roundUp(s.limitForHeap(heap)))
	}
	if s.restIsFixed() {
		return limit
	}
	return s.roomForHeap(limit, (s.rest()+float64(n)*leastPerRequest)*(1+s.headroom)+s.Files)
}

// limitForStall stays at the limit of a soak that has passed, unless the figure has outgrown it. A few Mi more of an
// estimate are not worth another soak.
func (s sizing) limitForStall() int64 {
	limit := s.limitForPileUp(s.inFlight())
	if s.Soaked != s.todaysLimit() && !Outgrew(s.goal, trial.Memory, float64(s.Soaked), float64(limit)) {
		return min(limit, s.Soaked)
	}
	return limit
}

const beyondAnyNode = int64(16 * 1024 * scenarios.GiB)

func (s sizing) pileUpText() string {
	if s.unmeasured() != "" {
		return "a wide margin for a stall, which was not measured"
	}
	return fmt.Sprintf("computed for the %s that wait in a stall of %s",
		units.Count(s.inFlight(), "request"), units.Time(s.goal.Tuning.PileUp.Stall))
}

// addPileUp never raises today's limit, because no trial has run the figure. If the bounds do not allow it, today's
// limit stays too, unless the Pod is to become Guaranteed. A pile-up that was not measured lowers nothing.
func (l *floors) addPileUp() {
	if l.PileUp == nil {
		return
	}
	switch need, today := l.limitForStall(), l.todaysLimit(); {
	case l.unmeasured() != "" && (today > 0 || !guaranteed(l.goal)):
		l.keepLimit("what a stall needs was not measured")
	case today > 0 && float64(need)*linesDiffer >= float64(today), today > 0 && need > l.Max:
		l.keepLimit("a stall may need %s", l.text(float64(need)))
	case today == 0 && l.goal.Reserved.Fargate && l.todaysRequest() > 0 && need > l.todaysRequest():
		l.keepLimit("a stall may need %s", l.text(float64(need))) // there the request is what limits a Pod
	case need > l.Max && !guaranteed(l.goal):
		l.keepLimit("a stall may need %s, which is more than is allowed", l.text(float64(need)))
	default:
		l.exactly(trial.FromPileUp, need, "%s", l.pileUpText())
	}
}
