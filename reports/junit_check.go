package reports

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/trial"
)

// failedTrials leaves out a trial that failed if the same trial passed when repeated.
func failedTrials(c baseline.Check) []int {
	var all []int
	for _, f := range c.Findings {
		if f.Rule == baseline.Failed && f.Error {
			all = append(all, f.Trials...)
		}
	}
	return all
}

// checkSLOCases has the SLOs of the soak, then of the short scenario, then of the others.
func checkSLOCases(class string, r Run) []testCase {
	var cases []testCase
	for _, s := range []struct {
		purpose  trial.Purpose
		scenario string
	}{{trial.Confirm, r.Goal.Tuning.Confirm}, {trial.Validate, r.Goal.Tuning.Probe}} {
		trials := slices.DeleteFunc(slices.Clone(r.Trials), func(t trial.Trial) bool { return t.Step.Purpose != s.purpose })
		if len(trials) == 0 && s.purpose == trial.Validate && s.scenario == r.Goal.Tuning.Confirm {
			continue // the soak is the only scenario, and has its cases already
		}
		cases = append(cases, scenarioCases(class, s.scenario, trials, r)...)
	}
	for _, s := range r.Goal.Further() {
		trials := slices.DeleteFunc(slices.Clone(r.Trials), func(t trial.Trial) bool { return t.Step.Scenario != s.Name })
		cases = append(cases, scenarioCases(class, s.Name, trials, r)...)
	}
	return cases
}

// scenarioCases skips the SLOs of a scenario that was not run.
func scenarioCases(class, scenario string, trials []trial.Trial, r Run) []testCase {
	var cases []testCase
	if len(trials) == 0 {
		for _, slo := range r.Goal.SLOs[scenario] {
			cases = append(cases, testCase{Class: class + ".slo", Name: clean(scenario + ": " + slo.Text), Time: seconds(0), Skipped: &problem{Message: "its scenario was not run"}})
		}
		return cases
	}
	// The last trial that failed for the check decides, or else the last that passed.
	failed := failedTrials(*r.Check)
	tr, _ := lastOf(trials, func(t trial.Trial) bool { return slices.Contains(failed, t.Number) }, passed)
	for _, m := range tr.Verdict.Margins {
		if !isSLO(m) {
			continue
		}
		c := sloCase(class, m, tr)
		c.Name = clean(scenario) + ": " + c.Name
		why := sloDoubt(m, tr, trials)
		if c.Failure != nil && r.Check.Judgement == trial.Pass {
			why = "the base version misses it too, or nearly"
		}
		if why != "" {
			c.Output, c.Failure, c.Skipped = "", nil, &problem{Message: why}
		}
		cases = append(cases, c)
	}
	return cases
}

// sloDoubt says why an SLO that the deciding trial tr measured is neither met nor missed, given the other trials of its
// scenario; empty: no doubt.
func sloDoubt(m trial.Margin, tr trial.Trial, trials []trial.Trial) string {
	if tr.Verdict.Judgement == trial.Inconclusive {
		return fmt.Sprintf("trial %d can't be judged: %s", tr.Number, clean(tr.Verdict.Why))
	}
	if m.Met == nil || !*m.Met {
		return "" // not known, or missed in a trial that failed
	}
	for _, t := range trials {
		missed := t.Verdict.Judgement == trial.Fail && slices.ContainsFunc(t.Verdict.Margins, func(o trial.Margin) bool {
			return o.Name == m.Name && o.Container == m.Container && o.Replica == m.Replica && o.Met != nil && !*o.Met
		})
		if missed {
			return fmt.Sprintf("missed in trial %d, met in trial %d: too noisy to tell", t.Number, tr.Number)
		}
	}
	return ""
}

// checkCases has a case for each finding, each rule that found nothing, and each difference. Errors and regressions
// fail; rules that could not be judged are skipped.
func checkCases(class string, c baseline.Check) []testCase {
	var cases []testCase
	for _, rule := range checkRules() {
		if slices.ContainsFunc(c.Findings, func(f baseline.Finding) bool { return f.Rule == rule }) || rule == baseline.Growth {
			continue // the soak may have been too short to show growth
		}
		one := testCase{Class: class + ".rule", Name: string(rule), Time: seconds(0), Output: "nothing found"}
		switch {
		case rule == baseline.Regression && len(c.Differences) == 0:
			one.Output, one.Skipped = "", &problem{Message: "nothing to compare with"}
		case c.Judgement == trial.Inconclusive:
			one.Output, one.Skipped = "", &problem{Message: clean(c.Why)}
		}
		cases = append(cases, one)
	}
	for _, f := range c.Findings {
		if f.Rule == baseline.Regression {
			continue // among the differences
		}
		one := testCase{Class: class + ".rule", Name: string(f.Rule), Time: seconds(0), Output: finding(f)}
		if f.Container != "" {
			one.Name += ": " + clean(f.Container)
		}
		if f.Error {
			one.Output, one.Failure = "", &problem{Message: finding(f), Type: string(f.Rule)}
		}
		cases = append(cases, one)
	}
	failsByChange := slices.ContainsFunc(c.Findings, func(f baseline.Finding) bool {
		return f.Rule == baseline.Regression && f.Error
	})
	for _, d := range c.Differences {
		one := testCase{Class: class + ".baseline", Name: clean(d.ID()), Time: seconds(0), Output: clean(d.String())}
		if d.Worse && failsByChange {
			one.Output, one.Failure = "", &problem{Message: clean(d.String()), Type: string(baseline.Regression)}
		}
		cases = append(cases, one)
	}
	return cases
}
