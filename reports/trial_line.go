package reports

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
)

// trialColumns is the width at which TrialSummary wraps a reason.
const trialColumns = 120

// TrialSummary returns what a trial changed, its verdict and the reason. A long reason goes on in indented lines.
func TrialSummary(goal trial.Goal, tr trial.Trial, style Style) string {
	change := StepText(goal, tr.Step)
	line := fmt.Sprintf("%3d  %-35s %s  ", tr.Number, change, style.Apply(toneOf(tr.Verdict.Judgement), judgement(tr.Verdict.Judgement)))
	why := clean(tr.Verdict.Why)
	if tr.Verdict.Mode == trial.Thrashing { // its evidence does not fit, and does not name it
		why = named(modes, tr.Verdict.Mode) + ": " + why
	}
	const indent = "     "
	if line += why; ansi.StringWidth(line) <= trialColumns {
		return line
	}
	return strings.ReplaceAll(ansi.Wrap(line, trialColumns-len(indent), ""), "\n", "\n"+indent)
}

// SoakNotes follow the TrialSummary of a soak that passed. They say whether it settled after its planned end, and which limits the next
// soak changes. next is nil if not known yet.
func SoakNotes(goal trial.Goal, tr trial.Trial, next *trial.Step) (notes []string) {
	if !tr.Step.Soak() || !passed(tr) {
		return nil
	}
	length := (tr.Observation.Warmup + tr.Observation.Window).Round(time.Second)
	if tr.Observation.Settled && tr.WentOn() && !slices.ContainsFunc(tr.Verdict.Growth, func(g trial.Growth) bool { return g.Trend == trial.Slow }) {
		notes = append(notes, "usage had settled after "+units.Time(length))
	}
	if next == nil || next.Purpose != trial.Confirm {
		return notes
	}
	for _, l := range goal.Limits {
		if from, to := tr.Step.Settings.Limit(l.Limit), next.Settings.Limit(l.Limit); from != to {
			notes = append(notes, fmt.Sprintf("%s %s → %s, so the soak runs again",
				limitName(l.Limit), l.Resource.Text(from), l.Resource.Text(to)))
		}
	}
	return notes
}

// TrialLine has what a trial changed, its verdict, why, and the next step. next is nil if not known yet.
func TrialLine(goal trial.Goal, tr trial.Trial, next *trial.Step, style Style) string {
	line := fmt.Sprintf("%3d  %-34s %s  %s", tr.Number, StepText(goal, tr.Step),
		style.Apply(toneOf(tr.Verdict.Judgement), fmt.Sprintf("%-12s", judgement(tr.Verdict.Judgement))), clean(tr.Verdict.Why))
	switch {
	case next == nil:
	case next.Result != nil:
		line += style.Apply(Faint, "  → done")
	default:
		line += style.Apply(Faint, "  → next: "+StepText(goal, *next))
	}
	return line
}

// LoadLine is like "200/s → 199/s  p99 12.4 ms", and adds failed hits. The figures are those of one second.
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
	parts := []string{clean(c.Container)}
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

// marginValue returns the measured value of a margin, marked if the true value may be higher.
func marginValue(m trial.Margin) string {
	if m.Value != nil && m.AtLeast {
		return "≥ " + m.Text(*m.Value)
	}
	return units.Or(m.Value, m.Text, unknown)
}

// Margins writes one line per SLO: met, missed or unknown. unjudged are SLOs that nothing was observed for.
func Margins(w io.Writer, margins []trial.Margin, unjudged []string) error {
	var b strings.Builder
	for _, m := range margins {
		word := "unknown"
		switch {
		case m.Met != nil && *m.Met:
			word = "met"
		case m.Met != nil:
			word = "missed"
		}
		why := ""
		if m.Unknown != "" {
			why = " (" + clean(m.Unknown) + ")"
		}
		fmt.Fprintf(&b, "%-8s %s: %s%s\n", word, clean(m.Name), marginValue(m), why)
	}
	for _, slo := range unjudged {
		fmt.Fprintf(&b, "%-8s %s: needs container metrics, which \"load\" does not read\n", "unjudged", clean(slo))
	}
	return write(w, b.String())
}
