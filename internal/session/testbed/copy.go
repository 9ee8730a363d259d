package testbed

import "github.com/plimsoll/plimsoll/loadgen"

// Agreement is what the user has accepted for a copy. Nobody is asked about the second copy of a check, so that copy
// may do no more.
type Agreement struct {
	// Fenced is true if the copy runs behind a proven fence.
	Fenced bool
	// Brings is true if the test brings something along.
	Brings bool
	// Shared is what the copy's settings name outside the test, and Risks has the words of the risks in its plan.
	Shared, Risks []string
}

// Replies are what one request of each kind got before the first load.
type Replies struct {
	// Live has those of the requests that were tried on a live Pod.
	Live, Copy []loadgen.Answer
}
