package live

import (
	"maps"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// VPA is the recommendation of one.
type VPA struct {
	Name string
	// Age is for how long it has watched; 0: not known.
	Age time.Duration
	// Targets are the memory of each container, before the VPA's own bounds. CPUTargets are in millicores.
	Targets, CPUTargets map[string]int64
}

const (
	// A VPA's target is the 90th percentile of all Pods' daily peaks times vpaMargin. Those peaks are samples.
	vpaMargin = 1.15
	// leastVPATarget and leastVPACPU are for a whole Pod.
	leastVPATarget, leastVPACPU = 250 << 20, 25
)

// addVPA takes a target for a sample, and not for the peak of a day: it forgets a weekly peak within days, and leaves
// out the one Pod that runs the nightly task. At its least target a VPA says only that the usage was lower.
func (e *Evidence) addVPA(vpa VPA) {
	for _, container := range slices.Sorted(maps.Keys(vpa.Targets)) {
		l, target := trial.Limit{Container: container, Resource: trial.Memory}, vpa.Targets[container]
		if target == 0 || target <= leastVPATarget/int64(len(vpa.Targets)) && !e.PastIsUnknown(l) {
			continue
		}
		use := trial.LiveUse{Limit: l, Kind: trial.LiveSampled, Amount: int64(float64(target) / vpaMargin)}
		use.Source = "a Pod of VPA " + vpa.Name
		e.Add(use)
	}
}

// usageOf is the most that a VPA has seen in a day or more; zero if none has. A VPA at its least target says only
// that the usage was lower.
func usageOf(vpas []VPA, l trial.Limit) (most trial.LiveUse, isUpperBound bool) {
	for _, vpa := range vpas {
		targets, least := vpa.Targets, int64(leastVPATarget)
		if l.Resource == trial.CPU {
			targets, least = vpa.CPUTargets, leastVPACPU
		}
		target := targets[l.Container]
		used := int64(float64(target) / vpaMargin)
		if vpa.Age >= policy.EnoughPast && used > most.Amount {
			most = trial.LiveUse{Limit: l, Amount: used, Source: "a Pod of VPA " + vpa.Name, Covers: vpa.Age}
			isUpperBound = target <= least/int64(len(targets))
		}
	}
	return most, isUpperBound
}
