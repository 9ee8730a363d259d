package process

import (
	"cmp"
	"slices"
	"sync/atomic"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/process/places"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// nodeGroup reads the live data of all Node.js processes of a container, such as the workers of a cluster. They take
// turns, because their inspectors all want the same port.
type nodeGroup struct {
	// members is written by the Reader, and read by the goroutine of the collector.
	members   atomic.Pointer[[]*inspector]
	collector *collector
	heap      *heapPlaces
	// hasEndedOne is true once the signal has ended a process. The other processes then get no signal.
	hasEndedOne bool
}

func newNodeGroup(every time.Duration, heap *heapPlaces) *nodeGroup {
	g := &nodeGroup{heap: heap}
	g.collector = newCollector(every, g.liveData)
	g.collector.duringFirst = trial.SignalIgnored // the signal may end the container before another sample is taken
	return g
}

// liveData returns the sum of the live data of the processes. It returns a cause if the largest process does not
// answer, or one that has answered before, because a smaller sum would hide growth.
func (g *nodeGroup) liveData() (*scenarios.Bytes, trial.UnreadHeap) {
	if g.hasEndedOne {
		return nil, trial.EndedBySignal
	}
	members := lists.Filter(*g.members.Load(), func(i *inspector) bool { return !isClusterPrimary(i.dir) })
	if len(members) == 0 {
		return nil, trial.RuntimeSilent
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
		bytes, cause := i.liveData(len(members) > 1, functions)
		g.hasEndedOne = cause == trial.EndedBySignal
		isNeeded := i == largest || (i.hasAnswered && residentBytes(i.dir) >= 0)
		if g.hasEndedOne || (cause != "" && isNeeded) {
			return nil, cause
		}
		sum += bytes
	}
	if largest.samples {
		g.heap.Store(&functions)
	}
	return &sum, ""
}
