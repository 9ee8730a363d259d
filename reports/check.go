package reports

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/baseline"
	"github.com/plimsoll/plimsoll/internal/units"
	"github.com/plimsoll/plimsoll/trial"
)

var checked = map[trial.Judgement]string{
	trial.Pass:         "The limits hold",
	trial.Fail:         "The check failed",
	trial.Inconclusive: "The check could not be measured",
}

func checkText(b *strings.Builder, r Run, style Style) {
	c := *r.Check
	if c.Judgement == trial.Inconclusive || c.Judgement == trial.Pass && r.Next == nil { // if it failed, the findings say why
		b.WriteString(sentence(Clean(c.Why)) + "\n")
	}
	warningsText(b, r, style)
	for _, f := range c.Findings {
		if r.Next != nil && f.Rule == baseline.TooLarge && !f.Error {
			continue // the table below has it
		}
		role, word := Doubt, "warning: "
		if f.Error {
			role, word = Bad, "error: "
		}
		b.WriteString(style.apply(role, word) + finding(f) + "\n")
	}
	if len(c.Differences) > 0 {
		b.WriteString("\n" + differenceTable(c.Differences, style))
	}
	if r.Compat != nil {
		compatText(b, *r.Compat, style)
	}
	repliesText(b, r, style)
	for _, note := range c.Notes {
		b.WriteString(style.apply(Faint, "note: ") + Clean(note) + "\n")
	}
	if r.Next != nil {
		firstText(b, r, style)
	}
}

// finding is like "regression: p99 response time 18% worse … (trials 1–4)".
func finding(f baseline.Finding) string {
	return fmt.Sprintf("%s: %s (%s)", f.Rule, Clean(f.Text), trialsText(f.Trials))
}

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

// checkCases has a case for each finding, each rule that found nothing, and each difference. Errors and regressions
// fail; rules that could not be judged are skipped.
func checkCases(class string, c baseline.Check) []testCase {
	var cases []testCase
	for _, rule := range checkRules() {
		if slices.ContainsFunc(c.Findings, func(f baseline.Finding) bool { return f.Rule == rule }) || rule == baseline.Growth {
			continue // the soak may have been too short to show growth
		}
		one := testCase{Class: class + ".rule", Name: string(rule), Time: seconds(0), Output: "nothing found"}
		switch {
		case rule == baseline.Regression && len(c.Differences) == 0:
			one.Output, one.Skipped = "", &problem{Message: "nothing to compare with"}
		case c.Judgement == trial.Inconclusive:
			one.Output, one.Skipped = "", &problem{Message: Clean(c.Why)}
		}
		cases = append(cases, one)
	}
	for _, f := range c.Findings {
		if f.Rule == baseline.Regression {
			continue // among the differences
		}
		one := testCase{Class: class + ".rule", Name: string(f.Rule), Time: seconds(0), Output: finding(f)}
		if f.Container != "" {
			one.Name += ": " + Clean(f.Container)
		}
		if f.Error {
			one.Output, one.Failure = "", &problem{Message: finding(f), Type: string(f.Rule)}
		}
		cases = append(cases, one)
	}
	for _, d := range c.Differences {
		one := testCase{Class: class + ".baseline", Name: Clean(d.Name()), Time: seconds(0), Output: Clean(d.String())}
		if d.Worse {
			one.Output, one.Failure = "", &problem{Message: Clean(d.String()), Type: string(baseline.Regression)}
		}
		cases = append(cases, one)
	}
	return cases
}

func differenceLegend() []string {
	return []string{"~ is a difference within the noise, the smallest change that these trials can show.", fmt.Sprintf(
		"If nothing changed, there is a %s chance that any row shows \"worse\", and the same for \"better\".", units.Percent(baseline.FalseAlarms))}
}

// Differences writes a table like benchstat's: before, after, the change with its noise, p and n.
func Differences(w io.Writer, all []baseline.Difference, style Style) error {
	_, err := io.WriteString(w, differenceTable(all, style)+strings.Join(differenceLegend(), "\n")+"\n")
	return err
}

// DifferencesJSON writes an array in base units.
func DifferencesJSON(w io.Writer, all []baseline.Difference) error { return indented(w, all) }

// DifferencesMarkdown writes the table for a merge request.
func DifferencesMarkdown(w io.Writer, all []baseline.Difference) error {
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

// Next is what to do after the first answer about a workload.
type Next struct {
	// Command finds tested values, in about Time.
	Command string
	Time    time.Duration
}

// usedOfNeed is about how much a service uses of the least limit with which it holds its SLOs.
const usedOfNeed = 0.96

// firstText says how one trial answered its hits, what share of the request it used, and what a search may find.
func firstText(b *strings.Builder, r Run, style Style) {
	if n := len(r.Trials); n > 0 {
		if load := r.Trials[n-1].Observation.Load; load != nil {
			p99, _ := load.Quantile(0.99)
			fmt.Fprintf(b, "It answered %s of %s hits/s, 99%% of them within %s.\n", units.Number(load.Throughput), units.Number(load.Offered), units.Time(p99.Time))
		}
	}
	g := grid{Head: []string{"Container", "Resource", "Request", "Limit", "Used at most", "Of request", "Tune may find"}, Class: "answers"}
	var paste strings.Builder
	for _, s := range r.Goal.Before {
		if !tuned(r.Goal, s.Container) {
			continue
		}
		cores, memory := baseline.MostUsed(r.Trials, s.Container)
		var requests []string
		for _, x := range []struct {
			trial.Resource
			used, headroom float64
		}{{trial.CPU, cores * 1000, r.Goal.Tuning.Headroom.CPU}, {trial.Memory, memory, r.Goal.Tuning.Headroom.Memory}} {
			l := trial.Limit{Container: s.Container, Resource: x.Resource}
			request := r.Goal.Before.Request(l)
			row := []string{Clean(s.Container), Clean(x.Name()), x.Text(request), x.Text(r.Goal.Before.Limit(l)), "not known", "", ""}
			if x.Resource == trial.Memory {
				row[0] = ""
			}
			if !math.IsNaN(x.used) {
				guess := r.Goal.Steps.RoundUp(x.Resource, max(x.used/usedOfNeed*(1+x.headroom), float64(floorOf(r.Goal, l))))
				row[4], row[6] = x.Text(int64(math.Round(x.used))), "about "+x.Text(guess)
				if request > 0 {
					row[5] = units.Percent(x.used / float64(request))
				}
				requests = append(requests, fmt.Sprintf("%s: %s", x.Resource, x.Text(guess)))
			}
			g.Rows = append(g.Rows, row)
		}
		if len(requests) > 0 {
			fmt.Fprintf(&paste, "resources: # %s, a guess from what it used; not tested\n  requests: {%s}\n", Clean(s.Container), strings.Join(requests, ", "))
		}
	}
	if len(g.Rows) > 0 {
		b.WriteString("\n" + g.terminal(style))
	}
	if paste.Len() > 0 && assumed(r) == "" {
		b.WriteString("\n" + paste.String())
	}
	fmt.Fprintf(b, "\nNext: %s   finds tested values, in about %.0f min\n", style.apply(Strong, Clean(r.Next.Command)), max(1, r.Next.Time.Minutes()))
}

// floorOf is the least request that the goal allows.
func floorOf(g trial.Goal, l trial.Limit) int64 {
	floor := int64(0)
	for _, r := range g.Ranges {
		if r.Resource == l.Resource && (r.Container == "" || r.Container == l.Container) {
			floor = max(floor, r.Min)
		}
	}
	return floor
}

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
