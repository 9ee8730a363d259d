package policy

import (
	"fmt"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file says when values can't be confirmed because production needs more.

// Unmet returns a warning if the recommended limit was capped at its allowed maximum, and production needs more than
// that limit plus headroom. Otherwise it returns "".
func Unmet(g trial.Goal, l trial.Searched, limit Value) string {
	if limit.Amount == 0 || limit.Amount == MostForJob(g, l.Limit) {
		return ""
	}
	withHeadroom := float64(limit.Amount) * (1 + headroomOf(g, l.Resource))
	for _, f := range limit.Floors {
		ofProduction := f.Source == trial.FromProduction || f.Source == trial.FromConfigured
		if ofProduction && float64(f.Amount) > withHeadroom {
			return fmt.Sprintf("%s may be %s at most, and production needs more (%s). "+
				"Raise tuning.bounds, or pass --ignore-production",
				l.Limit, l.Resource.Text(l.Max), f.Why)
		}
	}
	return ""
}

// Outgrown returns a warning if the latest evidence from production shows that a memory limit, which was chosen
// earlier, may be too low. Otherwise it returns "". It compares without headroom, so that a little growth does not
// force the user to repeat the load tests.
func Outgrown(g trial.Goal, e Evidence, limit int64) string {
	if limit == 0 {
		return ""
	}
	g.Tuning.MemoryLimit = scenarios.LowestLimit // that a lower limit saves nothing is no danger
	g.Tuning.RaiseOnly = false
	c := newContainer(g, e).withoutOwner()
	c.headroom = 0
	size, names := c.configured()
	needs := []need{c.roundedUp(trial.FromConfigured, size, "%s", names)}
	needs = append(needs, c.productionsLimitNeeds()...)
	needs = append(needs, c.roomBesideProductionsHeap(limit))
	floors, _ := draft{container: c, setting: memoryLimit, needs: needs}.floors()
	for _, floor := range floors {
		isForUnmet := limit >= e.Max && floor.Source != trial.FromToday
		if height(floor) > limit && !isForUnmet {
			return fmt.Sprintf("the trials passed, but the new memory limit of %s in %s may be too low (%s). "+
				"Run it again, or pass --ignore-production",
				c.Resource.Text(limit), e.Container, floor.Why)
		}
	}
	return ""
}
