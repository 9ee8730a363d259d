package policy

import (
	"math"

	"github.com/plimsoll/plimsoll/trial"
)

// This file estimates what a stall needs if none can be made, as in Docker. No result warns because of the estimate.

const (
	// realStall multiplies the measured memory of waiting requests, because they overlap only briefly in a pile-up.
	realStall = 1.5
	// leastPerRequest is the least number of bytes that a waiting request counts, for its connection and its stack.
	// A pile-up can't measure so little, because a few connections fit into the spare memory of any runtime.
	leastPerRequest = 96 * 1024
	// levelsOffBy says when memory has stopped growing with more requests, as with a fixed pool of workers: the last
	// requests of the pile-up have added so many times less than the average request.
	levelsOffBy = 4
)

// Estimate is what a few requests at once have shown.
type Estimate struct {
	// Rate is how many requests a second begin to wait in one Pod, at the peak.
	Rate float64
	// Line is the memory at two or more numbers of requests in flight.
	Line []trial.PileUpPoint
}

// estimateForStall returns a limit with room for the requests that would wait in a stall. It returns the zero value if
// there was no pile-up, and for a container with a known heap, whose garbage looks like waiting requests.
func (c container) estimateForStall() need {
	e := c.Stall.Estimate
	if e == nil || c.Heap != nil {
		return need{}
	}
	asked := c.goal.Tuning.PileUp
	waiting := min(int(math.Ceil(e.Rate*asked.Stall.Seconds())), asked.MaxInFlight)
	added := max(realStall*e.addedBy(waiting), float64(waiting)*leastPerRequest)
	held := c.heldBeforeStall()
	return c.roundedUp(trial.FromPileUp, min((held+added)*(1+c.headroom)+c.Files+c.Shared, float64(c.Max)),
		"%s, and room for requests that wait", c.text(held))
}

// addedBy returns how many bytes n requests in flight add. It takes the first measurement with n requests or more, and
// extends the line if there is none.
func (e Estimate) addedBy(n int) float64 {
	first := e.Line[0]
	for _, p := range e.Line {
		if p.InFlight >= n {
			return float64(p.Memory - first.Memory)
		}
	}
	last := e.Line[len(e.Line)-1]
	slopeFrom := func(p trial.PileUpPoint) float64 {
		return float64(last.Memory-p.Memory) / float64(last.InFlight-p.InFlight)
	}
	slope := slopeFrom(first)
	if end := slopeFrom(e.Line[len(e.Line)-2]); levelsOffBy*end <= slope {
		slope = end
	}
	return float64(last.Memory-first.Memory) + slope*float64(n-last.InFlight)
}
