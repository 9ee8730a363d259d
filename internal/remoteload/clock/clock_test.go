package clock

import (
	"math/rand/v2"
	"testing"
	"time"
)

func at(s float64) time.Time { return time.Unix(1000, 0).Add(time.Duration(s * float64(time.Second))) }

// The worked values of Clock, a slow exchange, and a clock that is set back.
func TestClock(t *testing.T) {
	var c Clock
	if _, _, known := c.Offset(); known {
		t.Error("known before the first exchange")
	}
	for _, e := range []struct {
		stated, sent, received float64
		low, high              time.Duration
	}{
		{12, 10, 10.02, 1980 * time.Millisecond, 3 * time.Second},
		{17, 14.97, 14.99, 2010 * time.Millisecond, 3 * time.Second},
		{20, 15, 25, 2010 * time.Millisecond, 3 * time.Second},
		{15, 20, 20.01, -5010 * time.Millisecond, -4 * time.Second},
	} {
		c.Exchange(at(e.stated), time.Second, at(e.sent), at(e.received))
		offset, within, known := c.Offset()
		if !known || offset-within != e.low || offset+within != e.high {
			t.Errorf("after %v: %v to %v, want %v to %v", e.stated, offset-within, offset+within, e.low, e.high)
		}
	}
}

// Whatever the delays, the truth lies within what is said.
func TestClockHoldsTheTruth(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	upTo := func(d time.Duration) time.Duration { return time.Duration(random.Int64N(int64(d))) }
	for range 2000 {
		truth := upTo(10*time.Second) - 5*time.Second
		every := 20 * time.Millisecond
		var c Clock
		for range 4 {
			sent := at(0).Add(upTo(time.Minute))
			read := sent.Add(upTo(30 * time.Millisecond))
			received := read.Add(upTo(30 * time.Millisecond))
			c.Exchange(read.Add(truth).Add(-upTo(every)), every, sent, received)
		}
		offset, within, known := c.Offset()
		if off := (offset - truth).Abs(); !known || off > within || within > 50*time.Millisecond {
			t.Fatalf("the truth is %v, said is %v within %v (known %v)", truth, offset, within, known)
		}
	}
}

// Clocks that may agree get one offset, also if each was measured differently. One that is off keeps its own.
func TestClocksThatMayAgreeDo(t *testing.T) {
	of := func(low, high time.Duration) Clock {
		return Clock{low * time.Millisecond, high * time.Millisecond, true}
	}
	all := []Clock{of(-30, 10), of(-5, 40), of(2990, 3010), of(-20, 6)}
	want := []time.Duration{500 * time.Microsecond, 500 * time.Microsecond, 3 * time.Second, 500 * time.Microsecond} // −5 to 6 ms
	for i, c := range all {
		if got := c.OffsetAmong(all); got != want[i] {
			t.Errorf("clock %d: %v, want %v", i, got, want[i])
		}
	}
}
