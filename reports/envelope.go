package reports

import (
	"fmt"
	"math"
	"slices"
	"strings"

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
	return "No point for " + peak + " is confirmed"
}

func cpuAmount(cpu scenarios.MilliCPU) string { return trial.CPU.Text(int64(cpu)) }

// envelopeGrid is the answer: a row for each rate, and one for today.
func envelopeGrid(e envelope.Envelope) grid {
	g := grid{Head: []string{"For", "Pods", "CPU", "Memory", "A month", "Handles", "Known by", "1 Pod less", "1 zone less", "Gives way first"}}
	add := func(name string, c *envelope.Choice, soaked bool) {
		if c == nil {
			g.Rows = append(g.Rows, append([]string{name}, slices.Repeat([]string{"–"}, len(g.Head)-1)...))
			return
		}
		price, handles, known, first := "–", "–", notMeasured, "–"
		if c.Price != nil {
			price = money(*c.Price, e.Prices)
		}
		if c.Capacity != nil {
			handles, known, first = rateAtLeast(*c.Capacity, c.Cause), knownBy(c.Measured), Clean(c.Text())
		}
		if soaked {
			known = "a soak"
		}
		g.Rows = append(g.Rows, []string{name, fmt.Sprint(c.Replicas), cpuAmount(c.CPU), trial.Memory.Text(int64(c.Memory)), price, handles, known,
			holdsText(c.OneLess), holdsText(c.ZoneLess), first})
	}
	for _, row := range e.Rows {
		add(units.Rate(row.Hits), row.Choice, row.Hits == e.Plan.Peak && e.Trial > 0)
	}
	if e.Today != nil {
		add("today", e.Today, false)
	}
	return g
}

