package reports

import (
	"io"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Role says what text means, so that a Style can colour it.
type Role = document.Role

const (
	Good   = document.Good   // passed, recommended
	Bad    = document.Bad    // failed
	Doubt  = document.Doubt  // inconclusive, simulated, warnings
	Strong = document.Strong // headlines
	Faint  = document.Faint  // what may be skipped
)

// Style colours text and must not change its width. nil: no colours.
type Style = document.Style

func toneOf(j trial.Judgement) document.Role {
	switch j {
	case trial.Pass:
		return document.Good
	case trial.Fail:
		return document.Bad
	}
	return document.Doubt
}

// simulatedText is in every report of a simulated run.
const simulatedText = "SIMULATED: a model was measured, not a real service. Do not use these limits."

// Text writes the result for a terminal: the verdict, a table, the money, warnings and the next command. Nothing in it acts on the
// terminal.
func Text(w io.Writer, r Run, style Style) error {
	d := documentOf(r)
	if !r.searches() || r.work().several {
		return write(w, d.Text(style))
	}
	inCluster := r.File.Workload.Kind == scenarios.Kubernetes
	if inCluster && changesNothing(r) {
		d.Tables = nil
	}
	if text, ok := d.Short(style); ok {
		return write(w, text)
	}
	if inCluster {
		return write(w, d.Brief(style, briefLines))
	}
	return write(w, d.Text(style))
}

// changesNothing reports whether a search has confirmed today's values, with no advice on runtimes, autoscalers or
// a stall.
func changesNothing(r Run) bool {
	result, _ := r.ended()
	return result.Verified && slices.Equal(result.Settings, r.Goal.Before) &&
		len(result.Advice)+len(result.Autoscalers)+len(failedStalls(r)) == 0
}

// briefLines leave one of 20 for the path of the report, which has all that they lack.
const briefLines = 19

// Verbose writes what Text does, and the details.
func Verbose(w io.Writer, r Run, style Style) error {
	d := documentOf(r)
	addCompat(&d, r.Compat)
	return write(w, d.Verbose(style))
}

// Wide writes a line for each trial, and then what Verbose does.
func Wide(w io.Writer, r Run, style Style) error {
	var b strings.Builder
	for i, t := range r.Trials {
		next := r.Result
		if i+1 < len(r.Trials) && r.searches() {
			next = &r.Trials[i+1].Step
		}
		b.WriteString(TrialLine(r.Goal, t, next, style) + "\n")
	}
	if err := write(w, b.String()+"\n"); err != nil {
		return err
	}
	return Verbose(w, r, style)
}

func write(w io.Writer, text string) error {
	_, err := io.WriteString(w, text)
	return err
}
