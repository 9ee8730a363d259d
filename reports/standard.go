package reports

import (
	"fmt"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// derivedSLOs says where the SLOs of a search came from; empty if the user gave them.
func derivedSLOs(r Run) []string {
	result, _ := r.ended()
	if result.Standard == nil {
		return nil
	}
	const text = "You gave no SLO, so trial %d with generous limits set the standard: %s."
	return []string{fmt.Sprintf(text, result.Standard.Trial, result.Standard)}
}

// defaultSLOs says that nobody has asked for the SLOs of a run, and which would fit its last trial.
func defaultSLOs(r Run) []string {
	if !r.File.AutoSLOs || len(r.File.SLOs) == 0 {
		return nil
	}
	defaults := lists.Map(r.File.SLOs, func(s scenarios.SLO) string { return s.Text })
	said := []string{"You gave no SLO, so these are defaults: " + strings.Join(defaults, ", ") + "."}
	last, _ := lastOf(r.scenarioTrials())
	fitting := trial.SLOsThatFit(last.Observation.Load)
	if r.Check == nil || fitting == nil || r.Goal.Release != nil {
		return said
	}
	flags := lists.Map(fitting, func(s scenarios.SLO) string { return shell.Flag("slo", s.Text).String() })
	return append(said, "These SLOs would fit this service:"+strings.Join(flags, ""))
}
