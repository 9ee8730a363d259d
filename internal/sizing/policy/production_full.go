package policy

import (
	"fmt"

	"github.com/plimsoll/plimsoll/trial"
)

const (
	// nearlyFull is the share of a memory limit from which the next growth may be a kill.
	nearlyFull = 0.9
	// betweenRuns is how much two readings of the same memory differ.
	betweenRuns = 0.05
)

// IsNearlyFull is true if little of the room is left. With a small headroom it takes more, so that a limit which was
// just sized is never nearly full.
func IsNearlyFull(g trial.Goal, used, room float64) bool {
	return room > 0 && used >= room*max(nearlyFull, 1-g.Tuning.Headroom.Memory/2)
}

// addUnreclaimable raises a limit before the kill. Page cache is no part of use, and garbage is left out here, so
// neither can raise the new limit again. Nor does the next run take the raise back.
func (l *floors) addUnreclaimable(use trial.LiveUse) {
	today, used := l.todaysLimit(), float64(use.Amount)
	held, room := used, float64(today)
	hasHeap := l.Heap != nil && l.Ceiling(today) < room // a heap that does not fit bounds nothing
	if hasHeap {
		held, room = used-l.Ceiling(today), room-l.Ceiling(today)
	}
	most := held
	if beside, _ := l.live(trial.LiveBesideHeap); hasHeap && l.heapIsMeasured() {
		most = float64(beside.Amount)
		held = min(held, most) // use may be of a larger heap, under an earlier limit
	}
	headroom := l.headroom + betweenSamples
	why := fmt.Sprintf("%s used %s that can't be reclaimed", use.Source, l.text(used)+Since(use))
	switch {
	case !IsNearlyFull(l.goal, held, room), hasHeap && l.restIsFixed():
	case hasHeap:
		l.add(trial.FromProduction, float64(l.roomForHeap(today, held*(1+headroom))),
			"nearly full: %s used %s beside a full heap%s", use.Source, l.text(held), plus(headroom))
	default:
		l.add(trial.FromProduction, held*(1+headroom), "nearly full: %s%s", why, plus(headroom))
	}
	if today > 0 && room <= most*(1+headroom)*(1+betweenRuns) {
		l.keepLimit("%s", why)
	}
}
