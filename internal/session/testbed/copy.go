package testbed

import (
	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/loadgen"
)

// Agreement is what the user has accepted for a copy. Nobody is asked about the second copy of a check, so that copy
// may do no more.
type Agreement struct {
	Sharing allow.Sharing
	// Risks has the words of --allow for the risks in the plan of the copy.
	Risks []string
}

// Replies are what one request of each kind got before the first load.
type Replies struct {
	// Live has those of the requests that were tried on a live Pod.
	Live, Copy []loadgen.Answer
}
