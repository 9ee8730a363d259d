package tuner

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// maxRaises for failed proofs end the search.
const maxRaises = 6

// proofs is what the confirming trials besides the soak have shown.
type proofs struct {
	// failed is the last one, if it failed; row counts how often it did at the same values.
	failed *trial.Trial
	row    int
	raises int
	// stuck: it fails, and no limit can be raised for it.
	stuck bool
}

// proofsOf a goal lack their settings. The scenarios and the burst come before the soak: they are short, and the
// heaviest is the likeliest to ask for more.
func proofsOf(g trial.Goal) (before, after []trial.Step) {
	for _, scenario := range g.Further() {
		before = append(before, trial.Step{Purpose: trial.Shape, Scenario: scenario.Name, Reason: "scenario " + scenario.Name})
	}
	if slices.ContainsFunc(g.Before, func(c trial.ContainerSettings) bool { return policy.NeedsQuota(g, c.Container) }) {
		after = append(after, trial.Step{Purpose: trial.Quota, Scenario: g.Tuning.Confirm, Reason: "a Pod on a full node gets only its CPU request: the soak"})
	}
	if g.Tuning.Probe != g.Tuning.Confirm {
		before = append(before, trial.Step{Purpose: trial.Shape, Scenario: g.Tuning.Probe, Reason: "scenario " + g.Tuning.Probe})
	}
	if rate := g.Scenario(g.Tuning.Confirm).PeakRate(); g.Shaped && rate > 0 {
		burst := trial.Step{Purpose: trial.Burst, Scenario: g.Tuning.Probe, Rate: rate}
		burst.Reason = "does it recover from a burst? One"
		before = append(before, burst)
	}
	return before, after
}

// confirm returns the next trial at the recommended values, or the result. Every scenario has to pass at exactly these values, so after a
// raise all run again, the one that failed first.
func (s *search) confirm() trial.Step {
	before, after := proofsOf(s.goal)
	if !s.tightensALimit() { // a burst would show only what today's Pods do too
		before = slices.DeleteFunc(before, func(step trial.Step) bool { return step.Purpose == trial.Burst })
	}
	if s.goal.Tuning.Probe == s.goal.Tuning.Confirm && slices.ContainsFunc(s.limits, func(l limit) bool { return l.fills && l.facts.Heap != nil }) {
		before = append(before, trial.Step{Purpose: trial.Shape, Scenario: s.goal.Tuning.Probe, Reason: "scenario " + s.goal.Tuning.Probe + " with a full heap"})
	}
	stallsFirst := true
	switch p := s.proofs; {
	case p.stuck && p.failed.Verdict.Culprit != nil:
		return s.end(trial.NotConfirmed, proofName(p.failed.Step)+" fails even with the largest limits allowed: "+p.failed.Verdict.Why)
	case p.stuck:
		return s.end(trial.NotConfirmed, proofName(p.failed.Step)+" fails, and no limit explains it: "+p.failed.Verdict.Why)
	case p.raises > maxRaises:
		return s.end(trial.NotConfirmed, fmt.Sprintf("limits were raised %d times, and %s still fails: %s", maxRaises, proofName(p.failed.Step), p.failed.Verdict.Why))
	case p.failed != nil:
		step := p.failed.Step
		step.Reason, step.KilledBefore = p.failed.Verdict.Why+": once more", nil
		before = []trial.Step{step}
		stallsFirst = false
	case s.awaitsCollector():
		stallsFirst = false
	case s.soaks.failed > 0, s.soaks.growing, s.soaks.filling != nil, s.awaitsLiveData():
		before, after = nil, append(before, after...)
		stallsFirst = false
	}
	if stallsFirst { // a stall is the likeliest to change a limit
		if step, open := s.stall(); open {
			return step
		}
	}
	if step, open := s.unproven(before); open {
		return step
	}
	if step, open := s.soak(); open {
		return step
	}
	if step, open := s.stall(); open {
		return step
	}
	if step, open := s.unproven(after); open {
		return step
	}
	if l := s.unprovenInStall(); l != nil {
		return s.endWithoutSurvival(l)
	}
	return s.derived()
}

