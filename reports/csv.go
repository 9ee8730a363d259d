package reports

import (
	"encoding/csv"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/trial"
)

// CSV writes the answer for a spreadsheet, in millicores and bytes. The column "derived" has the recommended value.
func CSV(w io.Writer, r Run) error {
	rows := [][]string{{"container", "setting", "before", "derived", "evidence", "failed_just_below"}}
	for _, a := range answersOf(r) {
		recommended, trials, below := "", "no trial", ""
		if a.Recommended != nil {
			recommended = strconv.FormatInt(*a.Recommended, 10)
		}
		if len(a.Trials) > 0 {
			trials = trialsText(a.Trials)
		} else if !slices.ContainsFunc(r.Goal.Limits, func(s trial.Searched) bool { return s.Container == a.Container && s.Resource == a.Resource }) {
			trials = "not searched"
		}
		if b := a.Below; b != nil {
			below = fmt.Sprintf("%s: %s (trial %d)", a.Resource.Text(b.Value), named(modes, b.Mode), b.Trial)
		}
		rows = append(rows, []string{cell(a.Container), cell(a.name()), strconv.FormatInt(a.Before, 10), recommended, trials, cell(below)})
	}
	return csv.NewWriter(w).WriteAll(rows)
}

// cell puts a ' before text that a spreadsheet would run as a formula.
func cell(text string) string {
	if text = clean(text); strings.IndexAny(text, "'=+-@") == 0 {
		return "'" + text
	}
	return text
}
