package reports

import (
	"fmt"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/capacity"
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

// autoscalers are manifests that fit the capacity.
func autoscalers(r Run) []fact {
	var all []fact
	k := r.Autoscalers()
	if k == nil || r.Simulated {
		return nil
	}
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