func knownBy(measured bool) string {
	if measured {
		return "trials"
	}
	return "computing"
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

// envelopeSentences say what the table does not: why a row is empty, where more Pods stop helping, and how far to trust the rest.
func envelopeSentences(r Run) []string {
	e := *r.Envelope
	all := []string{ceilingText(e), proofText(e), driftText(e)}
	for _, row := range e.Rows {
		if row.Choice == nil {
			all = append(all, fmt.Sprintf("No answer for %s: %s.", units.Rate(row.Hits), Clean(row.Why)))
		}
	}
	for _, p := range e.Points() {
		if p.GaveWay == envelope.MachineGaveWay || p.GaveWay == capacity.GeneratorGaveWay {
			all = append(all, fmt.Sprintf("At %s %s gave way, not the service: it may handle more.", p.Shape, p.Text()))
		}
	}
	for _, s := range e.Skipped {
		all = append(all, fmt.Sprintf("%s was not measured: %s.", s.Shape, Clean(s.Why)))
	}
	all = append(all, fmt.Sprintf("Each point handles %s more than its rate, and has %s more memory than it used. A zone is one of %d.",
		units.Percent((1+e.Plan.Headroom)*e.RateFactor-1), units.Percent((1+r.Goal.Tuning.Headroom.Memory)*e.MemoryFactor-1), e.Plan.Zones))
	if len(r.Goal.Before) > 1 {
		all = append(all, fmt.Sprintf("CPU and memory are those of container %s; the price has the others too.", Clean(e.Plan.Container)))
	}
	if e.ScaledBy != "" && e.Trial > 0 {
		all = append(all, fmt.Sprintf("The replicas are up to %s, so -o patch and apply leave them alone.", Clean(e.ScaledBy)))
	}
	if !e.Ended {
		all = append(all, "The run has not ended: the same command with --resume continues it.")
	}
	return all
}

func ceilingText(e envelope.Envelope) string {
	if c := e.Ceiling; c != nil {
		blame := "they share something that could not be seen, such as a lock in a database, or a disk"
		if c.Who != "" {
			blame = "they wait for " + Clean(c.Who)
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
		text += ", but " + p.Text() + " gave way first"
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

func driftText(e envelope.Envelope) string {
	d := e.Drift
	switch {
	case d == nil:
		return "Drift was not measured."
	case d.Change == nil:
		return fmt.Sprintf("Drift: %s passed %s at first, and no rate at the end. Do not trust these figures.", d.Shape, units.Rate(d.First))
	}
	text := fmt.Sprintf("Drift: %s passed %s at first and %s at the end, %s.", d.Shape, units.Rate(d.First), units.Rate(*d.Hits), signedShare(*d.Change))
	if math.Abs(*d.Change) > largeDrift {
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
func pointsGrid(points []envelope.Point, one *envelope.Point) grid {
	g := grid{Head: []string{"Pods", "Passed", "Failed", "Per core", "Memory used", "Gave way"}}
	if one != nil {
		g.Head[3] = "Of the ideal"
	}
	for _, p := range points {
		passed, failed, share, memory := "none", "–", "–", "–"
		if p.Hits != nil {
			passed, share = rateAtLeast(*p.Hits, p.Cause), units.Rate(*p.Hits/p.CPU.Cores())
			if one != nil && one.Hits != nil {
				share = fmt.Sprintf("%.0f%%", 100**p.Hits / *one.Hits / float64(p.Replicas))
			}
			if p.AtLeast() {
				share = "≥ " + share
			}
		}
		if p.Breaks != nil {
			failed = units.Rate(*p.Breaks)
		}
		if p.Memory != nil {
			memory = units.Memory(*p.Memory)
		}
		g.Rows = append(g.Rows, []string{p.Shape.String(), passed, failed, share, memory, Clean(p.Text())})
	}
	return g
}

// measuredGrids are those of one Pod and of several, if they were measured.
func measuredGrids(e envelope.Envelope) (all []grid) {
	if len(e.Sizes) > 0 {
		all = append(all, pointsGrid(e.Sizes, nil))
	}
	if len(e.Scaling) > 1 {
		all = append(all, pointsGrid(e.Scaling, &e.Scaling[0]))
	}
	return all
}

func envelopeText(b *strings.Builder, r Run, style Style) {
	result, _ := r.ended()
	b.WriteString(sentence(Clean(result.Why)) + "\n\n" + envelopeGrid(*r.Envelope).terminal(style) + "\n")
	for _, line := range envelopeSentences(r) {
		b.WriteString(line + "\n")
	}
	for _, g := range measuredGrids(*r.Envelope) {
		b.WriteString("\n" + g.terminal(style))
	}
	if text := manifest(r); text != "" {
		b.WriteString("\n" + text)
	}
	if r.Compat != nil {
		b.WriteString("\n")
		compatText(b, *r.Compat, style)
	}
	warningsText(b, r, style)
}

func envelopeMarkdown(b *strings.Builder, r Run) {
	result, _ := r.ended()
	fmt.Fprintf(b, "## %s: %s\n\n", markdown(title(r)), markdown(headline(r)))
	simulatedMarkdown(b, r)
	fmt.Fprintf(b, "%s\n\n%s\n", markdown(sentence(result.Why)), envelopeGrid(*r.Envelope).markdown())
	for _, line := range envelopeSentences(r) {
		fmt.Fprintf(b, "- %s\n", markdown(line))
	}
	for _, g := range measuredGrids(*r.Envelope) {
		b.WriteString("\n" + g.markdown())
	}
	compatMarkdown(b, r)
	circumstances(b, r)
	warningsMarkdown(b, r)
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

// Autoscalers are those that fit a capacity or an envelope; nil if there are none.
func (r Run) Autoscalers() *Combination {
	switch {
	case r.Capacity != nil:
		return r.Capacity.Autoscalers
	case r.Envelope != nil:
		return r.Envelope.Autoscalers
	}
	return nil
}

// Replicas are those to write beside the settings; 0 if the result has none, or if somebody else decides them.
func (r Run) Replicas() int {
	if result, _ := r.ended(); r.Envelope != nil && r.Envelope.ScaledBy == "" {
		return result.Replicas
	}
	return 0
}
