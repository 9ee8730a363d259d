package reports

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const fleetLegend = "Amounts are CPU and memory of one replica; New has the recommended requests. Used is one reading of the busiest live replica, not its peak. " +
	"Money is for a month and all replicas."

func fleetDocument(f Fleet) document.Document {
	d := document.Document{Verdict: fleetHeadline(f), Tone: toneOf(f.Judgement()), Extent: fleetTime(f), Tables: []document.Table{fleetTable(f)},
		Facts: []string{strings.TrimSpace(fleetSaving(f) + " " + untestedSaving(f))}}
	if slices.ContainsFunc(f.Rows, func(r FleetRow) bool { return r.Simulated }) {
		d.Banner = simulatedText
	}
	if slices.ContainsFunc(f.Rows, func(r FleetRow) bool { return r.NeedsSpareCPU }) {
		d.Facts = append(d.Facts, spareCPUText)
	}
	for _, reason := range fleetReasons(f) {
		d.Facts = append(d.Facts, strings.TrimSuffix(reason, ".")+".")
	}
	safeLimits, urgent := fleetSafeLimits(f)
	d.Safety = urgent
	d.Next = fleetSteps(f)
	d.Warn(fleetWarnings(f)...)
	d.Detail(document.Section{Title: "The table", Lines: []string{fleetLegend}})
	d.Detail(document.Section{Title: safeLimitsTitle, Lines: safeLimits})
	d.Detail(document.Section{Title: "Not read", Lines: f.Unread})
	return d
}

// fleetSteps returns what to do next, in order. The command that applies the values comes last.
func fleetSteps(f Fleet) []document.Step {
	steps := afterLacks(f)
	triedInVain := f.Count(FleetFailed)+f.Count(FleetNotConfirmed)+f.Count(FleetError) > 0
	if triedInVain && untestedSaving(f) == "" { // otherwise apply takes the values of production for them
		const keep = "keep the present values of the workloads that did not pass, and test each alone"
		steps = append(steps, advice(keep)...)
	}
	if f.Apply != "" {
		steps = append(steps, command(f.Apply, f.ApplyDoes)...)
	}
	return steps
}

// warningsOfRun are what the result of one workload would warn of.
func warningsOfRun(r Run) []string {
	all := slowGrowth(r)
	for _, c := range caveats(r) {
		if c.more != "" {
			all = append(all, c.more)
		}
	}
	return append(all, lists.Map(documentOf(r).Warnings, func(w document.Warning) string { return w.Text })...)
}

// fleetWarnings has each text once, after the workloads that have it.
func fleetWarnings(f Fleet) []string {
	texts, workloads := groupedTexts(f.Rows, FleetRow.Workload, func(r FleetRow) []string { return r.Warnings })
	return lists.Map(texts, func(text string) string { return strings.Join(workloads[text], ", ") + ": " + text })
}

// fleetTable links to the report of each workload, from the fleet's folder.
func fleetTable(f Fleet) document.Table {
	t := document.Table{Head: []string{"Workload", "Replicas", "Requested", "Used", "VPA", "New", "Not used", "Saves",
		"Result"}, Amounts: true}
	for _, r := range f.Rows {
		requested, tested := r.settings()
		if !slices.ContainsFunc(r.Containers, func(c FleetContainer) bool { return c.Tested != nil }) {
			tested = nil
		}
		saving, result := clean(signedMoney(r.Saving, r.Prices)), f.word(r.State)
		if p := r.Untested(); p != nil {
			tested, saving, result = r.withInjected(p.Settings()), savingText(*p), result+"; New is from production"
		}
		t.Add(r.Workload(), fmt.Sprint(r.Replicas), podRequests(requested),
			podSum(r, func(c FleetContainer) (*scenarios.MilliCPU, *scenarios.Bytes) { return c.UsedCPU, c.UsedMemory }),
			podSum(r, func(c FleetContainer) (*scenarios.MilliCPU, *scenarios.Bytes) { return c.VPACPU, c.VPAMemory }),
			podRequests(tested), clean(signedMoney(r.Spare, r.Prices)), saving, result)
		if t.Mark(len(t.Head)-1, r.State.tone()); r.Reported {
			t.Link(0, "./"+r.Runs+"/report.html")
		}
	}
	return t
}

// withInjected adds the containers of the row that s lacks, as they are.
func (r FleetRow) withInjected(s trial.Settings) trial.Settings {
	requested, _ := r.settings()
	for _, c := range requested {
		if _, has := s.Of(c.Container); !has {
			s = append(s, c)
		}
	}
	return s
}

// untestedSaving is empty if no workload has values from production alone.
func untestedSaving(f Fleet) string {
	var all []trial.Proposal
	for _, r := range f.Rows {
		if p := r.Untested(); p != nil {
			all = append(all, *p)
		}
	}
	if len(all) == 0 {
		return ""
	}
	return fmt.Sprintf("Production gives values for %s without a confirmed test. They would %s.",
		units.Count(len(all), "workload"), totalSaving(all))
}

// noFigure stands in a cell whose figure is not known.
const noFigure = "–"

func podRequests(s trial.Settings) string {
	if len(s) == 0 {
		return noFigure
	}
	cpu, memory := s.Requested()
	return trial.CPU.Text(int64(cpu)) + " " + trial.Memory.Text(int64(memory))
}

