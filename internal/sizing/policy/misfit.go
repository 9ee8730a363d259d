package policy

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/trial"
)

// Misfit is a request or a limit that is lower than what a container needs.
type Misfit struct {
	trial.Limit
	// Why is a whole clause with the figures.
	Why string
}

// Misfits returns today's values that are too low, although the trials at those values have passed. It adds no
// headroom, and lets a request be exceeded by as much as two runs differ, so the values of a search always fit.
func Misfits(g trial.Goal, trials []trial.Trial) []Misfit {
	var all []Misfit
	for _, l := range g.Limits {
		s := sizing{Facts: factsAfter(g, l, trials), goal: g, headroom: headroomOf(g, l.Resource)}
		if why := cmp.Or(s.limitMisfit(), s.requestMisfit(trials)); why != "" {
			all = append(all, Misfit{l.Limit, why})
		}
	}
	return all
}

// factsAfter returns what the trials of a check know of production and of the container's heap.
func factsAfter(g trial.Goal, l trial.Searched, trials []trial.Trial) Facts {
	f := Facts{Searched: l}
	if heap, known := g.HeapOf(l.Container); known {
		f.Heap = &heap
	}
	for _, t := range trials {
		f.Live = slices.DeleteFunc(slices.Clone(t.Observation.Live), func(use trial.LiveUse) bool {
			return use.Limit != l.Limit
		})
		for _, p := range t.Observation.Programs {
			if p.Container == l.Container {
				f.Heap = cmp.Or(p.Heap, f.Heap)
			}
		}
	}
	return f
}

// limitMisfit says what will outgrow today's memory limit after the minutes of a test, or returns "".
func (s sizing) limitMisfit() string {
	limit := s.goal.Before.Limit(s.Limit)
	if s.Resource != trial.Memory || limit == 0 {
		return ""
	}
	tooLow := fmt.Sprintf("the memory limit of %s is %s, but ", s.Container, s.Resource.Text(limit))
	configured, names := s.configured()
	switch used := s.mostUsed(); {
	case s.Heap != nil && s.Ceiling(limit) > float64(limit):
		return tooLow + fmt.Sprintf("its heap may grow to %s (%s)", s.text(s.Ceiling(limit)), s.Heap.Source)
	case configured >= float64(limit):
		return tooLow + "its settings allow " + names
	case used.Amount > limit:
		return tooLow + s.usedText(used)
	}
	return ""
}

// requestMisfit says that the soak or the live Pods used clearly more than today's request, or returns "".
func (s sizing) requestMisfit(trials []trial.Trial) string {
	used := s.usedInSoak(trials)
	who := "it"
	if live, has := s.live(trial.LiveUsage); has && float64(live.Amount) > used {
		used = float64(live.Amount)
		who = live.Source
	}
	request := cmp.Or(s.goal.Before.Request(s.Limit), s.goal.Before.Limit(s.Limit))
	switch {
	case request == 0 && used > 0:
		return fmt.Sprintf("%s has no %s request, and %s used %s", s.Container, s.Resource.Name(), who, s.text(used))
	case used > float64(request)*(1+s.headroom/2):
		return fmt.Sprintf("the %s request of %s is %s, but %s used %s",
			s.Resource.Name(), s.Container, s.Resource.Text(request), who, s.text(used))
	}
	return ""
}

// usedInSoak returns what the warm container used in the last soak that passed, or 0 if that is not known.
func (s sizing) usedInSoak(trials []trial.Trial) float64 {
	for _, t := range slices.Backward(trials) {
		if t.Step.Soak() && t.Verdict.Judgement == trial.Pass {
			return UsedIn(s.goal, t, s.Limit)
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
