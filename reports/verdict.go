package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/store/oldkeys"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

var outcomes = map[trial.Outcome]string{
	trial.Derived:      "Values found and confirmed",
	trial.NotConfirmed: "Values found, not confirmed",
	trial.BudgetSpent:  "The budget ended early",
	trial.Infeasible:   "No allowed limit passes",
	trial.Unexplained:  "Limits are not the cause",
	trial.NotMeasured:  "Not measured",
	trial.Interrupted:  "Interrupted",
}

// headline says how a run ended, and what weakens that.
func headline(r Run) string {
	buts := lists.Map(caveats(r), func(c caveat) string { return c.but })
	if len(buts) == 0 {
		return outcomeText(r)
	}
	if r.Check != nil && r.Check.ClearChange() != "" { // that verdict has a "but" of its own
		return outcomeText(r) + "; " + strings.Join(buts, ", and ")
	}
	return outcomeText(r) + ", but " + strings.Join(buts, ", and ")
}

func outcomeText(r Run) string {
	result, ended := r.ended()
	text := cmp.Or(oldkeys.Headline(result.Outcome), named(outcomes, result.Outcome))
	switch {
	case result.ByError && !result.Verified:
		return "Stopped by an error"
	case result.Verified && result.Breaks():
		return "Values found, but they conflict with the cluster's settings: do not apply them yet"
	case leakHeadline(r) != "":
		return leakHeadline(r)
	case r.Check != nil && r.Check.Filling && r.Check.Judgement == trial.Inconclusive:
		return "Memory keeps growing towards its limit"
	case r.Check != nil:
		return checkHeadline(r)
	case r.Envelope != nil:
		return envelopeHeadline(*r.Envelope)
	case r.Capacity != nil:
		return capacityHeadline(*r.Capacity, r.File.Traffic.Queue != nil)
	case !ended:
		return "The search has not ended"
	case result.Untested != nil && result.Untested.Missing == "" && result.Settings == nil:
		if len(result.Untested.Changed()) == 0 {
			return text + ": your values stay"
		}
		return text + ": these values are from production, and not tested"
	case result.Outcome == trial.Derived && result.Settings != nil:
		return whatChanged(r)
	case result.Outcome == trial.Derived, result.Outcome == trial.NotConfirmed, result.Settings == nil:
		return text
	case result.Verified:
		return text + ": these values hold"
	}
	return text + ": these values are not confirmed"
}

// whatChanged returns the headline of a confirmed search. It names what differs from today's values.
func whatChanged(r Run) string {
	changed := map[string]bool{}
	for _, a := range answersOf(r) {
		if a.Recommended != nil && *a.Recommended != a.Before {
			changed[a.Setting] = true
		}
	}
	switch requests, limits := changed[trial.RequestSetting], changed[trial.LimitSetting]; {
	case requests && limits:
		return "New requests and limits confirmed"
	case requests:
		return "New requests confirmed, at today's limits"
	case limits:
		return "New limits confirmed, at today's requests"
	}
	return "Today's requests and limits confirmed"
}

// trialsTone is Good if the trials gave an answer that can be used, Bad if none can pass, and Doubt if that is not known.
func trialsTone(r Run) document.Role {
	result, _ := r.ended()
	switch {
	case r.Check != nil:
		return toneOf(r.Check.Judgement)
	case r.Capacity != nil:
		return toneOf(r.Capacity.Judgement)
	case result.Breaks(), result.Outcome == trial.Infeasible, result.Outcome == trial.Unexplained:
		return document.Bad
	case result.Verified:
		return document.Good
	}
	return document.Doubt
}

// outcomeTone also counts the trial with the autoscalers, and traffic that was assumed.
func outcomeTone(r Run) document.Role {
	switch tone := trialsTone(r); {
	case tone != document.Good:
		return tone
	case together(r) != trial.Pass:
		return toneOf(together(r))
	case launchOf(r) != nil && launchOf(r).Verdict() != trial.Pass:
		return toneOf(launchOf(r).Verdict())
	case assumed(r) != "":
		return document.Doubt
	}
	return document.Good
}

// together is the verdict on the trial with the autoscalers; Pass if none was run.
func together(r Run) trial.Judgement {
	if r.Compat == nil || r.Compat.Coexistence == nil {
		return trial.Pass
	}
	return r.Compat.Coexistence.Judgement
}

