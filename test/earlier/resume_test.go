package earlier

import (
	"slices"
	"testing"

	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/workload/sim"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// goOn continues a simulated search after these trials. It fails the test if a result is confirmed without a soak at its limits.
// The memory request follows from that soak.
func goOn(t *testing.T, c runlog.Contents, before []trial.Trial) trial.Result {
	t.Helper()
	goal, runner := c.Header.Goal, sim.New(c.Header.File)
	goal.ResumedAt, goal.Tuning.Headroom = len(before), scenarios.DefaultHeadroom()
	all, last, err := tuner.Search(t.Context(), goal, slices.Clone(before), runner, runner.Elapsed, func(trial.Trial) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	soaked := slices.ContainsFunc(all, func(tr trial.Trial) bool {
		return tr.Step.Soak() && tr.Verdict.Judgement == trial.Pass && tr.Step.Settings.SameLimits(last.Result.Settings)
	})
	if last.Result.Verified && !soaked {
		t.Errorf("after %d trials: %v is confirmed, but no soak passed at it", len(before), last.Result.Settings)
	}
	return *last.Result
}

// The search of c28e9f3 chose other trials than today's would. Wherever it was killed, today's goes on from there.
func TestEarlierSearchesGoOn(t *testing.T) {
	for _, name := range []string{
		"c28e9f3/tune", "c28e9f3/failed-soak", "9e34f44/tune", "a5042d0a/tune", "1aff9347/tune", "f89d3560/tune",
		"1ce321eb/tune",
		"aa55a5f1/tune",
		"d3d276e3/visits",
	} {
		t.Run(name, func(t *testing.T) {
			c := open(t, name)
			for n := range len(c.Trials) + 1 {
				if result := goOn(t, c, c.Trials[:n]); !result.Verified {
					t.Errorf("after %d trials it ends with %s: %s", n, result.Outcome, result.Why)
				}
			}
		})
	}
}

// c28e9f3 ran short trials again to measure noise. They confirm nothing.
func TestARepeatedTrialIsNoSoak(t *testing.T) {
	c := open(t, "9e34f44/tune")
	last := &c.Trials[len(c.Trials)-1].Step
	last.Purpose, last.Whole, last.Scenario = "repeat", false, c.Header.Goal.Tuning.Probe
	if result := goOn(t, c, c.Trials); !result.Verified {
		t.Errorf("it ends with %s: %s", result.Outcome, result.Why)
	}
}
