package trial

import (
	"cmp"
	"slices"
)

// judgeParts says what a trial of an application, whose verdict is whole, shows about each workload. A failure counts for the workloads
// that it names. The others learn nothing from it, because they may not have got their load.
func (a Application) judgeParts(step Step, o Observation, whole Verdict) []*Verdict {
	own, blame, cutShort := make([]Verdict, len(step.Parts)), make([]int, len(step.Parts)), a.cutShort(step, o)
	trying := 0
	for i, p := range step.Parts {
		w := a.Workloads[i]
		if own[i] = Judge(w.Goal, p, w.Observation(o)); !p.Beside {
			trying++
		}
		switch _, started := o.Startups[w.Name]; {
		case o.NeverReady && started && len(w.Observation(o).Kills) == 0:
		case o.NeverReady && len(w.Observation(o).Containers)+len(w.Observation(o).Kills) == 0: // it waited for a neighbour, and was not started
		case p.Beside && step.Purpose == Probe && !o.NeverReady: // it is likelier the victim of a neighbour with a lowered limit
		default:
			blame[i] = w.blame(p, own[i], whole)
		}
	}
	most, parts := slices.Max(blame), make([]*Verdict, len(step.Parts))
	// If nothing names the cause, all that try something have failed. Not so if several have lowered a limit: fewer have to try.
	unnamed := most == 0 && (trying == 1 || step.Purpose != Probe) || step.Purpose == Scaling
	for i, p := range step.Parts {
		switch {
		case whole.Judgement == Fail && !unnamed && most > 0 && blame[i] == most:
			parts[i] = &own[i]
		case p.Beside:
		case whole.Judgement == Inconclusive, whole.Judgement == Fail && unnamed:
			parts[i] = &Verdict{Judgement: whole.Judgement, Mode: whole.Mode, Why: whole.Why, Fix: whole.Fix}
		case own[i].Judgement == Pass && !cutShort[i] && (whole.Judgement == Pass || step.Purpose == Probe && len(o.Kills) == 0):
			parts[i] = &own[i]
		}
	}
	return parts
}

// blame is how surely a workload, whose own verdict is v, caused the failure of the whole; 0: nothing points to it.
func (w Workload) blame(part Step, v, whole Verdict) int {
	switch {
	case v.Judgement != Fail, part.Purpose == Validate: // which keeps its values in any case
		return 0
	case v.Culprit != nil && slices.Contains([]Mode{OOM, OOMStart, ChildOOM, Crashed, Thrashing, CPUPegged, Throttled}, v.Mode):
		return 3
	case v.Mode == Crashed, v.Mode == Liveness, v.Mode == NotReadyCPU: // a neighbour may be the cause
		return 2
	case v.Culprit != nil && slices.Contains(whole.Suspects, Limit{w.Qualified(v.Culprit.Container), v.Culprit.Resource}):
		return 1
	}
	return 0
}

// cutShort tells for each workload whether a soak ended before it had settled, because another outgrew its memory limit.
func (a Application) cutShort(step Step, o Observation) []bool {
	unsettled := make([]bool, len(step.Parts))
	if whys, outgrown := a.goingOn(step, o); outgrown {
		for i, why := range whys {
			unsettled[i] = why != ""
		}
	}
	return unsettled
}

// goingOn has for each workload why a soak must go on. outgrown: one of them needs more memory, whatever comes later.
func (a Application) goingOn(step Step, o Observation) (whys []string, outgrown bool) {
	whys = make([]string, len(step.Parts))
	for i, p := range step.Parts {
		if w := a.Workloads[i]; p.Settle != nil {
			why, settled := GoesOn(w.Goal, p, w.Observation(o))
			whys[i], outgrown = prefixed("in "+w.Name+", ", why), outgrown || why == "" && !settled
		}
	}
	return whys, outgrown
}

// goesOn is GoesOn for an application.
func (a Application) goesOn(step Step, o Observation) (why string, settled bool) {
	whys, outgrown := a.goingOn(step, o)
	if outgrown {
		return "", false
	}
	why = cmp.Or(whys...)
	return why, why == ""
}
