package reports

import (
	"encoding/csv"
	"io"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/trial"
)

// ScanCSV writes the proposals of a scan for a spreadsheet.
func ScanCSV(w io.Writer, r ranking.Ranking) error { return proposalsCSV(w, r.Proposals) }

// FleetCSV writes the values of a fleet for a spreadsheet.
func FleetCSV(w io.Writer, f Fleet) error {
	return proposalsCSV(w, lists.Map(f.Rows, FleetRow.proposal))
}

// proposalsCSV has a row for each container, in millicores and bytes. What belongs to the whole workload is in its
// first row alone, so that the savings add up.
func proposalsCSV(w io.Writer, all []trial.Proposal) error {
	head := []string{"namespace", "kind", "name", "container"}
	for _, name := range []string{"cpu_request", "cpu_limit", "memory_request", "memory_limit"} {
		head = append(head, name+"_now", name+"_new", name+"_rests_on", name+"_why")
	}
	head = append(head, "cpu_history", "memory_history")
	ofWorkload := []string{"replicas", "confirmed", "saving_month", "currency", "autoscalers", "risks", "worth_a_test",
		"injected_containers", "missing", "absolute_targets"}
	rows := [][]string{append(head, ofWorkload...)}
	for _, p := range all {
		containers := containersOf(p)
		if len(containers) == 0 {
			containers = []string{""}
		}
		rest := workloadCells(p)
		for _, container := range containers {
			rows = append(rows, append(containerCells(p, container), rest...))
			rest = make([]string, len(ofWorkload))
		}
	}
	return csv.NewWriter(w).WriteAll(rows)
}

func containerCells(p trial.Proposal, container string) []string {
	const cellsOfAValue = 4
	values := make([]string, cellsOfAValue*len(valueColumns()))
	for _, v := range p.Values {
		if v.Container != container {
			continue
		}
		cells := values[cellsOfAValue*columnOf(v):]
		cells[0] = strconv.FormatInt(v.Now, 10)
		if p.Missing == "" {
			copy(cells[1:], []string{strconv.FormatInt(v.New, 10), cell(string(v.RestsOn)), cell(v.Why)})
		}
	}
	row := append([]string{cell(p.Namespace), cell(p.Kind), cell(p.Name), cell(container)}, values...)
	for _, r := range []trial.Resource{trial.CPU, trial.Memory} {
		l := trial.Limit{Container: container, Resource: r}
		history, _ := lists.Find(p.History, func(h trial.UsageHistory) bool { return h.Limit == l })
		row = append(row, strings.Join(lists.Map(history.Most, func(most *int64) string {
			return units.Or(most, func(n int64) string { return strconv.FormatInt(n, 10) }, "?")
		}), " "))
	}
	return row
}

func workloadCells(p trial.Proposal) []string {
	joined := func(texts []string) string { return cell(strings.Join(texts, "; ")) }
	saving := units.Or(p.Saving, func(x float64) string { return strconv.FormatFloat(x, 'f', 2, 64) }, "")
	return []string{
		strconv.Itoa(p.Replicas), strconv.FormatBool(p.Confirmed), saving, cell(p.Currency),
		joined(lists.Map(p.Autoscalers, changeInPercent)), joined(risksOf(p)), joined(reasonTexts(p)),
		joined(p.Injected), cell(p.Missing), joined(absoluteTargets(p)),
	}
}

// changeInPercent returns the text of a change with each target as a percentage, and without remarks, because
// programs read this cell.
func changeInPercent(c trial.AutoscalerChange) string {
	c.Values = lists.Map(c.Values, func(v trial.ChangedValue) trial.ChangedValue {
		v.AbsoluteTo = ""
		v.SameLoad = false
		return v
	})
	return ChangeText(c)
}

// absoluteTargets returns the absolute targets that replace percentages, like "ScaledObject web: CPU target 700m".
func absoluteTargets(p trial.Proposal) []string {
	var targets []string
	for _, c := range p.Autoscalers {
		for _, v := range c.Values {
			if v.IsAbsolute() {
				targets = append(targets, clean(c.Kind+" "+c.Name+": "+v.AsAbsolute().Name+" "+v.AbsoluteTo))
			}
		}
	}
	return targets
}

// risksOf are those that the workload runs today, and the conflicts that its new values would bring.
func risksOf(p trial.Proposal) []string {
	return append(lists.Map(p.Risks, clean), conflictTexts(p)...)
}
