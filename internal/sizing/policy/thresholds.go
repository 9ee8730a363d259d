package policy

import "time"

// Two factors say whether measurements differ.
const (
	// Noise is the factor by which two measurements of the same thing may differ.
	Noise = 1.1
	// ClearlyMore is the factor from which one measurement shows something that the other has missed.
	ClearlyMore = 1.5
)

const (
	// EnoughPast is how long a history must be to include a nightly task and a daily peak.
	EnoughPast = 24 * time.Hour
	// WholeWeek is how long a history must be to include a weekly peak. A few hours may be missing at its ends.
	WholeWeek = 7*24*time.Hour - 3*time.Hour
)
