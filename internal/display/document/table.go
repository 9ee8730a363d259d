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
	// minor and essential are rows.
	minor, essential []int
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

// Essential makes the last row one that a brief text leaves out after all others.
func (t *Table) Essential() { t.essential = append(t.essential, len(t.Rows)-1) }

// only keeps so many rows. Of those that matter equally, it keeps the first.
func (t Table) only(rows int) Table {
	var usual []int
	for row := range t.Rows {
		if !slices.Contains(t.essential, row) && !slices.Contains(t.minor, row) {
			usual = append(usual, row)
		}
	}
	kept := slices.Concat(t.essential, usual, t.minor)[:rows]
	short := t
	short.Rows, short.roles, short.links, short.minor, short.essential = nil, nil, nil, nil, nil
	for row, cells := range t.Rows {
		if !slices.Contains(kept, row) {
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
