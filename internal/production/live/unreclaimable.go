package live

import (
	"cmp"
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
	remedy := "give Prometheus container_memory_rss"
	if e.lastOfKernel == nil && e.noKernel == nil {
		remedy = "pass --exec, or " + remedy
	}
	return fmt.Sprintf("%s has used %s of its memory limit of %s. That may be page cache, so the limit is not raised. "+
		"To tell, %s", l.Container, policy.AmountText(l.Resource, float64(used.Amount)), l.Resource.Text(today), remedy)
}

// programFiles is the share by which a working set exceeds a container's own memory even without a cache of data.
const programFiles = 0.05

// withoutPageCache keeps page cache from raising a request, as it would after each raise of the limit. It needs a
// history that tells the two apart. Shared memory looks like page cache there, so today's request stays.
func (e *Evidence) withoutPageCache(f policy.Facts) policy.Facts {
	own := e.Most(f.Limit, trial.LiveUnreclaimable)
	today := cmp.Or(e.Goal.Before.Request(f.Limit), e.Goal.Before.Limit(f.Limit))
	most := max(own.Amount, e.Most(f.Limit, WithoutCache).Amount, e.unreclaimable.at(f.Limit, 1).Amount)
	at := slices.IndexFunc(f.Live, func(use trial.LiveUse) bool { return use.Kind == trial.LiveUsage })
	if at < 0 || today == 0 || own.Covers < policy.EnoughPast {
		return f
	}
	if used := f.Live[at].Amount; used <= today || float64(used) <= float64(most)*(1+programFiles) {
		return f
	}
	f.Live[at].Amount = most
	f.Keep = cmp.Or(f.Keep, "the rest of its working set may be page cache")
	return f
}
