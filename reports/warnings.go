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

// warnings are for programs. People read of assumed traffic and of the trial with the autoscalers in the verdict.
func warnings(r Run) []string {
	all := []string{}
	if text := assumed(r); text != "" {
		all = append(all, text)
	}
	all = append(all, LaunchWarnings(r)...)
	all = append(all, actionable(r)...)
	if _, ended := r.ended(); ended && together(r) != trial.Pass {
		all = append(all, TogetherLine(*r.Compat.Coexistence, nil))
	}
	return all
}

// actionable are the warnings of the start and of the result. Each says what to do.
func actionable(r Run) []string {
	return slices.Concat(acceptedRate(r), r.Warnings, r.result().Warnings)
}

// acceptedRate is a warning if the user has only pressed Enter for the peak rate.
func acceptedRate(r Run) []string {
	if !r.File.Traffic.RateAccepted {
		return nil
	}
	return []string{"the rate was accepted with Enter, and was not measured: " +
		"if your peak is higher, run it again with --rate"}
}

// notes are worth knowing, and ask nothing of the user.
func notes(r Run) []string {
	return slices.Concat(r.Notes, r.result().Notes)
}
