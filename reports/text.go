package reports

import (
	"fmt"
	"io"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
)

// Role says what text means, so that a Style can colour it.
type Role int

const (
	Good   Role = iota // passed, recommended
	Bad                // failed
	Doubt              // inconclusive, simulated, warnings
	Strong             // headlines
	Faint              // what may be skipped
)

// Style colours text and must not change its width. nil: no colours.
type Style func(role Role, text string) string

func (s Style) apply(role Role, text string) string {
	if s == nil || text == "" {
		return text
	}
	return s(role, text)
}

func roleOf(j trial.Judgement) Role {
	return map[string]Role{"good": Good, "bad": Bad, "doubt": Doubt}[tone(j)]
}

// simulatedText is in every report of a simulated run.
const simulatedText = "SIMULATED: a model was measured, not a real service. Do not use these limits."

// Text writes the end of a run for a terminal: headline, answer, what to paste, warnings. Nothing in it acts on the
// terminal.
func Text(w io.Writer, r Run, style Style) error {
	var b strings.Builder
	if r.Simulated {
		b.WriteString(style.apply(Doubt, simulatedText) + "\n\n")
	}
	b.WriteString(style.apply(Strong, headline(r)) + fmt.Sprintf(" · %s in %s\n", units.Count(len(r.Trials), "trial"), units.Time(r.elapsed())))
	switch {
	case r.Check != nil:
		checkText(&b, r, style)
	case r.Envelope != nil:
		envelopeText(&b, r, style)
	case r.Capacity != nil:
		capacityText(&b, r, style)
	default:
		searchText(&b, r, style)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func searchText(b *strings.Builder, r Run, style Style) {
	result, _ := r.ended()
	if result.Why != "" {
		b.WriteString(sentence(Clean(result.Why)) + "\n")
	}
	if result.Covered != "" {
		fmt.Fprintf(b, "Tested with: %s\nNot tested:  %s\n", Clean(result.Covered), Clean(result.NotCovered))
	}
	if g := answerGrid(r); len(g.Rows) > 0 {
		for _, row := range g.Rows {
			row[0], row[4], row[6] = style.apply(Strong, row[0]), style.apply(Good, row[4]), style.apply(Bad, row[6])
		}
		b.WriteString("\n" + g.terminal(style))
	}
	errors := ""
	for _, text := range conflicts(r) {
		errors += style.apply(Bad, "error: ") + text + "\n"
	}
	for _, text := range []string{manifest(r), errors, strings.Join(setLines(r), "\n"), Clean(saved(r))} {
		if text != "" {
			b.WriteString("\n" + strings.TrimSuffix(text, "\n") + "\n")
		}
	}
	for _, text := range advices(r) {
		b.WriteString(style.apply(Doubt, "advice: ") + text + "\n")
	}
	if r.Compat != nil {
		b.WriteString("\n")
		compatText(b, *r.Compat, style)
	}
	repliesText(b, r, style)
	warningsText(b, r, style)
}

func repliesText(b *strings.Builder, r Run, style Style) {
	for _, text := range replies(r) {
		b.WriteString(style.apply(Faint, "replies to ") + text + "\n")
	}
}

func warningsText(b *strings.Builder, r Run, style Style) {
	for _, line := range surroundings(r) {
		b.WriteString(Clean(line) + "\n")
	}
	for _, warning := range warnings(r) {
		b.WriteString(style.apply(Doubt, "warning: ") + Clean(warning) + "\n")
	}
}

// assumed is empty if the traffic was not guessed.
func assumed(r Run) string {
	what := r.File.Traffic.Assumed
	if len(what) == 0 {
		return ""
	}
	return fmt.Sprintf("not for production yet: plimsoll assumed the %s of the hits; test again with --%s", strings.Join(what, " and "), strings.Join(what, " and --"))
}

// warnings come from the traffic, the start, the last step, its result and the trial beside autoscalers.
func warnings(r Run) []string {
	all := []string{}
	if text := assumed(r); text != "" {
		all = append(all, text)
	}
	all = append(all, r.Warnings...)
	result, ok := r.ended()
	if !ok {
		return all
	}
	all = append(append(all, r.Result.Warnings...), result.Warnings...)
	if r.Compat != nil && r.Compat.Coexistence != nil && r.Compat.Coexistence.Judgement != trial.Pass {
		all = append(all, TogetherLine(*r.Compat.Coexistence, nil))
	}
	return all
}

// TrialLine has what a trial changed, its verdict, why, and the next step. next is nil if not known yet.
func TrialLine(goal trial.Goal, tr trial.Trial, next *trial.Step, style Style) string {
	line := fmt.Sprintf("%3d  %-34s %s  %s", tr.Number, what(goal, tr.Step),
		style.apply(roleOf(tr.Verdict.Judgement), fmt.Sprintf("%-12s", judgement(tr.Verdict.Judgement))), Clean(tr.Verdict.Why))
	switch {
	case next == nil:
	case next.Result != nil:
		line += style.apply(Faint, "  → done")
	default:
		line += style.apply(Faint, "  → next: "+what(goal, *next))
	}
	return line
}

// LoadLine is like "200/s → 199/s  p99 12.4 ms", and adds failed hits.
func LoadLine(s trial.Second) string {
	line := fmt.Sprintf("%s → %s", units.Rate(s.Offered), units.Rate(s.Throughput))
	if s.P99 != nil {
		line += "  p99 " + units.Time(*s.P99)
	}
	if s.Failed > 0 {
		line += fmt.Sprintf("  %d failed", s.Failed)
	}
	return line
}

// UseLine is like "app cpu 243m/300m throttled 3% mem 71.2Mi/96Mi restarts 0". Unknown values are left out.
func UseLine(c trial.ContainerUse, s trial.ContainerSecond) string {
	parts := []string{Clean(c.Container)}
	if s.CPU != nil {
		parts = append(parts, "cpu "+units.Cores(*s.CPU)+"/"+trial.CPU.Text(int64(c.CPULimit)))
	}
	if s.Throttled != nil {
		parts = append(parts, "throttled "+units.Percent(*s.Throttled))
	}
	if s.Memory != nil {
		parts = append(parts, "mem "+units.Memory(*s.Memory)+"/"+trial.Memory.Text(int64(c.MemoryLimit)))
	}
	parts = append(parts, fmt.Sprintf("restarts %d", s.Restarts))
	return strings.Join(parts, " ")
}

// Margins writes one line per SLO: met, missed or unknown. unjudged are SLOs that nothing was observed for.
func Margins(w io.Writer, margins []trial.Margin, unjudged []string) error {
	var b strings.Builder
	for _, m := range margins {
		value := unknown
		if m.Value != nil {
			value = m.Text(*m.Value)
			if m.AtLeast {
				value = "≥ " + value
			}
		}
		word := "unknown"
		switch {
		case m.Met != nil && *m.Met:
			word = "met"
		case m.Met != nil:
			word = "missed"
		}
		why := ""
		if m.Unknown != "" {
			why = " (" + Clean(m.Unknown) + ")"
		}
		fmt.Fprintf(&b, "%-8s %s: %s%s\n", word, Clean(m.Name), value, why)
	}
	for _, slo := range unjudged {
		fmt.Fprintf(&b, "%-8s %s: a load alone can't tell\n", "unjudged", Clean(slo))
	}
	_, err := io.WriteString(w, b.String())
	return err
}
