package reports

import (
	"fmt"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/trial"
)

// checkMarkdown is for reviewers of a change: what got worse or better, with the rest folded.
func checkMarkdown(b *strings.Builder, r Run) {
	c := *r.Check
	fmt.Fprintf(b, "## Load test of %s: %s\n\n", markdown(title(r)), strings.ToLower(markdown(headline(r))))
	simulatedMarkdown(b, r)
	if c.Judgement != trial.Fail { // if it failed, the findings say why
		fmt.Fprintf(b, "%s\n\n", markdown(sentence(c.Why)))
	}
	warningsMarkdown(b, r)
	for _, f := range c.Findings {
		if f.Error && f.Rule != baseline.Regression || f.Rule == baseline.Growth {
			fmt.Fprintf(b, "- %s\n", markdown(sentence(f.Text)))
		}
	}
	for _, d := range c.Differences {
		if d.Worse || d.Better {
			before, after := d.Means()
			fmt.Fprintf(b, "- **%s**: %s → %s (%s)\n", markdown(d.Name()), markdown(before), markdown(after), markdown(differenceChange(d)))
		}
	}
	compatMarkdown(b, r)
	fmt.Fprintf(b, "\n<details><summary>All figures and notes, %s in %s</summary>\n\n", units.Count(len(r.Trials), "trial"), units.Time(r.elapsed()))
	if len(c.Differences) > 0 {
		b.WriteString(differenceGrid(c.Differences).markdown() + "\n" + markdown(strings.Join(differenceLegend(), " ")) + "\n\n")
	}
	for _, f := range c.Findings {
		if f.Rule == baseline.TooLarge && !f.Error {
			fmt.Fprintf(b, "- %s\n", markdown(finding(f)))
		}
	}
	for _, note := range c.Notes {
		fmt.Fprintf(b, "- %s\n", markdown(note))
	}
	circumstances(b, r)
	fmt.Fprintf(b, "\n%s\n</details>\n", trialGrid(r).markdown())
}
