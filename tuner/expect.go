package tuner

import (
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// Expect guesses how many trials a search needs within its budget, and the time of their loads: one with ample limits, four for each
// limit, and the soak.
func Expect(g trial.Goal) (trials int, load time.Duration) {
	probes := min(1+4*len(g.Limits), g.Tuning.MaxTrials-1)
	return probes + 1, time.Duration(probes)*g.Scenario(g.Tuning.Probe).Duration() + g.Scenario(g.Tuning.Confirm).Duration()
}
