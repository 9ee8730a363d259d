package reports

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/trial"
)

// scanFormat is the number of the shape of scan.json.
const scanFormat = 1

// ErrNoScan means that a text is not the result of a scan.
var ErrNoScan = errors.New("it is not the result of a scan")

// ReadScan reads the proposals of what ScanJSON wrote.
func ReadScan(text []byte) ([]trial.Proposal, error) {
	var head struct {
		Format int `json:"scan_format"`
	}
	if err := json.Unmarshal(text, &head); err != nil || head.Format == 0 {
		return nil, ErrNoScan
	}
	if head.Format > scanFormat {
		return nil, fmt.Errorf("it has format %d, and this version reads %d; upgrade plimsoll", head.Format, scanFormat)
	}
	var scan struct {
		Proposals []trial.Proposal `json:"proposals"`
	}
	err := decodeStored(text, true, &scan) // one release wrote an absolute target differently, under the same number
	return scan.Proposals, err
}

// shownProposals is how many workloads have their values in a short table.
const shownProposals = 10

// addProposals puts the values before the rankings of a scan. rows is the length of its tables.
func addProposals(d *document.Document, r ranking.Ranking, rows int) {
	valued := withValues(r.Proposals)
	d.Warn(sharedWarnings(r.Proposals)...)
	if more := len(d.Warnings) - rows; more > 0 {
		d.Warnings = d.Warnings[:rows]
		d.Warn(fmt.Sprintf("and %d more: --output wide", more))
	}
	others := []document.Table{firstRows(worthATestTable(r.Proposals), rows), firstRows(leftTable(r.Proposals), rows)}
	if len(valued) == 0 {
		d.Facts = append(d.Facts, proposalFacts(r.Proposals)...)
		d.Tables = append(d.Tables, others...)
		return
	}
	values := proposalsTable(r.Proposals, shownProposals, true)
	if rows > scanRows {
		values = proposalsTable(r.Proposals, rows, false)
	}
	d.Tables = append(append(d.Tables, values), others...)
	lead := fmt.Sprintf("Production gives values for %s. They are not tested.", units.Count(len(valued), "workload"))
	d.Facts = slices.Concat([]string{lead}, testSavingFacts(valued),
		proposalFacts(r.Proposals), d.Facts[len(scanUnknown()):])
	d.Next = afterProposals(r)
	if r.BeforeApply {
		d.Next = nil
		d.Facts = append(d.Facts,
			"scan does not read Git. apply leaves out what your team has declined, and so may save less.")
	}
}

// sharedWarnings has each warning once, behind the first workload that it is about.
func sharedWarnings(all []trial.Proposal) []string {
	texts, about := groupedTexts(all, proposalName, warningTexts)
	return lists.Map(texts, func(text string) string { return firstAndMore(about[text]) + ": " + text })
}

// groupedTexts has each text once, and the names of the workloads that have it.
func groupedTexts[T any](all []T, name func(T) string, textsOf func(T) []string,
) (texts []string, about map[string][]string) {
	about = map[string][]string{}
	for _, p := range all {
		for _, text := range textsOf(p) {
			texts, about[text] = lists.AppendNew(texts, text), lists.AppendNew(about[text], name(p))
		}
	}
	return texts, about
}

// sumsOf are what the requests that fall save in a month, and what those that rise add.
func sumsOf(all []trial.Proposal) (saved, added float64) {
	for _, p := range all {
		if p.Saving != nil {
			saved, added = saved+*p.Saving+p.Added, added+p.Added
		}
	}
	return math.Round(100*saved) / 100, math.Round(100*added) / 100
}

// savedAndAdded is the answer of a scan with values.
func savedAndAdded(r ranking.Ranking) string {
	saved, added := sumsOf(r.Proposals)
	text := "nothing to save"
	if saved > 0 {
		text = money(saved, r.Prices) + " a month to save"
	}
	if saved > 0 && r.BeforeApply {
		text = "up to " + text
	}
	if added > 0 {
		text += " · " + money(added, r.Prices) + " a month to add"
	}
	return text
}

func afterProposals(r ranking.Ranking) (steps []document.Step) {
	where := cmp.Or(shell.Flag("n", clean(r.Reading.Namespace)).String(), " -A")
	context := shell.Flag("context", clean(r.Reading.Context)).String()
	tune := "plimsoll tune" + where + " --max-time 2h" + context + r.Flags
	steps = command(tune, "load-tests copies, first where that is worth its time")
	if r.Saved != "" && slices.ContainsFunc(r.Proposals, func(p trial.Proposal) bool { return len(p.Changed()) > 0 }) {
		line := "plimsoll apply " + shell.Word(r.Saved) + " --to . --branch new-sizes --allow untested"
		steps = append(steps, document.Step{Command: line, Text: "commits them untested; run it in your Git checkout"})
	}
	return steps
}

// firstRows keeps the first rows.
func firstRows(t document.Table, rows int) document.Table {
	if n := len(t.Rows); n > rows {
		t.Rows, t.Note = t.Rows[:rows], fmt.Sprintf("and %d more: --output wide", n-rows)
	}
	return t
}

// writeScanPage has the rankings of one reading below the table of all workloads.
func writeScanPage(w io.Writer, r ranking.Ranking) error {
	p := teamPage{Rows: lists.Map(r.Proposals, newTeamRow), Rest: scanTables(r, scanRows)}
	p.Title, p.Subtitle, p.Document = "Scan", r.Reading.At.UTC().Format(dateFormat), scanDocument(r, scanRows)
	p.Document.Tables = nil
	return writeTeamPage(w, p)
}
