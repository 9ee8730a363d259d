package policy

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file has what production asks of a memory limit, with or without a test.

const (
	// leastKillStep is the least raise after an OOM kill, as with a VPA.
	leastKillStep = int64(100 * scenarios.MiB)
	// betweenSamples is added to the headroom if only samples show the memory, because a peak may lie between two.
	betweenSamples = 0.3
	// nearlyFullShare is the share of a memory limit from which the next growth may be a kill.
	nearlyFullShare = 0.9
	// limitOverAim is the least ratio of a memory limit to the usage at which an HPA on memory acts. It allows for the
	// HPA's tolerance of 10%, and for the last 15% of a limit, which a service can't use well.
	limitOverAim = 1.1 * 1.15
)

// productionsLimitNeeds returns the amounts that the memory limit has to cover because of what the live Pods show, such
// as their peaks and OOM kills.
func (c container) productionsLimitNeeds() []need {
	var needs []need
	for _, use := range c.countedUsages() {
		if !c.outgrowsAnyLimit(use) {
			needs = append(needs, c.upToTodaysLimit(use.withHeadroom(), use.text, plus(use.headroom)))
		}
	}
	needs = append(needs, c.roomAboveHPAAim(), c.nearlyFull(), c.afterKill())
	if gap := c.Production.RequestGap; gap != "" {
		needs = append(needs, exactly(trial.FromProduction, c.todaysRequest(), "not below today's request: %s", gap))
	}
	if c.heapFollowsLimit() {
		needs = append(needs, c.heapForProductionsData(), c.roomBesideProductionsHeap(0))
	}
	return needs
}

// usage is an amount of memory that a live container has used.
type usage struct {
	Reading
	// text says who used the amount, and when.
	text     string
	headroom float64
	// mayBePageCache is false only for the usual usage, from which the reader has taken the page cache.
	mayBePageCache bool
	isEviction     bool
}

// withHeadroom returns the memory limit that covers the usage.
func (u usage) withHeadroom() float64 { return float64(u.Amount) * (1 + u.headroom) }

// usages returns the known measurements of the container's memory in production, such as its usual usage and its peak,
// each with the headroom that a limit has to add.
func (c container) usages() []usage {
	p := c.Production
	say := func(r Reading, format string) string {
		return r.Source + fmt.Sprintf(format, c.text(float64(r.Amount)))
	}
	all := []usage{
		{Reading: p.Usage, text: say(p.Usage, " used %s"), headroom: c.headroom},
		{Reading: p.Held, text: say(p.Held, " used %s"), headroom: c.headroom, mayBePageCache: true},
		{Reading: p.Peak, text: say(p.Peak, " reached %s") + Since(p.Peak.Ago),
			headroom: c.headroom, mayBePageCache: true},
		{Reading: p.Sampled, text: say(p.Sampled, " reached %s in a sample") + Since(p.Sampled.Ago),
			headroom: c.headroom + betweenSamples, mayBePageCache: true},
		{Reading: p.Evicted, text: say(p.Evicted, " used at least %s when it was evicted") + Since(p.Evicted.Ago),
			headroom: c.headroom, mayBePageCache: true, isEviction: true},
	}
	return slices.DeleteFunc(all, func(u usage) bool { return !u.isKnown() })
}

// countedUsages returns the measurements of production's memory usage that the limit has to cover. Normally all of them
// count. For a JVM whose live data was measured, only the usage at an eviction counts, because the other measurements
// are mostly uncollected garbage.
func (c container) countedUsages() []usage {
	return slices.DeleteFunc(c.usages(), func(u usage) bool { return c.heapIsMeasured() && !u.isEviction })
}

// mostUsed returns the highest measurement of the container's memory usage in production. The result's Amount is 0 if
// there is no measurement.
func (c container) mostUsed() usage {
	var most usage
	for _, use := range c.usages() {
		if use.Amount > most.Amount {
			most = use
		}
	}
	return most
}

// outgrowsAnyLimit reports whether a container without a memory limit has used more than the highest limit that
// Plimsoll may set, judged by a usage figure that may include page cache.
func (c container) outgrowsAnyLimit(use usage) bool {
	return c.todaysLimit() == 0 && use.mayBePageCache && use.withHeadroom() > float64(c.Max)
}

