package main

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/plimsoll/plimsoll/trial"
)

// summary of a fleet. A service that works with ample resources and ends without values counts as one whose limits never pass.
type summary struct {
	services, derived int
	trialsPerLimit    float64 // soaks and repeats included
	pass, below       float64 // mean true pass, ratio of values with one below 0.9
	joint             float64 // ratio of runs that pass with all limits as recommended
	none              float64 // ratio of services without values
	overMedian        float64 // recommended above the need: the median over the services
	large             float64 // ratio of services with a value above 1.5 times its need
	cut               float64 // ratio of searches that the budget cut short
	kills             float64 // mean OOM kills for each container
	minutes           float64 // mean time of a search
	outcomes          map[string]int
}

func summarise(all []ending) summary {
	s := summary{outcomes: map[string]int{}}
	limits, trials, without := 0, 0, 0
	var overs []float64
	for i := range all {
		e := &all[i]
		s.services++
		s.outcomes[e.outcome]++
		limits += len(e.specimen.goal.Limits)
		trials += e.trials
		s.minutes += e.minutes
		s.kills += float64(e.kills) / float64(len(e.specimen.service.Containers)*len(all))
		if e.cut {
			s.cut++
		}
		if e.truths == nil {
			without++
			s.below += float64(len(e.specimen.goal.Limits))
			continue
		}
		s.derived++
		s.joint += e.joint
		large := false
		for _, t := range e.truths {
			s.pass += t.pass
			if t.pass < 0.9 {
				s.below++
			}
			large = large || t.derived > 1.5*t.demand
		}
		if large {
			s.large++
		}
		overs = append(overs, (over(e.truths, trial.CPU)+over(e.truths, trial.Memory))/2)
	}
	n, perLimit, derived := float64(max(1, s.services)), float64(max(1, limits)), float64(max(1, s.derived))
	s.trialsPerLimit, s.pass, s.below = float64(trials)/perLimit, s.pass/perLimit, s.below/perLimit
	s.none, s.cut, s.minutes = float64(without)/n, s.cut/n, s.minutes/n
	s.joint, s.large = s.joint/derived, s.large/derived
	if len(overs) > 0 {
		slices.Sort(overs)
		s.overMedian = overs[len(overs)/2]
	}
	return s
}

// over is how much a service gets above its demand, as a ratio.
func over(truths []truth, r trial.Resource) float64 {
	derived, demand := 0.0, 0.0
	for _, t := range truths {
		if t.limit.Resource == r {
			derived, demand = derived+t.derived, demand+t.demand
		}
	}
	return derived/demand - 1
}

func (s summary) outcomesText() string {
	var names []string
	for name, n := range s.outcomes {
		names = append(names, fmt.Sprintf("%s %d", name, n))
	}
	sort.Strings(names)
	return strings.Join(names, ", ")
}

func (s summary) rowsOf(fleet string, level int) []row {
	return []row{
		rowOf(fleet, level, "trials per limit, all included", s.trialsPerLimit, "trials"),
		rowOf(fleet, level, "true pass, mean", s.pass, "ratio"),
		rowOf(fleet, level, "values with a true pass below 0.9", s.below, "ratio"),
		rowOf(fleet, level, "services without values", s.none, "ratio"),
		rowOf(fleet, level, "recommended above need, median", s.overMedian, "ratio"),
		rowOf(fleet, level, "services with a value above 1.5 times its need", s.large, "ratio"),
		rowOf(fleet, level, "searches cut short by the budget", s.cut, "ratio"),
		rowOf(fleet, level, "joint pass of all limits, mean", s.joint, "ratio"),
		rowOf(fleet, level, "OOM kills for each container, mean", s.kills, "kills"),
		rowOf(fleet, level, "time of a search, mean", s.minutes, "minutes"),
	}
}
