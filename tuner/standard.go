package tuner

import (
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// maxStandards is how often a search may measure its standard.
const maxStandards = 3

// standardAgain is due after a trial that was slower than the standard, although no limit explains it. The node or
// the database may have become busier since, and then the service is slower with generous limits too.
func (s *search) standardAgain() (step trial.Step, due bool) {
	last := s.last()
	asked := slices.Contains([]trial.Purpose{trial.Probe, trial.Shape, trial.Confirm}, last.Step.Purpose)
	if s.together || !asked || last.Verdict.Culprit != nil || !last.SlowerThanStandard() {
		return trial.Step{}, false
	}
	measured := lists.Count(s.trials, func(t trial.Trial) bool {
		return t.Step.MeasuresStandard() && t.Verdict.Judgement != trial.Inconclusive
	})
	step = trial.Step{Purpose: trial.Begin, Settings: ampleSettings(s.goal), Scenario: s.goal.Tuning.Probe, Fresh: true}
	step.Standard = trial.OpenStandard()
	step.Reason = last.Verdict.Why + ": is it slower with generous limits too by now?"
	return step, measured < maxStandards && s.fitsBudget(step, false)
}
