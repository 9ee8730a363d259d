package policy

import (
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestACPULimitThatStaysIsNotRounded(t *testing.T) {
	goal := today()
	goal.Steps.CPU = 10
	goal.Tuning.QoS = scenarios.Keep
	goal.Before[0].CPURequest = 100
	goal.Before[0].CPULimit = 375
	searched := trial.Searched{Limit: trial.Limit{Container: "app", Resource: trial.CPU}, Min: 10, Max: 4000}
	goal.Limits = []trial.Searched{searched}
	if got := Size(goal, Evidence{Searched: searched, Need: Figure{Amount: 50}}).Limit; got.Amount != 375 {
		t.Errorf("got %+v, want 375m", got)
	}
}
