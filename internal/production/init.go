package production

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
)

// String is like "production's peak is 312/s on 4 Pods (…)".
func (p Peak) String() string {
	pods := ""
	if p.Pods > 0 {
		pods = " on " + units.Count(p.Pods, "Pod")
	}
	return fmt.Sprintf("production's peak is %s%s (%s; the mean of %s before %s; history since %s)",
		units.Rate(p.Rate), pods, p.Source, units.Time(p.Window), p.At.UTC().Format(minute), p.Since.UTC().Format(minute))
}

const minute = "2006-01-02 15:04 UTC"

// EnoughCovered is the share of production's hits from which a mix is no longer a guess.
const EnoughCovered = 0.5

// ScenarioFile is that of scenarios.InitObject, with production's peak rate and its mix of routes. The notes are for the user.
func (r *Reader) ScenarioFile(ctx context.Context, w scenarios.Workload, g scenarios.Guess) (text []byte, notes []string, err error) {
	peak, err := r.Peak(ctx)
	if err != nil {
		return nil, nil, err
	}
	mix, err := r.Mix(ctx)
	if err != nil {
		return nil, nil, err
	}
	g.Rate, w.Replicas = peak.Tested(), r.Sharing(peak, w.Replicas)
	g.Assumed = slices.DeleteFunc(slices.Clone(g.Assumed), func(s string) bool { return s == scenarios.AssumedRate })
	notes = []string{fmt.Sprintf("%s: the file has %s for %s", peak, units.Rate(g.Rate), units.Count(w.Replicas, "replica"))}
	if mix == nil {
		return scenarios.InitObject(w, g), append(notes, "the metric names no routes, so the share of production's requests that the file covers "+
			"is not known: its one request is a guess"), nil
	}
	hits, covered, missing := mix.Hits()
	note := fmt.Sprintf("the file covers %s of production's requests", units.Percent(covered))
	if len(missing) > 0 {
		note += "; these routes are commented out until you complete them:\n  " + strings.Join(missing, "\n  ")
	}
	if len(mix) > mostRoutes {
		note += fmt.Sprintf("\n  the rarest %s are left out", units.Count(len(mix)-mostRoutes, "route"))
	}
	if covered == 0 { // the guessed hit stays, with the comments after it
		const next = "\n# How much is sent."
		return []byte(strings.Replace(string(scenarios.InitObject(w, g)), next, hits+next, 1)), append(notes, note), nil
	}
	if g.ServedPort > 0 { // a probe may use another
		w.Port = g.ServedPort
	}
	head := fmt.Sprintf("    # From %s: %s of production's requests. Metrics show no query strings, headers or bodies: add those that matter.\n",
		r.source.Name, units.Percent(covered))
	return scenarios.Recorded{Hits: head + hits, AssumedPath: covered < EnoughCovered}.In(scenarios.InitObject(w, g)), append(notes, note), nil
}
