package policy

import "time"

// These factors say when two figures differ. Every comparison of measurements with one another uses one of them.
const (
	// Noise is the factor by which two measurements of the same thing may differ.
	Noise = 1.1
	// ClearlyMore is the factor from which one measurement shows something that the other has missed.
	ClearlyMore = 1.5
)

const (
	// EnoughPast is long enough to hold a nightly task and a daily peak. A younger workload has no past.
	EnoughPast = 24 * time.Hour
	// WholeWeek is long enough to hold a weekly peak. It allows for the hours that the first and the last step lack.
	WholeWeek = 7*24*time.Hour - 3*time.Hour
)
