package baseline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// This file finds what the trials of a service have shown, for every kind of check.

// assessLoads adds the findings of the trials to c, and returns the first doubt. compare adds what the kind of check
// learns from the trials of the soak and of the short scenario.
func (c *Check) assessLoads(g Goal, all []trial.Trial, compare func(Goal, []trial.Trial) (doubt string)) string {
	if g.excusesFirst(all) {
		c.note("trial 1 does not count: the service needs a longer warm-up than %s (%s)",
			units.Time(all[0].Observation.Warmup), all[0].Verdict.Why)
		all = all[1:]
	}
	trials := ownTrials(all)
	doubt := cmp.Or(c.judgeScenarios(g, all), compare(g, trials), c.findLeaks(g, all))
	if g.Tuning.Check.FailOnChange && g.Versus.Stage != Absent && len(c.Differences) == 0 {
		doubt = cmp.Or(doubt, "check.fail_on_change is set, but no figure could be compared with the base version")
	}
	if c.Change != nil && c.LeakTest != nil {
		c.Change.Growth = memoryGrowth(c.LeakTest, g)
	}
	c.findMisfits(g, all)
	c.findGrowth(trials)
	c.Notes = append(c.Notes, trial.Caveats(trials...)...)
	return doubt
}

// judgeScenarios adds a finding for each scenario that has failed, and returns the first doubt about one.
func (c *Check) judgeScenarios(g Goal, trials []trial.Trial) (doubt string) {
	for _, step := range g.Kind.steps(g) {
		if !g.wouldRepeatSoak(step, trials) {
			doubt = cmp.Or(doubt, c.judge(g, trialsOf(step, trials), scenarioName(step)))
		}
	}
	if slices.ContainsFunc(ownTrials(trials), func(t trial.Trial) bool { return isFinal(t) && g.isExcused(t) }) {
		return "" // both versions were killed, which leaves nothing to learn from the other scenarios
	}
	return doubt
}

// judge adds an error if a trial of one scenario has failed for good, or if more have failed than have not. A failure
// that the version before excuses does not count.
func (c *Check) judge(g Goal, trials []trial.Trial, name string) (doubt string) {
	passed := judgedAs(trial.Pass, trials)
	failures := judgedAs(trial.Fail, trials)
	noise := g.noiseOf(trials)
	if whole := Comparable(failures); len(passed) == 0 && len(whole) > 0 && !slices.ContainsFunc(failures, isFinal) {
		failures = whole // the first seconds of two versions say less than their whole trials
	}
	isExcused := func(t trial.Trial) bool { return g.isExcusedWithin(noise, t) }
	failed := slices.DeleteFunc(slices.Clone(failures), isExcused)
	shared := slices.DeleteFunc(slices.Clone(failures), func(t trial.Trial) bool { return !isExcused(t) })
	switch {
	case slices.ContainsFunc(failed, isFinal) || len(failed) > len(passed)+len(shared):
		c.addFailure(false, failed...)
	case len(failures) == 1 && len(passed) > 1 && isKind[Release](g):
		c.note("trial %d failed (%s), but the same trial passed twice", failures[0].Number, failures[0].Verdict.Why)
	case len(shared) > 0:
		c.addFailure(true, shared...)
	case len(failed) > 0:
		return fmt.Sprintf("trial %d failed (%s), but the same trial also passed: too noisy to tell",
			failed[0].Number, failed[0].Verdict.Why)
	case len(trials) == 0:
		return "there was no time for " + name
	case len(passed) == 0:
		return name + " could not be judged: " + trials[len(trials)-1].Verdict.Why
	}
	return ""
}

// addComparison adds what has got worse from the trials before to the trials of the check. doubt says why the check
// can't pass by that comparison.
func (c *Check) addComparison(g Goal, before, trials []trial.Trial, all Comparison) (doubt string) {
	old, now := Comparable(before), Comparable(trials)
	c.Differences = all.Differences
	isStored := isKind[Stored](g)
	isError := isStored || g.Tuning.Check.FailOnChange
	if len(all.Differences) == 0 && isStored {
		return "the baseline has no complete trial of the same scenarios to compare with"
	}
	if len(all.Differences) == 0 {
		const why = "the two versions have not both completed a scenario, so their figures are not compared"
		if len(old) == 0 && len(before) > 0 && len(judgedAs(trial.Fail, before)) == 0 {
			return why // the base version works, as far as is known, so the comparison was due
		}
		c.note(why)
		return ""
	}
	var smallest []string
	starved := ""
	for _, t := range now {
		starved = cmp.Or(starved, t.Observation.Starved())
	}
	for _, d := range all.Differences {
		if d.Worse && isError && starved != "" && d.Metric != WorkingSet && !isKind[Release](g) {
			doubt = fmt.Sprintf("%s, so this may not be the service's fault: %s", starved, d)
		} else if d.Worse {
			c.add(Finding{Rule: Regression, Error: isError, Container: d.Container, Text: d.String()}, now...)
		}
		if d.Main() {
			smallest = append(smallest, d.Name()+" "+d.Size(d.SmallestWorse))
		}
	}
	for _, is := range now[0].Step.Settings {
		if was, ok := old[0].Step.Settings.Of(is.Container); ok && !sameLimits(was, is) {
			c.note("%s now has limits of %s and %s; the baseline had %s and %s", is.Container,
				trial.CPU.Text(int64(is.CPULimit)), trial.Memory.Text(int64(is.MemoryLimit)),
				trial.CPU.Text(int64(was.CPULimit)), trial.Memory.Text(int64(was.MemoryLimit)))
		}
	}
	if own := ownTrials(old); len(own) < mostTrials && !isKind[Release](g) {
		c.note("only %s of the baseline can be compared; with %d, smaller changes would show",
			units.Count(len(own), "trial"), mostTrials)
	}
	c.Notes = append(c.Notes, all.Notes...)
	c.note("smallest regressions that these trials can show: %s", strings.Join(smallest, ", "))
	if len(all.Gone) > 0 && isStored {
		return fmt.Sprintf("container %s of the baseline no longer exists, so its figures are not compared; "+
			"make a new baseline", strings.Join(all.Gone, ", "))
	}
	return doubt
}

// findGrowth judges the last soak.
func (c *Check) findGrowth(trials []trial.Trial) {
	for _, t := range slices.Backward(trials) {
		if t.Step.Purpose != trial.Confirm || t.Verdict.Judgement == trial.Inconclusive {
			continue
		}
		for _, g := range t.Verdict.Growth {
			switch {
			case g.Metric == metric.MemoryUse && c.LeakTest != nil:
			case g.Trend == trial.Grows:
				c.add(Finding{Rule: Growth, Container: g.Container, Text: g.Why}, t)
			case g.Trend == trial.Unclear && g.Metric == metric.MemoryUse && t.Verdict.Judgement == trial.Pass:
				c.note("%s", g.Why)
			}
		}
		return
	}
}
