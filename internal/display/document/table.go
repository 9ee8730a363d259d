package document

import "slices"

// Table has cells of text. A cell may have several lines.
type Table struct {
	// Title stands above the table and Note below it; both may be empty.
	Title, Note string
	Head        []string
	Rows        [][]string
	// Amounts aligns the columns to the right, except the first and those in Words.
	Amounts bool
	Words   []int

	roles map[cell]Role
	links map[cell]string
	minor []int
}

type cell struct{ row, column int }

// Add appends a row.
func (t *Table) Add(cells ...string) { t.Rows = append(t.Rows, cells) }

// Mark colours a cell of the last row.
func (t *Table) Mark(column int, role Role) {
	if t.roles == nil {
		t.roles = map[cell]Role{}
	}
	t.roles[cell{len(t.Rows) - 1, column}] = role
}

// Link makes a cell of the last row a link on a page.
func (t *Table) Link(column int, address string) {
	if t.links == nil {
		t.links = map[cell]string{}
	}
	t.links[cell{len(t.Rows) - 1, column}] = address
}

// Minor makes the last row one that a brief text leaves out before the others.
func (t *Table) Minor() { t.minor = append(t.minor, len(t.Rows)-1) }

// only keeps so many rows. The minor ones go first, and then the last.
func (t Table) only(rows int) Table {
	gone := t.minor[max(len(t.minor)-(len(t.Rows)-rows), 0):]
	short := t
	short.Rows, short.roles, short.links, short.minor = nil, nil, nil, nil
	for row, cells := range t.Rows {
		if slices.Contains(gone, row) || len(short.Rows) == rows {
			continue
		}
		short.Add(cells...)
		for column := range cells {
			if role, marked := t.roles[cell{row, column}]; marked {
				short.Mark(column, role)
			}
		}
	}
	return short
}

func withRows(all []Table) []Table {
	return slices.DeleteFunc(slices.Clone(all), func(t Table) bool { return len(t.Rows) == 0 })
}

func (t Table) isAmount(column int) bool {
	return t.Amounts && column > 0 && !slices.Contains(t.Words, column)
}
