package reports

import (
	"fmt"
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
)

// Autoscalers returns the autoscalers that fit a capacity, an envelope or confirmed values, or nil if there are none.
func (r Run) Autoscalers() *autoscaling.Combination {
	switch result, _ := r.ended(); {
	case r.Capacity != nil:
		return r.Capacity.Autoscalers
	case r.Envelope != nil:
		return r.Envelope.Autoscalers
	case result.Verified && r.Compat != nil:
		return r.Compat.Combination
	}
	return nil
}

// Replicas returns the replicas to write beside the values. It returns 0 if they stay as they are, or if something else
// than the manifest decides them.
func (r Run) Replicas() int {
	result, _ := r.ended()
	switch launch, plan := launchOf(r), result.Peak; {
	case r.Envelope != nil && r.Envelope.ScaledBy == "":
		return result.Replicas
	case launch != nil && launch.ScaledBy == "" && launch.Judgement == trial.Pass:
		return launch.Pods
	case launch == nil && result.Verified && plan != nil && plan.ScaledBy == "" && plan.Pods > plan.Replicas:
		return plan.Pods
	}
	return 0
}

// peakLines returns the sentences on the number of Pods of confirmed values, or of a capacity.
func peakLines(r Run) []string {
	switch result, _ := r.ended(); {
	case launchOf(r) != nil:
		return launchLines(*r.Goal.Launch, result)
	case result.Verified && result.Peak != nil:
		return planLines(peakNeeds(*result.Peak), "keeps", *result.Peak)
	case capacityPlan(r) != nil:
		return planLines(peakNeeds(*capacityPlan(r)), "should keep", *capacityPlan(r))
	}
	return nil
}

// capacityPlan returns the plan for the peak of a capacity, or nil if the run has none.
func capacityPlan(r Run) *trial.PeakPlan {
	if r.Capacity == nil || r.Capacity.Autoscalers == nil {
		return nil
	}
	return r.Capacity.Autoscalers.Plan
}

// untestedLossFact names the workloads of an application that have confirmed values and several Pods, because the
// search of an application has no trial above the peak.
func untestedLossFact(parts []Run) string {
	var names []string
	for _, part := range parts {
		if result, _ := part.ended(); result.Verified && !part.Kept() && priced(part).Replicas > 1 {
			names = append(names, clean(part.File.Workload.Name))
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "No trial has shown that the peak survives the loss of a Pod of " + strings.Join(names, ", ") +
		". To test that, tune each one alone."
}

// isUnjudgedAbovePeak reports whether the last trial above the peak could not be judged.
func isUnjudgedAbovePeak(r Run) bool {
	t, found := lastOf(r.Trials, func(t trial.Trial) bool { return t.Step.Purpose == trial.Scaling })
	return found && t.Verdict.Judgement == trial.Inconclusive
}

// launchLines is peakLines for a launch. The result of an earlier version has no plan.
func launchLines(planned trial.Launch, result trial.Result) []string {
	needs := fmt.Sprintf("%s times production's peak is %s, which needs %s",
		units.Number(planned.Factor), units.Rate(planned.Rate), units.Count(result.Launch.Pods, "Pod"))
	if result.Launch.Judgement == trial.Pass {
		needs += "; that load passed"
	}
	if result.Peak == nil {
		return []string{needs + "."}
	}
	return planLines(needs, "keeps", *result.Peak)
}

func peakNeeds(p trial.PeakPlan) string {
	return fmt.Sprintf("A peak of %s needs %s", units.Rate(p.Peak), units.Count(p.Pods, "Pod"))
}

// planLines returns the sentences on a plan. needs is the clause that says how many Pods the peak needs. keeps is
// the verb for the bounds of an HPA, which are only advice unless apply sets them.
func planLines(needs, keeps string, p trial.PeakPlan) []string {
	text := fmt.Sprintf("%s. One Pod has passed %s", needs, units.Rate(p.Passed))
	switch {
	case p.Pods == 1 && p.IsShown():
		text += "; only a second Pod would survive the loss of the first."
	case p.IsShown():
		text += ", so the peak survives the loss of one Pod."
	case p.SurvivesLoss || p.Pods == 1:
		text += fmt.Sprintf(". It may get %s until a new Pod is Ready, and no trial has passed at that load.",
			units.Rate(p.Needed))
	default:
		text += fmt.Sprintf(". After the loss of one Pod each gets %s, and no trial has passed at that load.",
			units.Rate(p.Peak/float64(p.Pods-1)))
	}
	switch {
	case p.OwnTarget:
		hpa := fmt.Sprintf("%s %s %d to %d Pods. With a CPU target of %s, it adds a Pod at %s per Pod",
			clean(p.ScaledBy), keeps, p.Min, p.Max, targetText(p), units.Rate(p.AddsAt))
		if most := autoscaling.ReplicasFor(p.Peak, p.AddsAt, p.Pods, p.Max); most > p.Pods {
			hpa += fmt.Sprintf(", so it may run %d", most)
		}
		return []string{text, hpa + "."}
	case p.ScaledBy != "":
		return []string{text, "The number of Pods is up to " + clean(p.ScaledBy) + ", which the test can't predict."}
	}
	return []string{text}
}

// targetText is like "80%" or "400m".
func targetText(p trial.PeakPlan) string {
	if p.TargetPercent > 0 {
		return fmt.Sprintf("%d%%", p.TargetPercent)
	}
	return trial.CPU.Text(int64(p.TargetCPU))
}

// suggestionText returns the sentence on a suggested autoscaler.
func suggestionText(k autoscaling.Combination) string {
	return fmt.Sprintf("An autoscaler should aim at %s per Pod, and keep %d to %d replicas.",
		units.Rate(k.Target), k.Min, k.Max)
}
