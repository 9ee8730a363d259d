package tuner

import (
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func (s *search) derived() trial.Step {
	soak := s.soaks.passed
	why := fmt.Sprintf("every scenario passed at exactly these limits, on fresh replicas; the soak is trial %d%s", soak.Number, s.memoryEvidence())
	outcome := trial.Derived
	if i, value := s.nextProbe(); value > 0 {
		outcome = trial.BudgetSpent
		why = fmt.Sprintf("%s. A lower limit for %s may pass too, but %s; raise tuning.budget (--max-trials, --max-time) to try more values", why, s.limits[i].Limit, s.budgetText())
	}
	step := s.end(outcome, why)
	r := step.Result
	r.Verified, r.Cold = true, s.coldUses(r.Settings)
	if o := s.warmest().Observation; o.WasAged() {
		r.Aged = o.Aged
	}
	for _, t := range r.At(s.trials) {
		if t.Step.Purpose == trial.Burst && t.Verdict.Judgement == trial.Pass {
			r.Recovery = trial.RecoveryOf(s.goal, t)
		}
	}
	var slow string
	if r.Startup, slow = s.startup(); slow != "" {
		r.Warnings = append(r.Warnings, slow)
	}
	r.Covered, r.NotCovered = s.covered(soak, s.goal.Scenarios)
	for i := range s.limits {
		s.addCaveats(r, &s.limits[i])
	}
	if edge := soak.Verdict.UsedUp; edge != "" {
		r.Warnings = append(r.Warnings, edge+", and more is not allowed: raise tuning.bounds, or run more replicas")
	}
	for _, t := range s.trials {
		isAtValues := t.Step.Purpose != trial.Stalled && s.sameLimits(t.Step.Settings, soak.Step.Settings)
		if isAtValues && t.Verdict.Judgement == trial.Fail {
			r.Warnings = append(r.Warnings, fmt.Sprintf(
				"trial %d failed at these limits, and passed when it was repeated: %s", t.Number, t.Verdict.Why))
		}
	}
	r.AddCaveats(*soak)
	return step
}

// addCaveats says what a confirmed limit lacks.
func (s *search) addCaveats(r *trial.Result, l *limit) {
	if l.Resource == trial.CPU {
		if s.goal.Tuning.QoS == scenarios.NoCPULimit && s.goal.DefaultCPULimit > 0 {
			r.Notes = append(r.Notes, l.Container+" has a CPU limit after all: a LimitRange would give it one")
		}
		return
	}
	if slices.ContainsFunc(s.soaks.passed.Observation.Containers, func(c trial.ContainerUse) bool {
		return c.Container == l.Container && c.Source != "" && c.MappedFile == nil
	}) {
		r.Warnings = append(r.Warnings, fmt.Sprintf("%s has no room for the files that the first Pod on a new node reads: the metrics lack container_memory_mapped_file. Add the size of its programs, or tune with --metrics sidecar", l.Limit))
	}
	switch v := l.sizes.Limit; {
	case v.Floors[0].Amount <= v.Amount:
	case v.Floors[0].Source == trial.FromHeap:
		r.Warnings = append(r.Warnings, fmt.Sprintf("%s has too little room for its heap (%s), and more is not allowed: change the size of the heap, or raise tuning.bounds", l.Limit, l.facts.Heap.Source))
	default:
		r.Warnings = append(r.Warnings, fmt.Sprintf("%s is the largest allowed, and lacks some of its headroom: raise tuning.bounds", l.Limit))
	}
}

// belowProduction ends a search if a limit may not be as large as the live Pods need.
func (s *search) belowProduction() (trial.Step, bool) {
	for _, l := range s.limits {
		if why := policy.Unmet(s.goal, l.Searched, l.sizes.Tested); why != "" {
			s.soaks.shown = false
			return s.end(trial.NotConfirmed, why), true
		}
	}
	return trial.Step{}, false
}

// end stops the search with the safest values known. It lowers no memory without a soak that shows it.
func (s *search) end(outcome trial.Outcome, why string) trial.Step {
	r := &trial.Result{Outcome: outcome, Why: why}
	s.withoutPendingStalls()
	if grows := s.soaks.growing || s.soaks.filling != nil; grows || !s.soaks.shown {
		s.keepMemory("no soak has shown where the memory settles", func(today trial.ContainerSettings) bool {
			return grows || today.MemoryLimit > 0 || today.MemoryRequest > 0
		})
	}
	if s.firstPass != nil {
		s.addValues(r)
	}
	return trial.Step{Reason: why, Result: r}
}

// keepMemory makes today's memory a floor of these containers. If memory grows, only short trials count beside it: what a leak has
// reached is no need.
func (s *search) keepMemory(why string, applies func(today trial.ContainerSettings) bool) {
	for i := range s.limits {
		l := &s.limits[i]
		if today, _ := s.goal.Before.Of(l.Container); l.Resource == trial.Memory && applies(today) {
			f := l.facts
			if s.soaks.growing || s.soaks.filling != nil {
				f = policy.Evidence{
					Searched: f.Searched, Need: f.Need, Passed: f.Passed, Measured: f.Measured, Production: f.Production,
				}
				f.Used = figureOf(s.firstPass, workingSetOf(s.firstPass, l.Container))
			}
			f.WhyKept = why
			f.LiveDataUnread = false
			l.unsettled = true
			l.decide(s.goal, f)
		}
	}
}

func (s *search) addValues(r *trial.Result) {
	r.Settings, r.Tested, r.Evidence = s.recommended(), nil, nil
	if !r.Settings.SameLimits(s.quotas()) {
		r.Tested = s.quotas()
	}
	for i := range s.limits {
		e := s.evidence(&s.limits[i], r.Settings)
		r.Evidence = append(r.Evidence, e)
		if warning := s.testedAtAnother(&s.limits[i], e); warning != "" {
			r.Warnings = lists.AppendNew(r.Warnings, warning)
		}
	}
}

// testedAtAnother is a warning if the trials did not run at the recommended limit; "" if they did.
func (s *search) testedAtAnother(l *limit, e trial.Evidence) string {
	tested, why := s.printed().Limit(l.Limit), "a quota or the nodes had no room for more"
	if tested == e.Recommended {
		return ""
	}
	if tested == l.sizes.Limit.Amount {
		why = "it would get that without its autoscaler"
	}
	return fmt.Sprintf("the limit of %s stays as it is, but was tested at %s: %s", l.Limit, l.Resource.Text(tested), why)
}

// Abandon ends a search from outside, with the safest values known.
func Abandon(goal trial.Goal, trials []trial.Trial, why string) trial.Step {
	standard := trial.StandardOf(goal, trials)
	return searcherOf(goal.HeldTo(standard), trials).abandon(why).HeldTo(standard)
}

func (s *search) abandon(why string) trial.Step {
	step := s.end(trial.Interrupted, why)
	step.Result.Settings = s.goal.Allowed(step.Result.Settings)
	return step
}

func (s *search) evidence(l *limit, printed trial.Settings) trial.Evidence {
	v := l.recommended
	e := trial.Evidence{Limit: l.Limit, Recommended: v.Limit.Amount, Request: printed.Request(l.Limit), Floors: v.Limit.Floors, RequestFloors: v.Request.Floors,
		LimitReason: v.Limit.Why(), Files: int64(l.facts.Files)}
	e.RequestReason = l.Resource.Text(e.Request) + ": " + v.Request.Why()
	s.addSafeLimit(l, &e)
	if policy.FollowsUsage(s.goal, l.Limit) {
		e.Warm = l.facts.Warm
	}
	switch {
	case l.warm:
	case l.facts.LiveData.Amount > 0 && e.Recommended > 0:
		e.Need = l.roundUp(l.facts.FullHeap(e.Recommended) + l.facts.Rest.Amount)
	case l.high >= l.ample:
	case l.facts.Passed:
		e.Need, e.Passed = l.high, l.facts.Need.Trial
	case l.measured || l.earlierNeed > 0:
		e.Need = l.high
	}
	if tested := l.sizes.Tested.Amount; tested != e.Recommended {
		e.LeastSafe = tested
	}
	for _, t := range s.trials {
		if value := t.Step.Settings.Limit(l.Limit); l.warm && t.Verdict.Judgement == trial.Pass && value > 0 && (e.LeastSafe == 0 || value < e.LeastSafe) {
			e.LeastSafe = value
		}
	}
	if l.failed != nil {
		e.Below = failureAt(l.failed, l.failed.Step.Settings.Limit(l.Limit))
	}
	for i := range s.trials {
		t := &s.trials[i]
		confirms := t.Step.Soak() || t.Step.Purpose == trial.Shape || t.Step.Purpose == trial.Quota || t.Step.Purpose == trial.Burst
		confirms = confirms || (t.Step.Purpose == trial.Stalled && l.Resource == trial.Memory)
		if t == s.firstPass || t.Step.Change != nil && t.Step.Change.Limit == l.Limit || confirms {
			e.Trials = append(e.Trials, t.Number)
		}
		value := t.Step.Settings.Limit(l.Limit)
		if confirms && t.Verdict.Culprit != nil && *t.Verdict.Culprit == l.Limit && value <= v.Tested.Amount && (e.Soak == nil || value > e.Soak.Value) {
			e.Soak = failureAt(t, value)
		}
	}
	return e
}

func failureAt(t *trial.Trial, value int64) *trial.Below {
	return &trial.Below{Value: value, Trial: t.Number, Mode: t.Verdict.Mode, Text: t.Verdict.Why}
}

// covered names the soak t, and the other scenarios that passed at the printed values.
func (s *search) covered(t *trial.Trial, passed []scenarios.Scenario) (covered, not string) {
	length := (t.Observation.Window + t.Observation.Warmup).Round(time.Second)
	peak := s.goal.Scenario(t.Step.Scenario).PeakRate()
	covered = fmt.Sprintf("%s at up to %s/s on fresh replicas", units.Time(length), units.Number(peak))
	for _, other := range passed {
		if other.Name != t.Step.Scenario {
			peak = max(peak, other.PeakRate())
			covered += fmt.Sprintf("; scenario %s at up to %s/s", other.Name, units.Number(other.PeakRate()))
		}
	}
	if p := s.soaks.plateau; p != nil {
		length = max(length, (p.Observation.Window + p.Observation.Warmup).Round(time.Second))
	}
	return covered, fmt.Sprintf("other traffic, more than %s/s, longer than %s, other times of day, other kinds of nodes", units.Number(peak), units.Time(length))
}
