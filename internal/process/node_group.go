package process

import (
	"cmp"
	"slices"
	"sync/atomic"
	"time"

	"github.com/plimsoll/plimsoll/internal/process/places"
	"github.com/plimsoll/plimsoll/scenarios"
)

// nodeGroup reads the live data of all Node.js processes of a container, such as the workers of a cluster. They take
// turns, because their inspectors all want the same port.
type nodeGroup struct {
	// members is written by the Reader, and read by the goroutine of the collector.
	members   atomic.Pointer[[]*inspector]
	collector *collector
	heap      *heapPlaces
}

func newNodeGroup(every time.Duration, heap *heapPlaces) *nodeGroup {
	g := &nodeGroup{heap: heap}
	g.collector = newCollector(every, g.liveData)
	return g
}

// liveData returns the sum of the live data of the processes. It returns nil if the largest process does not answer,
// or one that has answered before, because a smaller sum would hide growth. Node.js never skips such a collection.
func (g *nodeGroup) liveData() (_ *scenarios.Bytes, skipped bool) {
	members := slices.DeleteFunc(slices.Clone(*g.members.Load()), func(i *inspector) bool {
		return isClusterPrimary(i.dir)
	})
	if len(members) == 0 {
		return nil, false
	}
	largest := slices.MaxFunc(members, func(a, b *inspector) int {
		return cmp.Compare(residentBytes(a.dir), residentBytes(b.dir))
	})
	if at := slices.IndexFunc(members, (*inspector).listens); at > 0 { // it has to give up the port first
		members[0], members[at] = members[at], members[0]
	}
	var sum scenarios.Bytes
	functions := places.Amounts{}
	for _, i := range members {
		bytes, answers := i.liveData(len(members) > 1, functions)
		if !answers && (i == largest || (i.hasAnswered && residentBytes(i.dir) >= 0)) {
			return nil, false
		}
		sum += bytes
	}
	if largest.samples {
		g.heap.Store(&functions)
	}
	return &sum, false
}
