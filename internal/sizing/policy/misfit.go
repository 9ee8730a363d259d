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
	// OfLimit is true if the limit is too low, and false if the request is.
	OfLimit bool
	// Ratio is the need divided by today's value. It is infinite for a request that is not set.
	Ratio float64
	// MayBeCold is true for a CPU request that may suffice once the service has warmed up, which its soak had not.
	MayBeCold bool
}

// Misfits returns the requests and limits of today that are too low for the measured usage, although the trials at
// those values have passed. It adds no headroom, and lets a request be exceeded by half the headroom, so that the
// values which a search recommends never count as too low.
func Misfits(g trial.Goal, trials []trial.Trial) []Misfit {
	var all []Misfit
	for _, l := range g.Limits {
		c := newContainer(g, evidenceOfCheck(g, l, trials))
		for _, m := range []Misfit{c.limitMisfit(), c.requestMisfit(trials)} {
			if m.Why != "" {
				m.Limit = l.Limit
				all = append(all, m)
			}
		}
	}
	return all
}

// UseOfRequest returns the Ratio that a misfit of the request for l has, or would have. It is 0 if that is not known.
func UseOfRequest(g trial.Goal, l trial.Limit, trials []trial.Trial) float64 {
	return newContainer(g, evidenceOfCheck(g, trial.Searched{Limit: l}, trials)).requestMisfit(trials).Ratio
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
			if p.Container == l.Container && !p.HidesHeap() {
				e.Heap = cmp.Or(p.Heap, e.Heap)
			}
		}
	}
	return e
}

// limitMisfit says whether today's memory limit is too low for the maximum heap, for the configured caches, or for what
// production has used. A load test of a few minutes may pass despite that. Otherwise it returns the zero value.
func (c container) limitMisfit() Misfit {
	limit := c.goal.Before.Limit(c.Limit)
	if c.Resource != trial.Memory || limit == 0 {
		return Misfit{}
	}
	tooLow := func(need float64, why string) Misfit {
		why = fmt.Sprintf("the memory limit of %s is %s, but %s", c.Container, c.Resource.Text(limit), why)
		return Misfit{Why: why, OfLimit: true, Ratio: need / float64(limit)}
	}
	configured, names := c.configured()
	switch used := c.mostUsed(); {
	case c.Heap != nil && c.Ceiling(limit) > float64(limit):
		heap := c.Ceiling(limit)
		return tooLow(heap, fmt.Sprintf("its heap may grow to %s (%s)", c.text(heap), c.Heap.Source))
	case configured >= float64(limit):
		return tooLow(configured, "its settings allow "+names)
	case used.Amount > limit:
		return tooLow(float64(used.Amount), used.text)
	}
	return Misfit{}
}

// requestMisfit compares today's request with the usage in the soak and of the live Pods. The result has a Why only if
// that usage is clearly higher.
func (c container) requestMisfit(trials []trial.Trial) (m Misfit) {
	used, isCold := c.usedInLastSoak(trials)
	who := "it"
	if live := c.Production.Usage; float64(live.Amount) > used {
		used = float64(live.Amount)
		who, isCold = live.Source, false
	}
	if used == 0 {
		return m
	}
	request := cmp.Or(c.goal.Before.Request(c.Limit), c.goal.Before.Limit(c.Limit))
	m.Ratio = used / float64(request)
	m.MayBeCold = isCold && m.Ratio <= trial.WarmGain
	switch {
	case request == 0:
		m.Why = fmt.Sprintf("%s has no %s request, and %s used %s", c.Container, c.Resource.Name(), who, c.text(used))
	case m.Ratio > 1+c.headroom/2:
		m.Why = fmt.Sprintf("the %s request of %s is %s, but %s used %s",
			c.Resource.Name(), c.Container, c.Resource.Text(request), who, c.text(used))
	}
	return m
}

// usedInLastSoak returns what the container used in the last whole soak, or 0 if that is not known. isCold is true
// for CPU usage that was still falling.
func (c container) usedInLastSoak(trials []trial.Trial) (used float64, isCold bool) {
	for _, t := range slices.Backward(trials) {
		if t.Step.Soak() && (t.Verdict.Judgement == trial.Pass || t.Observation.Complete) {
			return UsedIn(c.goal, t, c.Limit), c.Resource == trial.CPU && t.StillWarmsUp(c.Container)
		}
	}
	return 0, false
}

// UsedIn returns the working set, or the mean CPU after the warm-up, of a container in one trial. It returns 0 if that
// is not known.
func UsedIn(g trial.Goal, t trial.Trial, l trial.Limit) float64 {
	if warm := trial.WarmUseOf(g, t, l.Container, 0); warm != nil && l.Resource == trial.CPU {
		return 1000 * warm.Mean
	}
	return busiestReplica(t, l)
}
