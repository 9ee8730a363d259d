package reports

import (
	"testing"

	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
)

func TestAChangeHasOneBoundAtMost(t *testing.T) {
	for want, difference := range map[string]baseline.Difference{
		"+50% worse":   {Change: 0.5, Worse: true},
		"≥ +50% worse": {Change: 0.5, Worse: true, AtLeast: true},
		">1000% worse": {Change: 134, Worse: true, AtLeast: true},
	} {
		if got := differenceChange(difference); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
