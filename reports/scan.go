package reports

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/scenarios"
)

// scanUnknown is what one reading can't know. Every format says it.
func scanUnknown() []string {
	return []string{"This is one reading, not the peak: do not lower anything because of this table alone.",
		"Without a load test it is not known what these workloads need under load, whether they leak, or where they break."}
}

// scanRows is the length of a table; ScanWide and ScanJSON have all workloads.
const scanRows = 20

// scanTables have this many rows at most.
func scanTables(r ranking.Ranking, rows int) []document.Table {
	spare := document.Table{Title: "Requested and not used, over all replicas", Head: []string{"Workload", "Replicas", "CPU", "Memory", "A month"}, Amounts: true}
	listed := map[string]bool{} // in the tables of the proposals
	if r.HasValues() {
		spare.Title = "Without a history: requested and not used now, over all replicas"
		for _, p := range r.Proposals {
			listed[proposalName(p)] = p.Missing == "" || p.Left != ""
		}
	}
	for _, row := range r.BySpare {
		if ranking.Ends(row.Kind) || listed[workloadName(row)] {
			continue
		}
		spare.Rows = append(spare.Rows, []string{workloadName(row), fmt.Sprint(row.Replicas),
			orUnknown(row.SpareCPU, millicores),
			orUnknown(row.SpareMemory, units.Memory),
			orUnknown(row.Month, func(x float64) string { return money(x, r.Prices) })})
	}
	danger := document.Table{Title: "At risk", Head: []string{"Workload", "Replicas", "Why"}}
	for _, row := range r.ByDanger {
		texts := lists.Map(row.Dangers, func(d ranking.Danger) string { return clean(d.Text) })
		danger.Rows = append(danger.Rows, []string{workloadName(row), fmt.Sprint(row.Replicas), strings.Join(texts, "\n")})
	}
	all := []document.Table{danger, spare, jobsTable(r), vpaTable(r)}
	for i := range all {
		all[i] = firstRows(all[i], rows)
	}
	return all
}

func workloadName(r ranking.Row) string {
	return clean(fmt.Sprintf("%s %s/%s", r.Namespace, strings.ToLower(r.Kind), r.Name))
}

func scanHeadline(r ranking.Ranking) string {
	where := "all namespaces"
	if r.Reading.Namespace != "" {
		where = "namespace " + clean(r.Reading.Namespace)
	}
	text := units.Count(max(len(r.BySpare), len(r.Proposals)), "workload") + " in " + where
	if r.HasValues() {
		text += ": " + savedAndAdded(r)
	} else if waste := scanWaste(r); waste != "" {
		text += ": " + waste
	}
	text += fmt.Sprintf(" · %d at risk", len(r.ByDanger))
	if r.Incomplete > 0 {
		text += fmt.Sprintf(" · %d not fully read", r.Incomplete)
	}
	return text
}

// scanWaste adds up what is known of all workloads; empty if that is nothing.
func scanWaste(r ranking.Ranking) string {
	var cpu scenarios.MilliCPU
	var memory scenarios.Bytes
	month := 0.0
	for _, row := range r.BySpare {
		if row.SpareCPU != nil {
			cpu += *row.SpareCPU
		}
		if row.SpareMemory != nil {
			memory += *row.SpareMemory
		}
		if row.Month != nil {
			month += *row.Month
		}
	}
	if cpu == 0 && memory == 0 {
		return ""
	}
	text := millicores(cpu) + " of CPU and " + units.Memory(memory) + " requested and not used"
	if month >= 1 {
		text += ", about " + money(math.Round(month), r.Prices) + " a month"
	}
	return text
}

// scanNext says how to go on.
func scanNext(r ranking.Ranking) string {
	command := scanCommand(r)
	if command == "" {
		return "Nothing here is a Deployment, StatefulSet or DaemonSet that could be load-tested."
	}
	return "Next, on a copy: " + command
}

// scanCommand tests the first workload that can be load-tested; empty if there is none.
func scanCommand(r ranking.Ranking) string {
	rows := slices.Concat(r.ByDanger, r.BySpare)
	services := slices.DeleteFunc(slices.Clone(rows), func(row ranking.Row) bool { return ranking.Ends(row.Kind) })
	for _, row := range append(services, rows...) { // Jobs come last, because a test repeats their work
		kind := strings.ToLower(row.Kind)
		if _, ok := kinds[kind]; ok {
			where := shell.Flag("n", clean(row.Namespace)).With("context", clean(r.Reading.Context))
			return "plimsoll check " + shell.Word(kind+"/"+clean(row.Name)) + where.String()
		}
	}
	return ""
}

func scanDocument(r ranking.Ranking, rows int) document.Document {
	d := document.Document{Verdict: scanHeadline(r), Tone: scanTone(r), Tables: scanTables(r, rows)}
	d.Facts = slices.Concat(scanUnknown(), overcommitFacts(r), []string{vpaHint(r)})
	for _, u := range r.Reading.Unread {
		d.Facts = append(d.Facts, "Not read: "+u)
	}
	if line := scanCommand(r); line != "" {
		d.Next = command(line, "load-tests a copy of the first")
	} else if !r.HasValues() {
		d.Facts = append(d.Facts, scanNext(r))
	}
	addProposals(&d, r, rows)
	return d
}

// Scan writes the first workloads of each ranking for a terminal.
func Scan(w io.Writer, r ranking.Ranking, style Style) error {
	return write(w, scanDocument(r, scanRows).Text(style))
}

// ScanWide writes what Scan does, with all workloads.
func ScanWide(w io.Writer, r ranking.Ranking, style Style) error {
	return write(w, scanDocument(r, math.MaxInt).Text(style))
}

// ScanJSON writes the whole ranking.
func ScanJSON(w io.Writer, r ranking.Ranking) error {
	couldSave, _ := testCouldSave(r.Proposals)
	saved, added := sumsOf(r.Proposals)
	return indented(w, struct {
		Format int `json:"scan_format"`
		ranking.Ranking
		Saves         float64  `json:"saved_month,omitempty"`
		Adds          float64  `json:"added_month,omitempty"`
		TestCouldSave *float64 `json:"test_could_save_month,omitempty"`
		Unknown       string   `json:"not_known"`
		Next          string   `json:"next"`
	}{scanFormat, r, saved, added, couldSave, strings.Join(scanUnknown(), " "), scanNext(r)})
}

// ScanMarkdown writes a ranking for a merge request or an issue.
func ScanMarkdown(w io.Writer, r ranking.Ranking) error {
	return write(w, scanDocument(r, scanRows).Markdown())
}

// ScanHTML writes a page that needs no network.
func ScanHTML(w io.Writer, r ranking.Ranking) error {
	if len(r.Proposals) > 0 {
		return writeScanPage(w, r)
	}
	return writePlainPage(w, "Scan", r.Reading.At.UTC().Format(dateFormat), scanDocument(r, scanRows))
}

// scanTone is never good: one reading does not prove that all is well.
func scanTone(r ranking.Ranking) document.Role {
	if len(r.ByDanger) > 0 {
		return document.Bad
	}
	return document.Doubt
}
