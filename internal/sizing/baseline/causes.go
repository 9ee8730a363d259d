package baseline

import (
	"cmp"
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// This file tells what a change has caused from the risks that the version before has too.

const (
	// clearlyMore is the factor by which a version has to miss an SLO more than the version before. Two Pods of one
	// version differ less, so a service that is close to its SLO does not fail by chance.
	clearlyMore = 1.5
	// mostlyFailed is the share of failed requests from which a trial shows nothing else.
	mostlyFailed = 0.5
	// largerSetting is the factor by which a heap or a cache that was too large has to grow beside its limit.
	largerSetting = 1.1
)

// counterpart returns the trial in which the version before got the same load as in t.
func (g Goal) counterpart(t trial.Trial) (_ trial.Trial, found bool) {
	if !g.judgesChange() {
		return trial.Trial{}, false
	}
	return lists.Find(g.Baseline, func(b trial.Trial) bool { return b.Number == t.Number })
}

// isShared reports whether the version before fails as the failed trial t does, or is close to that.
func (g Goal) isShared(t trial.Trial) bool {
	before, found := g.counterpart(t)
	switch {
	case !found:
		return false
	case isFinal(t):
		return isFinal(before)
	case ServedNothing(t):
		return before.Verdict.Judgement != trial.Pass && ServedNothing(before)
	}
	missed := slices.DeleteFunc(slices.Clone(t.Verdict.Margins), func(m trial.Margin) bool {
		return m.Met == nil || *m.Met
	})
	if len(missed) == 0 { // it has used up a limit, or has ended before an SLO had enough requests
		return before.Verdict.Mode == t.Verdict.Mode
	}
	return !slices.ContainsFunc(missed, func(m trial.Margin) bool {
		was, _ := lists.Find(before.Verdict.Margins, func(b trial.Margin) bool { return b.Name == m.Name })
		return was.Ratio == nil || *m.Ratio > clearlyMore**was.Ratio
	})
}

// ServedNothing reports whether a version got no load in t, or failed most of its requests. A version that was killed
// under load has served something.
func ServedNothing(t trial.Trial) bool {
	var served, offered float64
	for _, s := range t.Observation.Seconds {
		served += s.Throughput
		offered += s.Offered
	}
	return served == 0 || (len(t.Observation.Kills) == 0 && served < (1-mostlyFailed)*offered)
}

// findMisfits adds each request and limit that is too small for this version, although no trial has failed by it.
func (c *Check) findMisfits(g Goal, trials []trial.Trial) {
	if len(trials) == 0 || (g.Release == nil && g.BaselineGoal == nil) {
		return
	}
	for _, m := range policy.Misfits(g.Goal, trials) {
		f := newFinding(TooSmall, true, m.Container, m.Why, trials)
		switch {
		case !c.hadMisfit(g, m, trials[len(trials)-1].Observation.Live):
			c.Findings = append(c.Findings, f)
		case g.Release != nil: // a process on a runner often has no requests at all
			c.share(f)
		}
	}
}

// hadMisfit reports whether the version before fits no better than m says of this version, within the noise. live is
// what production has shown, which holds for both versions.
func (c *Check) hadMisfit(g Goal, m policy.Misfit, live []trial.LiveUse) bool {
	if g.BaselineGoal == nil || len(g.Baseline) == 0 {
		return false
	}
	before := slices.Clone(g.Baseline)
	before[len(before)-1].Observation.Live = live
	if m.OfLimit {
		return slices.ContainsFunc(policy.Misfits(*g.BaselineGoal, before), func(was policy.Misfit) bool {
			return was.OfLimit && was.Limit == m.Limit && m.Ratio <= largerSetting*was.Ratio
		})
	}
	name := map[trial.Resource]string{trial.CPU: "CPU per hit", trial.Memory: "working set"}[m.Resource]
	d, _ := lists.Find(c.Differences, func(d Difference) bool { return d.Metric == name && d.Container == m.Container })
	noise := cmp.Or(d.SmallestWorse, leastChange[name].ratio)
	return m.Ratio <= (1+noise)*policy.UseOfRequest(*g.BaselineGoal, m.Limit, before)
}

// NeedsHigherValues reports whether a search may mend the failed check. No limit mends a leak, or errors that no limit
// explains.
func (c Check) NeedsHigherValues(trials []trial.Trial) bool {
	hitALimit := func(t trial.Trial) bool {
		return t.Verdict.Culprit != nil && slices.Contains(c.Findings[0].Trials, t.Number)
	}
	return c.FailsBy(TooSmall) || (c.FailsBy(Failed) && slices.ContainsFunc(trials, hitALimit))
}

// LacksOnlyCPU reports whether CPU requests that are too low are all that has failed the check. A search then has no
// reason to wait until memory has settled.
func (c Check) LacksOnlyCPU(g trial.Goal, trials []trial.Trial) bool {
	misfits := policy.Misfits(g, trials)
	return !slices.ContainsFunc(c.Findings, func(f Finding) bool {
		isOfCPU := func(m policy.Misfit) bool { return m.Resource == trial.CPU && m.Why == f.Text }
		return f.Error && f.Rule != Regression && !slices.ContainsFunc(misfits, isOfCPU)
	})
}

// AddFailedSearch says why the search that followed the failed check has confirmed no values. If that search has found
// a leak, the leak becomes the cause of the failure.
func (c *Check) AddFailedSearch(r trial.Result) {
	if r.Leak == nil {
		c.Change.WhyNoDiff = r.Why
		return
	}
	leak := *r.Leak
	leak.Limit = 0 // it was a generous one
	c.Why = leak.String()
	f := Finding{Rule: Growth, Error: true, Container: leak.Container, Text: c.Why, Trials: c.Findings[0].Trials}
	c.Findings = slices.Insert(c.Findings, 0, f)
}
