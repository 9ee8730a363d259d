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
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Covered is the share of production's requests whose routes are sent.
func (s Seen) Covered() (share float64) {
	for _, r := range s.Routes {
		if r.Unsent == "" {
			share += r.Share
		}
	}
	return min(share, 1)
}

// mostShown routes are listed, and mostSent become hits.
const mostShown, mostSent = 10, 50

func name(r recorded.Route) string {
	return printable.Line(strings.TrimSpace(r.Method + " " + r.Path[:min(len(r.Path), 80)]))
}

// Text is for the plan.
func (s Seen) Text(object string) string {
	text := fmt.Sprintf("%s got these requests in the last %s, by %s:\n", object, units.Time(s.Over.Round(time.Second)), s.Source)
	for _, r := range s.Routes[:min(len(s.Routes), mostShown)] {
		if text += fmt.Sprintf("  %6s  %s", units.Percent(r.Share), name(r)); r.Unsent != "" {
			text += " (not sent: " + r.Unsent + ")"
		}
		text += "\n"
	}
	if rest := len(s.Routes) - mostShown; rest > 0 {
		text += fmt.Sprintf("  %6s  and %s\n", "", units.Count(rest, "rarer route"))
	}
	return text + fmt.Sprintf("the test sends the routes of %s of them, and only to the copy", units.Percent(s.Covered()))
}

// File is the scenario file with these routes as its hits, and its data files, whose names begin with prefix.
func (s Seen) File(w scenarios.Workload, g scenarios.Guess, prefix string) (text []byte, files map[string][]byte) {
	host := ""
	for _, h := range g.Headers { // a service that refuses other names has its own in the probe
		if strings.EqualFold(h[0], "Host") {
			host = h[1]
		}
	}
	written, _ := recorded.WriteRoutes(s.Routes, prefix, host)
	written.Hits = fmt.Sprintf("    # From %s: %s of production's requests. Each weight is a percentage of all.\n", printable.Line(s.Source), units.Percent(s.Covered())) + written.Hits
	for _, r := range s.Routes[:min(len(s.Routes), mostSent)] {
		if r.Unsent != "" {
			written.Hits += fmt.Sprintf("    # Not sent: %+q, %s of the requests; %s.\n", name(r), units.Percent(r.Share), r.Unsent)
		}
	}
	written.Learned = true
	written.AssumedPath, written.AssumedRate = s.Covered() < production.EnoughCovered, slices.Contains(g.Assumed, scenarios.AssumedRate)
	return written.In(scenarios.InitObject(w, g)), written.Files
}

// After returns the routes as the first trial shows them in the copy, and a sentence for each that has changed. A route that is mostly refused
// is no longer sent, nor is one that always fails with ample limits. One that is refused now and then, as for a deleted item, expects that status.
func (s Seen) After(o trial.Observation, ample bool) (_ Seen, changes []string) {
	kinds := o.Refused
	if o.Load != nil && len(o.Kills) == 0 {
		kinds = o.Load.Kinds
	}
	s.Routes = slices.Clone(s.Routes)
	_, names := recorded.WriteRoutes(s.Routes, "", "")
	for _, k := range kinds {
		at := slices.Index(names, k.Name)
		if at < 0 {
			continue
		}
		r, refused, status := &s.Routes[at], int64(0), 0
		var unexpected []int
		for _, code := range slices.Sorted(maps.Keys(k.Statuses)) {
			expected := slices.Contains(r.Statuses, code)
			if code < 300 || code >= 500 || code < 400 && expected || slices.Contains([]int{304, 408, 429}, code) {
				continue
			}
			if refused += k.Statuses[code]; k.Statuses[code] > k.Statuses[status] {
				status = code
			}
			if !expected {
				unexpected = append(unexpected, code)
			}
		}
		oneOfMany := o.Load == nil && status == 404 && slices.ContainsFunc(r.Targets, func(t string) bool { return t != r.Targets[0] })
		switch {
		case 2*refused > k.Hits && !oneOfMany:
			r.Unsent = fmt.Sprintf("the copy answers %d%s", status, hints[status])
		case ample && k.OK+k.ExtraOK == 0 && k.Hits+k.ExtraHits >= 3:
			r.Unsent = "it always fails in the copy"
		case len(unexpected) > 0:
			r.Statuses = slices.Concat(r.Statuses, unexpected)
			changes = append(changes, fmt.Sprintf("%s: the copy answers some with %d, which now counts as ok", name(*r), unexpected[0]))
			continue
		default:
			continue
		}
		changes = append(changes, fmt.Sprintf("%s (%s of production's requests) is left out: %s", name(*r), units.Percent(r.Share), r.Unsent))
	}
	return s, changes
}

var hints = map[int]string{400: ", so it may need a query or a header", 401: ", so it needs a log-in", 403: ", so it needs a log-in",
	404: ", as it would if the data is on a volume: those of the copy are empty"}

// Missing names the busiest routes that none of these hits goes to, with their shares.
func (s Seen) Missing(hits []scenarios.Hit) (missing []string) {
	_, names := recorded.WriteRoutes(s.Routes, "", "")
	for i, r := range s.Routes {
		sent := production.Mix{{Method: r.Method, Path: r.Path, Share: 1}}.Covered(hits) > 0
		if !sent && !slices.ContainsFunc(hits, func(h scenarios.Hit) bool { return h.Name == names[i] }) && len(missing) < mostShown/2 {
			missing = append(missing, fmt.Sprintf("%s (%s)", name(r), units.Percent(r.Share)))
		}
	}
	return missing
}
