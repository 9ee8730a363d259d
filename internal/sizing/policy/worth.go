package policy

import (
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file tells a search and a scan whether more evidence could change a value.

// WorthATrial reports whether another load test is worth running. That is so if the limit that follows from the present
// evidence, now, is over 10% higher than the limit that would follow from hoped, the evidence after a successful test.
func WorthATrial(g trial.Goal, now, hoped Evidence) bool {
	return float64(SizeForTrials(g, now).Limit.Amount) > Noise*float64(SizeForTrials(g, hoped).Limit.Amount)
}

// Outgrew reports whether the usage now exceeds the usage that a value was sized for by about half the headroom or
// more. Less growth is not worth new confirming trials.
func Outgrew(g trial.Goal, r trial.Resource, sizedFor, now float64) bool {
	headroom := headroomOf(g, r)
	return now*(1+headroom/2) > sizedFor*(1+headroom)
}

// ExceedsRequest reports whether cores, the CPU usage of a warmed-up container, is clearly too high for its CPU
// request. The usage may exceed the amount that the request was sized for by the headroom of a CPU limit. It returns
// false if no request is set.
func ExceedsRequest(g trial.Goal, request scenarios.MilliCPU, cores float64) bool {
	tolerance := max((1+g.Tuning.Headroom.CPU)/(1+requestHeadroom(g)), 1)
	return request > 0 && cores > request.Cores()*tolerance
}

// WarmRequest returns the CPU request, in millicores, that the container would get if the request were computed from
// its usage after the warm-up.
func WarmRequest(g trial.Goal, e Evidence) int64 {
	return newContainer(g, e).withoutOwner().cpuRequestFromUsage(0).Amount
}

// StaysUnlimited reports whether a container without a memory limit gets none, whatever the trials show.
func StaysUnlimited(g trial.Goal, e Evidence) bool {
	least := Evidence{Searched: e.Searched, Need: Figure{Amount: 1}, Production: e.Production, FillsLimit: e.FillsLimit}
	return newContainer(g, least).withoutOwner().memoryLimit().Amount == 0
}

// ProductionShowsLevel reports whether a longer soak is unnecessary for deciding the memory request. That is so if
// today's request stays anyway, or if the tested Pod held little more than the live Pods do. tested is the memory of
// the tested Pod without page cache.
func ProductionShowsLevel(e Evidence, tested float64) bool {
	if e.Production.RequestGap != "" {
		return true
	}
	return tested > 0 && tested <= ClearlyMore*float64(e.Production.Usage.Amount)
}

// HopedRequest estimates the lowest memory request that a load test could lead to by lowering the memory limit of a
// container that has not been tested. It returns 0 if a lower limit would not lower the request, or if another
// controller, such as a VPA, sets the request.
func HopedRequest(g trial.Goal, e Evidence) int64 {
	g.Tuning.MemoryLimit = scenarios.LowestLimit
	c := newContainer(g, e)
	requestFollowsLimit := c.isShrinkingJVM() || memoryIsEqual(g, e.Container)
	if e.Production.LeftTo != "" || !requestFollowsLimit {
		return 0
	}
	sizes := c.sizes()
	today := c.todaysLimit()
	if !c.isShrinkingJVM() || c.hasProductionsLiveData() || sizes.Limit.Amount > today {
		return sizes.Request.Amount
	}
	var rest float64 // all that fits into the heap may be garbage
	if today > 0 {
		rest = max(float64(e.Production.Usage.Amount)-c.Ceiling(today), 0)
	}
	return c.limitWithRoomForHeap(leastUntestedLimit, rest*(1+c.headroom))
}
