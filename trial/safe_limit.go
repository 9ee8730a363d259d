package trial

import (
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
)

// SafeLimit is the least memory limit that covers the test, production and a stall. No trial has run that stall.
type SafeLimit struct {
	Least scenarios.Bytes `json:"least_bytes"`
	// Why is the clause of the floor that sets it.
	Why string `json:"why"`
	// TestAlone is true if too little is known of production, which may need more.
	TestAlone bool `json:"test_alone,omitempty"`
	// Stall is absent if no requests wait in the container, as in a Job or a worker, or if no stall was asked for.
	Stall *Stall `json:"stall,omitempty"`
}

// Stall is what one container needs while a dependency does not answer.
type Stall struct {
	// Length of the stall that the lowest safe limit covers.
	Length time.Duration `json:"length_ns"`
	// Rate is how many requests a second begin to wait in one Pod. InFlight of them wait at the end.
	Rate     float64 `json:"hits_per_second"`
	InFlight int     `json:"in_flight"`
	// Unmeasured says why there is no Line. The lowest safe limit is then only a guess with a wide margin.
	Unmeasured string `json:"unmeasured,omitempty"`
	// KeepsLimit is true if today's limit stays only because the stall was not measured.
	KeepsLimit bool `json:"keeps_limit,omitempty"`
	// Killed is true if the stall was not measured because the pile-up ran the container out of memory.
	Killed bool `json:"killed,omitempty"`
	// Line is what the container held with more and more requests at once.
	Line []PileUpPoint `json:"line,omitempty"`
	// Computed is where the line ends if it is extended to InFlight, before any headroom.
	Computed scenarios.Bytes `json:"computed_bytes,omitempty"`
	// LevelsOff is true if the last requests added next to nothing, as with a fixed pool of workers.
	LevelsOff bool `json:"levels_off,omitempty"`
	// Fits is how many requests in flight the recommended limit has room for, and Covers the stall that brings them.
	Fits   int           `json:"fits_in_flight,omitempty"`
	Covers time.Duration `json:"covers_ns,omitempty"`
	// CoversAny is true if Fits is all that can wait in one Pod, or if no limit is recommended.
	CoversAny bool `json:"covers_any,omitempty"`
}

// Exceeds reports whether limit is known to be below the lowest safe one. A limit of 0 is not set.
func (s SafeLimit) Exceeds(limit scenarios.Bytes) bool {
	guessed := s.Stall != nil && s.Stall.Unmeasured != "" && !s.Stall.Killed
	return limit > 0 && limit < s.Least && !guessed
}

// Sentences name the lowest safe limit, and the stall that the recommended limit covers. A limit of 0 is not set.
// Each sentence fits a line. of is like " of app", or empty if the container is clear.
func (s SafeLimit) Sentences(of string, limit scenarios.Bytes) []string {
	least := fmt.Sprintf("The lowest safe memory limit%s is %s", of, Memory.Text(int64(s.Least)))
	if s.TestAlone {
		least += " by the test alone"
	}
	switch stall := s.Stall; {
	case stall == nil:
		return []string{least + "."}
	case stall.Unmeasured != "":
		said := []string{"What a stall needs was not measured: " + stall.Unmeasured + "."}
		if stall.KeepsLimit && limit == 0 { // only in the results of earlier releases
			said = append(said, "So no memory limit"+of+" is added. "+
				"--stall 0s adds one, and leaves no room for a stall.")
		} else if stall.KeepsLimit {
			said = append(said, "So the memory limit"+of+" stays. "+
				"--stall 0s lowers it, and leaves no room for a stall.")
		}
		return said
	}
	least += fmt.Sprintf(", computed for a dependency that stalls for %s.", units.Time(s.Stall.Length))
	if limit == 0 {
		return []string{least}
	}
	return []string{least, s.Stall.coveredBy(limit, limit < s.Least)}
}

func (s Stall) coveredBy(limit scenarios.Bytes, tooLow bool) string {
	covers := "The limit of " + Memory.Text(int64(limit)) + " covers "
	if tooLow {
		covers = "The limit of " + Memory.Text(int64(limit)) + " is below that: it covers "
	}
	switch {
	case s.CoversAny:
		return covers + "any stall, if at most " + units.Count(s.Fits, "request") + " can wait in a Pod."
	case s.Covers < time.Second:
		return covers + "a stall of less than a second."
	}
	return fmt.Sprintf("%sa stall of %s, with %s in flight.", covers, units.Time(s.Covers), units.Count(s.Fits, "request"))
}
