// Package baseline has the rules of a check. A Kind chooses the trials, a Measurement runs them on both versions, and
// Conclude gives the verdict. Compare compares two runs of a workload with their noise.
package baseline

import (
	"cmp"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// Check says whether the limits in force hold, whether anything got worse, and whether any is too large.
type Check struct {
	// Judgement is Pass if every SLO held and nothing got worse, Inconclusive if that is not known.
	Judgement trial.Judgement `json:"judgement"`
	Why       string          `json:"why"`
	// Filling: memory was about to reach its limit, so the check does not pass.
	Filling bool `json:"memory_about_to_fill,omitempty"`
	// Unseen names the regressions that a check which passed can't rule out.
	Unseen string `json:"could_not_see,omitempty"`
	// Lacks is what a flag can give to the next check; empty: nothing.
	Lacks trial.Lack `json:"lacks,omitempty"`
	// Findings, errors first.
	Findings []Finding `json:"findings"`
	// Differences from the baseline; null if there was none.
	Differences []Difference `json:"differences"`
	// Notes say what weakens the comparison.
	Notes []string `json:"notes"`
	// LeakTest is absent if the check has not looked for leaks.
	LeakTest *trial.LeakTest `json:"leak_test,omitempty"`
	// Change is absent unless a release was checked, or a version before was named.
	Change *ChangeFacts `json:"change,omitempty"`
}

// Goal is what a check has to find out.
type Goal struct {
	trial.Goal
	Kind Kind
	// Versus is the version before, with what has been measured of that version so far.
	Versus         VersionBefore
	FailOnTooLarge bool
	// MaxTime limits all trials of the tested version together.
	MaxTime time.Duration
}

// Kind is a kind of check: Quick, Repeated, Stored, Release or Job.
type Kind interface {
	// steps returns the trials without which the check can't pass.
	steps(g Goal) []trial.Step
	// next returns the trial that follows the trials so far, which took elapsed. It returns false if none is needed,
	// or if there is no time.
	next(g Goal, trials []trial.Trial, elapsed time.Duration) (trial.Step, bool)
	// assess adds to c what the trials have shown. A doubt keeps the check from passing.
	assess(g Goal, c *Check, trials []trial.Trial) (doubt string)
}

// NewGoal returns the goal of a check of every scenario, without a stored baseline or a version before.
func NewGoal(g trial.Goal) Goal {
	switch {
	case g.Job != nil:
		return Goal{Goal: g, Kind: Job{}}
	case g.Release != nil:
		return Goal{Goal: g, Kind: Release{}}
	}
	return Goal{Goal: g, Kind: Repeated{}}
}

// isKind reports whether g is the goal of a check of the kind K.
func isKind[K Kind](g Goal) bool {
	_, is := g.Kind.(K)
	return is
}

// Conclude gives the verdict of a check. If stopped says why the trials ended early, the check can fail but not pass.
func Conclude(g Goal, trials []trial.Trial, stopped error) Check {
	c, doubt := g.assess(trials, stopped)
	doubt = cmp.Or(doubt, g.Versus.whyNotCompared())
	// A maintainer may accept a weaker test, so that finding must not hide a test that has measured nothing.
	isMeasured := doubt == "" || c.hasError()
	c.Findings = append(c.Findings, g.Versus.Weakened...) // only now, so that a weaker test still runs to its end
	c.sortFindings()
	switch {
	case c.hasError() && isMeasured:
		c.Judgement = trial.Fail
		c.Why = c.Findings[0].Text
	case doubt != "":
		c.Judgement = trial.Inconclusive
		c.Why = doubt
	default:
		c.Judgement = trial.Pass
		c.Why, c.Unseen = c.whyPassed(g, trials)
	}
	return c
}

// assess returns the findings of the trials so far, and the first reason why these can't pass. It gives no verdict,
// so a running check may ask it whether more has to be measured.
func (g Goal) assess(trials []trial.Trial, stopped error) (_ Check, doubt string) {
	c := Check{Findings: []Finding{}, Notes: []string{}, Change: g.changeFacts(trials)}
	if doubt = g.Kind.assess(g, &c, trials); stopped != nil {
		doubt, c.Filling = stopped.Error(), false // the headline has to fit the cause
	}
	if doubt == "" {
		c.findTooLarge(g, trials)
	}
	c.sortFindings()
	return c, doubt
}

// judgedAs returns those of the trials that have this judgement.
func judgedAs(j trial.Judgement, trials []trial.Trial) []trial.Trial {
	return slices.DeleteFunc(slices.Clone(trials), func(t trial.Trial) bool { return t.Verdict.Judgement != j })
}

// trialsOf returns those of the trials that ran this step.
func trialsOf(step trial.Step, trials []trial.Trial) []trial.Trial {
	return slices.DeleteFunc(slices.Clone(trials), func(t trial.Trial) bool {
		return t.Step.Purpose != step.Purpose || (step.Purpose == trial.Shape && t.Step.Scenario != step.Scenario)
	})
}
