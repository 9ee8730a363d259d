package pods

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/oracle/apps/catalog"
	"github.com/plimsoll/plimsoll/trial"
)

// writeStallTables has all services with results. It fails the test for a kill that the old values did not have.
func writeStallTables(t *testing.T, w io.Writer) {
	writeSidesHead(w)
	for _, app := range catalog.AllStalled() {
		s := service{name: app.Name}
		writeSide(t, w, s, oldValues, s.result(t, stallStep(oldValues)))
		for _, way := range tuneWays() {
			writeSide(t, w, s, way.name, s.result(t, stallStep(way.name)))
		}
	}
	_, _ = fmt.Fprintln(w)
	writeHead(w, "service", "kind", "tune", "exit code", "minutes", "trials", "a month", "machine's load",
		"lowest safe limit", "÷ peak without page cache", "÷ kernel's peak")
	var rows [][]string
	for _, way := range tuneWays() {
		var sum stallSummary
		for _, app := range catalog.AllStalled() {
			sum.add(t, w, app, way)
		}
		rows = append(rows, sum.row(way))
	}
	_, _ = fmt.Fprintln(w)
	writeHead(w, "tune", "services with a kill that the old values did not have",
		"lowest safe limit ÷ peak without page cache, apart from heaps", "requests below their limits, a month")
	for _, row := range rows {
		writeRow(w, row...)
	}
}

func writeSidesHead(w io.Writer) {
	writeHead(w, "service", "values", "CPU and memory: request / limit", "a month", "kernel's peak",
		"without page cache", "OOM kills", "restarts", "requests", "failed", "refused by the gateway",
		"most in flight", "machine's load")
}

// writeSide writes nothing for nil. It fails the test for a run that shows nothing.
func writeSide(t *testing.T, w io.Writer, s service, values string, r *result) {
	if r == nil {
		return
	}
	use, peak, v := r.Hold.Containers[0], r.Stall.Peaks, r.Stall.Visits
	settings := trial.Settings{use.Applied}
	writeRow(w, s.name, values, settingsText(settings), dollars(monthly(settings)), inMi(peak.Kernel), inMi(peak.Held),
		fmt.Sprint(use.kills()), fmt.Sprint(use.Restarts), strconv.Itoa(v.Hits), strconv.Itoa(v.Failed),
		strconv.Itoa(v.Refused), fmt.Sprint(v.MostInFlight), fmt.Sprintf("%.1f", r.Load))
	switch {
	case r.Hold.killed():
	case peak.Held == 0:
		t.Errorf("%s, %s: its memory could not be read", s.name, values)
	case v.Longest < r.Stall.Length*2/3:
		t.Errorf("%s, %s: no request has waited for the stall; the longest took %v", s.name, values, v.Longest)
	}
}

// stallSummary is of one way to tune.
type stallSummary struct {
	stalled, killed int
	ratios          []float64
	cost            float64
}

// add writes the row of a service's tune.
func (sum *stallSummary) add(t *testing.T, w io.Writer, app catalog.Stalled, way tuneWay) {
	s := service{name: app.Name}
	tuned := s.result(t, way.step())
	if tuned == nil {
		return
	}
	if c := tuned.Result.Settings[0]; c.MemoryRequest < c.MemoryLimit {
		sum.cost += monthly(tuned.Result.Settings)
	}
	least, peak := leastSafeLimit(t, s.folder(way.step())), highestPeaks(t, s)
	writeRow(w, app.Name, app.Kind, way.name, strconv.Itoa(tuned.Exit), fmt.Sprintf("%.1f", tuned.Took.Minutes()),
		strconv.Itoa(len(tuned.Trials)), dollars(monthly(tuned.Result.Settings)), fmt.Sprintf("%.1f", tuned.Load),
		inMi(least), ratioText(least, peak.Held), ratioText(least, peak.Kernel))
	if least > 0 && peak.Held > 0 && !app.Heap {
		sum.ratios = append(sum.ratios, float64(least)/float64(peak.Held))
	}
	old, now := s.result(t, stallStep(oldValues)), s.result(t, stallStep(way.name))
	if old == nil || now == nil {
		return
	}
	if sum.stalled++; now.Hold.killed() && !old.Hold.killed() {
		sum.killed++
		t.Errorf("%s, %s: killed in a stall that the old values survived", s.name, way.name)
	}
}

func (sum *stallSummary) row(way tuneWay) []string {
	ratios := ""
	if len(sum.ratios) > 0 {
		ratios = fmt.Sprintf("%.2f to %.2f", slices.Min(sum.ratios), slices.Max(sum.ratios))
	}
	return []string{way.name, fmt.Sprintf("%d of %d", sum.killed, sum.stalled), ratios, dollars(sum.cost)}
}

// highestPeaks are those of any side: chance gives each another number of visitors.
func highestPeaks(t *testing.T, s service) (most peaks) {
	sides := []string{oldValues}
	for _, way := range tuneWays() {
		sides = append(sides, way.name)
	}
	for _, side := range sides {
		if r := s.result(t, stallStep(side)); r != nil {
			most = peaks{Kernel: max(most.Kernel, r.Stall.Peaks.Kernel), Held: max(most.Held, r.Stall.Peaks.Held)}
		}
	}
	return most
}

// leastSafeLimit is 0 if the report in dir names none.
func leastSafeLimit(t *testing.T, dir string) (least scenarios.Bytes) {
	text, err := os.ReadFile(reportIn(dir))
	must(t, err)
	var report struct {
		Result struct {
			Evidence []struct {
				SafeLimit struct {
					Least int64 `json:"least_bytes"`
				} `json:"safe_limit"`
			}
		}
	}
	must(t, json.Unmarshal(text, &report))
	for _, e := range report.Result.Evidence {
		least = max(least, scenarios.Bytes(e.SafeLimit.Least))
	}
	return least
}

func dollars(sum float64) string { return fmt.Sprintf("$%.2f", sum) }

// inMi is empty for what is not known.
func inMi(size scenarios.Bytes) string {
	if size == 0 {
		return ""
	}
	return fmt.Sprintf("%.0fMi", float64(size)/float64(scenarios.MiB))
}

func ratioText(size, of scenarios.Bytes) string {
	if size == 0 || of == 0 {
		return ""
	}
	return fmt.Sprintf("%.2f", float64(size)/float64(of))
}
