package reportdir

import (
	"fmt"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// ReadReport reads a report.json. Every error is the user's.
func ReadReport(path string) (reports.Run, error) {
	text, err := input.ReadText(path, nil, input.MaxReport)
	if err != nil {
		return reports.Run{}, fault.BadInput(err)
	}
	report, err := reports.ReadJSON(text)
	if err != nil {
		return report, fault.BadInput(fmt.Errorf("%s: %w", path, err))
	}
	return report, nil
}

// ReadBaseline is ReadReport, but fails if the report holds nothing to compare with.
func ReadBaseline(path string) (reports.Run, error) {
	report, err := ReadReport(path)
	if err == nil && len(Comparable(report)) == 0 {
		err = fault.BadInput(fmt.Errorf("%s has no trial at the settings it ended with, so there is nothing to compare with", path))
	}
	return report, err
}

// Comparable are the trials of a report at the settings that it ended with.
func Comparable(report reports.Run) []trial.Trial {
	if report.Result == nil {
		return baseline.Of(nil, report.Trials)
	}
	return baseline.Of(report.Result.Result, report.Trials)
}
