package reportdir

import (
	"encoding/json"
	"fmt"

	"github.com/plimsoll/plimsoll/internal/sizing/envelope"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// EnvelopeReport has the peak as its scenario: that is the load that the result is for.
func EnvelopeReport(c runlog.Contents, found envelope.Envelope, result trial.Result) reports.Run {
	atPeak := []scenarios.Scenario{found.Plan.Scenario(c.Header.Goal.Scenario(envelope.ScenarioName).Warmup, found.Plan.Peak)}
	c.Header.File.Scenarios, c.Header.Goal.Scenarios = atPeak, atPeak
	report := ReportOf(c)
	report.Envelope, report.Result = &found, &trial.Step{Reason: result.Why, Result: &result}
	return report
}

// unendedEnvelope reports a log as far as it got.
func unendedEnvelope(c runlog.Contents, why error) (reports.Run, error) {
	search := envelope.Search{Goal: c.Header.Goal}
	err := json.Unmarshal(c.Header.Plan, &search.Plan)
	if err == nil {
		search.Plan, err = search.Plan.Fitted(search.Goal)
	}
	if err != nil {
		return reports.Run{}, fmt.Errorf("the plan of the envelope can't be read: %w", err)
	}
	found, result := search.Conclude(c.Trials, why)
	return EnvelopeReport(c, found, result), nil
}
