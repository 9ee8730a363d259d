package reports

import (
	"fmt"
	"io"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
)

// Differences writes a table like benchstat's: before, after, the change with its noise, p and n.
func Differences(w io.Writer, all []baseline.Difference, style Style) error {
	return write(w, differenceTable(all, true).Text(style))
}

// DifferencesJSON writes an array in base units.
func DifferencesJSON(w io.Writer, all []baseline.Difference) error { return indented(w, all) }

// DifferencesMarkdown writes the table for a merge request.
func DifferencesMarkdown(w io.Writer, all []baseline.Difference) error {
	return write(w, differenceTable(all, true).Markdown())
}

// differenceTable has the statistics too, if it is to be whole.
func differenceTable(all []baseline.Difference, whole bool) document.Table {
	t := document.Table{Head: []string{"Figure", "Before", "After", "Change", "Noise"}, Amounts: true, Note: "~ is a difference within the noise."}
	if whole {
		t.Head = append(t.Head, "p", "n")
		t.Note += fmt.Sprintf(" If nothing changed, there is a %s chance that any row shows \"worse\", and the same for \"better\".", units.Percent(baseline.FalseAlarms))
	}
	for _, d := range all {
		before, after := d.Means()
		t.Add([]string{clean(d.Name()), before, after, differenceChange(d), d.NoiseText(), pText(d.P), fmt.Sprintf("%d+%d", d.BeforeTrials, d.AfterTrials)}[:len(t.Head)]...)
		switch {
		case d.Worse:
			t.Mark(3, document.Bad)
		case d.Better:
			t.Mark(3, document.Good)
		}
	}
	return t
}

// pText prints p as benchstat does.
func pText(p float64) string {
	if p < 0.0005 {
		return "< 0.001"
	}
	return fmt.Sprintf("%.3f", p)
}

// differenceChange is "~" for a change that is not proven.
func differenceChange(d baseline.Difference) string {
	switch {
	case d.Worse:
		return signedSize(d) + " worse"
	case d.Better:
		return signedSize(d) + " better"
	}
	return "~"
}

// signedSize returns the size of a change, such as "+18%". A lower bound needs neither a sign nor a second bound.
func signedSize(d baseline.Difference) string {
	sign := "+"
	if d.Change < 0 {
		sign = "−"
	}
	if d.IsHuge(d.Change) {
		sign = ""
	} else if d.AtLeast {
		sign = "≥ " + sign
	}
	return sign + d.Size(d.Change)
}
