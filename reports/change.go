package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/trial"
)

// leakAdvice follows the verdict on a version that leaks.
const leakAdvice = "No limit fixes a leak."

// changeOf returns what a check knows of the change that it has judged. The result is zero for any other run.
func changeOf(r Run) baseline.ChangeFacts {
	if r.Check == nil || r.Check.Change == nil {
		return baseline.ChangeFacts{}
	}
	return *r.Check.Change
}

// checkHeadline returns the verdict of a check. That of a new version says what is wrong with that version.
func checkHeadline(r Run) string {
	verdict := named(checked, r.Check.Judgement)
	if (r.Goal.Release == nil && r.Check.Change == nil) || r.Check.Judgement == trial.Inconclusive {
		return verdict
	}
	return cmp.Or(r.Check.Headline(r.Trials), verdict)
}

// lacksComparison reports whether the user expects a comparison with the base version that the check has not made.
func lacksComparison(r Run) bool {
	change := changeOf(r)
	lacksFigures := change.Versus != "" && len(r.Check.Differences) == 0 && !r.Check.SharesFailure()
	return change.WhyNotBranch != "" || change.WhyAlone != "" || lacksFigures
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
	case lacksComparison(r):
		return text + ", and was judged alone."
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
		d.Warn("the scenario file differs from that of the base version in " +
			clean(units.FirstOf(change.ChangedKeys, 10)) + "; make sure that the test has not become weaker")
	}
	if change.WhyAlone != "" {
		d.Warn("this version was judged alone, because the base version could not be measured: " + change.WhyAlone)
	}
	if change.WhyNotBranch != "" {
		d.Warn("the base version was not compared: " + change.WhyNotBranch)
	}
	if change.WhyNoDiff != "" {
		d.Warn("the search has found no values: " + change.WhyNoDiff)
	}
	if change.DiffFile != "" {
		d.Why = append(d.Why, "It has passed with "+raisedValues(r.Goal.Before, change.Values)+".",
			fmt.Sprintf("These values are in %s. The check and the search for them took %s.",
				clean(change.DiffFile), units.Time(r.elapsed()+change.SearchTime)))
	}
	if change.Diff != "" {
		diff := document.Code{Label: "The diff", Text: change.Diff}
		d.Detail(document.Section{Title: "Values that have passed", Code: []document.Code{diff}})
	}
}

// raisedValues lists the requests and limits that a search has changed, such as "a memory limit of 210Mi for app".
func raisedValues(today, found trial.Settings) string {
	var all []string
	for _, s := range found {
		for _, resource := range []trial.Resource{trial.CPU, trial.Memory} {
			l := trial.Limit{Container: s.Container, Resource: resource}
			add := func(setting string, was, is int64) {
				if is != was {
					all = append(all, fmt.Sprintf("a %s %s of %s for %s", resource.Name(), setting, resource.Text(is),
						clean(s.Container)))
				}
			}
			add("request", today.Request(l), found.Request(l))
			add("limit", today.Limit(l), found.Limit(l))
		}
	}
	return cmp.Or(strings.Join(all, ", and "), "today's values")
}
