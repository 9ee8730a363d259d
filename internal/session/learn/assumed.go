package learn

import (
	"slices"

	"github.com/plimsoll/plimsoll/scenarios"
)

// isRateAssumed reports whether the rate of g is only a default, because neither the user nor production has given one.
func isRateAssumed(g scenarios.Guess) bool { return slices.Contains(g.Assumed, scenarios.AssumedRate) }

// dropAssumption records that the path or the rate of g is no longer assumed. Copies of g keep their own list.
func dropAssumption(g *scenarios.Guess, assumption string) {
	g.Assumed = slices.DeleteFunc(slices.Clone(g.Assumed), func(a string) bool { return a == assumption })
}
