package release

import (
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// AddMisfits fails the check of a release that needs more than its requests or limits, although no trial has failed.
func AddMisfits(c *baseline.Check, goal trial.Goal, trials []trial.Trial) {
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
