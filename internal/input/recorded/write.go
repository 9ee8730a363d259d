package recorded

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Written is the traffic as parts of a scenario file.
type Written struct {
	scenarios.Recorded
	// Files are the data files, by their paths from the folder of the scenario file.
	Files map[string][]byte
	// Variables of the environment that hold what is secret.
	Variables []string
	// Notes say what was read, and what was left out, guessed or changed.
	Notes []string
}

// Write begins the names of its files with prefix. It fails if no call can be a hit.
func (t *Traffic) Write(prefix string) (Written, error) {
	chosen, err := t.choose()
	if err != nil {
		return Written{}, err
	}
	said := t.remarksOn(chosen)
	kinds := t.hitsOf(chosen.hosts, said, false)
	onlyMonitors := len(kinds) == 0
	if onlyMonitors {
		kinds = t.hitsOf(chosen.hosts, said, true)
	}
	if len(kinds) == 0 {
		return Written{}, errors.New("none of the calls can be replayed:\n  " + strings.Join(slices.Concat(said.lines(t.calls), t.unread()), "\n  "))
	}
	var taken int64
	for _, k := range kinds {
		taken += k.calls
	}
	w := Written{Files: map[string][]byte{}}
	names := map[string]bool{}
	var hits strings.Builder
	for _, k := range kinds {
		h := hit{kind: k, name: k.hitName(names), rows: k.chosen(), file: &w, said: said}
		hits.WriteString(h.text(100*float64(k.calls)/float64(taken), prefix))
	}
	w.Hits = hits.String()
	slices.Sort(w.Variables)
	w.Variables = slices.Compact(w.Variables)

	w.Notes = append(w.Notes, fmt.Sprintf("%d of %d calls became %s", taken, t.calls, units.Count(len(kinds), "kind")+" of request"))
	if chosen.main != nil {
		w.Notes[0] += fmt.Sprintf(": those to %s, %s", printable(chosen.main.name), chosen.why)
	}
	switch n := len(t.formats.names); {
	case n > 1:
		w.Notes = append(w.Notes, fmt.Sprintf("the lines have %d formats: %s. If a proxy and its service logged the same calls, the rates are too high", n, &t.formats))
	case n == 1:
		w.Notes = append(w.Notes, fmt.Sprintf("the format of the log: %s", &t.formats))
	}
	if onlyMonitors {
		w.AssumedPath, w.AssumedRate = true, true
		w.Notes = append(w.Notes, onlyMonitorsNote)
		delete(said, monitoring) // it says that they are left out
	} else {
		w.Notes = append(w.Notes, t.writeLoad(&w, chosen.hosts, taken)...)
	}
	w.Notes = slices.Concat(w.Notes, t.unread(), said.lines(t.calls))
	return w, nil
}

const onlyMonitorsNote = "only probes, health checks and scrapes can be replayed, and they do not show what users " +
	`ask for or how often; set the paths and the rate, then delete "assumed" in the file`

// writeLoad sets the load and what is assumed, and returns notes on them.
func (t *Traffic) writeLoad(w *Written, hosts []*host, taken int64) []string {
	var timed, untimed int64
	for _, h := range hosts {
		timed, untimed = timed+h.timed, untimed+h.untimed
	}
	w.AssumedRate = untimed*10 >= timed
	w.AssumedPath = slices.ContainsFunc(hosts, func(h *host) bool { return h.remarks[valuesMadeUp] != nil })
	switch {
	case t.described:
		return []string{"the rate is a guess, and every call has the same share; set both, then delete \"assumed\" in the file"}
	case timed == 0:
		return []string{"no time can be read, so the rate is a guess; set it and delete \"assumed\" in the file, " +
			"or name the field of the time with --field time=NAME or --pattern. \"kubectl logs --timestamps\" adds one"}
	}
	var note string
	w.Load, note = t.timelineOf(hosts).scenarios()
	if left := timed + untimed - taken; left > 0 {
		note += fmt.Sprintf("; it includes the %s that the service got but that can't be sent again", units.Count(left, "call"))
	}
	if t.pages != [pageClues]string{} {
		w.AssumedRate = true
		return []string{note, "a HAR file has the rates of one browser; multiply them by the number of users, " +
			`then delete "assumed" in the file`}
	}
	return []string{note}
}

// unread are notes on the files and lines that gave no call.
func (t *Traffic) unread() (notes []string) {
	if t.unreadable.total > 0 {
		notes = append(notes, fmt.Sprintf("no call can be read in %s; the first is %s", units.Count(t.unreadable.total, "line"), &t.unreadable))
		if t.unreadable.total > t.calls {
			notes[0] += ". That is most lines: if they are calls, describe them with --field or --pattern"
		}
	}
	if t.notCurl.total > 0 {
		notes = append(notes, fmt.Sprintf("only curl is read, and not %s: %s", units.Count(t.notCurl.total, "other command"), &t.notCurl))
	}
	if t.empty.total > 0 {
		notes = append(notes, fmt.Sprintf("no call can be read in %s: %s. The first is %s", units.Count(t.empty.total, "file"), &t.empty, t.firstEmpty))
	}
	return notes
}

func short(v float64) string { return strconv.FormatFloat(math.Round(v*100)/100, 'f', -1, 64) }
