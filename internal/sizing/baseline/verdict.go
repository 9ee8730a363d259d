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

// This file gives the one verdict of a check, wherever its trials ran.

func (loaded) conclude(g Goal, all []trial.Trial, stopped error) Check {
	c := Check{Findings: []Finding{}, Notes: []string{}}
	var doubts []string // "" is none
	if g.excusesFirst(all) {
		c.note("trial 1 does not count: the service needs a longer warm-up than %s (%s)",
			units.Time(all[0].Observation.Warmup), all[0].Verdict.Why)
		all = all[1:]
	}
	asInProduction, liveData := splitOffLiveData(all)
	trials, further := split(asInProduction)
	if stopped != nil {
		doubts = append(doubts, stopped.Error())
	}
	filling := g.filling(trials)
	c.Filling = filling != ""
	doubts = append(doubts, filling, c.judgeScenarios(g, trials, further), c.judgeLiveData(g, asInProduction, liveData))
	learnsNoise := !g.First && !g.checksRelease() && !g.judgesChange() && len(trials) < mostTrials && !settled(trials)
	if why := undecided(g, trials); learnsNoise && why != "" && !slices.ContainsFunc(trials, g.leaks) {
		doubts = append(doubts, "there was no time left for the trials that would decide: "+why)
	}
	if g.Baseline != nil {
		doubts = append(doubts, c.compare(g, trials))
	} else if stopped == nil && learnsNoise && !c.Filling {
		c.note("there was time for only %s; as a baseline they will show only larger changes",
			units.Count(len(trials), "trial"))
	}
	if growth := c.findLeaks(g, all); g.Release != nil || g.judgesChange() || g.BaselineFollows {
		c.Change = &ChangeFacts{Versus: g.Versus, Growth: growth, MemoryBefore: g.memoryBefore(all)}
	}
	c.findMisfits(g, all)
	c.findGrowth(trials)
	c.findOpenGrowth(all)
	c.Notes = append(c.Notes, trial.Caveats(trials...)...)
	doubt := cmp.Or(doubts...)
	if whole := Comparable(trials); doubt == "" && len(whole) > 0 {
		c.findTooLarge(g, whole)
	}
	c.sortFindings()
	c.decide(g, trials, doubt)
	return c
}

// decide sets the judgement from the findings. Without an error among them, doubt keeps the check from passing.
func (c *Check) decide(g Goal, trials []trial.Trial, doubt string) {
	c.Judgement = trial.Pass
	c.Why = "every SLO held"
	switch {
	case len(c.Findings) > 0 && c.Findings[0].Error:
		c.Judgement = trial.Fail
		c.Why = c.Findings[0].Text
	case doubt != "":
		c.Judgement = trial.Inconclusive
		c.Why = doubt
	case slices.ContainsFunc(c.Findings, func(f Finding) bool { return f.Shared && f.Rule == Failed }):
		c.Why = "it fails no more than " + g.Versus + " does"
	case g.First, g.checksRelease(), c.ClearChange() != "":
	case g.Baseline == nil:
		c.Why += "; there is no baseline to compare with"
	default:
		c.Why += ", and nothing got worse than " + cmp.Or(g.Versus, "the baseline") + " beyond the noise"
		c.Unseen = unseen(c.Differences, trials)
		hasSoak := slices.ContainsFunc(Comparable(g.Baseline), func(t trial.Trial) bool { return t.Step.Soak() })
		if c.Unseen == "" && !hasSoak && g.MayGoOn(g.Tuning.Confirm) {
			c.Unseen = "The growth of memory was not compared, as the baseline has no soak of the usual length. " +
				"Make one with \"plimsoll check\""
		}
		c.Why = strings.TrimSuffix(c.Why+". "+c.Unseen, ". ")
	}
}

// judgeScenarios adds a finding for each scenario that has failed, and returns the first doubt about one.
func (c *Check) judgeScenarios(g Goal, trials []trial.Trial, further map[string][]trial.Trial) string {
	var doubts []string
	if !g.First {
		doubts = append(doubts, c.judge(g, trials, trial.Confirm, "the soak"))
	}
	doubts = append(doubts, c.judge(g, trials, trial.Validate, "the short scenario"))
	for _, scenario := range g.Further() {
		if g.First {
			c.note("scenario %s was not run: a quick check runs only the short scenario", scenario.Name)
		} else {
			doubts = append(doubts, c.judge(g, further[scenario.Name], trial.Shape, "scenario "+scenario.Name))
		}
	}
	killedAlike := func(t trial.Trial) bool { return isFinal(t) && g.isShared(t) && !ServedNothing(t) }
	if slices.ContainsFunc(trials, killedAlike) { // which leaves nothing to learn from the other scenarios
		return ""
	}
	return cmp.Or(doubts...)
}

