package scenarios

import (
	"cmp"
	"encoding/csv"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input"
)

// headerWithin is the number of lines with text among which the header is looked for.
const headerWithin = 20

// findHeader takes the first line and separator that give the most of the wanted names. If none gives any, it takes the
// first line, unless that is a title above a line with several columns.
func findHeader(text []byte, wanted []string) input.TableStart {
	keys := map[string]bool{}
	for _, name := range wanted {
		keys[columnKey(name)] = true
	}
	best, most, widest := input.TableStart{Offset: len(text), Line: 1, Separator: ','}, 0, 0
	var bestCells []string
	for at := range input.TableStarts(text, headerWithin) {
		cells, _ := at.Reader(text[:min(len(text), at.Offset+4<<20)]).Read() // a title need not be CSV
		named, found := countCells(cells, keys)
		switch {
		case found > most:
			best, most = at, found
		case most > 0:
		case widest == 0, named > widest && (at.Line == best.Line || widest == 1 && !variableShape.MatchString(strings.Join(bestCells, ","))):
			best, bestCells, widest = at, cells, max(named, 1)
		}
		if most > 0 && most == len(keys) {
			break
		}
	}
	return best
}

// countCells counts the cells with text, and the keys among them.
func countCells(cells []string, keys map[string]bool) (named, found int) {
	seen := map[string]bool{}
	for _, cell := range cells {
		if strings.TrimSpace(cell) != "" {
			named++
		}
		if key := columnKey(cell); keys[key] {
			seen[key] = true
		}
	}
	return named, len(seen)
}

// parseCSV reads the rows below a header line (RFC 4180), as spreadsheets save them.
func (d *dataReader) parseCSV(text []byte) {
	h := findHeader(text, d.wanted)
	if h.Titles > 0 {
		d.note(h.Line, "this line is taken for the header; the text above it is left out. If that is right, delete that text")
	}
	in, padded := h.Reader(text), h.Padded(text)
	var names []string
	var kept []int // the columns that have a name
	var empty, repeated leftOut
	firstLine, lastLine := 0, 0
	for !d.full() {
		row, err := in.Read()
		broken, isBroken := errors.AsType[*csv.ParseError](err)
		if isBroken {
			d.problem(h.Line-1+broken.Line, `not CSV: %s; put a value that holds a " in quotes, and write that " twice`, broken.Err)
		}
		if errors.Is(err, io.EOF) || isBroken {
			break
		}
		line, _ := in.FieldPos(0)
		line += h.Line - 1
		for i := 0; padded && i < len(row); i++ {
			row[i] = strings.TrimSpace(row[i])
		}
		switch {
		case blank(row) && (len(names) != 1 || len(row) != 1 || row[0] != ""): // "" is how one column holds an empty value
			empty.add(line)
		case names == nil:
			names, kept = row, d.setColumns(line, row)
		case len(row) > 1 && slices.Equal(row, names):
			repeated.add(line)
		case len(kept) > 0 && len(row) <= kept[len(kept)-1]:
			d.problem(line, "%d values; the header names %d columns", len(row), len(names))
		case len(row) > len(names) && !blank(row[len(names):]):
			d.problem(line, "%d values; the header names %d columns; put a value that holds %q in quotes", len(row), len(names), h.Separator)
		default:
			for to, from := range kept {
				row[to] = row[from]
			}
			d.data.Rows = append(d.data.Rows, row[:len(kept)])
			firstLine, lastLine = cmp.Or(firstLine, line), line
		}
	}
	if rows := d.data.Rows; len(rows) > 2 && len(kept) > 1 {
		if unlike(rows[0], rows[1:len(rows)-1]) {
			d.note(firstLine, "this row is unlike the others, and is sent like them; if it holds units, delete it")
		}
		if last := rows[len(rows)-1]; unlike(last, rows[1:len(rows)-1]) || totalLabel.MatchString(last[0]) {
			d.note(lastLine, "this row is unlike the others, and is sent like them; if it holds totals, delete it")
		}
	}
	d.noteLeftOut(empty, "empty rows")
	d.noteLeftOut(repeated, "rows that repeat the header")
	if len(d.data.Rows) == 0 && len(d.problems) == 0 {
		d.problem(1, "no rows; a header line and at least one row are needed")
	}
}

var (
	totalLabel  = regexp.MustCompile(`(?i)^((grand |sub)?totals?|sum):?$`)
	numberShape = regexp.MustCompile(`^[-+]?[0-9][0-9.,]*$`)
)

// unlike is true if row has an empty cell, and text in a column where all others have a number.
func unlike(row []string, others [][]string) bool {
	if !slices.Contains(row, "") {
		return false
	}
	for i, cell := range row {
		if cell != "" && !numberShape.MatchString(cell) && !slices.ContainsFunc(others, func(other []string) bool { return !numberShape.MatchString(other[i]) }) {
			return true
		}
	}
	return false
}

func blank(cells []string) bool {
	return !slices.ContainsFunc(cells, func(cell string) bool { return strings.TrimSpace(cell) != "" })
}

// leftOut counts rows of one kind.
type leftOut struct{ count, firstLine int }

func (l *leftOut) add(line int) {
	if l.count++; l.count == 1 {
		l.firstLine = line
	}
}

func (d *dataReader) noteLeftOut(rows leftOut, kind string) {
	if rows.count > 0 {
		d.note(rows.firstLine, "%s are left out: %d, the first in this line; delete them", kind, rows.count)
	}
}
