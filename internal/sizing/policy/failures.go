package policy

import (
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
)

// This file has the needs that CPU and memory share.

// failureStep is the raise after the first failure. The second raise is its square, and so on, because a database may
// need three times as much in a soak as in a short trial.
const failureStep = 1.25

// earlierResult returns the limit that an earlier series of load tests has found, as a minimum for the new limit. The
// amount is 0, which asks for nothing, if there is no such limit.
func (c container) earlierResult() need {
	return exactly(trial.FromEarlier, c.Earlier, "an earlier search found it, and it still holds")
}

// stepsAboveFailures returns, for each limit that has failed in a trial, that limit plus a margin. The new limit has to
// cover each of these amounts. The margin is 25% for the first failure, and grows with each further failure.
func (c container) stepsAboveFailures(failures []Failure) []need {
	var needs []need
	step := 1.0
	for _, f := range failures {
		step *= failureStep
		factor := max(step, f.Heavier)
		fault := "failed"
		if f.SlowStart {
			fault = "left its start too little time"
		}
		needs = append(needs, c.roundedUp(trial.FromFailure, factor*float64(f.Value),
			"%s %s in trial %d, plus %s", c.Resource.Text(f.Value), fault, f.Trial, units.Percent(factor-1)))
	}
	return needs
}
