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

// Table is what the user says about a CSV file; all of it may be empty.
type Table struct {
	// Column names that of the rate, and Unit says what is in it.
	Column, Unit string
	// Decimal is "." or ",".
	Decimal string
	// Zone is that of times without one; nil: UTC.
	Zone *time.Location
}

// maxCSV holds a year in steps of 15 s; docs/files.md lists it for users.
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
	s, err := split(text)
	if err != nil {
		return h, err
	}
	rate, replicas, err := s.columns(t.Column, onlyReplicas)
	if err != nil {
		return h, err
	}
	if h.Notes, err = s.readTimes(t.Zone); err != nil {
		return h, err
	}
	if replicas >= 0 {
		if h.Replicas, _, err = s.series(replicas, t.Decimal); err != nil || onlyReplicas {
			return h, err
		}
	}
	values, notes, err := s.series(rate, t.Decimal)
	if err != nil {
		return h, err
	}
	h.Rate, notes, err = rates(values, t.Unit, s.name(rate)+" "+s.units.cell(rate)+" "+s.suffix, notes)
	h.Notes = append(h.Notes, notes...)
	return h, err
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
	best.findHeader(rows[:len(rows)-len(best.rows)])
	return best, nil
}

var unitCell = regexp.MustCompile(`(?i)^(|-|\(.*\)|\[.*\]|.*/(s|sec|m|min)|utc|m?s)$`)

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

var (
	replicasName = regexp.MustCompile(`(?i)replica|^pods?$|^instances$`)
	rateName     = regexp.MustCompile(`(?i)rate|rps|qps|rpm|hits|req|value|count|total`)
)

// columns finds those of the rate and of the replicas among the ones with numbers; -1: there is none.
func (s *sheet) columns(wanted string, onlyReplicas bool) (rate, replicas int, err error) {
	var numbers []int
	for _, r := range s.rows[:min(len(s.rows), 1000)] {
		for i, c := range r.cells {
			if !s.when.has(i) && !slices.Contains(numbers, i) && isNumber(c) {
				numbers = append(numbers, i)
			}
		}
	}
	var names []string
	for _, i := range numbers {
		names = append(names, fmt.Sprintf("%q", s.name(i)))
	}
	only := func(keep func(name string) bool) int {
		if found := slices.DeleteFunc(slices.Clone(numbers), func(i int) bool { return !keep(s.name(i)) }); len(found) == 1 {
			return found[0]
		}
		return -1
	}
	replicas = only(replicasName.MatchString)
	switch rate = only(func(name string) bool { return !replicasName.MatchString(name) }); {
	case onlyReplicas && replicas < 0 && rate < 0:
		return -1, -1, fmt.Errorf("the columns %s have numbers; name one \"replicas\"", strings.Join(names, ", "))
	case onlyReplicas && replicas < 0:
		return -1, rate, nil
	case onlyReplicas:
		return -1, replicas, nil
	case wanted != "":
		rate = only(func(name string) bool { return strings.EqualFold(name, wanted) })
	case rate < 0:
		rate = only(func(name string) bool { return rateName.MatchString(name) && !replicasName.MatchString(name) })
	}
	if rate < 0 {
		return -1, -1, fmt.Errorf("which column has the rate? Name one of %s with --column", strings.Join(names, ", "))
	}
	return rate, replicas, nil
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
		case n == 0 || out.Samples[n-1].At != r.at:
			out.Samples, same, s.suffix = append(out.Samples, replay.Sample{At: r.at, Value: value}), 1, suffix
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
	if len(out.Samples) < 2 {
		return out, nil, fmt.Errorf("column %s has fewer than two values", s.name(column))
	}
	out.Step = usualStep(out.Samples)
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