func (c *Check) note(format string, args ...any) {
	c.Notes = append(c.Notes, fmt.Sprintf(format, args...))
}

// find adds a finding. sortFindings puts all in their order at the end.
func (c *Check) find(rule Rule, isError bool, container, text string, trials []trial.Trial) {
	c.Findings = append(c.Findings, newFinding(rule, isError, container, text, trials))
}

// newFinding returns a finding that rests on these trials.
func newFinding(rule Rule, isError bool, container, text string, trials []trial.Trial) Finding {
	f := Finding{Rule: rule, Error: isError, Container: container, Text: text}
	for _, t := range trials {
		f.Trials = append(f.Trials, t.Number)
	}
	return f
}

// findFailure adds an error for failed trials, or only a risk if the version before shares their failure.
func (c *Check) findFailure(isShared bool, container, why string, failed []trial.Trial) {
	if f := newFinding(Failed, true, container, why, failed); isShared {
		c.share(f)
	} else {
		c.Findings = append(c.Findings, f)
	}
}

// judge adds an error if a trial with this purpose failed for good, or if more failed than did not. A failure that the
// version before shares does not count.
func (c *Check) judge(g Goal, trials []trial.Trial, purpose trial.Purpose, name string) (doubt string) {
	trials = slices.DeleteFunc(slices.Clone(trials), func(t trial.Trial) bool { return t.Step.Purpose != purpose })
	passed := judgedAs(trial.Pass, trials)
	failed := slices.DeleteFunc(judgedAs(trial.Fail, trials), g.isShared)
	shared := slices.DeleteFunc(judgedAs(trial.Fail, trials), func(t trial.Trial) bool { return !g.isShared(t) })
	add := func(isShared bool, failed []trial.Trial) {
		last := failed[len(failed)-1].Verdict
		if purpose == trial.Shape {
			last.Why = name + ": " + last.Why
		}
		c.findFailure(isShared, cmp.Or(last.Culprit, &trial.Limit{}).Container, last.Why, failed)
	}
	switch {
	case slices.ContainsFunc(failed, isFinal) || len(failed) > len(passed)+len(shared):
		add(false, failed)
	case len(passed) == 0 && slices.ContainsFunc(shared, ServedNothing):
		return "both versions fail, so nothing could be compared: " + shared[len(shared)-1].Verdict.Why
	case len(shared) > 0:
		add(true, shared)
	case len(failed) > 0 && g.checksRelease() && len(passed) > len(failed):
		c.note("trial %d failed (%s), but the same trial passed twice", failed[0].Number, failed[0].Verdict.Why)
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

// compare adds what is worse than the baseline. doubt says why the check can't pass by it.
func (c *Check) compare(g Goal, trials []trial.Trial) (doubt string) {
	old, now := Comparable(g.Baseline), Comparable(trials)
	all := Comparison{Differences: g.compareSoaks(now)}
	if !g.checksRelease() {
		old, _ = splitOffLiveData(old)
		all = Compare(old, now)
	}
	c.Differences = all.Differences
	isError := !g.judgesChange() || g.Tuning.Check.FailOnChange
	if len(all.Differences) == 0 && g.judgesChange() {
		c.note("the two versions have not both completed a scenario, so their figures are not compared")
		return ""
	}
	if len(all.Differences) == 0 {
		return "the baseline has no complete trial of the same scenarios to compare with"
	}
	var smallest []string
	starved := ""
	for _, t := range now {
		starved = cmp.Or(starved, t.Observation.Starved())
	}
	for _, d := range all.Differences {
		if d.Worse && isError && starved != "" && d.Metric != "working set" && !g.checksRelease() {
			doubt = fmt.Sprintf("%s, so this may not be the service's fault: %s", starved, d)
		} else if d.Worse {
			c.find(Regression, isError, d.Container, d.String(), now)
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
	if own, _ := split(old); len(own) < mostTrials && !g.checksRelease() {
		c.note("only %s of the baseline can be compared; with %d, smaller changes would show",
			units.Count(len(own), "trial"), mostTrials)
	}
	c.Notes = append(c.Notes, all.Notes...)
	c.note("smallest regressions that these trials can show: %s", strings.Join(smallest, ", "))
	if len(all.Gone) > 0 && !g.judgesChange() {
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
			case g.Metric == metric.MemoryUse && t.Step.Settle != nil && t.Step.Settle.Leaks: // leaks.go judges it
			case g.Metric == metric.MemoryUse && c.hasLeakOf(g.Container):
			case g.Trend == trial.Grows:
				c.find(Growth, false, g.Container, g.Why, []trial.Trial{t})
			case g.Trend == trial.Unclear && g.Metric == metric.MemoryUse && t.Verdict.Judgement == trial.Pass:
				c.note("%s", g.Why)
			}
		}
		return
	}
}
