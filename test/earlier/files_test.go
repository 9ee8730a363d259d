package earlier

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// values adds every value of a JSON document but null to all, by its path.
func values(all map[string]any, path string, v any) map[string]any {
	switch v := v.(type) {
	case nil:
	case map[string]any:
		for key, item := range v {
			values(all, path+"."+key, item)
		}
	case []any:
		for i, item := range v {
			values(all, fmt.Sprintf("%s[%d]", path, i), item)
		}
	default:
		all[path] = v
	}
	return all
}

// reworded are sentences for people, and what docs/upgrade.md lists as changed. They must be there, and may differ.
var reworded = regexp.MustCompile(`^\.(headline|saving\.text|limits\[\d+\]\.searched|(goal|scenario_file)\.tuning\.start)$`)

// holdsAll fails if the report of run lacks or changes a value of the stored one. Keys at the top that begin with except are left out.
func holdsAll(t *testing.T, stored []byte, run reports.Run, except ...string) {
	t.Helper()
	writesAll(t, stored, run, reports.JSON, except...)
	if err := reports.HTML(io.Discard, run); err != nil {
		t.Error(err)
	}
}

// writesAll fails if write loses or changes a value of the stored JSON.
func writesAll[T any](t *testing.T, stored []byte, opened T, write func(io.Writer, T) error, except ...string) {
	t.Helper()
	var today bytes.Buffer
	var before, after any
	if err := write(&today, opened); err != nil {
		t.Fatal(err)
	}
	if json.Unmarshal(stored, &before) != nil || json.Unmarshal(today.Bytes(), &after) != nil {
		t.Fatal("a report is no JSON")
	}
	for _, key := range except {
		delete(before.(map[string]any), key)
	}
	now := values(map[string]any{}, "", after)
	for path, was := range values(map[string]any{}, "", before) {
		if is, found := now[path]; !found || is != was && !reworded.MatchString(path) {
			t.Errorf("%s was %v, and is %v", path, was, is)
		}
	}
}

func TestReportsOpenWhole(t *testing.T) {
	for _, name := range RunsWith(t, "report.json") {
		t.Run(name, func(t *testing.T) {
			stored := Read(t, name, "report.json")
			run, err := reports.ReadJSON(stored)
			if err != nil {
				t.Fatal(err)
			}
			holdsAll(t, stored, run)
		})
	}
}

func open(t *testing.T, name string) runlog.Contents {
	t.Helper()
	dir := t.TempDir()
	Copy(t, name, dir, "run.plimsoll")
	c, err := runlog.Open(filepath.Join(dir, "run.plimsoll"))
	if err != nil || c.Repair != nil {
		t.Fatalf("error %v, repair %v", err, c.Repair)
	}
	return c
}

// A log must give all that its own version reported of it. Findings are not stored in it: today's rules make them anew.
func TestLogsOpenWhole(t *testing.T) {
	for _, name := range RunsWith(t, "run.plimsoll") {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			Copy(t, name, dir, "run.plimsoll")
			run, err := reportdir.ReadReport(filepath.Join(dir, "run.plimsoll"))
			if err != nil {
				t.Fatal(err)
			}
			holdsAll(t, Read(t, name, "report.json"), run, "compat")
			run.Trials = open(t, name).Trials // not those of a report that the log may end with
			holdsAll(t, Read(t, name, "report.json"), run, "compat")
		})
	}
}

func TestFleetsOpenWhole(t *testing.T) {
	for _, name := range RunsWith(t, "fleet.json") {
		stored := Read(t, name, "fleet.json")
		fleet, err := reports.ReadFleet(stored)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		writesAll(t, stored, fleet, reports.FleetJSON)
	}
}

func openScan(t *testing.T, run string) (scan ranking.Ranking) {
	t.Helper()
	stored := Read(t, run, "scan.json")
	err := json.Unmarshal(stored, &scan)
	if err == nil {
		scan.Proposals, err = reports.ReadScan(stored) // as apply reads them
	}
	if err != nil {
		t.Fatalf("%s: %v", run, err)
	}
	return scan
}

// The two sentences are written anew each time.
func TestScansOpenWhole(t *testing.T) {
	for _, name := range RunsWith(t, "scan.json") {
		writesAll(t, Read(t, name, "scan.json"), openScan(t, name), reports.ScanJSON, "not_known", "next")
	}
}

// A spreadsheet may refer to a column by its place, so new ones come last.
func TestColumnsOfScansStay(t *testing.T) {
	for _, name := range RunsWith(t, "scan.csv") {
		var today bytes.Buffer
		if err := reports.ScanCSV(&today, openScan(t, name)); err != nil {
			t.Fatal(err)
		}
		was, err := csv.NewReader(bytes.NewReader(Read(t, name, "scan.csv"))).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		is, err := csv.NewReader(&today).ReadAll()
		if err != nil || len(is) != len(was) {
			t.Fatalf("%s: %d rows, want %d: %v", name, len(is), len(was), err)
		}
		if len(is[0]) < len(was[0]) || !slices.Equal(is[0][:len(was[0])], was[0]) {
			t.Errorf("%s: the columns were %q, and are %q", name, was[0], is[0])
		}
	}
}

// No command reads findings or replays, but programs do, with the types of package reports.
func TestFindingsAndReplaysOpenWhole(t *testing.T) {
	decode := func(run, name string, into any) []byte {
		stored := Read(t, run, name)
		if err := json.Unmarshal(stored, into); err != nil {
			t.Fatalf("%s: %v", run, err)
		}
		return stored
	}
	for _, name := range RunsWith(t, "findings.json") {
		var findings struct{ Workloads []reports.Compat }
		stored := decode(name, "findings.json", &findings)
		writesAll(t, stored, findings.Workloads, reports.FindingsJSON)
	}
	for _, name := range RunsWith(t, "replay.json") {
		var replay replay.Result
		stored := decode(name, "replay.json", &replay)
		writesAll(t, stored, replay, reports.ReplayJSON)
	}
}

func TestOldValuesAreInTodaysFields(t *testing.T) {
	e := open(t, "c28e9f3/tune").Result.Result.Evidence
	// 342m / 1.0093 and 74Mi / 1.0939, rounded up.
	if e[0].Need != 339 || e[0].Recommended != 342 || e[1].Need != 68<<20 || e[1].Recommended != 74<<20 {
		t.Errorf("%+v", e)
	}
	leak := open(t, "c28e9f3/leak")
	g := leak.Trials[len(leak.Trials)-1].Verdict.Growing(metric.MemoryUse)
	if g == nil || int(*g.PerHour)>>20 != 526 && int(*g.PerHour)>>20 != 527 || leak.Header.Goal.Tuning.Start != scenarios.Ample {
		t.Errorf("growth %+v, start %q; want 527Mi an hour, and ample", g, leak.Header.Goal.Tuning.Start)
	}
}

func TestScenarioFilesAreRead(t *testing.T) {
	for _, name := range RunsWith(t, "scenarios.yaml") {
		var said []string
		_, err := scenarios.Read("scenarios.yaml", Read(t, name, "scenarios.yaml"), scenarios.Environment{
			Warn:     func(p scenarios.Problem) { said = append(said, p.String()) },
			ReadFile: func(file string) ([]byte, error) { return Read(t, name, file), nil },
		})
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if all := strings.Join(said, "\n"); name == "c28e9f3/leak" && (!strings.Contains(all, "tuning.headroom") || !strings.Contains(all, "ample")) {
			t.Errorf("the warnings do not name the new way:\n%s", all)
		}
	}
}
