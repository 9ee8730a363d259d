package reports

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/capacity"
	"github.com/plimsoll/plimsoll/internal/sizing/envelope"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const notMeasured = "not measured"

func envelopeHeadline(e envelope.Envelope) string {
	peak := units.Rate(e.Plan.Peak)
	switch c := e.AtPeak().Choice; {
	case e.Judgement == trial.Pass && c != nil:
		return fmt.Sprintf("The cheapest for %s: %s of %s and %s", peak, units.Count(c.Replicas, "Pod"), cpuAmount(c.CPU), trial.Memory.Text(int64(c.Memory)))
	case e.Judgement == trial.Fail:
		return "No number of Pods carries " + peak
	}
	return "No choice of Pods for " + peak + " is confirmed"
}

func cpuAmount(cpu scenarios.MilliCPU) string { return trial.CPU.Text(int64(cpu)) }

// addEnvelope adds the result of envelope.
func addEnvelope(d *document.Document, r Run) {
	e := *r.Envelope
	result, _ := r.ended()
	d.Why, d.Tables = []string{sentence(result.Why)}, []document.Table{choicesTable(e, false)}
	d.Facts = []string{envelopeCost(e)}
	if e.ScaledBy != "" && e.Trial > 0 {
		d.Facts[0] = strings.TrimSpace(fmt.Sprintf("%s Apply leaves the replicas to %s.", d.Facts[0], shortKind(e.ScaledBy)))
	}
	trust := []string{proofText(e)}
	if e.Ceiling != nil {
		d.Facts = append(d.Facts, ceilingText(e))
	} else {
		trust = append(trust, ceilingText(e))
	}
	if drifted(e) && trialsTone(r) != document.Good { // a good verdict names the drift itself
		d.Warn(driftText(e) + " Measure again on a quiet machine.")
	} else {
		trust = append(trust, driftText(e))
	}
	if at := slices.IndexFunc(e.Scaling, func(p envelope.Point) bool { return e.Noise(p) > 0 }); at >= 0 {
		p := e.Scaling[at]
		d.Warn(fmt.Sprintf("%s passed %s more than %d times one Pod. That is noise, and other rates may be off by as much: measure again on a quiet machine.",
			p.Shape, units.Percent(e.Noise(p)), p.Replicas))
	}
	for _, c := range result.Autoscalers {
		d.Facts = append(d.Facts, "Apply sets this too: "+shortKind(ChangeText(c))+".")
	}
	if e.ScaledBy == "" && e.NoSparePod() {
		d.Facts = append(d.Facts, "To carry the peak while a Pod fails or is drained, add a replica.")
	}
	d.Detail(document.Section{Title: "What each choice handles", Tables: []document.Table{choicesTable(e, true)}})
	d.Detail(document.Section{Title: "How far to trust it", Lines: append(trust, envelopeGaps(r)...)})
	d.Detail(document.Section{Title: "What was measured", Tables: measuredGrids(e)})
	d.Detail(document.Section{Title: "YAML", Code: append(pasted(r), autoscalers(r)...)})
}

// envelopeCost is empty unless the peak has a confirmed choice, and both prices are known.
func envelopeCost(e envelope.Envelope) string {
	c := e.AtPeak().Choice
	if e.Judgement != trial.Pass || c == nil || c.Price == nil || e.Today == nil || e.Today.Price == nil {
		return ""
	}
	only := ""
	if e.ScaledBy != "" && c.Replicas < e.Today.Replicas { // the autoscaler may keep more Pods than the price is for
		only = fmt.Sprintf(", if minReplicas allows %d", c.Replicas)
	}
	if more := *c.Price - *e.Today.Price; more > 0 {
		return fmt.Sprintf("These Pods cost %s a month more%s.", money(more, e.Prices), only)
	}
	return fmt.Sprintf("These Pods save %s a month%s.", money(*e.Today.Price-*c.Price, e.Prices), only)
}

