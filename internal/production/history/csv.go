package history

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/internal/input"
)

func csvColumns(text []byte, zone *time.Location) (all []column, notes []string, err error) {
	s, err := split(text)
	if err != nil {
		return nil, nil, err
	}
	for i, name := range s.header {
		if strings.HasPrefix(name, "_") {
			s.header[i] = strings.ToLower(name)
		}
	}
	if s.fromInflux() { // _start and _stop are the same in each row, and each table has annotations
		s.when = when{column: slices.Index(s.header, "_time")}
		s.rows = append(s.rows[:1], slices.DeleteFunc(s.rows[1:], func(r row) bool { return strings.HasPrefix(r.cell(0), "#") })...)
	}
	if notes, err = s.readTimes(zone); err != nil {
		return nil, nil, err
	}
	all, err = s.columns()
	return all, notes, err
}

// sheet is the table in a file, without what stands above it.
type sheet struct {
	separator rune
	header    []string // empty if it has none
	units     row      // below the header; likewise
	rows      []row
	when      when
	// suffix is the unit after the last number that was read.
	suffix string
}

type row struct {
	line  int
	cells []string
	at    int64
}

func (r row) cell(i int) string {
	if i >= len(r.cells) {
		return ""
	}
	return r.cells[i]
}

// headLines is how far down a table may begin.
const headLines = 50

// split takes the separator with which most of the first lines have a time and a number. A comma loses a tie, as it may be part of a number.
func split(text []byte) (sheet, error) {
	var best sheet
	var start input.TableStart
	most := 0
	for at := range input.TableStarts(text, 1) {
		head, _ := rowsOf(text, at, headLines) // with the right one, the error comes again
		if n := len(slices.DeleteFunc(head, func(r row) bool { _, ok := findWhen(r.cells); return !ok })); n > most || n == most && best.separator == ',' {
			start, best.separator, most = at, at.Separator, n
		}
	}
	if most == 0 {
		return best, fmt.Errorf("none of its first %d lines has a time and a number; write rows such as \"2026-03-01 12:00:00,250\"", headLines)
	}
	rows, err := rowsOf(text, start, len(text))
	if err != nil {
		return best, err
	}
	for i, r := range rows {
		var ok bool
		if best.when, ok = findWhen(r.cells); ok {
			best.rows = rows[i:]
			break
		}
	}
	best.preferVaryingTime()
	best.findHeader(rows[:len(rows)-len(best.rows)])
	return best, nil
}

var unitCell = regexp.MustCompile(`(?i)^(|-|\(.*\)|\[.*\]|.*/(s|sec|m|min|h)|%|rp[sm]|utc|m?s)$`)

// findHeader takes the last row above the numbers that has names. Rows between the two have units, or a time but no value yet.
func (s *sheet) findHeader(above []row) {
	for _, r := range slices.Backward(above) {
		_, timed := (&input.Times{Table: true}).Read(s.when.text(r))
		switch {
		case timed || len(r.cells) < 2:
		case slices.ContainsFunc(r.cells, func(c string) bool { return !unitCell.MatchString(c) }):
			s.header = r.cells
			return
		default:
			s.units = r
		}
	}
}

// rowsOf leaves out empty rows, and empty cells at the end of a row.
func rowsOf(text []byte, start input.TableStart, most int) (rows []row, err error) {
	r := start.Reader(text)
	r.LazyQuotes, r.TrimLeadingSpace = true, start.Separator != '\t'
	for len(rows) < most {
		cells, err := r.Read()
		if err == io.EOF {
			break
		} else if err != nil {
			return rows, err
		}
		line, _ := r.FieldPos(0)
		line += start.Line - 1
		for i, c := range cells {
			cells[i] = strings.Trim(strings.TrimSpace(c), `"'=`)
			if strings.Count(c, "\n") > 2 {
				return rows, fmt.Errorf("line %d: a quotation mark is not closed", line)
			}
		}
		for len(cells) > 0 && cells[len(cells)-1] == "" {
			cells = cells[:len(cells)-1]
		}
		if len(cells) > 0 {
			rows = append(rows, row{line: line, cells: cells})
		}
	}
	return rows, nil
}

// name is that in the header, else the number of the column.
func (s *sheet) name(column int) string {
	return cmp.Or(row{cells: s.header}.cell(column), fmt.Sprint(column+1))
}

// series leaves out the cells that have no value, and joins rows with the same time.
func (s *sheet) series(column int, decimal string) (out replay.Series, notes []string, err error) {
	if decimal, err = s.decimalOf(column, decimal); err != nil {
		return out, nil, err
	}
	repeated, first, same := 0, 0, 1.0
	for _, r := range s.rows {
		if isUnknown(r.cell(column)) {
			continue
		}
		value, suffix, ok := number(r.cell(column), decimal)
		switch n := len(out.Samples); {
		case len(s.header) > 0 && len(r.cells) > len(s.header) && isNumber(r.cells[len(s.header)]):
			return out, nil, fmt.Errorf("line %d has more columns than the header; put a number with %q in it between quotation marks", r.line, s.separator)
		case !ok || value < 0:
			return out, nil, fmt.Errorf("line %d, column %s: %.40q is not a number of 0 or more; correct it, or leave the cell empty", r.line, s.name(column), r.cell(column))
		case n > 0 && suffix != "" && s.suffix != "" && !strings.EqualFold(suffix, s.suffix):
			return out, nil, fmt.Errorf("line %d, column %s: the unit changes from %s to %s; export plain numbers",
				r.line, s.name(column), s.suffix, suffix)
		case n == 0 || out.Samples[n-1].At != r.at:
			out.Samples, same, s.suffix = append(out.Samples, replay.Sample{At: r.at, Value: value}), 1, cmp.Or(suffix, s.suffix)
		case value != out.Samples[n-1].Value:
			repeated, first, same = repeated+1, cmp.Or(first, r.line), same+1
			out.Samples[n-1].Value += (value - out.Samples[n-1].Value) / same
		}
	}
	switch {
	case 4*repeated > len(s.rows):
		return out, nil, fmt.Errorf("line %d and %d more have the time of another row; export the sum over all Pods, with seconds in the times", first, repeated-1)
	case repeated > 0:
		notes = append(notes, fmt.Sprintf("rows with the same time count as their mean (%d, the first in line %d); if the clocks were set back there, give --timezone", repeated, first))
	}
	if len(out.Samples) > 1 {
		out.Step = usualStep(out.Samples)
	}
	return out, notes, nil
}

// usualStep is the median.
func usualStep(samples []replay.Sample) time.Duration {
	steps := make([]int64, len(samples)-1)
	for i := range steps {
		steps[i] = samples[i+1].At - samples[i].At
	}
	slices.Sort(steps)
	return time.Duration(steps[(len(steps)-1)/2]) * time.Second
}
