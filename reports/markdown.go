package reports

import (
	"fmt"
	"io"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
)

// markdownTrials keeps a summary short: a step summary may have 1 MiB, a comment 64 KiB.
const markdownTrials = 40

// Markdown writes a summary for a pipeline step or a comment, with details folded.
func Markdown(w io.Writer, r Run) error { return write(w, markdownDocument(r).Markdown()) }

// PullRequest writes what Markdown does for a pull request that has the values already, and so needs no next command.
func PullRequest(w io.Writer, r Run) error {
	d := markdownDocument(r)
	d.Next = nil
	return write(w, d.Markdown())
}

func markdownDocument(r Run) document.Document {
	d := documentOf(r)
	if r.Check != nil {
		d.Subject = "Load test of " + title(r)
	} else if !r.searches() {
		d.Subject = title(r)
	}
	if addCompat(&d, r.Compat); r.Compat != nil {
		d.Detail(document.Section{Title: "Patches", Code: patchCodes(*r.Compat)})
	}
	d.Detail(document.Section{Title: "Trials", Tables: []document.Table{trialGrid(r)}})
	return d
}

// trialGrid lists the last trials of a long search.
func trialGrid(r Run) document.Table {
	g := document.Table{Head: []string{"#", "What changed", "Verdict", "Why"}}
	shown := r.Trials[max(0, len(r.Trials)-markdownTrials):]
	if hidden := len(r.Trials) - len(shown); hidden > 0 {
		g.Rows = append(g.Rows, []string{"…", units.Count(hidden, "trial") + " before these", "", "see report.html"})
	}
	for _, t := range shown {
		g.Rows = append(g.Rows, []string{fmt.Sprint(t.Number), StepText(r.Goal, t.Step), judgement(t.Verdict.Judgement), clean(t.Verdict.Why)})
	}
	return g
}
