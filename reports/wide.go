package reports

import (
	"io"
	"math"
	"strings"

	"github.com/plimsoll/plimsoll/internal/scan"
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
func ScanWide(w io.Writer, r scan.Ranking, style Style) error {
	return scanText(w, r, style, math.MaxInt)
}

// FindingsWide writes what FindingsText does, with one line for each finding.
func FindingsWide(w io.Writer, all []Compat, style Style) error {
	var b strings.Builder
	for i, c := range all {
		if i > 0 {
			b.WriteString("\n")
		}
		b.WriteString(style.apply(Strong, Clean(c.Workload.String())) + ": " + tally(c.Report) + "\n")
		g := grid{Head: []string{"Severity", "Rule", "Object", "Field", "Value", "Why", "Fix"}}
		for _, f := range c.Findings {
			g.Rows = append(g.Rows, []string{string(f.Severity), f.Rule, Clean(f.Object.String()), Clean(f.Field), Clean(f.Value), Clean(f.Why), Clean(f.Fix)})
		}
		if len(g.Rows) > 0 {
			b.WriteString(g.terminal(style))
		}
		for _, line := range uncheckedLines(c.Report) {
			b.WriteString("  " + style.apply(Faint, line) + "\n")
		}
		combinationText(&b, c, style)
	}
	_, err := io.WriteString(w, b.String())
	return err
}
