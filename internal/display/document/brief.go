package document

import (
	"fmt"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// widest is the number of columns that a brief text keeps to.
const widest = 120

// Brief is Text in so many lines of 120 columns at most. It gives up what matters least, until the rest fits. The
// verdict, its first reason, Safety, errors and the next command always stay, even if they need more. It cuts off
// no sentence.
func (d Document) Brief(style Style, most int) string {
	fits := func(text string) bool { return strings.Count(text, "\n") <= most }
	if text := d.Text(style); fits(text) && widthOf(text) <= widest {
		return text
	}
	b := brief{Document: d}
	b.Why, b.Facts, b.Tables = withoutEmpty(d.Why), withoutEmpty(d.Facts), withRows(d.Tables)
	for !fits(b.text(style)) && b.shorten() {
	}
	return b.text(style)
}

func withoutEmpty(all []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(text string) bool { return text == "" })
}

func widthOf(text string) (most int) {
	for row := range strings.Lines(text) {
		most = max(most, ansi.StringWidth(row))
	}
	return most
}

// brief is a document that is being shortened.
type brief struct {
	Document
	// folded counts the warnings that only the report has.
	folded int
	// foldedRows counts the rows of the last table that only the report has.
	foldedRows int
}

// fewestRows are the values of one container.
const fewestRows = 4

// shorten is false if nothing more may go.
func (b *brief) shorten() bool {
	last := len(b.Warnings) - 1
	switch {
	case len(b.Facts) > 1: // the first, the money, outlasts the warnings
		b.Facts = b.Facts[:len(b.Facts)-1]
	case last >= 0 && b.Warnings[last].Level != Error:
		b.Warnings, b.folded = b.Warnings[:last], b.folded+1
	case len(b.Facts) > 0:
		b.Facts = nil
	case len(b.Why) > 1:
		b.Why = b.Why[:len(b.Why)-1]
	case len(b.Tables) > 0 && b.keptRows() > fewestRows+1:
		b.foldedRows = max(b.foldedRows+1, 2) // the note takes the place of one
	default:
		return false
	}
	return true
}

func (b brief) keptRows() int { return len(b.Tables[len(b.Tables)-1].Rows) - b.foldedRows }

func (b brief) tables() []Table {
	if b.foldedRows == 0 {
		return b.Tables
	}
	all := slices.Clone(b.Tables)
	last := &all[len(all)-1]
	*last = last.only(b.keptRows())
	last.Note = fmt.Sprintf("The report has all %d rows, and so has --verbose.", b.keptRows()+b.foldedRows)
	return all
}

func (b brief) text(style Style) string {
	text := line(style.Apply(Doubt, b.Banner))
	verdict := Document{Verdict: b.Verdict, Extent: b.Extent}.Text(style)
	text += ansi.Wordwrap(verdict, widest, "") + wrapped(b.Why)
	for _, t := range withRows(b.tables()) {
		text += narrowed(t).Text(style)
	}
	text += wrapped(b.Pods) + wrapped(b.Facts) + wrapped(b.Safety)
	for _, w := range b.Warnings {
		text += w.wrapped(style, widest)
	}
	if b.folded > 0 {
		text += line(fmt.Sprintf("Warnings for which there is no room here: %d. The report and --verbose have all.",
			b.folded))
	}
	return text + stepsText(b.Next, style, widest)
}

// narrowest is the least width of a column that is wrapped.
const narrowest = 30

// narrowed wraps the last column of a table.
func narrowed(t Table) Table {
	if len(t.Head) == 0 {
		return t
	}
	last, room := len(t.Head)-1, widest
	for column, head := range t.Head[:last] {
		cells := lists.Map(t.Rows, func(row []string) string { return row[column] })
		room -= widthOf(strings.Join(append(cells, head), "\n")) + len("  ")
	}
	t.Rows = lists.Map(t.Rows, func(row []string) []string {
		row = slices.Clone(row)
		row[last] = strings.Join(wrap(row[last], max(room, narrowest)), "\n")
		return row
	})
	return t
}

func wrapped(sentences []string) (text string) {
	for _, sentence := range sentences {
		text += lines(wrap(sentence, widest))
	}
	return text
}
