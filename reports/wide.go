package reports

import (
	"io"
	"math"
	"strings"
)

// Wide writes a line for each trial, and then what Text does.
func Wide(w io.Writer, r Run, style Style) error {
	var b strings.Builder
	for i, t := range r.Trials {
		next := r.Result
		if i+1 < len(r.Trials) && r.searches() {
			next = &r.Trials[i+1].Step
		}
		b.WriteString(TrialLine(r.Goal, t, next, style) + "\n")
	}
	if _, err := io.WriteString(w, b.String()+"\n"); err != nil {
		return err
	}
	return Text(w, r, style)
}

// ScanWide writes what Scan does, with all workloads.
func ScanWide(w io.Writer, r Ranking, style Style) error {
	return scanText(w, r, style, math.MaxInt)
}
