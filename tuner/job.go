package tuner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// jobSearch is the search for a Job. It has the same brackets and headroom, but repeated runs confirm the values instead of a soak.
// Every trial repeats the Job's work, so all trials count against the budget and no failure is repeated to be sure.
type jobSearch struct {
	*search
	within time.Duration
	// failed are the confirming runs that failed, and held are those that passed since.
	failed, held []*trial.Trial
	// idle says why the runs did not do the real work.
	idle string
}

const maxFailedRuns = 4

func newJobSearch(goal trial.Goal, trials []trial.Trial) *jobSearch {
	s := &jobSearch{search: newSearch(goal, nil), within: goal.JobWithin(trials), idle: trial.IdleRun(trials)}
	s.trials, s.soaks.shown = trials, true // a Job has no plateau to wait for
	for i := range trials {
		switch t := &trials[i]; {
		case t.Verdict.Judgement == trial.Pass:
			s.readPass(t)
		case t.Verdict.Judgement == trial.Fail && s.firstPass != nil:
			s.readFailure(t)
		}
	}
	if s.size(); s.firstPass != nil {
		s.idle = cmp.Or(policy.ShorterRun(goal, *s.firstPass), s.idle)
	}
	return s
}

func (s *jobSearch) readPass(t *trial.Trial) {
	switch {
	case s.firstPass == nil:
		s.firstPass = t
		for _, l := range s.goal.Limits {
			s.limits = append(s.limits, s.guess(l))
		}
	case t.Step.Change != nil:
		s.limitOf(t.Step.Change.Limit).record(t)
	default:
		s.held = append(s.held, t)
	}
}

// guess: the CPU time has to fit into the allowed duration, and a limit at which it fits into the spare time alone is enough.
func (s *jobSearch) guess(l trial.Searched) limit {
	b, took := s.newLimit(l), s.firstPass.Observation.Window
	b.facts.Shared = 0 // a whole run has copied all that its forks ever copy
	if l.Resource == trial.CPU {
		b.facts.WhyKept = policy.LighterRun(s.goal, *s.firstPass)
	}
	switch cpu, memory := usageOf(s.firstPass, l.Container); {
	case memory == 0: // too brief to be measured
		b.low, b.high, b.held, b.measured = l.Min, l.Min, 0, false
	case policy.LimitStays(s.goal, b.facts) && b.held > 0: // no run tries less, and page cache needs no request
		b.high = b.roundUp(b.held)
	case l.Resource == trial.CPU:
		work := cpu * took.Seconds()
		b.low = max(b.steps.Down(trial.CPU, int64(work/s.within.Seconds())), l.Min)
		b.high = min(max(b.roundUp(work/max(s.within-took, took/2).Seconds()), l.Min), b.ample)
	}
	if b.high < b.ample {
		b.passed = nil
	}
	return b
}

func (s *jobSearch) readFailure(t *trial.Trial) {
	lacked := s.toRaise(t)
	if c := t.Step.Change; c != nil {
		if lacked != nil && lacked.Limit != c.Limit && len(t.Observation.Kills) > 0 && t.Verdict.Culprit != nil {
			lacked.raise(t, 1)
		} else {
			s.limitOf(c.Limit).record(t)
		}
		return
	}
	if s.failed, s.held = append(s.failed, t), nil; lacked != nil {
		lacked.raise(t, 1)
		return
	}
	s.raiseAll(t)
}

func (s *jobSearch) decide() trial.Step {
	step := s.nextRun()
	if step.Result == nil && !s.affords(step, 0) {
		step = s.end(trial.BudgetSpent, s.budgetText()+" before repeated runs could confirm any values")
	}
	if step.Result != nil {
		return s.completed(step)
	}
	if step.Settings, step.Within = s.goal.Allowed(step.Settings), s.within; step.Change == nil {
		step.Within = s.finalWithin()
	}
	return step
}

// finalWithin is longer than within if a CPU request stays as it is today, although it is too low for that.
func (s *jobSearch) finalWithin() time.Duration {
	within := s.within
	for _, l := range s.limits {
		if today := policy.MostForJob(s.goal, l.Limit); today > 0 && l.sizes.Tested.Amount == today {
			cpu, _ := usageOf(s.firstPass, l.Container)
			within += time.Duration(cpu / float64(today) * float64(s.within))
		}
	}
	return within
}

func (s *jobSearch) nextRun() trial.Step {
	switch last := s.last(); {
	case last == nil:
		return s.begin()
	case last.Verdict.Judgement == trial.Inconclusive:
		return s.repeat(last)
	case s.firstPass == nil && last.Verdict.Culprit == nil:
		return s.end(trial.Unexplained, "it fails with generous limits: "+last.Verdict.Why)
	case s.firstPass == nil:
		return s.failsWithAmple(last.Verdict)
	case s.idle != "":
		return s.end(trial.NotMeasured, s.idle)
	case len(s.failed) >= maxFailedRuns:
		return s.end(trial.NotConfirmed, fmt.Sprintf("%d confirming runs failed; the last: %s", len(s.failed), last.Verdict.Why))
	}
	if step, ends := s.belowProduction(); ends {
		return step
	}
	probe, open := s.nextJobProbe()
	if open && s.affords(probe, confirmingRuns(s.goal)) {
		return probe
	}
	step, runs := s.step(trial.Confirm, "", "a run at exactly "+s.textOf(s.printed())), s.goal.Job.Runs
	switch step.Settings = s.printed(); {
	case !s.quotas().SameLimits(s.printed()) && len(s.heldAt(s.quotas())) == 0 && s.finalWithin() == s.within: // else it is known to be slow
		step.Purpose, step.Settings = trial.Quota, s.quotas()
		step.Reason = "a Pod on a full node gets only its CPU request: a run at " + s.textOf(step.Settings)
	case len(s.heldAt(s.printed())) < runs:
	case open:
		step = s.end(trial.BudgetSpent, fmt.Sprintf("%d runs in a row passed at these values. A lower limit for %s may pass too, but %s; raise tuning.budget (--max-trials, --max-time) to try more values",
			runs, probe.Change.Limit, s.budgetText()))
		step.Result.Verified = true
	default:
		step = s.end(trial.Derived, fmt.Sprintf("%d runs in a row passed at these values", runs))
		step.Result.Verified = true
	}
	return step
}

