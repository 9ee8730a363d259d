package learn

import (
	"context"
	"fmt"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/scenarios"
)

// choosePeak sets the rate of g from the highest rate that was seen. Unless that rate is known to be the peak of a
// day, it asks the user. Without an answer, the rate stays assumed.
func (l Learner) choosePeak(ctx context.Context, seen traffic.Seen, g *scenarios.Guess) error {
	if seen.Highest > 0 {
		g.Rate = production.Peak{Rate: seen.Highest}.Tested()
	}
	if seen.NoPeak == "" {
		l.Tell.Notice("their peak was " + units.Rate(seen.Highest))
		dropAssumption(g, scenarios.AssumedRate)
		return nil
	}
	l.Tell.Notice(fmt.Sprintf("the highest rate that was seen is %s, but the peak may be far higher: %s",
		units.Rate(seen.Highest), seen.NoPeak))
	tookDefault, err := l.askForPeak(ctx, g, units.Rate(g.Rate))
	if tookDefault {
		g.RateAccepted = true
		dropAssumption(g, scenarios.AssumedRate)
	}
	return err
}

// AskForUnknownPeak asks the user for the peak rate without suggesting one, and puts the answer into g. Without an
// answer, the rate stays assumed.
func (l Learner) AskForUnknownPeak(ctx context.Context, g *scenarios.Guess) error {
	_, err := l.askForPeak(ctx, g, "not known")
	return err
}

// askForPeak asks the user for the peak rate until the answer is valid, and puts the answer into g. The question shows
// defaultAnswer in brackets. If the user only presses Enter, tookDefault is true, and g is not changed.
func (l Learner) askForPeak(ctx context.Context, g *scenarios.Guess, defaultAnswer string) (tookDefault bool, _ error) {
	for {
		answer, asked, err := l.Prompt(ctx, "What is the peak rate of all replicas together? ["+defaultAnswer+"] ")
		switch {
		case err != nil || !asked:
			return false, err
		case answer == "":
			return true, nil
		case !strings.Contains(answer, "/"):
			answer += "/s"
		}
		if rate, err := scenarios.ParseRate(answer); err == nil && rate > 0 {
			g.Rate = rate
			dropAssumption(g, scenarios.AssumedRate)
			return false, nil
		}
		l.Tell.Notice("write it like 200/s or 90/m")
	}
}
