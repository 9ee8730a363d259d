package document

import (
	"slices"
	"strings"
)

// shortLines is the length of a result that has no problem. With the path of the report, that makes twelve lines.
const shortLines = 11

// Short returns the document in eleven lines of 120 columns, if it fits there without losing anything that the reader
// acts on. It gives up the empty lines first, and then the minor rows of the tables. ok is false if that is not enough.
func (d Document) Short(style Style) (text string, ok bool) {
	fits := func(text string) bool { return strings.Count(text, "\n") <= shortLines && widthOf(text) <= widest }
	if text = d.Text(style); fits(text) {
		return text, true
	}
	if text = (brief{Document: d}).text(style); fits(text) {
		return text, true
	}
	if len(d.Safety)+len(d.Warnings) > 0 { // they may be about a value that stays
		return "", false
	}
	d.Tables = slices.Clone(d.Tables)
	for i, t := range d.Tables {
		d.Tables[i] = t.only(len(t.Rows) - len(t.minor))
	}
	text = brief{Document: d}.text(style)
	return text, fits(text)
}

// Compact returns what Text does, without the empty lines.
func (d Document) Compact(style Style) string { return strings.ReplaceAll(d.Text(style), "\n\n", "\n") }
