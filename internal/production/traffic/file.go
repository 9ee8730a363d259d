package traffic

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/scenarios"
)

const logInHint = `    # If the service needs a log-in, add traffic.login (docs/load.md),
    # or give a test user's token with --header-from Authorization=env:VARIABLE.
`

// File is the scenario file with these routes as its hits, and its data files, whose names begin with prefix. A route
// that the copy has refused stays as a comment, with its data file.
func (s Seen) File(w scenarios.Workload, g scenarios.Guess, prefix string) (text []byte, files map[string][]byte) {
	var sent, unsent strings.Builder
	if s.Origin != "" {
		sent.WriteString("    # " + s.Origin + "\n")
	}
	fmt.Fprintf(&sent, "    # From %s: %s of production's requests. Each weight is a percentage of all.\n%s",
		printable.Line(s.Source), units.Percent(s.Covered()), logInHint)
	files = map[string][]byte{}
	for i, r := range s.Routes {
		if r.Unsent != "" && r.Proven() && (i < mostSent || r.Name != "") {
			fmt.Fprintf(&unsent, "    # Not sent: %+q, %s of the requests; %s.\n", name(r), units.Percent(r.Share),
				r.Unsent)
		}
		if r.Name == "" {
			continue
		}
		entry, data := r.Hit(prefix)
		maps.Copy(files, data)
		if r.Unsent == "" {
			sent.WriteString(entry)
			continue
		}
		for line := range strings.Lines(entry) {
			unsent.WriteString("    # " + strings.TrimPrefix(line, "    "))
		}
	}
	learned := scenarios.Recorded{Hits: sent.String() + unsent.String(), Learned: true, RateAccepted: g.RateAccepted,
		AssumedPath: s.Covered() < production.EnoughCovered,
		AssumedRate: slices.Contains(g.Assumed, scenarios.AssumedRate)}
	return learned.In(scenarios.InitObject(w, g)), files
}
