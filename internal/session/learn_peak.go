package session

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/scenarios"
)

// choosePeak leaves the rate assumed unless there is evidence of a day's peak, or the user answers.
func (s *session) choosePeak(ctx context.Context, seen traffic.Seen, g *scenarios.Guess) error {
	if seen.Highest > 0 {
		g.Rate = production.Peak{Rate: seen.Highest}.Tested()
	}
	if seen.NoPeak == "" {
		s.tell.Notice("their peak was " + units.Rate(seen.Highest))
		g.Assumed = without(g.Assumed, scenarios.AssumedRate)
		return nil
	}
	s.tell.Notice(fmt.Sprintf("the highest rate that was seen is %s, but the peak may be far higher: %s",
		units.Rate(seen.Highest), seen.NoPeak))
	accepted, err := s.askForPeak(ctx, g, units.Rate(g.Rate))
	if accepted {
		g.RateAccepted, g.Assumed = true, without(g.Assumed, scenarios.AssumedRate)
	}
	return err
}

// askForPeak gives g the user's answer. onlyEnter is true if that is the one in the brackets.
func (s *session) askForPeak(ctx context.Context, g *scenarios.Guess, brackets string) (onlyEnter bool, _ error) {
	for {
		answer, err := s.prompt(ctx, "What is the peak rate of all replicas together? ["+brackets+"] ")
		switch {
		case errors.Is(err, ErrNobodyToAsk):
			return false, nil
		case err != nil:
			return false, err
		case answer == "":
			return true, nil
		case !strings.Contains(answer, "/"):
			answer += "/s"
		}
		if rate, err := scenarios.ParseRate(answer); err == nil && rate > 0 {
			g.Rate, g.Assumed = rate, without(g.Assumed, scenarios.AssumedRate)
			return false, nil
		}
		s.tell.Notice("write it like 200/s or 90/m")
	}
}
