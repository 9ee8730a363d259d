package main

import (
	"fmt"
	"io"
	"math"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
)

// writeTables writes what is known of the services, as Markdown for docs/internals/oracle.md.
func writeTables(w io.Writer, records []record) {
	fmt.Fprintln(w, "| service | trials, time | limit | least that passes | recommended | above it | later soaks |")
	fmt.Fprintln(w, "|---|---|---|---|---|---|---|")
	for _, r := range records {
		if r.Tuned == nil {
			continue
		}
		name, search, soaks := r.Service, fmt.Sprintf("%d, %s", r.Tuned.Trials, r.Tuned.Took.Round(time.Second)), r.laterSoaks()
		for _, e := range r.Tuned.Result.Evidence {
			least, above := "?", "?"
			if v := r.leastOf(e.Limit); v > 0 {
				least, above = amount(e.Resource, v), fmt.Sprintf("%+.0f%%", (float64(e.Recommended)/float64(v)-1)*100)
			}
			fmt.Fprintf(w, "| %s | %s | %s %s | %s | %s | %s | %s |\n", name, search, e.Container, e.Resource, least,
				amount(e.Resource, e.Recommended), above, soaks)
			name, search, soaks = "", "", ""
		}
		if len(r.Tuned.Result.Evidence) == 0 {
			fmt.Fprintf(w, "| %s | %s | %s | | | | |\n", name, search, r.Tuned.Result.Why)
		}
	}
	fmt.Fprintln(w, "\n| service | highest rate of the sweep | `plimsoll capacity` | below it | time | what gave way |")
	fmt.Fprintln(w, "|---|---|---|---|---|---|")
	for _, r := range records {
		if c := r.Capacity; c != nil {
			fmt.Fprintf(w, "| %s | %.0f/s | %.0f/s | %.0f%% | %s | %s |\n", r.Service, c.Swept, c.Found, (1-c.Found/c.Swept)*100,
				c.Took.Round(time.Second), c.Why)
		}
	}
}

func (r record) leastOf(limit trial.Limit) int64 {
	for _, l := range r.Least {
		if l.Limit == limit {
			return l.Value
		}
	}
	return 0
}

// laterSoaks: "4 of 5 passed in 1h10m, with −3 to +20% CPU for the same hits: p99 < 200ms: 0.31".
func (r record) laterSoaks() string {
	if len(r.Soaks) == 0 {
		return ""
	}
	passed, least, most := 0, math.Inf(1), math.Inf(-1)
	var why []string
	for _, s := range r.Soaks {
		if s.Cores > 0 && r.Tuned.Cores > 0 {
			least, most = min(least, s.Cores/r.Tuned.Cores), max(most, s.Cores/r.Tuned.Cores)
		}
		if s.Passed {
			passed++
		} else {
			why = append(why, s.Why)
		}
	}
	text := fmt.Sprintf("%d of %d passed", passed, len(r.Soaks))
	if span := r.Soaks[len(r.Soaks)-1].At.Sub(r.Soaks[0].At).Round(time.Minute); span > 0 {
		text += " in " + units.Time(span)
	}
	if least <= most {
		text += fmt.Sprintf(", with %+.0f to %+.0f%% CPU for the same hits", (least-1)*100, (most-1)*100)
	}
	if len(why) > 0 {
		text += ": " + strings.Join(why, "; ")
	}
	return text
}
