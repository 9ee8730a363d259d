package policy

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/trial"
)

// Misfit is a request or a limit of today that is below what the container needs.
type Misfit struct {
	trial.Limit
	// Why is a whole clause with the figures.
	Why string
}

// Misfits returns the requests and limits of today that are too low for the measured usage, although the trials at
// those values have passed. It adds no headroom, and lets a request be exceeded by half the headroom, so that the
// values which a search recommends never count as too low.
func Misfits(g trial.Goal, trials []trial.Trial) []Misfit {
	var all []Misfit
	for _, l := range g.Limits {
		c := newContainer(g, evidenceOfCheck(g, l, trials))
		if why := cmp.Or(c.limitMisfit(), c.requestMisfit(trials)); why != "" {
			all = append(all, Misfit{l.Limit, why})
		}
	}
	return all
}

// evidenceOfCheck collects what is known about production's usage and about the container's heap from trials, which are
// load tests that ran at today's requests and limits.
func evidenceOfCheck(g trial.Goal, l trial.Searched, trials []trial.Trial) Evidence {
	e := Evidence{Searched: l}
	if heap, known := g.HeapOf(l.Container); known {
		e.Heap = &heap
	}
	for _, t := range trials {
		e.Production = ProductionOf(l.Limit, t.Observation.Live)
		for _, p := range t.Observation.Programs {
			if p.Container == l.Container {
				e.Heap = cmp.Or(p.Heap, e.Heap)
			}
		}
	}
	return e
}

// limitMisfit returns a warning if today's memory limit is too low for the maximum heap, for the configured caches, or
// for what production has used. A load test of a few minutes may pass despite that. Otherwise it returns "".
func (c container) limitMisfit() string {
	limit := c.goal.Before.Limit(c.Limit)
	if c.Resource != trial.Memory || limit == 0 {
		return ""
	}
	tooLow := fmt.Sprintf("the memory limit of %s is %s, but ", c.Container, c.Resource.Text(limit))
	configured, names := c.configured()
	switch used := c.mostUsed(); {
	case c.Heap != nil && c.Ceiling(limit) > float64(limit):
		return tooLow + fmt.Sprintf("its heap may grow to %s (%s)", c.text(c.Ceiling(limit)), c.Heap.Source)
	case configured >= float64(limit):
		return tooLow + "its settings allow " + names
	case used.Amount > limit:
		return tooLow + used.text
	}
	return ""
}

// requestMisfit returns a sentence if the soak or the live Pods used clearly more than today's request, and ""
// otherwise.
func (c container) requestMisfit(trials []trial.Trial) string {
	used := c.usedInLastSoak(trials)
	who := "it"
	if live := c.Production.Usage; float64(live.Amount) > used {
		used = float64(live.Amount)
		who = live.Source
	}
	request := cmp.Or(c.goal.Before.Request(c.Limit), c.goal.Before.Limit(c.Limit))
	switch {
	case request == 0 && used > 0:
		return fmt.Sprintf("%s has no %s request, and %s used %s", c.Container, c.Resource.Name(), who, c.text(used))
	case used > float64(request)*(1+c.headroom/2):
		return fmt.Sprintf("the %s request of %s is %s, but %s used %s",
			c.Resource.Name(), c.Container, c.Resource.Text(request), who, c.text(used))
	}
	return ""
}

// usedInLastSoak returns what the warm container used in the last soak that passed, or 0 if that is not known.
func (c container) usedInLastSoak(trials []trial.Trial) float64 {
	for _, t := range slices.Backward(trials) {
		if t.Step.Soak() && t.Verdict.Judgement == trial.Pass {
			return UsedIn(c.goal, t, c.Limit)
		}
	}
	return 0
}

// UsedIn returns the working set, or the mean CPU after the warm-up, of a container in one trial. It returns 0 if that
// is not known.
func UsedIn(g trial.Goal, t trial.Trial, l trial.Limit) float64 {
	if warm := trial.WarmUseOf(g, t, l.Container, 0); warm != nil && l.Resource == trial.CPU {
		return 1000 * warm.Mean
	}
	return busiestReplica(t, l)
}
