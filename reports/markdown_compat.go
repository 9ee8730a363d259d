package reports

import (
	"fmt"
	"io"
	"strings"
)

// FindingsMarkdown writes findings for a merge request, with patches folded.
func FindingsMarkdown(w io.Writer, all []Compat) error {
	var b strings.Builder
	for _, c := range all {
		fmt.Fprintf(&b, "## %s: %s\n\n", markdown(c.Workload.String()), tally(c.Report))
		findingsMarkdown(&b, c)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// compatMarkdown takes one line if there is nothing to report.
func compatMarkdown(b *strings.Builder, r Run) {
	c := r.Compat
	switch {
	case c == nil:
	case len(c.Findings) == 0 && !c.Inconclusive() && c.Combination == nil && c.Coexistence == nil:
		fmt.Fprintf(b, "\nAutoscalers, budgets and quotas: %s%s\n", tally(c.Report), checkedRules(c.Report))
	default:
		fmt.Fprintf(b, "\n### Autoscalers, budgets and quotas: %s\n\n", tally(c.Report))
		findingsMarkdown(b, *c)
	}
}

func findingsMarkdown(b *strings.Builder, c Compat) {
	if len(c.Findings) > 0 {
		g := grid{Head: []string{"Severity", "Rule", "Object", "Found", "Why", "What to do"}}
		for _, f := range c.Findings {
			g.Rows = append(g.Rows, []string{string(f.Severity), f.Rule, f.Object.String(), f.Field + ": " + f.Value, f.Why, f.Fix})
		}
		text := g.markdown()
		for _, f := range c.Findings {
			text = strings.Replace(text, "| "+f.Rule+" |", "| ["+f.Rule+"]("+f.Page()+") |", 1)
		}
		b.WriteString(text + "\n")
	}
	for _, line := range uncheckedLines(c.Report) {
		fmt.Fprintf(b, "- %s\n", markdown(line))
	}
	if k := c.Combination; k != nil {
		fmt.Fprintf(b, "\n**%s**\n\n", markdown(combinationLine(*k)))
		for _, text := range append(combinationNotes(*k), k.Notes...) {
			fmt.Fprintf(b, "- %s\n", markdown(text))
		}
	}
	if x := c.Coexistence; x != nil {
		fmt.Fprintf(b, "\n**With its autoscalers: %s**\n\n", judgement(x.Judgement))
		for _, check := range x.Checks {
			fmt.Fprintf(b, "- %s: %s: %s\n", check.Name, judgement(check.Judgement), markdown(check.Why))
		}
	}
	for i, m := range patchesOf(c) {
		fmt.Fprintf(b, "\n<details><summary>%s</summary>\n\n```yaml\n# %s\n%s```\n\n</details>\n", markdown(m.Label), Clean(m.Command(i)), fenced(m.Patch.YAML))
	}
	b.WriteString("\n")
}
