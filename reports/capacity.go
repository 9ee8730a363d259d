package reports

import (
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/capacity"
	"github.com/plimsoll/plimsoll/internal/sizing/envelope"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func capacityHeadline(c capacity.Capacity, worker bool) string {
	rate := units.Rate
	if worker {
		rate = func(x float64) string { return strings.Replace(units.Rate(x), "/", " messages/", 1) }
	}
	switch {
	case c.Judgement == trial.Inconclusive:
		return "The capacity could not be measured"
	case c.Hits == nil:
		return "One Pod handles no load within its SLOs"
	case c.Breaks == nil:
		return "One Pod handles " + rate(*c.Hits) + " at least"
	}
	return "One Pod handles " + rate(*c.Hits)
}

// addCapacity adds the result of capacity.
func addCapacity(d *document.Document, r Run) {
	c := *r.Capacity
	d.Why = capacityWhy(c)
	deciding := slices.DeleteFunc(slices.Clone(c.Points), func(p capacity.CapacityPoint) bool {
		return p.Trial != c.Points[0].Trial && (c.Hits == nil || p.Offered != *c.Hits) && (c.Breaks == nil || p.Offered != *c.Breaks)
	})
	d.Tables, d.Facts = []document.Table{ratesTable(deciding)}, []string{Cost(r)}
	more := capacityNotes(r)
	if c.Judgement == trial.Pass {
		if p := c.Peak; p != nil && p.ZoneLess > 0 {
			d.Facts = append(d.Facts, fmt.Sprintf("If one of %d zones may fail, the peak needs %d Pods.",
				p.Zones, p.ZoneLess))
		}
		if k := c.Autoscalers; k != nil && k.QueueLength > 0 {
			d.Facts = append(d.Facts, fmt.Sprintf("KEDA should add Pods at a queue length of %d per Pod.", k.QueueLength))
		} else if k != nil && k.Plan != nil && !k.Plan.OwnTarget {
			d.Facts = append(d.Facts, suggestionText(*k))
		}
		if c.Cold != nil {
			d.Warn(fmt.Sprintf("a fresh Pod answered only %s of %s: warm it up before it is Ready, or let the load balancer begin slowly", units.Rate(*c.Cold), units.Rate(*c.Hits)))
		}
	}
	if c.Starts != nil {
		more = append(more, startsText(*c.Starts, c.Autoscalers))
	}
	why := []string{"SLOs: " + sloTexts(r) + "."}
	if c.Breaks != nil && c.Judgement != trial.Inconclusive {
		why = append(why, fmt.Sprintf("At %s %s.", units.Rate(*c.Breaks), c.Why))
	}
	d.Detail(document.Section{Title: "Every rate", Lines: why, Tables: []document.Table{ratesTable(c.Points)}})
	d.Detail(document.Section{Title: "Autoscalers that fit", Lines: more, Code: autoscalers(r)})
}

// capacityWhy says what held, and what is the bottleneck.
func capacityWhy(c capacity.Capacity) (all []string) {
	if c.Judgement == trial.Inconclusive {
		if all = append(all, sentence(c.Why)); c.Hits != nil {
			all = append(all, fmt.Sprintf("A short load of %s per Pod passed.", units.Rate(*c.Hits)))
		}
		return all
	}
	if c.Hits != nil {
		all = append(all, fmt.Sprintf("It met its SLOs for a minute%s.", withSettings(c.Settings)))
	}
	switch {
	case c.Breaks == nil:
		return append(all, sentence(c.Why))
	case c.Hits != nil && (c.GaveWay == capacity.CPUGaveWay || c.GaveWay == capacity.MemoryGaveWay):
		return append(all, fmt.Sprintf("At %s it runs out of %s.", units.Rate(*c.Breaks), envelope.Cause{GaveWay: c.GaveWay}.Text()))
	}
	return append(all, fmt.Sprintf("At %s %s.", units.Rate(*c.Breaks), c.Why))
}

// sloTexts has each SLO once.
func sloTexts(r Run) string {
	texts := lists.Map(r.File.SLOs, func(slo scenarios.SLO) string { return slo.Text })
	return strings.Join(lists.AppendNew(nil, texts...), ", ")
}

// startsText also has what a probe and a VPA need to know. Only a new VPA has the boost.
func startsText(s capacity.Starts, fit *autoscaling.Combination) string {
	text := "A fresh Pod is Ready after " + units.Startup(s.All[0].Ready)
	for _, more := range s.All[1:] {
		text += fmt.Sprintf(", %s with %d× the CPU", units.Startup(more.Ready), more.Factor)
	}
	text += fmt.Sprintf(": give it a startup probe with periodSeconds %.0f and failureThreshold %d", s.Period.Seconds(), s.Failures)
	switch {
	case s.Boost > 1:
		text += fmt.Sprintf(", or a startupBoost of factor %d with the VPA's feature gate %s",
			s.Boost, autoscaling.BoostGate)
		if fit != nil && fit.VPA != nil && fit.VPA.How == autoscaling.Create {
			text += " (-o vpa)"
		}
	case len(s.All) > 1:
		text += "; more CPU does not help it"
	}
	return text + "."
}

func withSettings(all trial.Settings) string {
	parts := lists.Map(all, func(s trial.ContainerSettings) string {
		return fmt.Sprintf("%s %s and %s", clean(s.Container), trial.CPU.Text(int64(s.CPULimit)), trial.Memory.Text(int64(s.MemoryLimit)))
	})
	if len(parts) == 0 {
		return ""
	}
	return ", with limits of " + strings.Join(parts, ", ")
}

func ratesTable(points []capacity.CapacityPoint) document.Table {
	g := document.Table{Head: []string{"Per Pod", "Answered", "p50", "p99", "CPU", "Verdict"}, Amounts: true}
	for _, p := range points {
		p99 := strings.Repeat("≥ ", map[bool]int{true: 1}[p.AtLeast]) + orUnknown(p.P99, units.Time)
		g.Add(units.Rate(p.Offered), units.Rate(p.Throughput), orUnknown(p.P50, units.Time), p99, orUnknown(p.CPU, units.Cores), judgement(p.Judgement))
		g.Mark(5, toneOf(p.Judgement))
	}
	return g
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
func autoscalers(r Run) []document.Code {
	var all []document.Code
	k := r.Autoscalers()
	if k == nil || r.Simulated {
		return nil
	}
	for _, m := range []struct {
		label string
		patch *autoscaling.Patch
	}{{"HPA on CPU", k.OnCPU}, {"HPA on requests per second", k.OnHits}, {"ScaledObject for KEDA", k.OnQuery}, {"VPA", k.VPA}} {
		if m.patch != nil {
			all = append(all, document.Code{Label: m.label, Text: WithCommand(*m.patch)})
		}
	}
	return all
}
