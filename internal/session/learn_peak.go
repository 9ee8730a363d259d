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
	question := fmt.Sprintf("What is the peak rate of all replicas together? [%s] ", units.Rate(g.Rate))
	for {
		answer, err := s.prompt(ctx, question)
		switch {
		case errors.Is(err, ErrNobodyToAsk):
			return nil
		case err != nil:
			return err
		case answer == "":
			g.RateAccepted, g.Assumed = true, without(g.Assumed, scenarios.AssumedRate)
			return nil
		case !strings.Contains(answer, "/"):
			answer += "/s"
		}
		if rate, err := scenarios.ParseRate(answer); err == nil && rate > 0 {
			g.Rate, g.Assumed = rate, without(g.Assumed, scenarios.AssumedRate)
			return nil
		}
		s.tell.Notice("write it like 200/s or 90/m")
	}
}