// nextJobProbe tries memory first: with generous CPU the runs are quick, and have the most threads.
func (s *jobSearch) nextJobProbe() (step trial.Step, open bool) {
	settings := ampleSettings(s.goal)
	for _, resource := range []trial.Resource{trial.Memory, trial.CPU} {
		for _, b := range s.limits {
			if b.Resource != resource {
				continue
			}
			if value := s.toTry(&b); value > 0 && !policy.StaysAsToday(s.goal, b.Limit, b.low) {
				step = trial.Step{Purpose: trial.Probe, Settings: settings, Fresh: true, Reason: fmt.Sprintf("%s: %s", b.Limit, b.question())}
				return s.withChange(step, b.Limit, value), true
			}
			settings = withLimit(settings, b.Limit, policy.Testable(s.goal, b.Limit, b.sizes.Tested.Amount))
		}
	}
	return step, false
}

func (s *jobSearch) heldAt(settings trial.Settings) []*trial.Trial {
	return slices.DeleteFunc(slices.Clone(s.held), func(t *trial.Trial) bool { return !t.Step.Settings.SameLimits(settings) })
}

func confirmingRuns(g trial.Goal) int {
	if slices.ContainsFunc(g.Before, func(c trial.ContainerSettings) bool { return policy.NeedsQuota(g, c.Container) }) {
		return g.Job.Runs + 1
	}
	return g.Job.Runs
}

// affords is true if the budget has room for step, and then for so many runs at the values known so far.
func (s *jobSearch) affords(step trial.Step, more int) bool {
	spent, _ := s.spent()
	if s.firstPass != nil {
		spent += s.expectedTime(step.Settings) + time.Duration(more)*s.expectedTime(s.values())
	}
	return len(s.trials)+1+more <= s.goal.Tuning.MaxTrials && spent <= s.goal.Tuning.MaxTime
}

func (s *jobSearch) expectedTime(settings trial.Settings) time.Duration {
	slower := 1.0
	for _, c := range settings {
		if cpu, _ := usageOf(s.firstPass, c.Container); c.CPULimit > 0 {
			slower = max(slower, cpu/float64(c.CPULimit))
		}
	}
	return s.firstPass.Elapsed + time.Duration((slower-1)*float64(s.firstPass.Observation.Window))
}

func (s *jobSearch) abandon(why string) trial.Step { return s.completed(s.search.abandon(why)) }

// completed adds to the last step what only the result of a Job has.
func (s *jobSearch) completed(last trial.Step) trial.Step {
	r := last.Result
	if s.firstPass == nil || s.idle != "" {
		r.Settings, r.Tested, r.Evidence = nil, nil, nil
		return last
	}
	if !r.Verified {
		s.keepMemory("no repeated runs have confirmed less", func(today trial.ContainerSettings) bool { return today.MemoryLimit > 0 })
		s.addValues(r)
	}
	r.Job = &trial.JobResult{Within: s.finalWithin(), Sizes: s.sizes()}
	for _, t := range s.heldAt(r.Settings) {
		if r.Job.Runs++; !t.Observation.Job.Brief {
			r.Job.Slowest = max(r.Job.Slowest, t.Observation.Window)
		}
	}
	if s.firstPass.Observation.Starved() != "" && s.goal.Job.MaxDuration == 0 && s.within > time.Second {
		r.Warnings = append(r.Warnings, "other work slowed the first run, which sets the allowed duration: set --max-duration")
	}
	return last
}

// sizes leave out the runs that were killed, tried less memory, or could use more CPU than the request under test.
func (s *jobSearch) sizes() []trial.JobSize {
	_, memory := policy.Scheduled(s.goal.Reserved, s.printed()).Requested()
	slowest := map[scenarios.MilliCPU]trial.JobSize{}
	for _, t := range s.trials {
		o := t.Observation
		if t.Verdict.Judgement == trial.Inconclusive || len(o.Kills) > 0 || o.Job.Brief || !s.goal.Tuning.CPU ||
			t.Step.Change != nil && t.Step.Change.Resource == trial.Memory ||
			t.Step.Purpose == trial.Confirm && !s.quotas().SameLimits(s.printed()) {
			continue
		}
		tested := slices.Clone(t.Step.Settings)
		for i, c := range tested {
			if s.goal.Derives(trial.Limit{Container: c.Container, Resource: trial.CPU}) {
				tested[i].CPURequest = c.CPULimit
			}
		}
		if cpu, _ := tested.Requested(); o.Window > slowest[cpu].Duration {
			reserved, _ := policy.Scheduled(s.goal.Reserved, tested).Requested()
			slowest[cpu] = trial.JobSize{CPU: cpu, Duration: o.Window, Stopped: !o.Complete, Trial: t.Number,
				Price: trial.PriceOfRun(s.goal.Tuning.Prices, reserved, memory, o.Window)}
		}
	}
	return slices.SortedFunc(maps.Values(slowest), func(a, b trial.JobSize) int { return cmp.Compare(a.CPU, b.CPU) })
}
