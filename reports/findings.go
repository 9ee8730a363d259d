package reports

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// FindingsText writes each finding with its reason and what to do, then what was not checked.
func FindingsText(w io.Writer, all []Compat, style Style) error {
	return writeFindings(w, all, func(c Compat) string { return compatDocument(c).Text(style) })
}

// FindingsVerbose writes what FindingsText does, and the details.
func FindingsVerbose(w io.Writer, all []Compat, style Style) error {
	return writeFindings(w, all, func(c Compat) string { return compatDocument(c).Verbose(style) })
}

// FindingsWide writes what FindingsText does, with one line for each finding.
func FindingsWide(w io.Writer, all []Compat, style Style) error {
	return writeFindings(w, all, func(c Compat) string {
		t := document.Table{Head: []string{"Severity", "Rule", "Object", "Field", "Value", "Why", "Fix"}}
		for _, f := range c.Findings {
			t.Add(string(f.Severity), f.Rule, clean(f.Object.String()), clean(f.Field), clean(f.Value), clean(f.Why), clean(f.Fix))
		}
		d := compatDocument(c)
		d.Tables, d.Warnings = []document.Table{t}, nil
		return d.Text(style)
	})
}

// FindingsMarkdown writes findings for a merge request, with patches folded.
func FindingsMarkdown(w io.Writer, all []Compat) error {
	return writeFindings(w, all, func(c Compat) string { return compatDocument(c).Markdown() })
}

func writeFindings(w io.Writer, all []Compat, draw func(Compat) string) error {
	return write(w, strings.Join(lists.Map(all, draw), "\n"))
}

// compatDocument is the result of compat.
func compatDocument(c Compat) document.Document {
	important := c.Report
	important.Unchecked = slices.DeleteFunc(slices.Clone(c.Unchecked), func(u autoscaling.Unchecked) bool { return !u.Matters })
	d := document.Document{Verdict: compatTitle(c), Warnings: allFindings(c), Facts: append(uncheckedLines(important), suggestions(c)...)}
	if len(c.Findings) > 0 {
		d.Next = advice(c.Findings[0].Rule + " is explained in Plimsoll's " + c.Findings[0].Page())
	}
	d.Detail(document.Section{Title: "Patches", Code: patchCodes(c)})
	return d
}

func compatTitle(c Compat) string {
	return c.Workload.String() + " with its autoscalers, budgets and quotas: " + tally(c.Report) + checkedRules(c.Report)
}

// addCompat adds all that is known of the autoscalers, budgets and quotas to the details of a run.
func addCompat(d *document.Document, c *Compat) {
	if c != nil {
		d.Detail(document.Section{Title: compatTitle(*c), Lines: append(uncheckedLines(c.Report), suggestions(*c)...), Warnings: allFindings(*c)})
	}
}

func allFindings(c Compat) (all []document.Warning) {
	for _, f := range c.Findings {
		all = append(all, document.Warning{Level: document.Level(f.Severity),
			Text: fmt.Sprintf("%s  %s  %s: %s", f.Rule, f.Object, f.Field, f.Value), More: []string{f.Why, "→ " + f.Fix}})
	}
	return all
}

// conflictWarnings are the errors that remain with the recommended values. Only a new one fails the run.
func conflictWarnings(r Run) (all []document.Warning) {
	result, _ := r.ended()
	for _, c := range result.Conflicts {
		w := document.Warning{Level: document.Warn, Text: conflictText(c)}
		if c.New {
			w.Level = document.Error
		}
		all = append(all, w)
	}
	return all
}

// urgentFindings are those that the user should act on, and that the result does not say in other words. They never fail a run.
func urgentFindings(r Run) (all []document.Warning) {
	if r.Compat == nil {
		return nil
	}
	result, _ := r.ended()
	for _, f := range r.Compat.Findings {
		conflict := slices.ContainsFunc(result.Conflicts, func(c trial.Conflict) bool { return c.Rule == f.Rule && f.Severity == autoscaling.Error })
		advised := f.Rule == autoscaling.RuntimeRule && r.searches() && result.Verified
		if f.Severity != autoscaling.Info && !conflict && !advised && !f.Untested {
			all = append(all, document.Warning{Level: document.Warn, Text: fmt.Sprintf("%s (%s)", f.Why, f.Rule),
				More: []string{fmt.Sprintf("→ %s: %s", shortKind(f.Object.String()), f.Fix)}})
		}
	}
	return all
}

// suggestions are the autoscalers that fit the trials, and the verdict on the trial with them.
func suggestions(c Compat) (all []string) {
	if k := c.Combination; k != nil {
		all = slices.Concat([]string{combinationLine(*k)}, combinationNotes(*k), k.Notes)
	}
	if x := c.Coexistence; x != nil {
		all = append(all, "with its autoscalers: "+judgement(x.Judgement))
		for _, check := range x.Checks {
			all = append(all, fmt.Sprintf("%s: %s: %s", check.Name, judgement(check.Judgement), check.Why))
		}
	}
	return all
}

// patchCodes returns each patch once: those of the findings in their order, and then the suggested autoscalers. The
// commands assume that each patch is saved in a file of its own.
func patchCodes(c Compat) (all []document.Code) {
	seen := map[autoscaling.Patch]bool{}
	add := func(label string, p *autoscaling.Patch) {
		if p == nil || seen[*p] {
			return
		}
		seen[*p] = true
		command := patchCommand(*p, fmt.Sprintf("fix-%d.yaml", len(all)+1))
		all = append(all, document.Code{Label: label, Text: "# " + clean(command) + "\n" + p.YAML})
	}
	for _, f := range c.Findings {
		add(f.Rule+": "+f.Fix, f.Patch)
	}
	if k := c.Combination; k != nil {
		add("an HPA on requests per second", k.OnHits)
		add("an HPA on CPU", k.OnCPU)
		add("a ScaledObject for KEDA, on requests per second", k.OnQuery)
		add("a VPA that keeps to what was recommended", k.VPA)
	}
	return all
}
