package session

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// fittedText tells the lengths of the open scenarios, if the last of trials is the first that passed, and how long the search goes on.
func fittedText(goal trial.Goal, trials []trial.Trial) (fitted, rest string) {
	at := slices.IndexFunc(trials, func(t trial.Trial) bool { return t.Verdict.Judgement == trial.Pass })
	if at != len(trials)-1 {
		return "", ""
	}
	goal = goal.Fitted(trials)
	var lengths []string
	for _, s := range goal.Scenarios {
		if s.Open() {
			lengths = append(lengths, fmt.Sprintf("%s warms up for %s and is judged for %s", s.Name, units.Time(s.Warmup), units.Time(s.Duration()-s.Warmup)))
		}
	}
	if len(lengths) == 0 {
		return "", ""
	}
	t := trials[at]
	count, load := tuner.Expect(goal)
	left := load - goal.Fitted(nil).Scenario(goal.Tuning.Probe).Duration() + time.Duration(count-1)*(t.Observation.Applying+t.Observation.Closing)
	rest = fmt.Sprintf("     about %.0f min are left, unless it needs more trials", max(min(left, goal.Tuning.MaxTime).Minutes(), 1))
	if goal.MayGoOn(goal.Tuning.Confirm) {
		rest += " or a longer soak"
	}
	return "fitted to the service: " + strings.Join(lengths, "; "), rest
}
