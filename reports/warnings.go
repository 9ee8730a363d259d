package reports

import (
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/trial"
)

// assumed is empty if the traffic was not guessed.
func assumed(r Run) string {
	what := r.File.Traffic.Assumed
	if len(what) == 0 {
		return ""
	}
	return fmt.Sprintf("not for production yet: plimsoll assumed the %s of the requests; test again with --%s", strings.Join(what, " and "), strings.Join(what, " and --"))
}

// warnings come from the traffic, the start, the last step, its result and the trial beside autoscalers.
func warnings(r Run) []string {
	all := []string{}
	if text := assumed(r); text != "" {
		all = append(all, text)
	}
	all = append(all, r.Warnings...)
	result, ok := r.ended()
	if !ok {
		return all
	}
	all = append(append(all, r.Result.Warnings...), result.Warnings...)
	if r.Compat != nil && r.Compat.Coexistence != nil && r.Compat.Coexistence.Judgement != trial.Pass {
		all = append(all, TogetherLine(*r.Compat.Coexistence, nil))
	}
	return all
}

// notes are worth knowing, and ask nothing of the user.
func notes(r Run) []string {
	result, _ := r.ended()
	return slices.Concat(r.Notes, result.Notes)
}
