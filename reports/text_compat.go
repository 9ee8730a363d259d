package reports

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
)

// FindingsText writes each finding with its reason and what to do, then what was not checked.
func FindingsText(w io.Writer, all []Compat, style Style) error {
	return findingsText(w, all, style, findingParagraphs)
}

// FindingsWide writes what FindingsText does, with one line for each finding.
func FindingsWide(w io.Writer, all []Compat, style Style) error {
	return findingsText(w, all, style, findingLines)
}

// findingLayout writes findings, at least one.
type findingLayout func(*strings.Builder, []autoscaling.Finding, Style)

func findingsText(w io.Writer, all []Compat, style Style, layout findingLayout) error {
	var b strings.Builder
	for i, c := range all {
		if i > 0 {
			b.WriteString("\n")
		}
		workloadText(&b, c, style, layout)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func compatText(b *strings.Builder, c Compat, style Style) {
	workloadText(b, c, style, findingParagraphs)
}

func workloadText(b *strings.Builder, c Compat, style Style, layout findingLayout) {
	b.WriteString(style.apply(Strong, Clean(c.Workload.String())) + " with its autoscalers, budgets and quotas: " + tally(c.Report) + checkedRules(c.Report) + "\n")
	if len(c.Findings) > 0 {
		layout(b, c.Findings, style)
		b.WriteString("  " + style.apply(Faint, c.Findings[0].Rule+" explained: "+c.Findings[0].Page()) + "\n")
	}
	important := c.Report
	important.Unchecked = slices.DeleteFunc(slices.Clone(c.Unchecked), func(u autoscaling.Unchecked) bool { return !u.Matters })
	for _, line := range uncheckedLines(important) {
		b.WriteString("  " + style.apply(Faint, line) + "\n")
	}
	combinationText(b, c, style)
}

func findingParagraphs(b *strings.Builder, all []autoscaling.Finding, style Style) {
	for _, f := range all {
		role := map[autoscaling.Severity]Role{autoscaling.Error: Bad, autoscaling.Warning: Doubt, autoscaling.Info: Faint}[f.Severity]
		fmt.Fprintf(b, "  %s %-3s  %s  %s: %s\n", style.apply(role, fmt.Sprintf("%-7s", f.Severity)), f.Rule, Clean(f.Object.String()), Clean(f.Field), Clean(f.Value))
		fmt.Fprintf(b, "               %s\n", Clean(f.Why))
		fmt.Fprintf(b, "               → %s\n", Clean(f.Fix))
	}
}

func findingLines(b *strings.Builder, all []autoscaling.Finding, style Style) {
	g := grid{Head: []string{"Severity", "Rule", "Object", "Field", "Value", "Why", "Fix"}}
	for _, f := range all {
		g.Rows = append(g.Rows, []string{string(f.Severity), f.Rule, Clean(f.Object.String()), Clean(f.Field), Clean(f.Value), Clean(f.Why), Clean(f.Fix)})
	}
	b.WriteString(g.terminal(style))
}

func combinationText(b *strings.Builder, c Compat, style Style) {
	if k := c.Combination; k != nil {
		fmt.Fprintf(b, "  %s\n", style.apply(Strong, combinationLine(*k)))
		for _, text := range append(combinationNotes(*k), k.Notes...) {
			fmt.Fprintf(b, "    %s\n", Clean(text))
		}
	}
	if x := c.Coexistence; x != nil {
		fmt.Fprintf(b, "  %s\n", style.apply(Strong, "with its autoscalers: "+judgement(x.Judgement)))
		for _, check := range x.Checks {
			fmt.Fprintf(b, "    %s: %s: %s\n", check.Name, judgement(check.Judgement), Clean(check.Why))
		}
	}
}