// tightensALimit reports whether a limit is lowered, or added without being generous, or whether the user has asked for
// the lowest. Memory does not count after a stall, whose backlog is worse than any burst.
func (s *search) tightensALimit() bool {
	stalled := s.hasSurvivedAStall()
	asksForLowest := s.goal.Tuning.MemoryLimit != scenarios.KeepLimit
	return (asksForLowest && !stalled) || slices.ContainsFunc(s.limits, func(l limit) bool {
		limit, today := l.sizes.Limit.Amount, s.goal.Before.Limit(l.Limit)
		tightens := limit > 0 && (today == 0 || limit < today) && !l.sizes.Limit.IsGenerous()
		return tightens && (l.Resource == trial.CPU || !stalled)
	})
}

// unproven returns the first of steps that has not passed at the recommended values.
func (s *search) unproven(steps []trial.Step) (trial.Step, bool) {
	for _, step := range steps {
		if step.Settings, step.Fresh = s.printed(), true; step.Purpose == trial.Quota {
			step.Settings = s.quotas()
		}
		if s.passed(step) != nil {
			continue
		}
		if !s.fitsBudget(step, false) {
			return s.end(trial.BudgetSpent, fmt.Sprintf("%s before %s could confirm the values", s.budgetText(), proofName(step))), true
		}
		step.Reason += " at exactly " + s.textOf(step.Settings)
		return step, true
	}
	return trial.Step{}, false
}

// onLastReplicas lets a burst or a further scenario use the replicas and the warm-up of the scenario that has just
// passed at the same limits. The short scenario and the soak get new replicas, because they also test the start.
func (s *search) onLastReplicas(step trial.Step) trial.Step {
	last := s.last()
	mayShare := step.Purpose == trial.Burst || (step.Purpose == trial.Shape && step.Scenario != s.goal.Tuning.Probe)
	if !mayShare || s.together || len(s.trials) == s.goal.ResumedAt {
		return step
	}
	hasPassed := last.Step.Purpose == trial.Shape && last.Verdict.Judgement == trial.Pass
	if !hasPassed || !s.sameLimits(last.Step.Settings, step.Settings) ||
		!slices.Equal(last.Step.FullHeaps, step.FullHeaps) {
		return step
	}
	step.Settings = last.Step.Settings // other requests would take new replicas
	return s.goal.OnWarmReplicas(step)
}

// passed returns the last trial with the load and the limits of step, if it passed.
func (s *search) passed(step trial.Step) *trial.Trial {
	for i := range slices.Backward(s.trials) {
		t := &s.trials[i]
		if t.Verdict.Judgement == trial.Inconclusive || len(t.Step.CollectedHeaps) > 0 || !sameLoad(t.Step, step) || !s.sameLimits(t.Step.Settings, step.Settings) {
			continue
		}
		if t.Verdict.Judgement == trial.Pass {
			return t
		}
		break
	}
	return nil
}

func sameLoad(a, b trial.Step) bool {
	return a.Scenario == b.Scenario && a.Rate == b.Rate && a.For == b.For &&
		(a.Purpose == trial.Burst) == (b.Purpose == trial.Burst)
}

func proofName(step trial.Step) string {
	switch step.Purpose {
	case trial.Burst:
		return "the burst"
	case trial.Quota:
		return "the soak with the CPU requests as limits"
	}
	return "scenario " + step.Scenario
}

// readProof raises the limit that explains a failure, because no printed value may have failed. A failure that no limit
// explains is repeated.
func (s *search) readProof(t *trial.Trial) {
	p := &s.proofs
	if t.Verdict.Judgement == trial.Pass {
		p.failed, p.row = nil, 0
		s.readBesideUnreadHeaps(t)
		return
	}
	p.failed, p.row = t, p.row+1
	heavier := s.goal.Scenario(t.Step.Scenario).PeakRate() / s.goal.Scenario(s.goal.Tuning.Probe).PeakRate()
	if l := s.toRaise(t); l != nil {
		l.raise(t, heavier)
		p.row, p.raises = 0, p.raises+1
	}
	p.stuck = p.row >= maxAmpleFailures
}

// toRaise is the likeliest suspect of a failed trial that may get more; nil if there is none. A kill leaves no doubt, nor does memory that
// ran out late: if that limit is not searched, no other will help.
func (s *search) toRaise(t *trial.Trial) *limit {
	if c := t.Verdict.Culprit; c != nil && s.limitOf(*c) == nil && (len(t.Observation.Kills) > 0 || s.filledUp(t)) {
		return nil
	}
	for _, suspect := range t.Verdict.Suspects {
		if l := s.limitOf(suspect); l != nil && t.Step.Settings.Limit(suspect) < l.Max {
			return l
		}
	}
	return nil
}
