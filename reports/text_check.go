package reports

import (
	"fmt"
	"math"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/trial"
)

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
		if math.IsNaN(cores) { // a kubelet seldom has a sample of the instant at which a Pod became Ready
			cores = baseline.MostCoresUnderLoad(r.Trials, s.Container)
		}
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
