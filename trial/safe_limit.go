package trial

import (
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
)

// SafeLimit is the least memory limit that covers the test, production and a stall.
type SafeLimit struct {
	Least scenarios.Bytes `json:"least_bytes"`
	// Why is the clause of the floor that sets it.
	Why string `json:"why"`
	// TestAlone is true if too little is known of production, which may need more.
	TestAlone bool `json:"test_alone,omitempty"`
	// Stall is absent if no requests wait in the container, as in a Job or a worker, or if no stall was asked for.
	Stall *Stall `json:"stall,omitempty"`
}

// Stall is how a container does at its recommended memory limit while its dependencies do not answer.
type Stall struct {
	Length time.Duration `json:"length_ns"`
	// Rate is how many requests a second arrive at one Pod. InFlight of them waited at most.
	Rate     float64 `json:"hits_per_second"`
	InFlight int     `json:"in_flight"`
	// NoDependency is true if the service talks to nobody, so that it needs no room for a stall.
	NoDependency bool `json:"no_dependency,omitempty"`
	// Trial is the number of the trial with that stall. If one was needed and there was none, Unmeasured says why.
	Trial      int    `json:"trial,omitempty"`
	Unmeasured string `json:"unmeasured,omitempty"`
	// Failure says how the container failed in that trial, such as "it was OOM-killed". It is empty if it survived.
	Failure string `json:"failure,omitempty"`
	// Survives is a higher limit at which it survived. It is 0 unless there is a Failure, and such a limit was found.
	Survives scenarios.Bytes `json:"survives_at_bytes,omitempty"`
}

// Outcome returns the words that follow the reason for a memory limit, such as "it survived a stall of 30 s". If the
// limit does not survive, they also say what would.
func (s Stall) Outcome() string {
	stall := "a stall of " + units.Time(s.Length)
	switch {
	case s.Trial == 0:
		return "no stall was tested"
	case s.Failure == "":
		return "it survived " + stall
	}
	remedy := "Cap its workers below that"
	if s.Survives > 0 {
		remedy = Memory.Text(int64(s.Survives)) + " survives; or cap its workers below that number"
	}
	return fmt.Sprintf("it does not survive %s: %s with %s waiting. %s",
		stall, s.Failure, units.Count(s.InFlight, "request"), remedy)
}

// Sentences name the lowest safe limit, and say how the recommended limit does in a stall. A limit of 0 is not set.
// of is like " of app", or empty if the container is clear.
func (s SafeLimit) Sentences(of string, limit scenarios.Bytes) []string {
	least := fmt.Sprintf("The lowest safe memory limit%s is %s", of, Memory.Text(int64(s.Least)))
	if s.TestAlone {
		least += " by the test alone"
	}
	switch stall := s.Stall; {
	case stall == nil:
		return []string{least + "."}
	case stall.NoDependency:
		return []string{least + ".", "The service talks to nobody, so it needs no room for a stall."}
	case stall.Unmeasured != "":
		return []string{"No stall was tested: " + stall.Unmeasured + "."}
	case stall.Trial == 0:
		return []string{least + ", computed for a dependency that stalls for " + units.Time(stall.Length) + "."}
	}
	outcome := fmt.Sprintf("The memory limit%s is %s, and %s.", of, Memory.Text(int64(limit)), s.Stall.Outcome())
	if s.Stall.Failure != "" {
		return []string{outcome}
	}
	return []string{outcome, least + "."}
}
