package reports

import (
	"cmp"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// ProposalsTitle returns the title of a pull request for several workloads. It names the cluster and the risks that
// the new values remove, because a reviewer sees only the title in a list.
func ProposalsTitle(all []trial.Proposal) string {
	var killed, atRisk []string
	for _, p := range all {
		switch {
		case !p.RemovesRisk():
		case p.WasOOMKilled, !p.LastKill.IsZero(): // an older scan has only the time
			killed = append(killed, p.Name)
		default:
			atRisk = append(atRisk, p.Name)
		}
	}
	title := "Set the requests and limits of " + units.Count(len(all), "workload")
	if clusters := clustersOf(all); len(clusters) > 0 {
		title += " in cluster " + firstAndMore(lists.Map(clusters, path.Base)) // the context of EKS is a long ARN
	}
	var risks []string
	if len(killed) > 0 {
		risks = append(risks, "OOM kills in "+firstAndMore(killed))
	}
	if len(atRisk) > 0 {
		risks = append(risks, firstAndMore(atRisk)+" at risk")
	}
	if len(risks) > 0 {
		title += ": " + strings.Join(risks, ", ")
	}
	return clean(title)
}

// ProposalsPullRequest writes the text of a pull request for several workloads. A host cuts a long text at its end, so
// the total and the risks come first.
func ProposalsPullRequest(w io.Writer, all []trial.Proposal) error {
	all = slices.SortedStableFunc(slices.Values(all), trial.ByWeight)
	risks := byText(all, func(p trial.Proposal) []string { return p.Risks })
	warnings := byText(all, func(p trial.Proposal) []string { return append(rolloutOf(p), warningTexts(p)...) })
	return write(w, pullRequestHead(all).Markdown()+
		MarkdownList("Risks today", risks)+
		MarkdownList("Before you merge", warnings)+
		"\n### New values\n\n"+newValuesTable(all).Markdown())
}

// MarkdownList returns a section of a pull request, after an empty line. It is empty without items.
func MarkdownList(title string, items []string) string {
	if len(items) == 0 {
		return ""
	}
	return "\n### " + title + "\n\n- " + strings.Join(lists.Map(items, document.Escape), "\n- ") + "\n"
}

func pullRequestHead(all []trial.Proposal) document.Document {
	d := document.Document{Verdict: "New requests and limits for " + units.Count(len(all), "workload")}
	if total := totalSaving(all); total != "" {
		d.Why = append(d.Why, "In total, the new CPU and memory requests "+total+".")
	}
	switch tested := countTested(all); tested {
	case 0:
		d.Why = append(d.Why, "The values rest on production alone. No load test has confirmed them.")
	case len(all):
		d.Why = append(d.Why, "Load tests have confirmed the values.")
	default:
		const mixed = "Confirmed by a load test: %d. From production alone, not tested: %d."
		d.Why = append(d.Why, fmt.Sprintf(mixed, tested, len(all)-tested))
	}
	d.Facts = EvidenceOf(all...)
	return d
}

func countTested(all []trial.Proposal) int {
	return lists.Count(all, func(p trial.Proposal) bool { return p.Confirmed })
}

func clustersOf(all []trial.Proposal) (clusters []string) {
	for _, p := range all {
		if p.Origin != nil && p.Origin.Context+p.Origin.Server != "" {
			clusters = lists.AppendNew(clusters, clean(cmp.Or(p.Origin.Context, p.Origin.Server)))
		}
	}
	return clusters
}

// EvidenceOf says in which clusters and on which days the usage was seen; it is empty if that is not known.
func EvidenceOf(all ...trial.Proposal) (sentences []string) {
	const date = "2006-01-02"
	var days []string
	for _, p := range all {
		if p.Made.IsZero() {
			continue
		}
		days = append(days, p.Made.UTC().Format(date))
		for _, use := range p.Usage {
			days = append(days, p.Made.Add(-use.Covers).UTC().Format(date))
		}
	}
	if clusters := clustersOf(all); len(clusters) > 0 {
		sentences = append(sentences, "Cluster: "+strings.Join(clusters, ", ")+".")
	}
	if len(days) > 0 {
		span := slices.Compact([]string{slices.Min(days), slices.Max(days)})
		sentences = append(sentences, "Measured: "+strings.Join(span, " to ")+".")
	}
	return sentences
}

// byText has each text once, behind the workloads that it is about.
func byText(all []trial.Proposal, textsOf func(trial.Proposal) []string) []string {
	texts, about := groupedTexts(all, proposalName, textsOf)
	return lists.Map(texts, func(text string) string {
		if len(all) > 1 && len(about[text]) == len(all) {
			return "All workloads: " + clean(text)
		}
		return strings.Join(about[text], ", ") + ": " + clean(text)
	})
}

// rolloutOf is empty for a kind whose new Pods usually start before the old ones end.
func rolloutOf(p trial.Proposal) []string {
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

// newValuesTable has one row for each value that changes. A workload's name and saving are in its first row.
func newValuesTable(all []trial.Proposal) document.Table {
	t := document.Table{Head: []string{"Workload", "Setting", "Now", "New", "Why", "Saves a month"}}
	t.Amounts = true
	t.Words = []int{1, 4}
	someAreUntested := countTested(all) < len(all)
	for _, p := range all {
		name := proposalName(p)
		if p.Confirmed && someAreUntested {
			name += " (tested)"
		}
		saving := savingText(p)
		for _, row := range valueRows(p, true) {
			t.Add(slices.Concat([]string{name}, row, []string{saving})...)
			name = ""
			saving = ""
		}
	}
	return t
}
