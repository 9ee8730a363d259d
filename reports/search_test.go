package reports

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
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

func TestUsageIncludesTheSoakThatShowedThePlateau(t *testing.T) {
	soak := func(number, plateauIn int, limit, used scenarios.Bytes) trial.Trial {
		return trial.Trial{Number: number, Verdict: trial.Verdict{Judgement: trial.Pass},
			Step: trial.Step{Purpose: trial.Confirm, Whole: true, PlateauIn: plateauIn,
				Settings: trial.Settings{{Container: "app", Resources: scenarios.Resources{MemoryLimit: limit}}}},
			Observation: trial.Observation{Containers: []trial.ContainerUse{{Container: "app", WorkingSet: &used}}}}
	}
	r := Run{Trials: []trial.Trial{soak(1, 0, 48, 24), soak(2, 1, 54, 22)}}
	r.Result = &trial.Step{Result: &trial.Result{Settings: r.Trials[1].Step.Settings}}
	if got := usedInSoak(r, "app"); got != 24 {
		t.Errorf("used %d, want 24", got)
	}
}

func TestRoomForFilesIsNamedIfItIsLarge(t *testing.T) {
	for files, named := range map[scenarios.Bytes]bool{0: false, 2 * scenarios.MiB: false, 25 * scenarios.MiB: true} {
		got := filesFact(trial.Result{Verified: true, Evidence: []trial.Evidence{{Recommended: int64(54 * scenarios.MiB), Files: int64(files)}}})
		if (got != "") != named || named && !strings.Contains(got, "includes 25Mi") {
			t.Errorf("%d bytes: %q", files, got)
		}
	}
}
