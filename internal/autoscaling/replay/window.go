package replay

import "math/bits"

// highest knows the largest value of the last ticks, in constant time.
type highest struct {
	ticks int
	// ring holds falling values from head to tail; its length is a power of two.
	ring       []entry
	head, tail int
}

type entry struct {
	tick  int
	value float64
}

// newHighest remembers a value for so many ticks, its own included.
func newHighest(ticks int) highest {
	ticks = max(ticks, 1)
	return highest{ticks: ticks, ring: make([]entry, ringSize(ticks+1))}
}

// ringSize is the least power of two above n.
func ringSize(n int) int { return 1 << bits.Len(uint(n)) }

// add returns the largest value in the window that ends at tick.
func (h *highest) add(tick int, value float64) float64 {
	mask := len(h.ring) - 1
	for h.tail > h.head && h.ring[(h.tail-1)&mask].value <= value {
		h.tail--
	}
	h.ring[h.tail&mask] = entry{tick, value}
	h.tail++
	for h.ring[h.head&mask].tick <= tick-h.ticks {
		h.head++
	}
	return h.ring[h.head&mask].value
}
