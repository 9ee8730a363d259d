package tuner

import (
	"cmp"
	"slices"

	"github.com/plimsoll/plimsoll/trial"
)

// application is the search of several workloads under one load. Each has a search of its own, over the trials that say something about
// it. One trial runs the next steps of all that need the same load, and the others stay at their recommended values. The workload whose
// values change last runs its confirming trials last, so those confirm all values together.
type application struct {
	*trial.Application
	goal    trial.Goal
	trials  []trial.Trial
	members []member
}

// member is one workload. Its search is nil if it keeps its values; then next has that result.
type member struct {
	*search
	next trial.Step
}

func newApplication(goal trial.Goal, trials []trial.Trial) application {
	a := application{Application: goal.Application, goal: goal, trials: trials}
	for i, w := range a.Workloads {
		var m member
		switch {
		case len(w.Goal.Limits) == 0:
			m.next.Result = &trial.Result{Outcome: trial.Kept, Why: "none of its limits is tuned"}
		case trial.IsUnreached(trials, w.Name):
			m.next.Result = &trial.Result{Outcome: trial.Kept, Why: "the load hardly reached it"}
		default:
			own := a.Trials(i, trials)
			m.search = newSearch(withBudget(w.Goal, goal, own, trials), own)
			// A third of the trials is kept for soaks: the more workloads there are, the likelier one of them fails.
			m.probesSpent = Counted(trials) >= goal.Tuning.MaxTrials*2/3
			m.budget, m.together = goal.Tuning, true
			m.next = m.decide()
			m.next.Beside = false // it may repeat a trial that it failed while it only served
		}
		a.members = append(a.members, m)
	}
	return a
}

// withBudget gives a workload the budget of its application, less what the trials of others have spent.
func withBudget(g, whole trial.Goal, own, all []trial.Trial) trial.Goal {
	g.Tuning.MaxTrials, g.Tuning.MaxTime = whole.Tuning.MaxTrials-Counted(all)+Counted(own), whole.Tuning.MaxTime
	for _, t := range all {
		g.Tuning.MaxTime -= t.Elapsed
	}
	for _, t := range own {
		if g.Tuning.MaxTime += t.Elapsed; t.Number <= whole.ResumedAt {
			g.ResumedAt++
		}
	}
	return g
}

func (a application) decide() trial.Step {
	var open []int
	for i, m := range a.members {
		switch r := m.next.Result; {
		case r == nil:
			open = append(open, i)
		case m.search != nil && !r.Verified:
			return a.abandon("the search of " + a.Workloads[i].Name + " ended without confirmed values")
		}
	}
	if len(open) == 0 {
		return a.abandon("")
	}
	first := a.members[slices.MinFunc(open, func(i, j int) int {
		return cmp.Or(cmp.Compare(a.members[i].stage(), a.members[j].stage()), cmp.Compare(a.members[i].next.Rate, a.members[j].next.Rate))
	})]
	trying := slices.DeleteFunc(open, func(i int) bool {
		m := a.members[i] // the trials for HPAs have rates of their own
		return m.stage() != first.stage() || m.next.Scenario != first.next.Scenario || m.next.Rate > coarseRatio*first.next.Rate
	})
	lead := first.next
	if first.stage() == probing {
		lead.Purpose, trying = trial.Probe, a.fewer(trying)
	}
	parts := make([]trial.Step, len(a.members))
	for i, m := range a.members {
		if parts[i] = m.next; !slices.Contains(trying, i) {
			parts[i] = m.beside(a.Workloads[i], lead)
		}
	}
	step := a.Step(lead, parts)
	if step.Settle != nil {
		return withAgeing(a.goal, a.trials, step)
	}
	return step
}

// The stages of a search. Those of an application wait for each other.
const (
	beginning = iota
	probing
	beforeSoak
	burstingFirst
	soaking
	onQuota
	afterSoak
	bursting
)

func (m member) stage() int {
	switch {
	case m.next.Soak():
		return soaking
	case m.next.Purpose == trial.Shape && m.soaks.passed == nil:
		return beforeSoak
	case m.next.Purpose == trial.Burst && m.soaks.passed == nil:
		return burstingFirst
	}
	return map[trial.Purpose]int{trial.Begin: beginning, trial.Probe: probing, trial.Room: probing, trial.Quota: onQuota, trial.Shape: afterSoak,
		trial.Burst: bursting}[m.next.Purpose]
}

// fewer halves the workloads that lower a limit if the last trial failed and nothing named the cause. Those go first that have gone longest
// without a verdict, as the cause has.
func (a application) fewer(trying []int) []int {
	last := a.trials[len(a.trials)-1]
	if last.Step.Purpose != trial.Probe || slices.ContainsFunc(last.Verdict.Parts, func(v *trial.Verdict) bool { return v != nil }) {
		return trying
	}
	again := slices.DeleteFunc(slices.Clone(trying), func(i int) bool { return last.Step.Parts[i].Beside })
	if len(again) == 0 {
		return trying
	}
	slices.SortStableFunc(again, func(i, j int) int { return cmp.Compare(a.members[i].last().Number, a.members[j].last().Number) })
	return again[:(len(again)+1)/2]
}

// beside is the step of a workload that only serves while others try something. If it fails, it is raised as after a confirming trial.
func (m member) beside(w trial.Workload, lead trial.Step) trial.Step {
	step := trial.Step{Purpose: trial.Shape, Scenario: lead.Scenario, Fresh: true, Whole: lead.Whole, Beside: true}
	switch {
	case m.search == nil:
		step.Purpose, step.Settings = trial.Validate, w.Today
		return step
	case lead.Soak():
		step.Purpose = trial.Confirm
	case lead.Purpose == trial.Burst:
		step.Purpose = trial.Burst
	}
	step.Settings = m.goal.Allowed(m.printed())
	return step
}

// abandon gives the searches that are still open the safest values known, for the reason why.
func (a application) abandon(why string) trial.Step {
	var parts []trial.Result
	for _, m := range a.members {
		if m.next.Result == nil {
			m.next = m.abandon(why)
		}
		parts = append(parts, *m.next.Result)
	}
	var last *trial.Trial // only this soak had all workloads at their final values
	covered := ""
	for i, m := range a.members {
		if parts[i].Verified && (last == nil || m.soaks.passed.Number > last.Number) {
			last, covered = m.soaks.passed, parts[i].Covered
		}
	}
	for i := range parts {
		if parts[i].Verified {
			parts[i].Covered = covered
		}
	}
	result := a.Result(parts)
	return trial.Step{Reason: result.Why, Result: &result}
}
