package reports

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// ProposalsPullRequest writes the text of a pull request for several workloads. A host cuts a long text at its end, so
// the total and the risks come first.
func ProposalsPullRequest(w io.Writer, all []Proposal) error {
	all = slices.SortedStableFunc(slices.Values(all), trial.ByWeight)
	parts := []string{pullRequestHead(all).Markdown()}
	list := func(title string, items []string) {
		if len(items) > 0 {
			parts = append(parts, "### "+title+"\n", "- "+strings.Join(lists.Map(items, document.Escape), "\n- ")+"\n")
		}
	}
	list("Risks today", byText(all, func(p Proposal) []string { return p.Risks }))
	list("Before you merge", byText(all, func(p Proposal) []string { return append(rolloutOf(p), warningTexts(p)...) }))
	parts = append(parts, "### New values\n", newValuesTable(all).Markdown())
	list("Autoscalers", byText(all, func(p Proposal) []string { return lists.Map(p.Autoscalers, ChangeText) }))
	reasons := proposalsTable(all, len(all), true)
	reasons.Title = ""
	parts = append(parts, "### Why\n", reasons.Markdown())
	return write(w, strings.Join(parts, "\n"))
}

func pullRequestHead(all []Proposal) document.Document {
	untested := len(slices.DeleteFunc(slices.Clone(all), func(p Proposal) bool { return p.Confirmed }))
	d := document.Document{Verdict: "New requests and limits for " + units.Count(len(all), "workload")}
	if total := totalSaving(all); total != "" {
		d.Why = append(d.Why, "In total, the new CPU and memory requests "+total+".")
	}
	d.Why = append(d.Why, fmt.Sprintf("Confirmed by a load test: %d. From production alone, not tested: %d.",
		len(all)-untested, untested))
	d.Facts = EvidenceOf(all...)
	return d
}

// EvidenceOf says in which clusters and on which days the usage was seen; it is empty if that is not known.
func EvidenceOf(all ...Proposal) (sentences []string) {
	const date = "2006-01-02"
	var clusters, days []string
	for _, p := range all {
		if p.Origin != nil {
			clusters = lists.AppendNew(clusters, Clean(cmp.Or(p.Origin.Context, p.Origin.Server)))
		}
		if p.Made.IsZero() {
			continue
		}
		days = append(days, p.Made.UTC().Format(date))
		for _, use := range p.Usage {
			days = append(days, p.Made.Add(-use.Covers).UTC().Format(date))
		}
	}
	if len(clusters) > 0 {
		sentences = append(sentences, "Cluster: "+strings.Join(clusters, ", ")+".")
	}
	if len(days) > 0 {
		span := slices.Compact([]string{slices.Min(days), slices.Max(days)})
		sentences = append(sentences, "Measured: "+strings.Join(span, " to ")+".")
	}
	return sentences
}

// byText has each text once, behind the workloads that it is about.
func byText(all []Proposal, textsOf func(Proposal) []string) []string {
	texts, about := groupedTexts(all, textsOf)
	return lists.Map(texts, func(text string) string {
		if len(all) > 1 && len(about[text]) == len(all) {
			return "All workloads: " + Clean(text)
		}
		return strings.Join(about[text], ", ") + ": " + Clean(text)
	})
}

// rolloutOf is empty for a kind whose new Pods usually start before the old ones end.
func rolloutOf(p Proposal) []string {
	const onDelete = " With the update strategy OnDelete, a Pod changes only when you delete it."
	switch p.Kind {
	case "StatefulSet":
		return []string{"a StatefulSet stops each Pod before its new one starts. " +
			"A single replica is down meanwhile, and a database may fail over." + onDelete}
	case "DaemonSet":
		return []string{"a DaemonSet restarts on every node. A higher request may not fit on a full node." + onDelete}
	}
	return nil
}

func newValuesTable(all []Proposal) document.Table {
	t := document.Table{Head: slices.Concat([]string{"Workload"}, valueColumns(), []string{"Rests on", "Saves"})}
	t.Amounts, t.Words = true, []int{5}
	for _, p := range all {
		name := proposalName(p)
		if containers := containersOf(p); len(containers) > 1 {
			name += Clean(" (" + strings.Join(containers, ", ") + ")")
		}
		t.Add(slices.Concat([]string{name}, valueCells(p), []string{proposalBasis(p), savingText(p)})...)
	}
	return t
}