// whyTogether is the reason for that verdict.
func whyTogether(r Run) string {
	if together(r) == trial.Pass {
		return ""
	}
	return sentence(decidingCheck(*r.Compat.Coexistence))
}

// caveat weakens a good verdict.
type caveat struct {
	// but follows the verdict. more is a sentence below it; empty if a warning has the rest.
	but, more string
}

// looksLevel reports whether a check that does not look for leaks has ended its soak with memory that hardly grew. Most
// healthy services do so, and no setting would make such a soak longer, so the headline has no caveat for them.
func looksLevel(r Run) bool {
	soak := confirmingSoak(r)
	mayGrow := func(g trial.Growth) bool {
		return g.Metric == metric.MemoryUse && (g.PerHour == nil || *g.PerHour >= trial.LeastLeak)
	}
	endsByItself := r.Check != nil && soak.Step.Settle != nil && !soak.Step.Settle.Leaks
	return endsByItself && !slices.ContainsFunc(soak.Verdict.Growth, mayGrow)
}

func caveats(r Run) (all []caveat) {
	add := func(applies bool, but, more string) {
		if applies {
			all = append(all, caveat{but, more})
		}
	}
	if trialsTone(r) != document.Good {
		return nil
	}
	if all = r.work().caveats(r); r.work().several && r.searches() {
		return append(all, partCaveats(r)...)
	}
	all = append(all, launchCaveats(r)...)
	if len(r.File.Workload.Emulated) > 0 {
		all = append(all, emulationCaveat(r))
	}
	result, _ := r.ended()
	soak := confirmingSoak(r)
	grows := func(memory bool, trend trial.Trend) bool {
		return slices.ContainsFunc(soak.Verdict.Growth, func(g trial.Growth) bool { return g.Trend == trend && memory == (g.Metric == metric.MemoryUse) })
	}
	longer := fmt.Sprintf("set \"for: auto\" in scenario %s, and run it again", soak.Step.Scenario)
	if r.Envelope != nil || soak.Step.Settle != nil {
		longer = "\"plimsoll tune\" soaks until memory has settled"
	}
	add(assumed(r) != "", "only for assumed traffic", fmt.Sprintf("Not for production yet: plimsoll assumed the %s of the requests.", strings.Join(r.File.Traffic.Assumed, " and ")))
	add(together(r) == trial.Fail, "the trial with the autoscalers failed", whyTogether(r))
	add(together(r) == trial.Inconclusive, "the trial with the autoscalers could not be judged", whyTogether(r))
	add(len(failedStalls(r)) > 0, "a memory limit does not survive a stall", "")
	add(r.searches() && result.Outcome != trial.Derived, "they may be larger than needed", "")
	_, leaks := leakTestOf(r).Leak() // only an earlier version has passed beside these two
	add(leaks, "it leaks", "")
	add(!leaks && leakTestOf(r).Doubt() != "", "a leak is not ruled out", "")
	if c := r.Check; c != nil {
		add(c.Unseen != "", "a regression could have gone unseen", "")
		add(lacksComparison(r), "it was not compared with the base version", "")
		add(len(changeOf(r).ChangedKeys) > 0, "its scenario file has changed", "")
	}
	if c := r.Capacity; c != nil {
		add(c.FailedIn > 0, "that rate also failed once", fmt.Sprintf("The same rate failed in trial %d, so leave room below it.", c.FailedIn))
	}
	add(r.File.Workload.MaySwap, "the container may have used swap", "")
	isJudged := leakTestOf(r) != nil
	add(grows(true, trial.Grows) && !isJudged, "memory still grows", "")
	add(grows(false, trial.Grows), "the service got slower during the soak", "")
	mayLeak := grows(true, trial.Unclear) && !grows(true, trial.Grows) && !isJudged && soak.Step.PlateauIn == 0
	add(mayLeak && !looksLevel(r), "a memory leak is not ruled out", "The soak was too short to tell: "+longer+".")
	add(r.searches() && soak.Verdict.UsedUp != "", "one limit has no headroom", "")
	add(isUnjudgedAbovePeak(r), "the load above the peak was not tested", "")
	add(len(result.Conflicts) > 0 || !r.searches() && r.Compat != nil && r.Compat.Worst() == autoscaling.Error, "the cluster's settings have a conflict", "")
	add(uncompared(r) != "", "production was not compared", "")
	if e := r.Envelope; e != nil && drifted(*e) {
		add(true, driftClause(*e.Drift), "")
	}
	return all
}
