package reports

import (
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// isTooSmall reports whether a check has found a request or a limit that is below the need.
func isTooSmall(r Run) bool {
	return slices.ContainsFunc(r.Check.Findings, func(f baseline.Finding) bool {
		return f.Rule == baseline.TooSmall && f.Error
	})
}

// blamesALimit reports whether a trial has failed at or near a limit.
func blamesALimit(r Run) bool {
	return slices.ContainsFunc(r.Trials, func(t trial.Trial) bool {
		return t.Verdict.Culprit != nil || len(t.Verdict.Suspects) > 0
	})
}

// releaseFacts returns what the test of a version that is not deployed has brought along, and whether that version fits
// today's values. It returns nothing if the deployed version was tested.
func releaseFacts(r Run) []string {
	if r.Goal.Release == nil {
		return nil
	}
	facts := throwawayFacts(r)
	if result, _ := r.ended(); result.Verified && !r.Goal.Release.New && hasValues(r) {
		facts = append(facts, fitsToday(r))
	}
	return facts
}

// hasValues reports whether the workload has any request or limit today.
func hasValues(r Run) bool {
	return slices.ContainsFunc(answersOf(r), func(a Answer) bool { return a.Before > 0 })
}

// hadLittleData reports whether the test has used a throwaway database, so that it can't lower a value.
func hadLittleData(r Run) bool { return r.Goal.Release != nil && len(r.Goal.Release.Throwaway) > 0 }

// throwawayFacts returns a sentence for the workloads that the test has brought along, and one for its Jobs.
func throwawayFacts(r Run) (sentences []string) {
	release := r.Goal.Release
	if names := release.Throwaway; len(names) > 0 {
		text := fmt.Sprintf("The test used a throwaway %s, with little data. Real data may need more memory",
			clean(strings.Join(names, " and ")))
		if hasValues(r) {
			text += ", so this test lowers no value"
		}
		sentences = append(sentences, text+".")
	}
	if names := release.Jobs; len(names) > 0 {
		sentences = append(sentences, "Before the first trial, Plimsoll ran "+clean(strings.Join(names, ", then "))+".")
	}
	return sentences
}

// fitsToday returns the sentence that names the values which a confirmed search has raised.
func fitsToday(r Run) string {
	var raised []string
	for _, a := range answersOf(r) {
		isMissingRequest := a.Before == 0 && a.Setting == trial.RequestSetting
		if a.Recommended != nil && *a.Recommended > a.Before && (a.Before > 0 || isMissingRequest) {
			raised = lists.AppendNew(raised, a.name())
		}
	}
	if len(raised) == 0 {
		return "This version fits today's requests and limits."
	}
	return "This version needs more than today's " + strings.Join(raised, " and ") + "."
}

// writeBack returns the step that puts the values of a release into its manifests, or the advice to keep the
// manifests if apply would write nothing.
func writeBack(r Run) document.Step {
	release := r.Goal.Release
	step := writeBackStep(r, "writes these values into the manifests")
	switch {
	case !lowersAValue(r):
	case release.MayLower():
		step.Text += "; values fall only if the folder is bound to this cluster"
	case raisesAValue(r):
		step.Text = "raises values there; without production's history, only --allow cluster lowers them"
	default:
		step = document.Step{Text: keepValues + "lower them only with production's history: tune with --prometheus-url"}
	}
	return step
}

// writeBackStep returns the command that edits the manifests of a release, with text as what the command does.
func writeBackStep(r Run, text string) document.Step {
	folder := r.Goal.Release.Manifests
	if folder == "" || folder == "-" {
		folder = "."
	}
	return document.Step{Command: r.Saved.line("apply") + " --to " + shell.Word(folder), Text: text, InCheckout: true}
}

// raisesAValue reports whether a search gives a container more than it has today.
func raisesAValue(r Run) bool {
	return slices.ContainsFunc(r.Goal.Limits, func(l trial.Searched) bool {
		request, limit := policy.Rises(r.Goal, r.result().Settings, r.Goal.Before, l.Limit)
		return request || limit
	})
}

// lowersAValue reports whether a search recommends less than today's value, or a limit for a container that has only
// other values.
func lowersAValue(r Run) bool {
	return slices.ContainsFunc(answersOf(r), func(a Answer) bool {
		today, _ := r.Goal.Before.Of(a.Container)
		addsLimit := a.Before == 0 && a.Setting == trial.LimitSetting && today.Resources != scenarios.Resources{}
		return a.Recommended != nil && *a.Recommended > 0 && (*a.Recommended < a.Before || addsLimit)
	})
}
