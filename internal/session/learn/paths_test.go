package learn

import (
	"context"
	"fmt"
	"testing"

	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/scenarios"
)

func TestATerminalAsksForPaths(t *testing.T) {
	for want, answers := range map[string][]string{
		"/health [] 50 [path rate]": {""},
		"/ [/items?a=1,2] 20 []":    {"items", "/, /items?a=1,2", "20"},
		"/cart [] 50 [rate]":        {"/cart", ""},
	} {
		l := Learner{Tell: event.All()}
		l.Prompt = func(context.Context, string) (answer string, asked bool, _ error) {
			answer, answers = answers[0], answers[1:]
			return answer, true, nil
		}
		g := scenarios.Guess{Path: "/health", Rate: 50, Assumed: []string{scenarios.AssumedPath, scenarios.AssumedRate}}
		_, err := l.AskForPaths(t.Context(), &scenarios.Workload{}, &g)
		if got := fmt.Sprint(g.Path, " ", g.MorePaths, g.Rate, g.Assumed); err != nil || got != want {
			t.Errorf("got %s and %v, want %s", got, err, want)
		}
	}
}
