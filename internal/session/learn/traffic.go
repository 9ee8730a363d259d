package learn

import (
	"fmt"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Traffic is the learned traffic of one run: its routes, its files, and the changes that the copy has made necessary.
type Traffic struct {
	// Seen has the routes, as Fit has last left them.
	Seen traffic.Seen
	// Text is the scenario file, as this run has last generated it. It is nil if FromEarlierRun is true.
	Text []byte
	// FromEarlierRun is true if an earlier run wrote the file. The user may have edited the file since, so changes to
	// the routes hold for this run only.
	FromEarlierRun bool
	// Fitted is true once a trial with load has shown that no more routes have to change.
	Fitted bool
	// Lack says why routes were left out, if a flag can bring them back. Otherwise it is empty.
	Lack trial.Lack

	workload scenarios.Workload
	guess    scenarios.Guess
	// path is the path of the scenario file. The names of its data files begin with prefix.
	path, prefix string
	// changes has a sentence for each change to a route.
	changes []string
	// attempts counts the trials after which the routes have changed.
	attempts int
	// coveredAtFirst is the share of production's requests that the test had before any change.
	coveredAtFirst float64
}

// FromSavedFile returns the traffic of the scenario file at path, which an earlier run has learned, so that its routes
// can be fitted to the copy. It returns nil if none of the file's hits is a route that can be fitted.
func FromSavedFile(path string, hits []scenarios.Hit) *Traffic {
	seen := traffic.Saved(hits)
	if len(seen.Routes) == 0 {
		return nil
	}
	seen.Source = path
	return &Traffic{Seen: seen, path: path, FromEarlierRun: true}
}

// Warnings returns at most one warning about the routes that have changed, however many they are.
func (t *Traffic) Warnings() []string {
	if len(t.changes) <= 1 {
		return t.changes
	}
	const text = "the copy answers %d routes differently, so the test has %s of production's requests; see the report"
	return []string{fmt.Sprintf(text, len(t.changes), units.Percent(t.Seen.Covered()))}
}

// Notes returns the notes for the report: each change that Warnings only counts, and the share of production's
// requests that the test has.
func (t *Traffic) Notes() []string {
	var notes []string
	if len(t.changes) > 1 {
		notes = append(notes, t.changes...)
	}
	const text = "the test has the routes of %s of production's requests, by %s"
	return append(notes, fmt.Sprintf(text, units.Percent(t.Seen.Covered()), t.Seen.Source))
}
