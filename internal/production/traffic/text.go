package traffic

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// mostShown routes that are not sent are listed. The others are counted.
const mostShown = 10

func name(r recorded.Route) string {
	return printable.Line(strings.TrimSpace(r.Method + " " + r.Path[:min(len(r.Path), 80)]))
}

// Text says what was seen, and what a test leaves out. Listed has what it sends.
func (s Seen) Text(object string) string {
	lines := []string{fmt.Sprintf("the test has the routes of %s of the requests that %s got in the last %s, by %s",
		units.Percent(s.Covered()), object, units.Time(s.Over.Round(time.Second)), printable.Line(s.Source))}
	leftOut := func(share float64, what, why string) {
		lines = append(lines, fmt.Sprintf("  %6s  %s (not sent: %s)", units.Percent(share), what, why))
	}
	counted, failed := map[string][]recorded.Route{}, 1.0
	for _, r := range s.Routes {
		failed -= r.Share + r.Unusual
		switch {
		case r.Unsent == "":
		case r.Proven() && len(lines) <= mostShown:
			leftOut(r.Share, name(r), r.Unsent)
		default:
			counted[r.Unsent] = append(counted[r.Unsent], r)
		}
	}
	for _, why := range slices.Sorted(maps.Keys(counted)) {
		reason := why
		if len(counted[why]) > 1 {
			reason = "for each, " + why
		}
		leftOut(shareOf(counted[why]), units.Count(len(counted[why]), "route"), reason)
	}
	if s.unusual > 0 {
		leftOut(s.unusual, "requests to tested routes", "their query or a value is unusual")
	}
	if failed > 1e-6 { // more than an error of rounding
		leftOut(failed, "other requests", "they failed in production")
	}
	return strings.Join(lines, "\n")
}

// Listed has a line for every hit, with its share and its data file. Below it are the names that the hit has in
// place of a parameter, and those of its query: an action could hide among them.
func Listed(hits []scenarios.Hit) (lines []string) {
	all := weightOf(hits)
	for _, h := range hits {
		line := fmt.Sprintf("%6s  %s", units.Percent(h.Weight/all), h.Route())
		if h.Data == nil {
			lines = append(lines, line)
			continue
		}
		lines = append(lines, fmt.Sprintf("%s (%s in %s)", line, units.Count(len(h.Data.Rows), "row"), h.Data.File))
		for i, column := range h.Data.Columns {
			if names := namesIn(h.Data, i); len(names) > 0 {
				lines = append(lines, fmt.Sprintf("%10s%s: %s", "", column, listOf(names)))
			}
		}
	}
	return lists.Map(lines, printable.Line)
}

// namesIn a column are its words, or the names of the parameters of a query. Ids and tokens are in the file alone.
func namesIn(data *scenarios.Data, column int) []string {
	names := map[string]bool{}
	for _, row := range data.Rows {
		path, query, _ := strings.Cut(row[column], "?")
		names[path] = true
		for pair := range strings.SplitSeq(query, "&") {
			key, _, _ := strings.Cut(pair, "=")
			names[key] = true
		}
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(names)), func(name string) bool {
		hasValue := slices.ContainsFunc(strings.Split(name, "/"), func(s string) bool { return !recorded.IsWords(s) })
		return name == "" || hasValue || recorded.IsStaticFile(name)
	})
}

// mostNames are listed. More than these are no routes of a program.
const mostNames = 30

func listOf(names []string) string {
	if len(names) > mostNames {
		return units.Count(len(names), "name") + ", which are in the file"
	}
	return strings.Join(names, ", ")
}

// Missing names the busiest routes that none of these hits goes to, with their shares.
func (s Seen) Missing(hits []scenarios.Hit) (missing []string) {
	for _, r := range s.Routes {
		if len(missing) == mostShown/2 {
			break
		}
		if r.Proven() && !slices.ContainsFunc(hits, func(h scenarios.Hit) bool { return goesTo(h, r) }) {
			missing = append(missing, fmt.Sprintf("%s (%s)", name(r), units.Percent(r.Share)))
		}
	}
	return missing
}