// choicesTable is the answer: a row for each rate, and one for today. The other table, of limits, has what each of them handles.
func choicesTable(e envelope.Envelope, limits bool) document.Table {
	t := document.Table{Head: []string{"For", "Pods", "CPU", "Memory", "A month", "Evidence", "If a Pod fails", fmt.Sprintf("If 1 of %d zones fails", e.Plan.Zones)}}
	if limits {
		t.Head = []string{"For", "Handles", "Bottleneck"}
	}
	add := func(name string, c *envelope.Choice, soaked bool) {
		if c == nil {
			t.Add(append([]string{name}, slices.Repeat([]string{noFigure}, len(t.Head)-1)...)...)
			return
		}
		price, handles, evidence, bottleneck := noFigure, noFigure, notMeasured, noFigure
		if c.Price != nil {
			price = money(*c.Price, e.Prices)
		}
		if c.Capacity != nil {
			handles, evidence, bottleneck = rateAtLeast(*c.Capacity, c.Cause), "interpolated", clean(c.Text())
		}
		if soaked {
			evidence = "soak passed"
		} else if c.Capacity != nil && c.Measured {
			evidence = "measured"
		}
		if limits {
			t.Add(name, handles, bottleneck)
			return
		}
		t.Add(name, fmt.Sprint(c.Replicas), cpuAmount(c.CPU), trial.Memory.Text(int64(c.Memory)), price, evidence, holdsText(c.OneLess), holdsText(c.ZoneLess))
		if soaked {
			t.Mark(5, document.Good)
		}
	}
	for _, row := range e.Rows {
		add(units.Rate(row.Hits), row.Choice, row.Hits == e.Plan.Peak && e.Trial > 0)
	}
	if e.Today != nil {
		add("today", e.Today, false)
	}
	return t
}

// envelopeGaps say why a row is empty, and what the figures assume.
func envelopeGaps(r Run) (all []string) {
	e := *r.Envelope
	for _, row := range e.Rows {
		if row.Choice == nil {
			all = append(all, fmt.Sprintf("No answer for %s: %s.", units.Rate(row.Hits), row.Why))
		}
	}
	for _, p := range e.Points() {
		if p.GaveWay == envelope.MachineGaveWay || p.GaveWay == capacity.GeneratorGaveWay {
			all = append(all, fmt.Sprintf("At %s the bottleneck was %s, so the service may handle more.", p.Shape, p.Text()))
		}
	}
	for _, s := range e.Skipped {
		all = append(all, fmt.Sprintf("%s was not measured: %s.", s.Shape, s.Why))
	}
	all = append(all, fmt.Sprintf("Each choice handles %s more than its rate, and has %s more memory than it used.",
		units.Percent((1+e.Plan.Headroom)*e.RateFactor-1), units.Percent((1+r.Goal.Tuning.Headroom.Memory)*e.MemoryFactor-1)))
	if len(r.Goal.Before) > 1 {
		all = append(all, fmt.Sprintf("CPU and memory are those of container %s; the price has the others too.", e.Plan.Container))
	}
	return all
}

func rateAtLeast(hits float64, cause envelope.Cause) string {
	if cause.AtLeast() {
		return "≥ " + units.Rate(hits)
	}
	return units.Rate(hits)
}

func holdsText(holds *bool) string {
	switch {
	case holds == nil:
		return notMeasured
	case *holds:
		return "holds"
	}
	return "fails"
}

func ceilingText(e envelope.Envelope) string {
	if c := e.Ceiling; c != nil {
		blame := "they share something that could not be seen, such as a lock in a database, or a disk"
		if c.Who != "" {
			blame = "they wait for " + clean(c.Who)
		}
		return fmt.Sprintf("Above %s more Pods do not help: %s.", units.Rate(c.Hits), blame)
	}
	if len(e.Scaling) < 2 || e.Scaling[len(e.Scaling)-1].Hits == nil {
		return "Where more Pods stop helping was not measured."
	}
	last := e.Scaling[len(e.Scaling)-1]
	return fmt.Sprintf("No shared bottleneck was found up to %s, at %s. Beyond that nothing was measured.", units.Rate(*last.Hits), last.Shape)
}

