package reports

import (
	"fmt"
	"html/template"
	"io"
	"math"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/display/units"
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

// scanTable is one ranking. More is how many rows it leaves out.
type scanTable struct {
	Title string
	grid
	More int
}

// scanTables have this many rows at most, and separate dangers by between.
func scanTables(r ranking.Ranking, rows int, between string) []scanTable {
	spare := scanTable{Title: "Requested and not used, over all replicas", grid: grid{Head: []string{"Workload", "Replicas", "CPU", "Memory", "A month"}, Class: "amounts"}}
	for _, row := range r.BySpare {
		spare.Rows = append(spare.Rows, []string{workloadName(row), fmt.Sprint(row.Replicas),
			orUnknown(row.SpareCPU, func(m scenarios.MilliCPU) string { return spareCores(m) }),
			orUnknown(row.SpareMemory, func(b scenarios.Bytes) string { return spareMemory(b) }),
			orUnknown(row.Month, func(x float64) string { return money(x, r.Prices) })})
	}
	danger := scanTable{Title: "At risk", grid: grid{Head: []string{"Workload", "Replicas", "Why"}}}
	for _, row := range r.ByDanger {
		var texts []string
		for _, d := range row.Dangers {
			texts = append(texts, Clean(d.Text))
		}
		danger.Rows = append(danger.Rows, []string{workloadName(row), fmt.Sprint(row.Replicas), strings.Join(texts, between)})
	}
	all := []scanTable{danger, spare, vpaTable(r)}
	for i := range all {
		if n := len(all[i].Rows); n > rows {
			all[i].Rows, all[i].More = all[i].Rows[:rows], n-rows
		}
	}
	return all
}

// spareCores may be 0, unlike a setting.
func spareCores(m scenarios.MilliCPU) string {
	return units.Number(m.Cores()) + " cores"
}

func spareMemory(b scenarios.Bytes) string {
	return units.Number(float64(b)/float64(scenarios.GiB)) + " GiB"
}

func workloadName(r ranking.Row) string {
	return Clean(fmt.Sprintf("%s %s/%s", r.Namespace, strings.ToLower(r.Kind), r.Name))
}

func scanHeadline(r ranking.Ranking) string {
	where := "all namespaces"
	if r.Reading.Namespace != "" {
		where = "namespace " + Clean(r.Reading.Namespace)
	}
	text := units.Count(int64(len(r.BySpare)), "workload") + " in " + where
	if waste := scanWaste(r); waste != "" {
		text += ": " + waste
	}
	return text + fmt.Sprintf(" · %d at risk", len(r.ByDanger))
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
	text := spareCores(cpu) + " and " + spareMemory(memory) + " requested and not used"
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
	for _, row := range append(append([]ranking.Row{}, r.ByDanger...), r.BySpare...) {
		kind := strings.ToLower(row.Kind)
		if _, ok := kinds[kind]; ok {
			return fmt.Sprintf("plimsoll check %s -n %s", shell.Word(kind+"/"+Clean(row.Name)), shell.Word(Clean(row.Namespace))) + contextFlag(Clean(r.Reading.Context))
		}
	}
	return ""
}

// Scan writes the first workloads of each ranking for a terminal.
func Scan(w io.Writer, r Ranking, style Style) error { return scanText(w, r, style, scanRows) }

func scanText(w io.Writer, r ranking.Ranking, style Style, rows int) error {
	var b strings.Builder
	b.WriteString(style.apply(Strong, scanHeadline(r)) + "\n")
	for _, t := range scanTables(r, rows, "\n") {
		if len(t.Rows) == 0 {
			continue
		}
		b.WriteString("\n" + style.apply(Strong, t.Title) + "\n" + t.terminal(style))
		if t.More > 0 {
			fmt.Fprintf(&b, "and %d more: --output wide\n", t.More)
		}
	}
	b.WriteString("\n")
	for _, u := range r.Reading.Unread {
		b.WriteString(style.apply(Doubt, "not read: ") + Clean(u) + "\n")
	}
	if text := vpaHint(r); text != "" {
		b.WriteString(text + "\n")
	}
	b.WriteString(strings.Join(scanUnknown(), "\n") + "\n" + scanNext(r) + "\n")
	_, err := io.WriteString(w, b.String())
	return err
}

// ScanJSON writes the whole ranking.
func ScanJSON(w io.Writer, r Ranking) error {
	return indented(w, struct {
		ranking.Ranking
		Unknown string `json:"not_known"`
		Next    string `json:"next"`
	}{r, strings.Join(scanUnknown(), " "), scanNext(r)})
}

// ScanMarkdown writes a ranking for a merge request or an issue.
func ScanMarkdown(w io.Writer, r Ranking) error {
	var b strings.Builder
	fmt.Fprintf(&b, "## %s\n", markdown(scanHeadline(r)))
	for _, t := range scanTables(r, scanRows, "; ") {
		if len(t.Rows) == 0 {
			continue
		}
		fmt.Fprintf(&b, "\n### %s\n\n%s", t.Title, t.markdown())
		if t.More > 0 {
			fmt.Fprintf(&b, "\nand %d more\n", t.More)
		}
	}
	for _, u := range r.Reading.Unread {
		fmt.Fprintf(&b, "\n> **Not read:** %s\n", markdown(u))
	}
	if text := vpaHint(r); text != "" {
		fmt.Fprintf(&b, "\n%s\n", markdown(text))
	}
	fmt.Fprintf(&b, "\n%s\n\n%s\n", strings.Join(scanUnknown(), " "), markdown(scanNext(r)))
	_, err := io.WriteString(w, b.String())
	return err
}

// ScanHTML writes a page that needs no script and no network.
func ScanHTML(w io.Writer, r Ranking) error {
	t, err := template.ParseFS(assets, "page/*.html")
	if err != nil {
		return fmt.Errorf("render the scan: %w", err)
	}
	assets, err := inline()
	if err != nil {
		return fmt.Errorf("render the scan: %w", err)
	}
	return t.ExecuteTemplate(w, "scan.html", struct {
		inlined
		Title, Subtitle, Headline, Tone string
		Unknown                         string
		Command, VPAHint                string
		Tables                          []scanTable
		Unread                          []string
	}{assets, "Scan", r.Reading.At.UTC().Format(dateFormat), scanHeadline(r), scanTone(r), strings.Join(scanUnknown(), " "), scanCommand(r), vpaHint(r),
		scanTables(r, scanRows, "\n"), r.Reading.Unread})
}

// scanTone is never good: one reading does not prove that all is well.
func scanTone(r ranking.Ranking) string {
	if len(r.ByDanger) > 0 {
		return "bad"
	}
	return "doubt"
}
