package reports

import (
	"fmt"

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

// dearerBecause names what adds most to the price. It is empty unless the recommended values cost more, and for a
// launch, whose higher price needs no reason.
func dearerBecause(r Run, s savingField) string {
	if r.Goal.Launch != nil || s.Before.Month == nil || s.After.Month == nil || *s.After.Month <= *s.Before.Month {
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
			why, most = fmt.Sprintf("%s requests %s of %s today, and would request %s", e.Container, e.Resource.Text(before), e.Resource.Name(), e.Resource.Text(setAside(result.Settings, e.Limit))), more
		}
	}
	if why == "" {
		return ""
	}
	return "It costs more because " + why + "."
}
