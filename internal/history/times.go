package history

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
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
			_, monthFirst := (&clock{zone: time.UTC, anyZone: true}).read(text)
			_, dayFirst := (&clock{zone: time.UTC, anyZone: true, dayFirst: true}).read(text)
			if !monthFirst && !dayFirst || isCount(cell) != numeric {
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

func isCount(text string) bool {
	_, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64)
	return err == nil
}

// clock reads the times of one column.
type clock struct {
	// zone is that of times that name none; zoneless says that there was one.
	zone     *time.Location
	zoneless bool
	dayFirst bool
	// anyZone lets abbreviations pass whose offset is not known.
	anyZone bool
	// last is the time before.
	last time.Time
}

// timeShape has the date, hours, minutes, seconds, AM or PM, and the zone.
var (
	timeShape = regexp.MustCompile(`^(?:[A-Z]{3,9},? )??(\d{1,4}[-/.]\d\d?[-/.]\d{1,4}|\d\d?[-/ ][A-Z]{3,9}[-/ ]\d{2,4}|[A-Z]{3,9} \d\d?,? \d{4})` +
		`(?:(?:T|:|,? |,? @ |,? AT )(\d\d?):(\d\d)(?::(\d\d)(?:[.,]\d+)?)? ?([AP]M)? ?(Z|(?:UTC|GMT)?[+-]\d\d(?::?\d\d)?|[A-Z]{3,4})?(?: [A-Z]{3,4})?)?$`)
	dateMarks = strings.NewReplacer("/", " ", "-", " ", ".", " ", ",", "")
)

func (c *clock) read(text string) (time.Time, bool) {
	text = strings.ToUpper(strings.Join(strings.Fields(text), " "))
	if isCount(text) {
		return c.counted(text)
	}
	parts := timeShape.FindStringSubmatch(text)
	if parts == nil {
		return time.Time{}, false
	}
	date, ok := c.date(parts[1])
	var hms [3]int
	for i := range hms {
		hms[i], _ = strconv.Atoi(parts[2+i]) // a missing part is 0
	}
	if parts[5] != "" {
		hms[0] %= 12
	}
	if parts[5] == "PM" {
		hms[0] += 12
	}
	wall := date.Add(time.Duration(hms[0]*3600+hms[1]*60+hms[2]) * time.Second)
	if !ok || hms[0] > 24 || hms[1] > 59 || hms[2] > 60 {
		return wall, false
	}
	switch zone := parts[6]; {
	case zone == "":
		return c.local(wall), true
	case zone == "Z" || zone == "UTC" || zone == "GMT":
		return wall, true
	case strings.ContainsAny(zone, "+-"):
		offset, err := time.Parse("-0700", (strings.ReplaceAll(strings.TrimLeft(zone, "UTCGM"), ":", "") + "00")[:5])
		_, seconds := offset.Zone()
		return wall.Add(-time.Duration(seconds) * time.Second), err == nil
	default:
		at, err := time.ParseInLocation(time.DateTime+" MST", wall.Format(time.DateTime)+" "+zone, c.zone)
		return at, err == nil && (c.anyZone || at.Location() == c.zone)
	}
}

// date is midnight in UTC.
func (c *clock) date(text string) (time.Time, bool) {
	layouts := []string{"2006 1 2", "1 2 2006", "1 2 06", "2 Jan 2006", "2 January 2006", "2 Jan 06", "Jan 2 2006", "January 2 2006"}
	if c.dayFirst || strings.Contains(text, ".") {
		layouts[1], layouts[2] = "2 1 2006", "2 1 06"
	}
	text = dateMarks.Replace(text)
	for _, layout := range layouts {
		if date, err := time.Parse(layout, text); err == nil {
			return date, date.Year() >= 1970 && date.Year() < 2200
		}
	}
	return time.Time{}, false
}

// counted reads seconds, or thousandths of them and less, since 1970, and the days since 1900 of a spreadsheet.
func (c *clock) counted(text string) (time.Time, bool) {
	n, _ := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64) // it is a count
	if 36526 <= n && n < 73050 {                                       // 2000 to 2100
		return c.local(time.Unix(int64(math.Round((n-25569)*86400)), 0).UTC()), true
	}
	for range 3 {
		if n > 1e11 {
			n /= 1000
		}
	}
	return time.Unix(int64(n), 0), 9e8 < n && n < 4e9
}

// local is the instant at which the clocks of the zone showed wall. If they did so twice, it is the first that comes after the time before.
func (c *clock) local(wall time.Time) time.Time {
	c.zoneless = true
	at := time.Date(wall.Year(), wall.Month(), wall.Day(), wall.Hour(), wall.Minute(), wall.Second(), 0, c.zone)
	for _, shift := range []time.Duration{-time.Hour, 0, time.Hour} {
		if other := at.Add(shift); other.Hour() == at.Hour() && other.After(c.last) {
			at = other
			break
		}
	}
	c.last = at
	return at
}

// timed are the rows that have a time, in their order.
type timed struct {
	clock
	rows []row
	// skipped are the others, but for headers.
	skipped []row
}

func (s *sheet) timed(c clock) timed {
	t := timed{clock: c}
	for _, r := range s.rows {
		if at, ok := t.read(s.when.text(r)); ok {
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

var eitherOrder = regexp.MustCompile(`^\d\d?[-/]\d\d?[-/]`)

// readTimes leaves the rows that have a time, the earliest first. 01/02/2026 is read in the order in which all rows are dates and lie closest together.
func (s *sheet) readTimes(zone *time.Location) (notes []string, err error) {
	c := clock{zone: cmp.Or(zone, time.UTC)}
	t := s.timed(c)
	if eitherOrder.MatchString(s.when.text(s.rows[0])) {
		other := s.timed(clock{zone: c.zone, dayFirst: true})
		if cmp.Or(cmp.Compare(len(other.skipped), len(t.skipped)), cmp.Compare(math.Abs(other.seconds()), math.Abs(t.seconds()))) < 0 {
			t, c.dayFirst = other, true
		}
		notes = append(notes, "the dates are read as "+map[bool]string{false: "month/day/year", true: "day/month/year"}[c.dayFirst])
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
	if t.zoneless && zone == nil {
		notes = append(notes, "the times name no zone, and are taken for UTC; --timezone says otherwise")
	}
	s.rows = t.rows
	slices.SortStableFunc(s.rows, func(a, b row) int { return cmp.Compare(a.at, b.at) })
	return notes, nil
}
