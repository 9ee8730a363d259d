package history

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/input"
)

// when is the column of the time, or that of the date with the time of day after it.
type when struct {
	column int
	parted bool
}

func (w when) has(column int) bool { return column == w.column || w.parted && column == w.column+1 }

func (w when) text(r row) string {
	if w.parted {
		return r.cell(w.column) + " " + r.cell(w.column+1)
	}
	return r.cell(w.column)
}

var timeOfDay = regexp.MustCompile(`^\d\d?:\d\d`)

// findWhen is false unless the row has a time and a number. A time that is only a number comes last.
func findWhen(cells []string) (when, bool) {
	for _, numeric := range []bool{false, true} {
		for i, cell := range cells {
			w := when{i, i+1 < len(cells) && timeOfDay.MatchString(cells[i+1])}
			text := w.text(row{cells: cells})
			_, monthFirst := (&input.Times{Table: true, AnyZone: true}).Read(text)
			_, dayFirst := (&input.Times{Table: true, AnyZone: true, DayFirst: true}).Read(text)
			if _, isCount := input.Decimal(cell); !monthFirst && !dayFirst || isCount != numeric {
				continue
			}
			for j, other := range cells {
				if !w.has(j) && isNumber(other) {
					return w, true
				}
			}
		}
	}
	return when{}, false
}

// preferVaryingTime takes a later column of times if that has far more values: the first may say when the file was exported.
func (s *sheet) preferVaryingTime() {
	values := func(w when) int {
		seen := map[string]bool{}
		for _, r := range s.rows {
			seen[w.text(r)] = true
		}
		return len(seen)
	}
	cells := slices.Clone(s.rows[0].cells)
	for w, tries := s.when, 0; tries < 8; tries++ {
		for i := range cells {
			if w.has(i) {
				cells[i] = ""
			}
		}
		var found bool
		if w, found = findWhen(cells); !found {
			return
		}
		if !isNumber(cells[w.column]) && values(w) >= 2*values(s.when) {
			s.when = w
		}
	}
}

// timed are the rows that have a time, in their order.
type timed struct {
	input.Times
	rows []row
	// skipped are the others, but for headers.
	skipped []row
}

func (s *sheet) timed(c input.Times) timed {
	t := timed{Times: c}
	for _, r := range s.rows {
		if at, ok := t.Read(s.when.text(r)); ok {
			r.at = at.Unix()
			t.rows = append(t.rows, r)
		} else if !slices.Equal(r.cells, s.header) {
			t.skipped = append(t.skipped, r)
		}
	}
	return t
}

// seconds from the first row to the last; negative if the newest is on top.
func (t timed) seconds() float64 {
	if len(t.rows) == 0 {
		return 0
	}
	return float64(t.rows[len(t.rows)-1].at - t.rows[0].at)
}

// readTimes leaves the rows that have a time, the earliest first. 01/02/2026 is read in the order in which all rows are dates and lie closest together.
func (s *sheet) readTimes(zone *time.Location) (notes []string, err error) {
	c := input.Times{Table: true, Zone: zone}
	t := s.timed(c)
	if input.HasDayAndMonth(s.when.text(s.rows[0])) {
		other := s.timed(input.Times{Table: true, Zone: zone, DayFirst: true})
		if cmp.Or(cmp.Compare(len(other.skipped), len(t.skipped)), cmp.Compare(math.Abs(other.seconds()), math.Abs(t.seconds()))) < 0 {
			t, c.DayFirst = other, true
		}
		notes = append(notes, "the dates are read as "+map[bool]string{false: "month/day/year", true: "day/month/year"}[c.DayFirst])
	}
	if t.seconds() < 0 {
		slices.Reverse(s.rows)
		t = s.timed(c)
	}
	if n := len(t.skipped); n > 3+len(t.rows)/100 || len(t.rows) == 0 {
		return nil, fmt.Errorf("line %d: %.40q is not a time that can be read, like %d more; write 2026-03-01T12:00:00Z, or give --timezone if it ends with the name of a zone",
			t.skipped[0].line, s.when.text(t.skipped[0]), n-1)
	} else if n > 0 {
		notes = append(notes, fmt.Sprintf("rows without a time are left out (%d, the first in line %d)", n, t.skipped[0].line))
	}
	if t.Zoneless && zone == nil {
		notes = append(notes, "the times name no zone, and are taken for UTC; --timezone says otherwise")
	}
	s.rows = t.rows
	slices.SortStableFunc(s.rows, func(a, b row) int { return cmp.Compare(a.at, b.at) })
	return notes, nil
}
