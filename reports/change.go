package reports

import (
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/trial"
)

// leakAdvice follows the verdict on a version that leaks.
const leakAdvice = "No limit mends a leak. If this is a cache that fills slowly, set check.accepted_growth."

// changeOf returns what a check knows of the change that it has judged. The result is zero for any other run.
func changeOf(r Run) baseline.ChangeFacts {
	if r.Check == nil || r.Check.Change == nil {
		return baseline.ChangeFacts{}
	}
	return *r.Check.Change
}

// checkHeadline returns the verdict of a check. That of a new version says what is wrong with that version.
func checkHeadline(r Run) string {
	const fits = "fits its requests and limits"
	c := r.Check
	isRisky := slices.ContainsFunc(c.Findings, func(f baseline.Finding) bool { return f.Shared })
	switch worse := c.ClearChange(); {
	case r.Goal.Release == nil && c.Change == nil, c.Judgement == trial.Inconclusive:
		return named(checked, c.Judgement)
	case c.FailsBy(baseline.Growth):
		return "This version leaks memory"
	case c.FailsBy(baseline.Regression):
		return capitalized(worse)
	case c.NeedsHigherValues(r.Trials):
		return "This version does not fit its requests and limits"
	case c.FailsBy(baseline.Failed):
		return "This version fails its load test"
	case c.Judgement == trial.Fail:
		return named(checked, c.Judgement)
	case worse != "" && isRisky:
		return capitalized(worse) + ", but this version adds no risk"
	case worse != "":
		return capitalized(worse) + ", but this version " + fits
	case isRisky:
		return "This version adds no risk to the version before"
	}
	return "This version " + fits
}

// capitalized returns text, which begins with a word of Plimsoll's, as the start of a sentence.
func capitalized(text string) string {
	if text == "" {
		return ""
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// whatWasCompared returns the sentence that names the workload, its load and the version before.
func whatWasCompared(r Run) string {
	change := changeOf(r)
	got := " got "
	wasReady := func(t trial.Trial) bool { return !t.Observation.NeverReady }
	if len(r.Trials) > 0 && !slices.ContainsFunc(r.Trials, wasReady) {
		got = " was meant to get "
	}
	text := title(r) + got + perPod(r.Goal, r.Goal.Scenario(r.Goal.Tuning.Confirm).PeakRate())
	switch {
	case r.Goal.Job != nil:
		return title(r) + " ran to its end."
	case change.SideBySide:
		return text + ", side by side with " + change.Versus + "."
	case change.Versus != "":
		return text + ", and then " + change.Versus + " got the same."
	case len(r.Check.Differences) > 0:
		return text + ", as the baseline did."
	}
	return text + "."
}

// addChange adds what the check of a release or a pull request knows besides its findings.
func addChange(d *document.Document, r Run) {
	change := changeOf(r)
	if change.Versus != "" {
		d.Why = append(d.Why, whatWasCompared(r))
	}
	if len(change.ChangedKeys) > 0 {
		d.Warn("the scenario file differs from that of the version before in " +
			Clean(units.FirstOf(change.ChangedKeys, 10)) + "; make sure that the test has not become weaker")
	}
	if change.WhyAlone != "" {
		d.Warn("this version was judged alone, because the version before could not be measured: " + change.WhyAlone)
	}
	if change.WhyNoDiff != "" {
		d.Warn("the search has found no values: " + change.WhyNoDiff)
	}
	if change.Diff != "" {
		diff := document.Code{Label: "The diff", Text: change.Diff}
		d.Detail(document.Section{Title: "Values that have passed", Code: []document.Code{diff}})
	}
}
