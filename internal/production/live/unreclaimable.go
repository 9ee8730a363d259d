package live

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// addUnreclaimable keeps each amount once: the readings repeat them.
func (e *Evidence) addUnreclaimable(use trial.LiveUse) {
	e.keepLargest(use)
	same := func(u trial.LiveUse) bool { return u.Limit == use.Limit && u.Amount == use.Amount }
	if !slices.ContainsFunc(e.highs, same) {
		e.highs = append(e.highs, use)
	}
}

// mostUnreclaimable leaves out what exceeds today's limit: that was before somebody lowered it, and says nothing of
// how full it is. It is zero if there is no reading.
func (e *Evidence) mostUnreclaimable(l trial.Limit) (most trial.LiveUse) {
	today := e.todaysLimit(l)
	for _, use := range e.highs {
		if use.Limit == l && use.Amount > most.Amount && (today == 0 || use.Amount <= today) {
			most = use
		}
	}
	return most
}

// todaysLimit is that of the live Pods if they were given more; 0: none.
func (e *Evidence) todaysLimit(l trial.Limit) int64 {
	return max(e.Goal.Before.Limit(l), e.Most(l, trial.LiveLimit).Amount)
}

// nearlyFullWarning is for a working set near today's limit, of which nothing shows the page cache; else it is "".
func (e *Evidence) nearlyFullWarning(l trial.Limit) string {
	used := larger(e.Most(l, trial.LiveUsage), e.Most(l, trial.LiveSampled))
	today := e.todaysLimit(l)
	full := used.Amount <= today && policy.IsNearlyFull(e.Goal, float64(used.Amount), float64(today))
	if !full || e.mostUnreclaimable(l).Amount > 0 {
		return ""
	}
	return fmt.Sprintf("%s has used %s of its memory limit of %s. That may be page cache, so the limit is not raised. "+
		"To tell, %s", l.Container, text(l, used.Amount), l.Resource.Text(today), e.howToTellPageCache())
}
