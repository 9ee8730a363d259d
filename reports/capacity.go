package reports

import (
	"fmt"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/capacity"
	"github.com/plimsoll/plimsoll/internal/units"
	"github.com/plimsoll/plimsoll/trial"
)

func capacityHeadline(c capacity.Capacity) string {
	switch {
	case c.Judgement == trial.Inconclusive:
		return "The capacity could not be measured"
	case c.Hits == nil:
		return "One Pod handles no load within its SLOs"
	case c.Breaks == nil:
		return "One Pod handles " + units.Rate(*c.Hits) + " at least"
	}
	return "One Pod handles " + units.Rate(*c.Hits)
}

// capacityWhy has a sentence for each thing that is known.
func capacityWhy(r Run) []string {
	c, all := *r.Capacity, []string{}
	if c.Judgement == trial.Inconclusive {
		all = append(all, sentence(Clean(c.Why)))
		if c.Hits != nil {
			all = append(all, fmt.Sprintf("A short load of %s per Pod passed.", units.Rate(*c.Hits)))
		}
		return all
	}
	if c.Hits != nil {
		slos := map[string]bool{}
		var texts []string
		for _, slo := range r.File.SLOs {
			if !slos[slo.Text] {
				texts = append(texts, Clean(slo.Text))
			}
			slos[slo.Text] = true
		}
		all = append(all, fmt.Sprintf("It held that for a minute within its SLOs (%s)%s.", strings.Join(texts, ", "), withSettings(c.Settings)))
	}
	if c.Breaks != nil {
		all = append(all, fmt.Sprintf("At %s %s.", units.Rate(*c.Breaks), Clean(c.Why)))
	} else {
		all = append(all, sentence(Clean(c.Why)))
	}
	if c.Cold != nil {
		all = append(all, fmt.Sprintf("A fresh Pod answered only %s of %s: warm it up before it is Ready, or let the load balancer begin slowly.",
			units.Rate(*c.Cold), units.Rate(*c.Hits)))
	}
	if s := c.Starts; s != nil {
		all = append(all, startsText(*s, c.Autoscalers))
	}
	if p := c.Peak; p != nil {
		all = append(all, peakText(*p))
	}
	return all
}

// startsText also has what a probe and a VPA need to know. Only a new VPA has the boost.
func startsText(s capacity.Starts, fit *autoscaling.Combination) string {
	text := "A fresh Pod is Ready after " + units.Time(s.All[0].Ready)
	for _, more := range s.All[1:] {
		text += fmt.Sprintf(", %s with %d× the CPU", units.Time(more.Ready), more.Factor)
	}
	text += fmt.Sprintf(": give it a startup probe with periodSeconds %.0f and failureThreshold %d", s.Period.Seconds(), s.Failures)
	switch {
	case s.Boost > 1:
		text += fmt.Sprintf(", or a startupBoost of factor %d", s.Boost)
		if fit != nil && fit.VPA != nil && fit.VPA.How == autoscaling.Create {
			text += " (-o vpa)"
		}
	case len(s.All) > 1:
		text += "; more CPU does not help it"
	}
	return text + "."
}

func withSettings(all trial.Settings) string {
	var parts []string
	for _, s := range all {
		parts = append(parts, fmt.Sprintf("%s %s and %s", Clean(s.Container), trial.CPU.Text(int64(s.CPULimit)), trial.Memory.Text(int64(s.MemoryLimit))))
	}
	if len(parts) == 0 {
		return ""
	}
	return ", with limits of " + strings.Join(parts, ", ")
}

func peakText(p capacity.PeakPods) string {
	text := fmt.Sprintf("A peak of %s needs %s, or %d so that one may be lost", units.Rate(p.Hits), units.Count(p.Pods, "Pod"), p.OneLess)
	if p.ZoneLess > 0 {
		text += fmt.Sprintf(", or %d over %d zones so that one zone may be lost", p.ZoneLess, p.Zones)
	}
	return text + "."
}

func capacityGrid(r Run) grid {
	g := grid{Head: []string{"Per Pod", "Answered", "p50", "p99", "CPU", "Verdict"}, Class: "amounts"}
	for _, p := range r.Capacity.Points {
		cpu := unknown
		if p.CPU != nil {
			cpu = units.Cores(*p.CPU)
		}
		g.Rows = append(g.Rows, []string{units.Rate(p.Offered), units.Rate(p.Throughput), timeText(p.P50), strings.Repeat("≥ ", map[bool]int{true: 1}[p.AtLeast]) + timeText(p.P99), cpu, judgement(p.Judgement)})
	}
	return g
}

func timeText(d *time.Duration) string {
	if d == nil {
		return unknown
	}
	return units.Time(*d)
}

