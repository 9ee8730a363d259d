package production

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// Document is one table, the money, and a command for each change that should be undone.
func (b Batch) Document() document.Document {
	tones := map[trial.Judgement]document.Role{
		trial.Pass: document.Good, trial.Fail: document.Bad, trial.Inconclusive: document.Doubt,
	}
	d := document.Document{Verdict: b.headline(), Tone: tones[b.Judgement()]}
	t := document.Table{Head: []string{"Namespace", "Workload", "Verdict", "Saves a month", "Why"}}
	warnings := b.Unread
	for _, v := range b.Workloads {
		saves := "not known"
		if v.Saved != nil {
			saves = units.Money(v.Saved.Month, v.Saved.Currency)
		}
		t.Add(v.Namespace, v.Object, v.Verdict.words(), saves, v.headline)
		t.Mark(2, tones[v.Judgement()])
		d.Next = append(d.Next, v.steps()...)
	}
	if len(b.Workloads) > 0 {
		d.Tables, d.Facts = []document.Table{t}, b.facts()
	}
	if len(b.NotRolledOut) > 0 {
		d.Facts = append(d.Facts, "Not changed since that result: "+units.Count(len(b.NotRolledOut), "workload")+".")
	}
	if len(b.Untraced) > 0 {
		d.Facts = append(d.Facts, "Not known whether they have changed, because their older revisions are gone: "+
			strings.Join(b.Untraced, ", ")+". Run verify in the Git checkout that has their manifests.")
	}
	if len(b.Workloads) == 0 && len(b.NotRolledOut) > 0 {
		d.Next = []document.Step{{Text: "run it again after the rollout; -A verifies earlier changes"}}
	}
	if unread, found := lists.Find(b.Workloads, func(v Verified) bool { return len(v.Warnings) > 0 }); found {
		warnings = append(warnings, unread.Warnings...) // facts counts the others
	}
	d.Warn(warnings...)
	return d
}

func (v Verdict) words() string { return strings.ReplaceAll(string(v), "_", " ") }

func (b Batch) headline() string {
	switch {
	case len(b.Workloads) > 0:
	case len(b.Unread) > 0:
		return "Not known: no change was found, and not all workloads could be read"
	case len(b.NotRolledOut) > 0:
		return "Too early to tell: none of the new values is rolled out"
	default:
		return "Nothing to verify: no workload's revisions show a recent change of requests or limits"
	}
	var parts []string
	for _, verdict := range worstFirst() {
		n := lists.Count(b.Workloads, func(v Verified) bool { return v.Verdict == verdict })
		if words := map[Verdict]string{Undo: "to undo", Raise: "to raise", Holds: "holding"}; n > 0 {
			parts = append(parts, fmt.Sprint(n, " ", cmp.Or(words[verdict], verdict.words())))
		}
	}
	return units.Count(len(b.Workloads), "changed workload") + ": " + strings.Join(parts, ", ")
}

func (b Batch) facts() []string {
	unpriced := lists.Count(b.Workloads, func(v Verified) bool { return v.Saved == nil })
	withoutSLOs := lists.Count(b.Workloads, func(v Verified) bool { return v.noSLOs })
	var logs, lines int
	for _, v := range b.Workloads {
		if v.log.Pods > 0 && v.log.Unread == "" {
			logs, lines = logs+1, lines+v.log.Read
		}
	}
	facts := []string{b.Saved.text()}
	if b.Saved != nil && unpriced > 0 {
		facts[0] += " That leaves out " + units.Count(unpriced, "workload") + "."
	}
	if withoutSLOs > 0 {
		const unjudged = "Response times and errors were not judged for %s without SLOs."
		facts = append(facts, fmt.Sprintf(unjudged, units.Count(withoutSLOs, "workload")))
	}
	if logs == 0 {
		return append(facts, "No log was read for heap errors.")
	}
	const read = "Heap errors were looked for in the logs of %d of %d workloads: %s, from the newest file of each log."
	return append(facts, fmt.Sprintf(read, logs, len(b.Workloads), units.Count(lines, "line")))
}

func (v Verified) steps() []document.Step {
	name := v.Object + " in " + v.Namespace
	switch {
	case v.Verdict == Raise:
		if len(v.killed) > 0 { // it may be an injected proxy
			name += ", container " + strings.Join(v.killed, " and ")
		}
		return []document.Step{{Text: "raise the memory limit of " + name + "; its change did not lower that"}}
	case v.Verdict != Undo:
		return nil
	case v.Revert != "":
		return []document.Step{{Command: v.Revert, Text: "undoes " + name + ", in " + v.Place}}
	}
	return []document.Step{{Command: v.Undo, Text: "undo it in the manifest and the autoscalers too"}}
}
