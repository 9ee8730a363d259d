package reports

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// whyDearer is a sentence, unless the recommended values cost no more than today's.
func whyDearer(r Run) string {
	if s := saving(r); s != nil {
		return dearerBecause(r, *s)
	}
	return ""
}

// dearerBecause names what adds most to the price, with the figure that shows today's value to be too low. It is empty unless the
// recommended values cost more.
func dearerBecause(r Run, s savingField) string {
	if s.Before.Month == nil || s.After.Month == nil || *s.After.Month <= *s.Before.Month {
		return ""
	}
	result, _ := r.ended()
	prices := r.Goal.Tuning.Prices
	unit := map[trial.Resource]float64{trial.CPU: prices.Core / 1000, trial.Memory: prices.GiB / float64(scenarios.GiB)}
	why, most := "", *s.Before.Month/float64(s.ReplicasBefore)*float64(s.Replicas-s.ReplicasBefore)
	if most > 0 {
		why = fmt.Sprintf("the HPA will keep %d Pods at this load instead of %d", s.Replicas, s.ReplicasBefore)
	}
	for _, e := range result.Evidence {
		before := setAside(r.Goal.Before, e.Limit)
		if more := float64(setAside(result.Settings, e.Limit)-before) * unit[e.Resource] * float64(s.Replicas); more > max(most, 0) {
			why, most = fmt.Sprintf("%s, and requests %s today", needOf(r, e, before), e.Resource.Text(before)), more
		}
	}
	if why == "" {
		return ""
	}
	return "It costs more because " + why + "."
}

// needOf is like "app used 130Mi of memory in the soak". If today's request, before, covers that, it says what comes on top.
func needOf(r Run, e trial.Evidence, before int64) string {
	used := usedInSoak(r, e.Container)
	failed := Answer{Below: e.Below, Soak: e.Soak}.worst()
	switch {
	case e.Warm != nil && e.Warm.AtPeak*1000 < float64(before):
		return fmt.Sprintf("%s needs %s of CPU with headroom", e.Container, e.Resource.Text(e.Request))
	case e.Warm != nil:
		return fmt.Sprintf("%s needs %s of CPU at the peak rate", e.Container, units.Cores(e.Warm.AtPeak))
	case e.Resource == trial.Memory && int64(used) > before:
		return fmt.Sprintf("%s used %s of memory in the soak", e.Container, units.Memory(used))
	case e.Resource == trial.Memory && used > 0 && e.Request < e.Recommended:
		return fmt.Sprintf("%s needs %s of memory with headroom", e.Container, e.Resource.Text(e.Request))
	case failed != nil && failed.Value < before:
		return fmt.Sprintf("%s failed with %s of %s in trial %d, so it needs %s with headroom", e.Container, e.Resource.Text(failed.Value), e.Resource.Name(), failed.Trial, e.Resource.Text(e.Request))
	case failed != nil:
		return fmt.Sprintf("%s failed with %s of %s in trial %d", e.Container, e.Resource.Text(failed.Value), e.Resource.Name(), failed.Trial)
	case e.Need > 0 && e.Need < e.Request:
		return fmt.Sprintf("%s needs %s of %s plus headroom", e.Container, e.Resource.Text(e.Need), e.Resource.Name())
	}
	return fmt.Sprintf("%s may need %s of %s", e.Container, e.Resource.Text(e.Request), e.Resource.Name())
}

// usedInSoak is the largest working set of a container in a soak at the recommended values, or in the earlier soak that showed where
// its memory settles; 0: not known.
func usedInSoak(r Run, container string) (used scenarios.Bytes) {
	result, _ := r.ended()
	soaks := result.At(r.Trials)
	for _, t := range r.Trials {
		if slices.ContainsFunc(soaks, func(s trial.Trial) bool { return s.Step.PlateauIn == t.Number }) {
			soaks = append(soaks, t)
		}
	}
	for _, t := range soaks {
		for _, c := range t.Observation.Containers {
			if t.Step.Soak() && c.Container == container && c.WorkingSet != nil {
				used = max(used, *c.WorkingSet)
			}
		}
	}
	return used
}
