package history

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Table is what the user says about a CSV file; all of it may be empty.
type Table struct {
	// Column names the column of the rate, or with * several to add up, and Unit says what is in it.
	Column, Unit string
	// Decimal is "." or ",".
	Decimal string
	// Zone is that of times without one; nil: UTC.
	Zone *time.Location

	workload string
}

// maxCSV holds a year in steps of 15 s; docs/reference.md lists it for users.
const maxCSV = 64 << 20

func (t Table) validate() error {
	if t.Unit != "" && !slices.Contains(Units(), t.Unit) {
		return fmt.Errorf("--unit: %q given; allowed: %s", t.Unit, strings.Join(Units(), ", "))
	}
	if t.Decimal != "" && t.Decimal != "." && t.Decimal != "," {
		return fmt.Errorf("--decimal: %q given; allowed: \".\" or \",\"", t.Decimal)
	}
	return nil
}

// read takes a file of the rate, with or without replicas, or one of replicas alone.
func (t Table) read(name string, stdin io.Reader, onlyReplicas bool) (replay.History, error) {
	text, err := input.ReadText(name, stdin, maxCSV)
	if err != nil {
		return replay.History{}, err
	}
	h, err := t.parse(text, onlyReplicas)
	if err != nil {
		return h, fmt.Errorf("%s: %w", input.Name(name), err)
	}
	for i, note := range h.Notes {
		h.Notes[i] = input.Name(name) + ": " + note
	}
	return h, nil
}

func (t Table) parse(text []byte, onlyReplicas bool) (h replay.History, err error) {
	var all []column
	if jsonStart.Match(text) {
		t.Decimal = "."
		all, err = jsonColumns(text)
	} else {
		all, h.Notes, err = csvColumns(text, t.Zone)
	}
	if err != nil {
		return h, err
	}
	replicas := lists.Filter(all, func(c column) bool { return c.hasReplicas() && !boundName.MatchString(c.name) })
	if onlyReplicas && len(all) == 1 {
		replicas = all
	}
	if len(replicas) == 1 {
		h.Notes = slices.Insert(h.Notes, 0, "the column "+listed(replicas)+" is read as the real replicas")
		if h.Replicas, _, err = replicas[0].sheet.series(replicas[0].index, t.Decimal); err != nil || onlyReplicas {
			return h, err
		}
	} else if onlyReplicas {
		return h, fmt.Errorf("the columns %s have numbers; name one \"replicas\"", listed(all))
	}
	chosen, err := t.choose(all)
	if err != nil {
		return h, err
	}
	var notes []string
	h.Rate, notes, err = t.rate(chosen)
	h.Notes = append(notes, h.Notes...)
	return h, err
}
