package policy

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/trial"
)

// limitOverAim leaves an HPA room to act: its tolerance of 10%, and the 15% of a limit that a service can't use well.
const limitOverAim = 1.1 * 1.15

// addCarried lets a CPU request cover the load at which the HPA has added no Pod. On a busy node, a Pod with less
// would never reach the HPA's target. It raises no request.
func (l *floors) addCarried(use trial.LiveUse) {
	testShowsPeak := use.Covers < EnoughPast && l.Warm != nil && IsWarm(l.goal, l.Limit)
	if l.Resource != trial.CPU || testShowsPeak {
		return
	}
	over := 1 + l.headroom
	if !hasRoom(l.goal, l.Container) {
		over = max(over, limitOverAim)
	}
	why := "its HPA lets a Pod use %s at the peak"
	if use.Covers < EnoughPast {
		why = "no history shows its peak, and its HPA aims at %s"
	}
	if carried := float64(use.Amount); l.roundUp(carried*over) < l.todaysRequest() {
		l.add(trial.FromProduction, carried*over, why+"%s", l.text(carried), plus(over-1))
	} else {
		l.keepRequest(fmt.Sprintf(why, l.text(carried)))
	}
}

// addRoomForHPA keeps the target of an HPA on memory within reach. A lower target could keep it from scaling in.
func (l *floors) addRoomForHPA(use trial.LiveUse) {
	aim := float64(use.Amount)
	l.addUpToToday(aim*limitOverAim, "its HPA aims at "+l.text(aim), plus(limitOverAim-1))
}

// Recommended are the sizes without the changes that are left to somebody else, such as an active VPA. The floors
// still say what the container needs.
func Recommended(g trial.Goal, f Facts, needed Sizes) Sizes {
	left, isLeft := f.live(trial.LiveLeft)
	if !isLeft {
		return needed
	}
	stays := func(today int64, v Value) Value {
		return Value{today, slices.Concat(asToday(today, "left as it is: "+left.Source).Floors, v.Floors)}
	}
	s, today := sizing{Facts: f, goal: g}, g.Before.Limit(f.Limit)
	testNeedsMore := f.Need.Amount > 0 && slices.ContainsFunc(needed.Limit.Floors, func(floor trial.Floor) bool {
		return floor.Source != trial.FromProduction && floor.Amount > s.todaysLimit()
	})
	rises := today > 0 && needed.Limit.Amount > s.todaysLimit() && (testNeedsMore || !f.has(trial.LiveLeftLimit))
	if !rises {
		needed.Limit = stays(today, needed.Limit)
	}
	if !rises || !s.requestIsLimit() {
		needed.Request = stays(g.Before.Request(f.Limit), needed.Request)
	}
	return needed
}