func proofText(e envelope.Envelope) string {
	p := e.Proof
	if p == nil {
		return "No computed point was tested, so their error is not known."
	}
	text := fmt.Sprintf("Proof: %s was computed to handle %s", p.Shape, units.Rate(p.Computed))
	if p.Error == nil {
		return text + ", and passed no rate. No computed point is advised without a soak."
	}
	text += ". It passed " + units.Rate(*p.Hits)
	if p.Breaks != nil {
		text += " and failed at " + units.Rate(*p.Breaks)
	}
	text += ": an error of " + signedShare(*p.Error)
	switch {
	case *p.Error > 0 && p.AtLeast():
		text += ", but the bottleneck was " + p.Text()
	case *p.Error > 0:
		text += ", above the true capacity, so all computed rates were lowered by as much"
	}
	switch {
	case p.Soak == 0:
		text += ". It was not soaked."
	case p.Soaked:
		text += fmt.Sprintf(". Its soak passed (trial %d).", p.Soak)
	default:
		text += fmt.Sprintf(". Its soak failed (trial %d).", p.Soak)
	}
	if p.Refutes() {
		text += " That is too much: no computed point is advised without a soak."
	}
	return text
}

// largeDrift is more than one step of a search, which is 10%.
const largeDrift = 0.15

func drifted(e envelope.Envelope) bool {
	return e.Drift != nil && (e.Drift.Change == nil || math.Abs(*e.Drift.Change) > largeDrift)
}

// driftClause follows the verdict.
func driftClause(d envelope.Drift) string {
	if d.Change == nil {
		return "a repeat of the first size passed no rate"
	}
	return "the rates drifted by " + signedShare(*d.Change) + " during the run"
}

func driftText(e envelope.Envelope) string {
	d := e.Drift
	switch {
	case d == nil:
		return "Drift was not measured."
	case d.Change == nil:
		return fmt.Sprintf("Drift: %s passed %s at first, and no rate at the end. Do not trust these figures.", d.Shape, units.Rate(d.First))
	}
	text := fmt.Sprintf("Drift: %s passed %s at first and %s at the end, %s.", d.Shape, units.Rate(d.First), units.Rate(*d.Hits), signedShare(*d.Change))
	if drifted(e) {
		text += " The machine or a dependency changed during the run, and every figure may be off by as much."
	}
	return text
}

func signedShare(ratio float64) string {
	if math.Abs(ratio) < 0.005 {
		return "0%"
	}
	return strings.Replace(fmt.Sprintf("%+.0f%%", 100*ratio), "-", "−", 1)
}

// pointsGrid has the measured points. one is the Pod that they are compared with; nil: none.
func pointsGrid(e envelope.Envelope, points []envelope.Point, one *envelope.Point) document.Table {
	g := document.Table{Head: []string{"Pods", "Passed", "Failed", "Per core", "Memory used", "Bottleneck"}}
	if one != nil {
		g.Head[3] = "Of the ideal"
	}
	for _, p := range points {
		passed, share := "none", noFigure
		if p.Hits != nil {
			passed, share = rateAtLeast(*p.Hits, p.Cause), units.Rate(*p.Hits/p.CPU.Cores())
			if one != nil && one.Hits != nil {
				share = fmt.Sprintf("%.0f%%", 100**p.Hits / *one.Hits / float64(p.Replicas))
			}
			if p.AtLeast() {
				share = "≥ " + share
			}
			if one != nil && e.Noise(p) > 0 {
				share += " (noise)"
			}
		}
		failed, memory := units.Or(p.Breaks, units.Rate, noFigure), units.Or(p.Memory, units.Memory, noFigure)
		g.Add(p.Shape.String(), passed, failed, share, memory, clean(p.Text()))
	}
	return g
}

// measuredGrids are those of one Pod and of several, if they were measured.
func measuredGrids(e envelope.Envelope) (all []document.Table) {
	if len(e.Sizes) > 0 {
		all = append(all, pointsGrid(e, e.Sizes, nil))
	}
	if len(e.Scaling) > 1 {
		all = append(all, pointsGrid(e, e.Scaling, &e.Scaling[0]))
	}
	return all
}

// envelopeStep is like "3 × 500m at 240/s".
func envelopeStep(g trial.Goal, s trial.Step) string {
	var cpu scenarios.MilliCPU
	for _, c := range s.Settings { // that of the container which differs from today; else of the first
		if before, _ := g.Before.Of(c.Container); cpu == 0 || c != before {
			cpu = c.CPULimit
		}
	}
	text := fmt.Sprintf("%s at %s", envelope.Shape{Replicas: s.Replicas, CPU: cpu}, units.Rate(s.Rate))
	if s.Soak() {
		return "soak " + text
	}
	return text
}
