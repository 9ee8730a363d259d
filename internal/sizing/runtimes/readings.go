package runtimes

import (
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Readings are what the trials of a run have read, by container.
type Readings map[string]Reading

// Reading is of one container.
type Reading struct {
	// Heap is the newest.
	Heap *trial.Heap
	// LastOptions are those of Process, in a trial that has added none.
	LastOptions string
	// ceilings are by limit.
	ceilings map[scenarios.Bytes]scenarios.Bytes
}

// With adds a heap that was read under a limit. A ceiling that looks fixed, but was another under another limit, is computed by a start
// script. It becomes the line through the two readings that lie farthest apart, or a plain share if that line would not fall to 0.
func (r Reading) With(h trial.Heap, limit scenarios.Bytes) Reading {
	r.Heap = &h
	if limit <= 0 {
		return r
	}
	ceiling, span, rise := h.Ceiling(limit), scenarios.Bytes(0), scenarios.Bytes(0)
	all := map[scenarios.Bytes]scenarios.Bytes{limit: ceiling}
	for other, then := range r.ceilings {
		if other != limit {
			all[other] = then
		}
		if d := other - limit; then != ceiling && (max(d, -d) > max(span, -span) || d == -span && d > 0) {
			span, rise = d, then-ceiling
		}
	}
	if r.ceilings = all; h.Share == 0 && span != 0 {
		h.Source, h.Least, h.Most = "a heap size that is computed from the limit at the start", 0, 0
		h.Share = max(float64(rise)/float64(span), float64(ceiling)/float64(limit))
		h.Less = max(scenarios.Bytes(h.Share*float64(limit))-ceiling, 0)
	}
	return r
}
