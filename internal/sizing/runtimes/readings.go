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
	earlier     []ceilingUnder
}

type ceilingUnder struct{ ceiling, limit scenarios.Bytes }

// With adds a heap that was read under a limit. A ceiling that looks fixed, but was another under another limit, is computed by a start
// script. It becomes the line through both readings, or a plain share if that line would leave a heap without any memory.
func (r Reading) With(h trial.Heap, limit scenarios.Bytes) Reading {
	now := ceilingUnder{h.Ceiling(limit), limit}
	for _, then := range r.earlier {
		if h.Share == 0 && min(then.limit, limit) > 0 && then.limit != limit && then.ceiling != now.ceiling {
			h.Source, h.Least, h.Most = "a heap size that is computed from the limit", 0, 0
			h.Share = max(float64(then.ceiling-now.ceiling)/float64(then.limit-limit), float64(now.ceiling)/float64(limit))
			h.Less = max(scenarios.Bytes(h.Share*float64(limit))-now.ceiling, 0)
		}
	}
	r.Heap, r.earlier = &h, append(r.earlier, now)
	return r
}