// roomAboveHPAAim returns a minimum for the memory limit that lies safely above the usage at which the HPA adds Pods.
// With a lower limit, the HPA's target would have to fall too, which could keep the HPA from scaling in. The result
// never raises today's limit, and is the zero value if no HPA scales on memory.
func (c container) roomAboveHPAAim() need {
	aim := float64(c.Production.HPAAim.Amount)
	return c.upToTodaysLimit(aim*limitOverAim, "its HPA aims at "+c.text(aim), plus(limitOverAim-1))
}

// afterKill returns a minimum for the memory limit after an OOM kill in production: twice the limit at which the Pod
// was killed, and at least 100Mi more than that limit. It returns the zero value if there was no kill, or if the user
// has already answered the kill by raising the limit.
func (c container) afterKill() need {
	killedAt := c.Production.Killed.Amount
	step := max(killedAt, leastKillStep)
	raised := killedAt + step
	today := c.todaysLimit()
	// A Pod that has been resized does not say at which of its limits it was killed.
	mayBeTodaysLimit := c.Production.GivenLimit > 0
	switch {
	case killedAt == 0:
	case today > 0 && killedAt >= today:
		return exactly(trial.FromProduction, c.goal.Steps.Up(c.Resource, raised), // twice 512Mi is round enough
			"today's limit is too low: %s; plus %s", c.killText(), c.text(float64(step)))
	case today == 0 || (raised < today && !mayBeTodaysLimit):
		return c.roundedUp(trial.FromProduction, float64(raised), "%s; plus %s", c.killText(), c.text(float64(step)))
	}
	return need{}
}

// killText returns the sentence that names production's OOM kill.
func (c container) killText() string {
	killed := c.Production.Killed
	return fmt.Sprintf("%s was OOM-killed at %s%s", killed.Source, c.text(float64(killed.Amount)), Since(killed.Ago))
}

// IsNearlyFull reports whether used is close to room, which is the size of a memory limit or a heap. The threshold
// rises if the headroom is small, so that a limit which Plimsoll has just recommended never counts as nearly full.
func IsNearlyFull(g trial.Goal, used, room float64) bool {
	return room > 0 && used >= room*max(nearlyFullShare, 1-g.Tuning.Headroom.Memory/2)
}

// fullness compares the memory that can't be reclaimed with today's limit. If the container has a heap, all three
// amounts are without a full heap.
type fullness struct {
	// held is what the container has held at least, and most is what it may have held.
	held, most float64
	room       float64
	hasHeap    bool
}

// fullness returns the memory that the live Pods could not reclaim, and the room for that memory under today's limit.
// If the heap size is known, both figures leave out the heap.
func (c container) fullness() fullness {
	today := c.todaysLimit()
	f := fullness{held: float64(c.Production.Unreclaimable.Amount), room: float64(today)}
	f.hasHeap = c.Heap != nil && c.Ceiling(today) < f.room // a heap that does not fit bounds nothing
	if f.hasHeap {
		f.held -= c.Ceiling(today)
		f.room -= c.Ceiling(today)
	}
	f.most = f.held
	if f.hasHeap && c.heapIsMeasured() {
		f.most = float64(c.Production.BesideHeap.Amount)
		f.held = min(f.held, f.most) // the reading may be of a larger heap, under an earlier limit
	}
	return f
}

// nearlyFull returns a higher memory limit if memory that the kernel can't reclaim has nearly filled today's limit in
// production, so that the limit rises before an OOM kill. It returns the zero value if the limit is not nearly full, or
// if a higher limit would only enlarge the heap.
func (c container) nearlyFull() need {
	f := c.fullness()
	headroom := c.headroom + betweenSamples
	switch {
	case !c.Production.Unreclaimable.isKnown() || !IsNearlyFull(c.goal, f.held, f.room):
		return need{}
	case !f.hasHeap:
		return c.roundedUp(trial.FromProduction, f.held*(1+headroom),
			"nearly full: %s%s", c.unreclaimableText(), plus(headroom))
	case c.restIsFixed():
		return need{}
	}
	limit := c.limitWithRoomForHeap(c.todaysLimit(), f.held*(1+headroom))
	return c.roundedUp(trial.FromProduction, float64(limit), "nearly full: %s used %s beside its heap%s%s",
		c.Production.Unreclaimable.Source, c.text(f.held), plus(headroom), c.fullHeapText(limit))
}

// unreclaimableText returns the sentence that names the memory which can't be reclaimed.
func (c container) unreclaimableText() string {
	r := c.Production.Unreclaimable
	return fmt.Sprintf("%s used %s that can't be reclaimed", r.Source, c.text(float64(r.Amount))+Since(r.Ago))
}
