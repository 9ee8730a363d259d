package reports

import (
	"fmt"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/trial"
)

// coldLines say what a start takes, if that is much more than the warm service uses, and what helps.
func coldLines(r Run) (all []string) {
	result, _ := r.ended()
	for _, c := range result.Cold {
		if c.Boost == nil {
			continue
		}
		all = append(all, sentence(clean(c.String())))
		if c.WarmRequest > 0 {
			all = append(all, boostSaving(r, c))
			continue
		}
		b := c.Boost
		all = append(all,
			fmt.Sprintf("For a node without CPU to spare, give it a startupProbe {periodSeconds: %.0f, failureThreshold: %d}, or a boost:", b.ProbePeriod.Seconds(), b.ProbeFailures),
			fmt.Sprintf("  VPA, with its feature gate %s: "+
				"startupBoost: {cpu: {type: Factor, factor: %d, durationSeconds: %.0f}}",
				autoscaling.BoostGate, b.Factor, c.WarmAfter.Seconds()),
			fmt.Sprintf("  kube-startup-cpu-boost: percentageIncrease: {value: %d}, %s", 100*(b.Factor-1), boostDuration(c)))
	}
	return all
}

// boostDuration counts from the time at which the Pod is scheduled.
func boostDuration(c trial.ColdUse) string {
	if c.WarmAfter == 0 {
		return `podCondition: {type: Ready, status: "True"}`
	}
	return fmt.Sprintf("fixedDuration: {unit: Seconds, value: %.0f}", (c.Ready + c.WarmAfter).Seconds())
}

func boostSaving(r Run, c trial.ColdUse) string {
	request := r.result().Settings.Request(trial.Limit{Container: c.Container, Resource: trial.CPU})
	text := fmt.Sprintf("With a start-up boost of %d times, a CPU request of %s might do instead of %s", c.Boost.Factor, trial.CPU.Text(c.WarmRequest), trial.CPU.Text(request))
	if s, p := saving(r), r.Goal.Tuning.Prices; s != nil && p.Core > 0 {
		text += fmt.Sprintf(", and save %s a month", money(float64(request-c.WarmRequest)/1000*p.Core*float64(s.Replicas), p))
	}
	return text + ". That was not tested."
}
