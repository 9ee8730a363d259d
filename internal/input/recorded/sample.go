package recorded

import (
	"cmp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// sample holds calls chosen at random, so that what is often asked for is often in it. Each call draws a number from 0 to 1, and
// rows are all calls that drew less than below. So samples can be joined: cut to the same below, every call had the same chance.
type sample struct {
	rows  []row
	below float64
	// first stands in if rows is empty.
	first row
}

type row struct {
	target, body string
	headers      []header
	order        int64
	draw         float64
}

const (
	maxRows     = 1000
	maxRowBytes = 32 << 20
)

// rowOf copies the target, which would keep its whole line in memory.
func rowOf(c *call) row {
	return row{target: strings.Clone(c.target), body: c.body, headers: c.headers}
}

// differsFrom reports whether the two rows give different requests.
func (r row) differsFrom(other row) bool {
	return r.target != other.target || r.body != other.body || !slices.Equal(r.headers, other.headers)
}

func (r row) size() int {
	size := 200 + len(r.target) + len(r.body)
	return size + lists.Sum(r.headers, func(h header) int { return 48 + len(h.name) + len(h.value) })
}

func (t *Traffic) offer(k *kind, c *call) {
	if k.calls == 1 {
		k.first.order = t.calls
	}
	draw := t.random.Float64()
	if draw >= k.below {
		return
	}
	r := rowOf(c)
	r.order, r.draw = t.calls, draw
	k.rows = append(k.rows, r)
	t.rowBytes += r.size()
	if len(k.rows) > 4*maxRows {
		t.rowBytes -= k.lower(k.below / 2)
	}
	for t.rowBytes > maxRowBytes { // rare kinds lose rows first: those of busy ones have small draws
		t.below /= 2
		for _, h := range t.hosts {
			for _, k := range h.kinds {
				t.rowBytes -= k.lower(min(k.below, t.below))
			}
		}
	}
}

// lower returns the bytes that it has freed.
func (s *sample) lower(below float64) (freed int) {
	var kept []row
	for _, r := range s.rows {
		if r.draw < below {
			kept = append(kept, r)
		} else {
			freed += r.size()
		}
	}
	s.rows, s.below = kept, below
	return freed
}

// chosen returns at most maxRows rows in the order of the recording. It takes them evenly from the sorted sample, so that
// each path keeps its share.
func (s *sample) chosen() []row {
	rows := slices.Clone(s.rows)
	if len(rows) == 0 {
		return []row{s.first}
	}
	if n := len(rows); n > maxRows {
		slices.SortFunc(rows, func(a, b row) int { return cmp.Or(cmp.Compare(a.target, b.target), cmp.Compare(a.draw, b.draw)) })
		for i := range maxRows {
			rows[i] = rows[(2*i+1)*n/(2*maxRows)]
		}
		rows = rows[:maxRows]
	}
	slices.SortFunc(rows, func(a, b row) int { return cmp.Compare(a.order, b.order) })
	return rows
}
