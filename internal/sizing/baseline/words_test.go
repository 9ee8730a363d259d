package baseline

import (
	"testing"

	"github.com/plimsoll/plimsoll/trial"
)

func TestFailedRequestsAreNotCalledSlowReplies(t *testing.T) {
	timeout := Difference{Figure: Figure{Metric: P99}, Change: 200, AtLeast: true, Worse: true}
	measured := Difference{Figure: Figure{Metric: P50}, Change: 1, Worse: true}
	for name, c := range map[string]struct {
		mode        trial.Mode
		differences []Difference
		want        string
	}{
		"only errors":             {trial.Errors, []Difference{timeout}, ""},
		"errors and slow replies": {trial.Errors, []Difference{timeout, measured}, "replies take 2.0 times as long"},
		"no errors": {
			trial.HighLatency, []Difference{timeout}, "the slowest 1% of replies take 201 times as long",
		},
	} {
		check := Check{Findings: []Finding{{Rule: Failed, Error: true, Mode: c.mode}}}
		check.Differences = c.differences
		if got := check.ClearChange(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
