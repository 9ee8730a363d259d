package reports

import (
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestSoakNotes(t *testing.T) {
	goal := trial.Goal{Limits: []trial.Searched{{Limit: trial.Limit{Container: "app", Resource: trial.Memory}}}}
	soakAt := func(mebibytes scenarios.Bytes) *trial.Step {
		return &trial.Step{Purpose: trial.Confirm, Whole: true, Settle: &trial.Settle{}, Lengths: &trial.Lengths{Window: 2 * time.Minute},
			Settings: trial.Settings{{Container: "app", Resources: scenarios.Resources{MemoryLimit: mebibytes * scenarios.MiB}}}}
	}
	for name, c := range map[string]struct {
		window    time.Duration
		judgement trial.Judgement
		next      *trial.Step
		want      []string
	}{
		"as planned": {2 * time.Minute, trial.Pass, soakAt(47), nil},
		"longer":     {3 * time.Minute, trial.Pass, nil, []string{"usage had settled after 3 min"}},
		"repeated":   {2 * time.Minute, trial.Pass, soakAt(53), []string{"app memory limit 47Mi → 53Mi, so the soak runs again"}},
		"failed":     {3 * time.Minute, trial.Fail, soakAt(53), nil},
	} {
		soak := trial.Trial{Step: *soakAt(47), Observation: trial.Observation{Window: c.window, Settled: true}, Verdict: trial.Verdict{Judgement: c.judgement}}
		if got := SoakNotes(goal, soak, c.next); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