func capacityText(b *strings.Builder, r Run, style Style) {
	for _, line := range capacityWhy(r) {
		b.WriteString(line + "\n")
	}
	if g := capacityGrid(r); len(g.Rows) > 0 {
		for i, row := range g.Rows {
			row[5] = style.apply(roleOf(r.Capacity.Points[i].Judgement), row[5])
		}
		b.WriteString("\n" + g.terminal(style))
	}
	if k := r.Capacity.Autoscalers; k != nil && k.OnCPU != nil {
		fmt.Fprintf(b, "\n# an HPA for that; -o hpa-hits and -o keda write others\n%s", WithCommand(*k.OnCPU))
	}
	for _, note := range capacityNotes(r) {
		b.WriteString("\n" + style.apply(Faint, "note: ") + Clean(note) + "\n")
	}
	if r.Compat != nil {
		compatText(b, *r.Compat, style)
	}
	repliesText(b, r, style)
	warningsText(b, r, style)
}

// capacityNotes say what the autoscalers can follow.
func capacityNotes(r Run) []string {
	k := r.Capacity.Autoscalers
	if k == nil || r.Simulated {
		return nil
	}
	if k.Predictive == "" {
		return k.Notes
	}
	return append([]string{k.Predictive}, k.Notes...)
}

func capacityMarkdown(b *strings.Builder, r Run) {
	fmt.Fprintf(b, "## %s: %s\n\n", markdown(title(r)), markdown(headline(r)))
	simulatedMarkdown(b, r)
	for _, line := range capacityWhy(r) {
		b.WriteString(markdown(line) + "\n")
	}
	b.WriteString("\n" + capacityGrid(r).markdown())
	for _, f := range autoscalers(r) {
		fmt.Fprintf(b, "\n<details><summary>%s</summary>\n\n```yaml\n%s```\n</details>\n", markdown(f.Label), fenced(f.Value))
	}
	b.WriteString("\n")
	for _, note := range capacityNotes(r) {
		fmt.Fprintf(b, "- %s\n", markdown(note))
	}
	compatMarkdown(b, r)
	circumstances(b, r)
	warningsMarkdown(b, r)
}

// autoscalers are manifests that fit the capacity.
func autoscalers(r Run) []fact {
	var all []fact
	if r.Capacity == nil || r.Capacity.Autoscalers == nil || r.Simulated {
		return nil
	}
	k := r.Capacity.Autoscalers
	for _, m := range []struct {
		label string
		patch *autoscaling.Patch
	}{{"HPA on CPU", k.OnCPU}, {"HPA on hits per second", k.OnHits}, {"ScaledObject for KEDA", k.OnQuery}, {"VPA", k.VPA}} {
		if m.patch != nil {
			all = append(all, fact{Label: m.label, Value: WithCommand(*m.patch)})
		}
	}
	return all
}

func (p *page) addCapacity(r Run) {
	if why := capacityWhy(r); len(why) > 0 {
		p.Why, p.Known = why[0], append(why[1:], capacityNotes(r)...)
	}
	p.Unchanged = "All rates were tested at the current requests and limits."
	p.Apply = autoscalers(r)
	p.Deciding = links(r, r.Capacity.Trial)
}

// capacityFigures are the curves of throughput and response time over the rate.
func capacityFigures(r Run) ([]figure, rampData) {
	c := *r.Capacity
	if len(c.Points) < 2 {
		return nil, rampData{}
	}
	d, line := rampData{Bounds: responseBounds(r, r.Trials[0].Step.Scenario)}, rampLine{Name: "one Pod", Knee: column{}}
	var numbers []int
	for _, p := range c.Points {
		d.Offered, line.Throughput = append(d.Offered, p.Offered), append(line.Throughput, p.Throughput)
		line.P50, line.P99 = append(line.P50, milliseconds(p.P50)), append(line.P99, milliseconds(p.P99))
		numbers = append(numbers, p.Trial)
	}
	sentence := "It kept up with every rate."
	if c.Hits != nil && c.Breaks != nil {
		line.Knee = column{*c.Hits, *c.Breaks}
		sentence = fmt.Sprintf("One Pod holds %s, and fails at %s.", units.Rate(*c.Hits), units.Rate(*c.Breaks))
	}
	d.Trials = []rampLine{line}
	table := capacityGrid(r)
	return []figure{
		{Kind: "ramp-throughput", Title: "Answered over offered hits per second", Sentence: sentence, Trials: links(r, numbers...), Table: table},
		{Kind: "ramp-response", Title: "p50 and p99 over offered hits per second", Sentence: capacityLatency(c), Trials: links(r, numbers...), Table: table},
	}, d
}

func capacityLatency(c capacity.Capacity) string {
	first, last := c.Points[0], c.Points[len(c.Points)-1]
	if first.P99 == nil || last.P99 == nil {
		return "The response times of some rates are not known."
	}
	return fmt.Sprintf("p99 is %s at %s and %s at %s.", units.Time(*first.P99), units.Rate(first.Offered), units.Time(*last.P99), units.Rate(last.Offered))
}
