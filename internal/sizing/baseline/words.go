package baseline

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// This file words the verdict of a check and its findings. No decision depends on these sentences, and the reports
// print them as they are.

// Headline returns the verdict on a new version, which begins with what has changed, because the remedy may be in the
// code. It returns "" if the verdict says nothing about that version.
func (c Check) Headline(trials []trial.Trial) string {
	verdict := "fits its requests and limits"
	switch {
	case c.FailsBy(Growth): // as earlier versions have stored it, without a leak test
		return "This version leaks memory"
	case c.FailsBy(Regression):
		return capitalized(c.ClearChange())
	case c.FailsBy(WeakerTest):
		return "This change weakens its own test"
	case c.NeedsHigherValues(trials):
		verdict = "does not fit its requests and limits"
	case c.FailsBy(Failed):
		verdict = "fails its load test"
	case c.Judgement != trial.Pass:
		return ""
	case c.SharesFailure():
		verdict = "fails no more than the base version does"
	case slices.ContainsFunc(c.Findings, func(f Finding) bool { return f.Shared }):
		verdict = "adds no risk to the base version"
	}
	switch worse := capitalized(c.ClearChange()); {
	case worse == "":
		return "This version " + verdict
	case c.Judgement == trial.Pass:
		return worse + ", but this version " + verdict
	default:
		return worse + ", and this version " + verdict
	}
}

// capitalized returns text, which begins with a word of Plimsoll's, as the start of a sentence.
func capitalized(text string) string {
	if text == "" {
		return ""
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// ShortWhy returns Why for one line. The verdict on errors that no limit explains quotes a reply, which is too long
// there, so the share of failed requests and their usual status take its place.
func (c Check) ShortWhy(trials []trial.Trial) string {
	if !c.FailsBy(Failed) || c.Findings[0].Mode != trial.Errors || c.Findings[0].OfLimit {
		return c.Why
	}
	last := slices.Max(c.Findings[0].Trials)
	t, _ := lists.Find(trials, func(t trial.Trial) bool { return t.Number == last })
	load := cmp.Or(t.Observation.Load, &trial.Load{})
	counts := map[int]int64{}
	var usual int
	for _, kind := range load.Kinds {
		for _, status := range slices.Sorted(maps.Keys(kind.Statuses)) {
			counts[status] += kind.Statuses[status]
			if status >= 400 && counts[status] > counts[usual] {
				usual = status
			}
		}
	}
	if usual == 0 {
		return c.Why
	}
	failed := 1 - float64(load.Outcomes["ok"])/float64(load.Hits)
	return fmt.Sprintf("%s of the requests got an error, mostly the status %d", units.Percent(failed), usual)
}

// whyPassed returns the reason of a check that has passed, and the regressions that the check can't rule out.
func (c Check) whyPassed(g Goal, trials []trial.Trial) (why, notSeen string) {
	const held = "every SLO held"
	switch {
	case isKind[Job](g):
		return "every run ended with exit code 0; in the last run " + trials[len(trials)-1].Verdict.Why, ""
	case c.SharesFailure():
		return "it fails no more than " + g.Versus.Name + " does", ""
	case len(c.Differences) == 0 && isKind[Repeated](g) && g.Versus.Stage == Absent:
		return held + "; there is no baseline to compare with", ""
	case len(c.Differences) == 0, isKind[Release](g), c.ClearChange() != "":
		return held, ""
	}
	name, before := g.Versus.Name, g.Versus.Trials
	if isKind[Stored](g) {
		name, before = "the baseline", g.storedTrials()
	}
	notSeen = unseen(c.Differences, ownTrials(trials))
	hasSoak := slices.ContainsFunc(Comparable(before), func(t trial.Trial) bool { return t.Step.Soak() })
	if notSeen == "" && !hasSoak && g.MayGoOn(g.Tuning.Confirm) {
		notSeen = "The growth of memory was not compared, as the baseline has no soak of the usual length. " +
			"Make one with \"plimsoll check\""
	}
	why = held + ", and nothing got worse than " + name + " beyond the noise. " + notSeen
	return strings.TrimSuffix(why, ". "), notSeen
}

// scenarioName returns how a sentence names the scenario of a step.
func scenarioName(step trial.Step) string {
	names := map[trial.Purpose]string{trial.Confirm: "the soak", trial.Validate: "the short scenario"}
	return cmp.Or(names[step.Purpose], "scenario "+step.Scenario)
}

// failureText returns the text of the finding on a failed trial.
func failureText(t trial.Trial) string {
	switch {
	case t.Step.Purpose == trial.Shape:
		return scenarioName(t.Step) + ": " + t.Verdict.Why
	case t.Step.Purpose == trial.LiveData && len(t.Step.FullHeaps) > 0:
		return t.Verdict.Why + ", once its heap was full"
	}
	return t.Verdict.Why
}

// tooLargeText returns the text of the finding f on a request and a limit that are far above what was used.
func tooLargeText(f Finding, request, limit int64, used float64) string {
	r := f.Resource
	text := fmt.Sprintf("%s of %s: request %s and limit %s, but it used %s at most",
		r.Name(), f.Container, r.Text(request), r.Text(limit), r.Text(int64(math.Round(used))))
	if f.OnlyLimit {
		text += "; only the limit is large, which costs nothing"
	}
	return text
}

// ClearChange returns the clause that says what has got worse most clearly, such as "replies take 14 times as long".
// It returns "" if nothing has. The resource that has failed the check weighs most, and then CPU, because more CPU also
// makes replies slower. A request that got an error counts as one that timed out, so in a check that fails by errors,
// a lower bound of the response time says nothing about the speed.
func (c Check) ClearChange() string {
	failsByErrors := c.FailsBy(Failed) && c.Findings[0].Mode == trial.Errors
	worse := slices.DeleteFunc(slices.Clone(c.Differences), func(d Difference) bool {
		return !d.Worse || (d.AtLeast && failsByErrors)
	})
	weights := map[string]float64{CPUPerHit: 2, P50: 1, WorkingSet: 0.5, P99: 0.1}
	weight := func(d Difference) float64 {
		if c.hasError() && d.Metric == usageMetric[c.Findings[0].Resource] {
			return math.Inf(1)
		}
		return d.Change * weights[d.Metric]
	}
	if len(worse) == 0 {
		return ""
	}
	switch d := slices.MaxFunc(worse, func(a, b Difference) int { return cmp.Compare(weight(a), weight(b)) }); {
	case d.Metric == P50:
		return "replies take " + timesText(d.Change) + " as long"
	case d.Metric == P99:
		return "the slowest 1% of replies take " + timesText(d.Change) + " as long"
	case d.Metric == CPUPerHit:
		return "each request costs " + d.Container + " " + moreText(d.Change, "CPU")
	case d.Metric == WorkingSet:
		return "container " + d.Container + " needs " + moreText(d.Change, "memory")
	default:
		return "the " + d.Name() + " is " + d.Size(d.Change) + " worse"
	}
}

// timesText returns a relative change as a factor with two digits, such as "1.4 times" or "14 times".
func timesText(change float64) string {
	if change >= 9 {
		return fmt.Sprintf("%.0f times", 1+change)
	}
	return fmt.Sprintf("%.1f times", 1+change)
}

// moreText returns a relative change of a resource, such as "30% more CPU" or "2.5 times the CPU".
func moreText(change float64, resource string) string {
	if change >= 1 {
		return timesText(change) + " the " + resource
	}
	return fmt.Sprintf("%.0f%% more %s", 100*change, resource)
}
