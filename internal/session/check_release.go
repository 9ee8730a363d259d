package session

import (
	"slices"

	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// withoutGuessedLatency returns the file without the SLO on response times that nobody gave. A release must not be
// stopped because its pages take longer than Plimsoll's default.
func withoutGuessedLatency(file scenarios.File) scenarios.File {
	if file.AutoSLOs {
		file.SLOs = slices.DeleteFunc(slices.Clone(file.SLOs), func(s scenarios.SLO) bool { return s.Quantile > 0 })
	}
	return file
}

// addMisfits fails the check of a release that needs more than its requests or limits, although no trial has failed.
func addMisfits(c *baseline.Check, goal trial.Goal, trials []trial.Trial) {
	if c.Judgement == trial.Fail {
		return
	}
	var numbers []int
	for _, t := range trials {
		numbers = append(numbers, t.Number)
	}
	var findings []baseline.Finding
	for _, m := range policy.Misfits(goal, trials) {
		findings = append(findings, baseline.Finding{
			Rule: baseline.TooSmall, Error: true, Container: m.Container, Text: m.Why, Trials: numbers,
		})
	}
	if len(findings) > 0 {
		c.Judgement = trial.Fail
		c.Why = findings[0].Text
		c.Findings = append(findings, c.Findings...)
	}
}