// podSum adds up the containers. If only some have a figure, the sum is a lower bound, and says so.
func podSum(r FleetRow, of func(FleetContainer) (*scenarios.MilliCPU, *scenarios.Bytes)) string {
	var cpus []*scenarios.MilliCPU
	var memories []*scenarios.Bytes
	for _, c := range r.Containers {
		cpu, memory := of(c)
		cpus, memories = append(cpus, cpu), append(memories, memory)
	}
	cpu, memory := knownSum(cpus, millicores), knownSum(memories, units.Memory)
	if cpu == noFigure && memory == noFigure {
		return noFigure
	}
	return cpu + " " + memory
}

func knownSum[T scenarios.MilliCPU | scenarios.Bytes](all []*T, text func(T) string) string {
	sum, known := T(0), 0
	for _, x := range all {
		if x != nil {
			sum, known = sum+*x, known+1
		}
	}
	switch known {
	case 0:
		return noFigure
	case len(all):
		return text(sum)
	}
	return "≥" + text(sum)
}

func signedMoney(amount *float64, p scenarios.Prices) string {
	switch {
	case amount == nil:
		return noFigure
	case *amount < 0:
		return "−" + money(-*amount, p)
	}
	return money(*amount, p)
}

func (f Fleet) word(s FleetState) string {
	switch {
	case s != FleetPassed:
		return clean(strings.ReplaceAll(string(s), "_", " "))
	case f.Command == "tune":
		return "confirmed"
	}
	return "passed"
}

func (s FleetState) tone() document.Role {
	return toneOf(map[FleetState]trial.Judgement{FleetPassed: trial.Pass, FleetFailed: trial.Fail, FleetError: trial.Fail}[s])
}

// fleetHeadline is like "5 workloads: 3 confirmed, 2 not tested".
func fleetHeadline(f Fleet) string {
	var counts []string
	for _, s := range []FleetState{FleetPassed, FleetFailed, FleetNotConfirmed, FleetError, FleetWaiting, FleetNotTested} {
		switch n := f.Count(s); {
		case n > 0 && s == FleetError:
			counts = append(counts, units.Count(n, "error"))
		case n > 0:
			counts = append(counts, fmt.Sprintf("%d %s", n, f.word(s)))
		}
	}
	return units.Count(len(f.Rows), "workload") + ": " + strings.Join(counts, ", ")
}

// fleetSaving has a sentence for each currency; empty if no saving is known.
func fleetSaving(f Fleet) string {
	savings := lists.Map(f.Rows, func(r FleetRow) trial.Proposal {
		return trial.Proposal{Saving: r.Saving, Currency: r.Prices.Currency}
	})
	asSentence := func(saving string) string { return "The new CPU and memory requests " + saving + "." }
	return strings.Join(lists.Map(savingsByCurrency(savings), asSentence), " ")
}

func fleetTime(f Fleet) string {
	if f.Budget == 0 {
		return units.Time(f.Spent)
	}
	return fmt.Sprintf("%s of a budget of %s", units.Time(f.Spent), units.Time(f.Budget))
}

// fleetReasons say why each workload that is not finished with a pass is not.
func fleetReasons(f Fleet) []string {
	var all []string
	for _, r := range f.Rows {
		if r.State != FleetPassed || !r.Done {
			all = append(all, fmt.Sprintf("%s: %s: %s", r.Workload(), f.word(r.State), clean(strings.Join(strings.Fields(r.Why), " "))))
		}
	}
	return all
}

// FleetText writes a fleet for a terminal.
func FleetText(w io.Writer, f Fleet, style Style) error {
	return write(w, fleetDocument(f).Compact(style))
}

// FleetVerbose writes what FleetText does, and the details.
func FleetVerbose(w io.Writer, f Fleet, style Style) error {
	return write(w, fleetDocument(f).Verbose(style))
}

// FleetMarkdown writes a fleet for an issue, or the summary of a pipeline.
func FleetMarkdown(w io.Writer, f Fleet) error { return write(w, fleetDocument(f).Markdown()) }

// FleetHTML writes a page that needs no network. Its links lead from the fleet's folder to each workload's report.
func FleetHTML(w io.Writer, f Fleet) error {
	title, subtitle := "Fleet "+f.Command, f.Started.UTC().Format(dateFormat)+" · "+fleetTime(f)
	d := fleetDocument(f)
	if !slices.ContainsFunc(f.Rows, func(r FleetRow) bool { return r.Values != nil }) {
		return writePlainPage(w, title, subtitle, d)
	}
	d.Tables, d.Next, d.Facts = nil, nil, d.Facts[:len(d.Facts)-len(fleetReasons(f))] // each row has its reason
	p := teamPage{page: page{Title: title, Subtitle: subtitle, Document: d}}
	for _, r := range f.Rows {
		row := newTeamRow(r.proposal())
		if r.State != FleetPassed || !r.Done {
			row.Notes = lists.AppendNew(row.Notes, sentence(clean(f.word(r.State)+": "+r.Why)))
		}
		if r.Reported {
			row.Report = "./" + r.Runs + "/report.html"
		}
		p.Rows = append(p.Rows, row)
	}
	return writeTeamPage(w, p)
}
