package baseline

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file tells what a change has caused from the risks that the version before has too.

const (
	// leastNoise is the factor by which a figure of two Pods of one version may always differ. A noisy service differs
	// by up to mostNoise, which shows in its repeated trials.
	leastNoise, mostNoise = 1.1, 1.5
	// mostlyFailed is the share of failed requests from which a trial shows nothing else.
	mostlyFailed = 0.5
	// shortestLife is the time of load before which a kill shows that a version does not work at all.
	shortestLife = 10 * time.Second
	// largerSetting is the factor by which a heap or a cache that was too large has to grow beside its limit.
	largerSetting = 1.1
)

// usageMetric names the figure that shows the usage of each resource.
var usageMetric = map[trial.Resource]string{trial.CPU: CPUPerHit, trial.Memory: WorkingSet}

// Terms say in which ways a change has made its own test harder. The version before never had to meet those terms, so
// it excuses no failure under them.
type Terms struct {
	// HarderLoad is true if the traffic is another, or if a scenario is new, faster or longer.
	HarderLoad bool
	// TighterSLOs has the SLOs that are new or tighter, as the scenario file writes them.
	TighterSLOs []string
}

// NewTerms returns in which ways the test with the goal now is harder than the test with the goal before.
func NewTerms(before, now trial.Goal) Terms {
	terms := Terms{HarderLoad: before.Traffic != now.Traffic}
	for _, is := range now.Scenarios {
		was := before.Scenario(is.Name)
		terms.HarderLoad = terms.HarderLoad || is.PeakRate() > was.PeakRate() || is.Duration() > was.Duration()
		for _, slo := range now.SLOs[is.Name] {
			if !slices.ContainsFunc(before.SLOs[is.Name], func(old scenarios.SLO) bool { return implies(old, slo) }) {
				terms.TighterSLOs = append(terms.TighterSLOs, slo.Text)
			}
		}
	}
	return terms
}

// implies reports whether a service that meets the SLO a also meets the SLO b.
func implies(a, b scenarios.SLO) bool {
	if a.Metric != b.Metric || a.Request != b.Request || a.Query != b.Query || a.AtLeast != b.AtLeast {
		return false
	}
	if a.AtLeast {
		return a.Value >= b.Value
	}
	return a.Quantile >= b.Quantile && a.Time <= b.Time && a.Value <= b.Value
}

// counterpart returns the trial in which the version before got the same load as in t.
func (g Goal) counterpart(t trial.Trial) (_ trial.Trial, found bool) {
	return lists.Find(g.Versus.Trials, func(b trial.Trial) bool { return b.Number == t.Number })
}

// isExcused reports whether the failure of t is an old one, even for a service with the least noise.
func (g Goal) isExcused(t trial.Trial) bool { return g.isExcusedWithin(leastNoise, t) }

// isExcusedWithin reports whether the version before has surely failed as t did, or differs only by this noise, under
// terms that the change has not made harder.
func (g Goal) isExcusedWithin(noise float64, t trial.Trial) bool {
	before, found := g.counterpart(t)
	isTighter := func(m trial.Margin) bool { return slices.Contains(g.Versus.TighterSLOs, m.Name) }
	hasNewTerms := g.Versus.HarderLoad || slices.ContainsFunc(missedIn(t), isTighter)
	return found && !hasNewTerms && before.Verdict.Judgement != trial.Inconclusive && failsAlike(noise, before, t)
}

// noiseOf returns the factor by which the two versions may differ by chance in these trials of one scenario. It grows
// with the spread of each missed figure from trial to trial, in each version.
func (g Goal) noiseOf(trials []trial.Trial) float64 {
	failed := judgedAs(trial.Fail, trials)
	if len(judgedAs(trial.Pass, trials)) > 0 || slices.ContainsFunc(failed, g.isExcused) {
		return mostNoise
	}
	noise := leastNoise
	for _, t := range failed {
		for _, m := range missedIn(t) {
			noise = max(noise, leastNoise*spreadOf(m, trials)*spreadOf(m, trialsOf(t.Step, g.Versus.Trials)))
		}
	}
	return min(noise, mostNoise)
}

// spreadOf returns the largest figure of the margin m in these trials, divided by the smallest.
func spreadOf(m trial.Margin, trials []trial.Trial) float64 {
	least, most := math.Inf(1), 0.0
	for _, t := range trials {
		if ratio := ratioIn(t, m); ratio > 0 {
			least = min(least, ratio)
			most = max(most, ratio)
		}
	}
	return max(most/least, 1)
}

// ratioIn returns the Ratio that the SLO of the margin m has in t, or 0 if that is not known.
func ratioIn(t trial.Trial, m trial.Margin) float64 {
	same, _ := lists.Find(t.Verdict.Margins, func(x trial.Margin) bool {
		return x.Name == m.Name && x.Container == m.Container
	})
	return *cmp.Or(same.Ratio, new(0.0))
}

