package reports

import (
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/trial"
)

func TestAFailedCheckNamesTheValuesOfItsSearchTheirFileAndTheWholeTime(t *testing.T) {
	memory := trial.Limit{Container: "app", Resource: trial.Memory}
	today := trial.Settings{{Container: "app"}}.With(memory, 128<<20)
	change := baseline.ChangeFacts{
		Values: today.With(memory, 210<<20).WithRequest(memory, 174<<20), DiffFile: "values.diff",
		SearchTime: 4 * time.Minute,
	}
	r := Run{
		Check: &baseline.Check{Change: &change}, Goal: trial.Goal{Before: today},
		Trials: []trial.Trial{{Elapsed: 20 * time.Second}},
	}
	var d document.Document
	addChange(&d, r)
	want := []string{
		"It has passed with a memory request of 174Mi for app, and a memory limit of 210Mi for app.",
		"These values are in values.diff. The check and the search for them took 4 min 20 s.",
	}
	if !slices.Equal(d.Why, want) {
		t.Errorf("got %q", d.Why)
	}
}
