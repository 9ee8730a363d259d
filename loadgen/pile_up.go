package loadgen

import "time"

// PileUp says when how many requests were in flight at once, so that memory can be read for those times.
type PileUp struct {
	// Share is the part of the hits' weights, from 0 to 1, that belongs to the kinds that were sent.
	Share float64 `json:"share"`
	// Steps has the steps that finished, by rising AtOnce.
	Steps []PileUpStep `json:"steps"`
}

// PileUpStep is one level of a pile-up.
type PileUpStep struct {
	// AtOnce requests were in flight together. The step with 1 sends many, one after the other.
	AtOnce int `json:"at_once"`
	// Sent counts the requests of the step, Answered those whose reply was as expected.
	Sent     int `json:"sent"`
	Answered int `json:"answered"`
	// From and To are its beginning and end since Result.Started.
	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"`
}
