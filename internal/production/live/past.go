package live

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// Past is all that was recorded of a workload before this run, and what its autoscalers are set to.
type Past struct {
	History
	VPAs []VPA
	// Aims is the usage of a container at which an HPA is on its target, in millicores or bytes.
	Aims map[trial.Limit]int64
	// Left are facts of the kinds trial.LiveLeft and trial.LiveLeftLimit.
	Left []trial.LiveUse
}

// AddPast is how "scan" and "tune" both learn of the past. It follows the first reading of the kernel, if there is one.
func (e *Evidence) AddPast(p Past) {
	e.AddPeaks(p)
	e.failed, e.aims, e.left = p.Failed, p.Aims, p.Left
	if p.Unusable != "" && len(p.Failed) == 0 && e.HasPast {
		e.gaps = []string{"its history is not used: " + p.Unusable}
	}
	maps.Copy(e.throttled, p.Throttled)
	for _, d := range p.Demands {
		e.demands[d.Limit] = d
	}
	for _, l := range e.Goal.Limits {
		if use, isUpperBound := usageOf(p.VPAs, l.Limit); isUpperBound {
			e.leastTargets = append(e.leastTargets, use)
		} else {
			e.addInsteadOfHistory(use)
		}
	}
}

// AddPeaks is AddPast for a Job, or for another number of replicas: past usage says nothing of their requests.
func (e *Evidence) AddPeaks(p Past) {
	e.Add(p.Peaks...)
	if why := cmp.Or(p.Unusable, p.Failed[trial.Memory]); why != "" {
		e.noHistory = errors.New(why)
	}
	e.blind, e.gaps = p.Blind, p.Warnings
	for _, heap := range p.Heaps {
		e.AddJVM(heap.Container)
	}
	e.AddHeaps(p.Heaps, nil)
	for _, vpa := range p.VPAs {
		e.addVPA(vpa)
	}
}

// addInsteadOfHistory takes the usage of a day from a coarser source.
func (e *Evidence) addInsteadOfHistory(use trial.LiveUse) {
	if use.Covers < policy.EnoughPast || use.Amount <= 0 || e.isRecorded(use.Limit) {
		return
	}
	shorter := e.demands[use.Limit]
	use.Kind = trial.LiveUsage
	shorter.coarse = true
	shorter.LiveUse = larger(use, shorter.LiveUse)
	e.demands[use.Limit] = shorter
}

// isRecorded is true if a day of its usage is known.
func (e *Evidence) isRecorded(l trial.Limit) bool { return e.demands[l].Covers >= policy.EnoughPast }

// Leave keeps a request as it is, and its limit from falling.
func (e *Evidence) Leave(l trial.Limit, why string) {
	e.left = append(e.left, trial.LiveUse{Limit: l, Kind: trial.LiveLeft, Source: why})
}

// ofAutoscalers are the facts that let them behave as they did. A workload without a past has no behaviour to keep.
func (e *Evidence) ofAutoscalers(l trial.Limit) (all []trial.LiveUse) {
	for _, kind := range []trial.LiveKind{trial.LiveLeft, trial.LiveLeftLimit} {
		if use, has := lists.Find(e.left, func(u trial.LiveUse) bool { return u.Limit == l && u.Kind == kind }); has {
			all = append(all, use)
		}
	}
	aim := e.aims[l]
	if aim == 0 || !e.HasPast && !e.isRecorded(l) {
		return all
	}
	scaled := trial.LiveUse{Limit: l, Kind: trial.LiveScaled, Amount: aim}
	if past := e.demands[l]; past.Carried > 0 {
		scaled.Amount, scaled.Covers = min(aim, past.Carried), past.Covers
	}
	return append(all, scaled)
}

// isLeft is true if its values are left to somebody else.
func (e *Evidence) isLeft(l trial.Limit) bool {
	return slices.ContainsFunc(e.left, func(use trial.LiveUse) bool { return use.Limit == l })
}
