package tuner

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Nothing is repeated that only a change of the scenario file can help.
func TestAMistakeInTheFileEndsTheSearch(t *testing.T) {
	step := Decide(trial.Goal{}, []trial.Trial{{Number: 1, Verdict: trial.Verdict{Judgement: trial.Inconclusive, Why: "all requests got 401", Fix: "Log in."}}})
	if r := step.Result; r == nil || r.Outcome != trial.NotMeasured || !strings.Contains(r.Why, "all requests got 401. Log in") {
		t.Errorf("%+v", step)
	}
}

func TestRepeatedTrialKnowsOfASIGKILL(t *testing.T) {
	goal := trial.Goal{Tuning: scenarios.Tuning{MaxTrials: 9, MaxTime: time.Hour}}
	step := Decide(goal, []trial.Trial{{Number: 1, Verdict: trial.Verdict{Judgement: trial.Inconclusive},
		Observation: trial.Observation{Kills: []trial.Kill{{Kind: trial.UnknownKill, Container: "app", ExitCode: new(137)}}}}})
	if len(step.KilledBefore) != 1 || step.KilledBefore[0] != "app" {
		t.Errorf("%+v", step)
	}
}
