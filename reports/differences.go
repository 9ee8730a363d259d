package reports

import (
	"fmt"
	"io"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
)

func differenceLegend() []string {
	return []string{"~ is a difference within the noise, the smallest change that these trials can show.", fmt.Sprintf(
		"If nothing changed, there is a %s chance that any row shows \"worse\", and the same for \"better\".", units.Percent(baseline.FalseAlarms))}
}

// Differences writes a table like benchstat's: before, after, the change with its noise, p and n.
func Differences(w io.Writer, all []Difference, style Style) error {
	_, err := io.WriteString(w, differenceTable(all, style)+strings.Join(differenceLegend(), "\n")+"\n")
	return err
}

// DifferencesJSON writes an array in base units.
func DifferencesJSON(w io.Writer, all []Difference) error { return indented(w, all) }

// DifferencesMarkdown writes the table for a merge request.
func DifferencesMarkdown(w io.Writer, all []Difference) error {
	_, err := io.WriteString(w, differenceGrid(all).markdown()+"\n"+markdown(strings.Join(differenceLegend(), " "))+"\n")
	return err
}

func differenceGrid(all []baseline.Difference) grid {
	g := grid{Head: []string{"Figure", "Before", "After", "Change", "Noise", "p", "n"}, Class: "amounts"}
	for _, d := range all {
		before, after := d.Means()
		g.Rows = append(g.Rows, []string{Clean(d.Name()), before, after, differenceChange(d), "±" + d.Size(d.Noise),
			pText(d.P), fmt.Sprintf("%d+%d", d.BeforeTrials, d.AfterTrials)})
	}
	return g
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
	if !d.Worse && !d.Better {
		return "~"
	}
	sign, word := "+", "better"
	if d.Change < 0 {
		sign = "−"
	}
	if d.Worse {
		word = "worse"
	}
	if d.AtLeast {
		sign = "≥ " + sign
	}
	return sign + d.Size(d.Change) + " " + word
}

func differenceTable(all []baseline.Difference, style Style) string {
	g := differenceGrid(all)
	for i, row := range g.Rows {
		switch {
		case all[i].Worse:
			row[3] = style.apply(Bad, row[3])
		case all[i].Better:
			row[3] = style.apply(Good, row[3])
		}
	}
	return g.terminal(style)
}
