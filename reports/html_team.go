package reports

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// teamPage has a row for every workload. Its script only sorts, filters and opens them.
type teamPage struct {
	page
	Columns []string
	Rows    []teamRow
	// Bases are the choices of the filter.
	Bases []string
	// Rest stands below the table.
	Rest []document.Table
}

type teamRow struct {
	Name, Basis, Saving string
	Replicas            int
	Confirmed           bool
	Cells               []teamCell
	// Saved sorts by the saving; it is empty if that is not known.
	Saved             string
	Risks, WorthATest []string
	// Notes, Values and Charts show when the row is opened. Report links to the report of its test.
	Notes  []string
	Values document.Table
	Charts []historyChart
	Report string
}

// teamCell has a line for each container. Sum is that of their new values.
type teamCell struct {
	Lines []string
	Sum   int64
}

func newTeamRow(p trial.Proposal) teamRow {
	row := teamRow{Name: proposalName(p), Basis: proposalBasis(p), Replicas: p.Replicas, Confirmed: p.Confirmed}
	row.Saving, row.Risks, row.WorthATest = savingText(p), risksOf(p), reasonTexts(p)
	if p.Saving != nil {
		row.Saved = strconv.FormatFloat(*p.Saving, 'f', 2, 64)
	}
	for _, text := range valueCells(p) {
		row.Cells = append(row.Cells, teamCell{Lines: strings.Split(text, "\n")})
	}
	for _, v := range p.Values {
		row.Cells[columnOf(v)].Sum += v.New
	}
	if p.Missing == "" {
		row.Values = valuesTable(p)
	} else {
		row.Notes = append(row.Notes, sentence(clean("no values: "+p.Missing)))
	}
	for _, warning := range p.Warnings {
		row.Notes = append(row.Notes, sentence(clean("warning: "+warning)))
	}
	if saves := testSavingText(p); saves != "" {
		row.Notes = append(row.Notes, "A load test could save "+saves+" more on memory.")
	}
	if len(p.Injected) > 0 {
		row.Notes = append(row.Notes, clean("Injected, and so without values: "+strings.Join(p.Injected, ", ")+"."))
	}
	for _, h := range p.History {
		row.Charts = append(row.Charts, newHistoryChart(p, h))
	}
	return row
}

// writeTeamPage writes a page that needs no network.
func writeTeamPage(w io.Writer, p teamPage) error {
	p.Columns = valueColumns()
	for _, row := range p.Rows {
		p.Bases = lists.AppendNew(p.Bases, row.Basis)
	}
	p.inlined = inline("team.js")
	return writePage(w, "team.html", p)
}

// historyChart shows the usage of one resource against the request and the limit.
type historyChart struct {
	Title, From, To string
	// Usage has the points of each stretch without a gap.
	Usage []string
	Marks []historyMark
}

// historyMark is a request or a limit. Y is its line, and TextY its label.
type historyMark struct {
	Class, Text string
	Y, TextY    int
}

// The size of the plot in team.html, and the room that a label needs.
const historyWidth, historyHeight, historyLabel = 336, 110, 13

func newHistoryChart(p trial.Proposal, h trial.UsageHistory) historyChart {
	var peak int64
	for _, most := range h.Most {
		peak = max(peak, *cmp.Or(most, new(int64)))
	}
	chart := historyChart{From: h.End.Add(-time.Duration(len(h.Most)) * h.Step).UTC().Format(time.DateOnly)}
	chart.To = h.End.UTC().Format(time.DateOnly)
	chart.Title = clean(fmt.Sprintf("%s %s: at most %s",
		h.Container, h.Resource.Name(), policy.AmountText(h.Resource, float64(peak))))
	values := slices.DeleteFunc(slices.Clone(p.Values), func(v trial.ProposedValue) bool {
		flattens := v.Setting == trial.LimitSetting && v.Resource == trial.CPU && v.New > 2*peak
		return v.Limit != h.Limit || v.New == 0 || flattens
	})
	top := max(peak, 1)
	for _, v := range values {
		top = max(top, v.New)
	}
	y := func(amount int64) int { return historyHeight - int(float64(amount)/float64(top)*historyHeight) }
	chart.Usage = stretches(h.Most, y)
	for i, v := range slices.Backward(values) { // the limit first, as it is on top
		mark := historyMark{Class: "new " + v.Setting, Text: v.Setting + " " + amountText(v, v.New), Y: y(v.New)}
		mark.TextY = mark.Y
		if i < len(values)-1 {
			mark.TextY = max(mark.Y, chart.Marks[0].TextY+historyLabel)
		}
		chart.Marks = append(chart.Marks, mark)
	}
	return chart
}

// stretches draws each value across its whole step, so that a single one shows too.
func stretches(all []*int64, y func(int64) int) (lines []string) {
	x := func(i int) int { return i * historyWidth / len(all) }
	for i, most := range all {
		switch {
		case most == nil:
		case i == 0 || all[i-1] == nil:
			lines = append(lines, fmt.Sprintf("%d,%d %d,%[2]d", x(i), y(*most), x(i+1)))
		default:
			lines[len(lines)-1] += fmt.Sprintf(" %d,%d", x(i+1), y(*most))
		}
	}
	return lines
}
