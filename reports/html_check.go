package reports

import (
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/trial"
)

type findingView struct {
	Rule, Text string
	Error      bool
	Trials     []link
}

// addCheck shows the result of a check instead of that of a search.
func (p *page) addCheck(r Run) {
	p.Why, p.Unchanged = r.Check.Why, "All trials ran at the current requests and limits: a check does not change them."
	if r.Check.Judgement == trial.Fail {
		p.Why = ""
	}
	p.Deciding = links(r, restsOn(r)...)
	for _, f := range r.Check.Findings {
		p.Findings = append(p.Findings, findingView{string(f.Rule), f.Text, f.Error, links(r, f.Trials...)})
	}
	for _, t := range baseline.Comparable(r.Trials) {
		p.Compared = append(p.Compared, linkTo(t))
	}
	p.Differences = differenceGrid(r.Check.Differences)
	p.Warnings = append(p.Warnings, r.Check.Notes...)
}
