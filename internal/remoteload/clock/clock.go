// Package clock compares the clocks of machines.
package clock

import "time"

// Clock measures how far another clock is ahead: θ = theirs − ours. As in NTP, a time written there between sending and
// receiving here bounds θ from both sides.
//
// The Date of an HTTP reply is cut to the second, so date − received ≤ θ < date + 1 s − sent. Example: sent 10.000,
// received 10.020, Date 12 → 1.980 to 3.000; then sent 14.970, received 14.990, Date 17 → 2.010 to 3.030; together
// 2.010 to 3.000.
type Clock struct {
	low, high time.Duration
	known     bool
}

// Exchange takes a time written between sent and received, up to late after what it states. If it contradicts earlier
// ones, a clock was set: they are forgotten.
func (c *Clock) Exchange(stated time.Time, late time.Duration, sent, received time.Time) {
	low, high := stated.Sub(received), stated.Add(late).Sub(sent)
	if !c.known || low > c.high || high < c.low {
		*c = Clock{low, high, true}
		return
	}
	c.low, c.high = max(c.low, low), min(c.high, high)
}

// Offset is θ ± within; known is false before the first exchange.
func (c *Clock) Offset() (offset, within time.Duration, known bool) {
	return (c.low + c.high) / 2, (c.high - c.low) / 2, c.known
}

// OffsetAmong is like Offset, but clocks that may agree do agree. Those of a cluster are kept together by NTP, far closer
// than can be measured through its API. (K. Marzullo, Maintaining the Time in a Distributed System, 1984.)
func (c *Clock) OffsetAmong(all []Clock) time.Duration {
	var common Clock
	most := 0
	for _, a := range all { // the largest group has the lower bound of one of them in common
		group, n := a, 0
		for _, b := range all {
			if b.low <= a.low && a.low <= b.high {
				group.high, n = min(group.high, b.high), n+1
			}
		}
		if n > most {
			common, most = group, n
		}
	}
	offset, _, _ := common.Offset()
	if offset < c.low || offset > c.high {
		offset, _, _ = c.Offset()
	}
	return offset
}
