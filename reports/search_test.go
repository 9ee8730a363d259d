package reports

import (
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

func TestAnEarlierSoakIsNotClaimedForTheFinalValues(t *testing.T) {
	r := fixtureRun()
	want := whyFound(r) + " An earlier soak lasted 50 min."
	r.Trials = slices.Insert(r.Trials, 0, trial.Trial{Step: trial.Step{Purpose: trial.Confirm},
		Observation: trial.Observation{Window: 50 * time.Minute}, Verdict: trial.Verdict{Judgement: trial.Pass}})
	if got := whyFound(r); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
