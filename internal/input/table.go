package input

import (
	"bytes"
	"encoding/csv"
	"iter"
	"regexp"
)

// TableStart is a line at which the table of a CSV file may begin, with a separator that it may have.
type TableStart struct {
	// Offset is in bytes; Line counts from 1.
	Offset, Line int
	// Titles is the number of lines with text above it.
	Titles    int
	Separator rune
}

// separatorLine is what Excel understands above a table.
var separatorLine = regexp.MustCompile(`(?i)^"?sep=([,;\t|])"?\n`)

// TableStarts yields so many of the first lines with text, each with every usual separator, the comma first. A file that names its
// separator gets only that one. The caller knows what its header or its rows look like, and takes the best.
func TableStarts(text []byte, lines int) iter.Seq[TableStart] {
	return func(yield func(TableStart) bool) {
		separators, at := []rune{',', ';', '\t', '|'}, TableStart{Line: 1}
		if found := separatorLine.FindSubmatch(text); found != nil {
			separators, at.Offset, at.Line = []rune{rune(found[1][0])}, len(found[0]), 2
		}
		for line := range bytes.Lines(text[at.Offset:]) {
			if len(bytes.Trim(line, ",;|\" \t\n")) > 0 {
				for _, at.Separator = range separators {
					if !yield(at) {
						return
					}
				}
				if at.Titles++; at.Titles == lines {
					return
				}
			}
			at.Offset, at.Line = at.Offset+len(line), at.Line+1
		}
	}
}

// Reader reads the rows from this line on. They may differ in length.
func (s TableStart) Reader(text []byte) *csv.Reader {
	in := csv.NewReader(bytes.NewReader(text[s.Offset:]))
	in.Comma, in.FieldsPerRecord = s.Separator, -1
	in.TrimLeadingSpace = s.Padded(text) && s.Separator != '\t'
	return in
}

// Padded is true for a table that was typed with spaces beside its separators: "id, name".
func (s TableStart) Padded(text []byte) bool {
	line, _, _ := bytes.Cut(text[s.Offset:], []byte("\n"))
	inQuotes := false
	for i, c := range line {
		inQuotes = inQuotes != (c == '"')
		if c == ' ' && !inQuotes && (i == 0 || i == len(line)-1 || rune(line[i-1]) == s.Separator || rune(line[i+1]) == s.Separator) {
			return true
		}
	}
	return false
}
