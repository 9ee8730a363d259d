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

func TestACutValueDoesNotClaimAHigherFloor(t *testing.T) {
	about := func(request int64) string {
		e := trial.Evidence{Request: request, RequestFloors: []trial.Floor{{Amount: 600}, {Amount: 480}}}
		return reasons(Run{Result: &trial.Step{Result: &trial.Result{Evidence: []trial.Evidence{e}}}})[1]
	}
	if about(200) == about(600) || about(480) != about(600) {
		t.Errorf("below the floor: %q; at it: %q; above it: %q", about(200), about(480), about(600))
	}
}

func TestEqualFloorsAreListedOnce(t *testing.T) {
	lines := func(floors ...trial.Floor) int {
		return len(reasons(Run{Result: &trial.Step{Result: &trial.Result{Evidence: []trial.Evidence{{Floors: floors}}}}}))
	}
	won, lost := trial.Floor{Amount: 600}, trial.Floor{Amount: 480}
	if once, twice := lines(won, lost), lines(won, lost, lost); once != twice {
		t.Errorf("%d lines with the floor once, and %d with it twice", once, twice)
	}
}
