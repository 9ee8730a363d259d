package learn

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// maxAttempts limits how often the expected statuses are fitted to the copy: for its first replies, for its first
// load, and once to spare. Removing a route is always worth another attempt, because the routes are finite.
const maxAttempts = 3

// Trial is what one trial has shown of the copy.
type Trial struct {
	Observation trial.Observation
	// AtMaxLimits is true if the trial ran with the highest limits, so that a lack of resources explains no failure.
	AtMaxLimits bool
	// Copy describes the copy's replies and its CPU usage, beside those of a live Pod.
	Copy traffic.Copy
	// Lack is what a flag could give to the copy if it answers differently from the live Pods. It may be empty.
	Lack trial.Lack
}

// Refusal says that the copy refuses too many of production's requests for a test to be valid.
type Refusal struct {
	// Doubt makes the trial invalid.
	Doubt trial.Doubt
	// Changes has a sentence for each route that the copy answers differently.
	Changes []string
}

// Fit adapts the routes to the replies that the copy has given in a trial. If routes have changed, it tells the user,
// and updates the scenario file unless KeepsFile is true. If too few requests would be left, it keeps the routes and
// returns a Refusal.
func (t *Traffic) Fit(shown Trial, tell event.Listener) (_ *Refusal, changed bool) {
	o := shown.Observation
	covered := t.Seen.Covered()
	after, changes := t.Seen.After(o, shown.AtMaxLimits)
	t.coveredAtFirst = max(t.coveredAtFirst, covered)
	if doubt, refused := after.Refused(t.coveredAtFirst, o, shown.Copy); refused {
		return &Refusal{Doubt: doubt, Changes: changes}, false
	}
	keepsStatuses := len(changes) == 0 || t.attempts >= maxAttempts
	if after.Covered() == covered && keepsStatuses {
		t.Fitted = o.Load != nil && len(o.Kills) == 0
		return nil, false
	}
	if after.Covered() < min(covered, production.EnoughCovered) {
		t.Lack = cmp.Or(t.Lack, shown.Lack)
	}
	t.Seen = after
	t.changes = append(t.changes, changes...)
	t.attempts++
	t.announceChanges(changes, tell)
	if t.KeepsFile() {
		return nil, true
	}
	if err := t.rewriteFile(); err != nil {
		tell.Notice(err.Error())
	}
	return nil, true
}

// announceChanges tells the user that the trial is repeated. The notice names the first change, and counts the rest.
func (t *Traffic) announceChanges(changes []string, tell event.Listener) {
	summary := strings.Join(changes, "\n")
	if len(changes) > 1 {
		tell.Detail(summary)
		summary = fmt.Sprintf("%s; and %s", changes[0], units.Count(len(changes)-1, "more route"))
	}
	tell.Notice(fmt.Sprintf("%s\nthe trial is repeated, with the routes of %s of production's requests",
		summary, units.Percent(t.Seen.Covered())))
}

// KeepsFile reports whether changes to the routes hold for this run only, and stay out of the scenario file. That is
// so if the user may have edited the file, or if a later run with a token or with data will need all routes.
func (t *Traffic) KeepsFile() bool { return t.FromEarlierRun || t.Lack != "" }

// ApplyChanges returns the traffic of a scenario file with the changes that Fit has made. If too few of production's
// requests are left, the paths of the result count as assumed.
func (t *Traffic) ApplyChanges(original scenarios.Traffic) scenarios.Traffic {
	fitted := original
	fitted.Hits = t.Seen.Fitted(original.Hits)
	if t.Seen.Covered() < production.EnoughCovered {
		fitted.Assumed = lists.AppendNew(slices.Clone(original.Assumed), scenarios.AssumedPath)
	}
	return fitted
}