// missedIn returns the margins of the SLOs that t has missed.
func missedIn(t trial.Trial) []trial.Margin {
	return slices.DeleteFunc(slices.Clone(t.Verdict.Margins), func(m trial.Margin) bool {
		return m.Met == nil || *m.Met
	})
}

// failsAlike reports whether the trial before fails as the failed trial t does, or meets the same SLOs only within
// this noise. If both miss an SLO, only a clearly larger figure is another failure.
func failsAlike(noise float64, before, t trial.Trial) bool {
	missed := missedIn(t)
	if isFinal(t) || isFinal(before) || len(missed) == 0 { // without a missed SLO, t has used up a limit or ended early
		was, is := cmp.Or(before.Verdict.Culprit, &trial.Limit{}), cmp.Or(t.Verdict.Culprit, &trial.Limit{})
		return before.Verdict.Mode == t.Verdict.Mode && *was == *is && endsAlike(before.Observation, t.Observation)
	}
	return !slices.ContainsFunc(missed, func(m trial.Margin) bool {
		was := ratioIn(before, m)
		return *m.Ratio > mostNoise*was || (was <= 1 && *m.Ratio > noise*was)
	})
}

// endsAlike reports whether the same container has ended first in both trials, with the same exit code and about as
// early, or whether none has ended in either.
func endsAlike(before, now trial.Observation) bool {
	if len(before.Kills) == 0 || len(now.Kills) == 0 {
		return len(before.Kills) == len(now.Kills)
	}
	a, b := before.Kills[0], now.Kills[0]
	sameCode := a.ExitCode == nil || b.ExitCode == nil || *a.ExitCode == *b.ExitCode
	return a.Container == b.Container && sameCode && max(a.At, b.At) <= timeToBeKilled(min(a.At, b.At))
}

// timeToBeKilled returns until when the kill of one version is the same failure as a kill of the other at this time.
func timeToBeKilled(at time.Duration) time.Duration { return 2*max(at, 0) + lateEnd }

// servedNothing reports whether a version got no load in t, was killed at once, or failed most of its requests up to
// its first kill.
func servedNothing(t trial.Trial) bool {
	var served, offered float64
	for _, s := range t.Observation.Seconds {
		if kills := t.Observation.Kills; len(kills) == 0 || (kills[0].At >= shortestLife && s.At <= kills[0].At) {
			served += s.Throughput * s.Length().Seconds()
			offered += s.Offered * s.Length().Seconds()
		}
	}
	return served == 0 || served < (1-mostlyFailed)*offered
}

// findMisfits adds each request and limit that is too small for this version, although no trial has failed by it.
func (c *Check) findMisfits(g Goal, trials []trial.Trial) {
	goal, before := g.Versus.Goal, g.Versus.Trials
	if stored, isStored := g.Kind.(Stored); isStored && g.Versus.Stage == Afterwards { // it stands for that version
		goal, before = stored.Goal, stored.Trials
	}
	if len(trials) == 0 || (g.Release == nil && len(before) == 0) {
		return
	}
	if before = slices.Clone(before); len(before) > 0 { // what production has shown holds for both versions
		before[len(before)-1].Observation.Live = trials[len(trials)-1].Observation.Live
	}
	for _, m := range policy.Misfits(g.Goal, trials) {
		needsMoreCPU := func(d Difference) bool { return d.Metric == CPUPerHit && d.Container == m.Container && d.Worse }
		if m.MayBeCold && !slices.ContainsFunc(c.Differences, needsMoreCPU) { // tune measures an aged service
			continue
		}
		f := Finding{Rule: TooSmall, Error: true, Container: m.Container, Resource: m.Resource, OfLimit: m.OfLimit}
		f.Text = m.Why
		followsLoad := !m.OfLimit && !math.IsInf(m.Ratio, 0)
		f.Shared = len(before) > 0 && !(followsLoad && g.Versus.HarderLoad) && c.hadMisfit(m, goal, before)
		if !f.Shared || g.Release != nil { // a process on a runner often has no requests at all
			c.add(f, trials...)
		}
	}
}

// hadMisfit reports whether the version with this goal and these trials fits no better than m says of the tested
// version, within the noise.
func (c *Check) hadMisfit(m policy.Misfit, goal trial.Goal, before []trial.Trial) bool {
	if m.OfLimit {
		return slices.ContainsFunc(policy.Misfits(goal, before), func(was policy.Misfit) bool {
			return was.OfLimit && was.Limit == m.Limit && m.Ratio <= largerSetting*was.Ratio
		})
	}
	name := usageMetric[m.Resource]
	d, _ := lists.Find(c.Differences, func(d Difference) bool { return d.Metric == name && d.Container == m.Container })
	noise := cmp.Or(d.SmallestWorse, leastChange[name].ratio)
	return m.Ratio <= (1+noise)*policy.UseOfRequest(goal, m.Limit, before)
}
