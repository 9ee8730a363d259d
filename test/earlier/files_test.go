package earlier

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/internal/store/oldkeys"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// written returns what write makes of an opened file.
func written[T any](t *testing.T, write func(io.Writer, T) error, opened T) []byte {
	t.Helper()
	var text bytes.Buffer
	if err := write(&text, opened); err != nil {
		t.Fatal(err)
	}
	return text.Bytes()
}

// wantWholeReport fails if the report of run lacks or changes a value of the stored one, also after that report has
// been read again. Paths that begin with one of except are left out.
func wantWholeReport(t *testing.T, stored []byte, run reports.Run, except ...string) {
	t.Helper()
	today := written(t, reports.JSON, run)
	wantAllValues(t, stored, today, except...)
	again, err := reports.ReadJSON(today)
	if err != nil {
		t.Fatal(err)
	}
	wantAllValues(t, stored, written(t, reports.JSON, again), except...)
	if err := reports.HTML(io.Discard, run); err != nil {
		t.Error(err)
	}
}

func TestEachReleaseHasAReportAndALog(t *testing.T) {
	want := []string{"12e0d0f4", "17c5b4cd", "1aff9347", "1ce321eb", "9e34f44", "a5042d0a", "aa55a5f1", "c28e9f3",
		"d3d276e3", "f89d3560"}
	for _, name := range []string{"report.json", "run.plimsoll"} {
		var got []string
		for _, run := range RunsWith(t, name) {
			release, _, _ := strings.Cut(run, "/")
			got = append(got, release)
		}
		if got = slices.Compact(got); !slices.Equal(got, want) {
			t.Errorf("%v have a %s, want %v", got, name, want)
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
			wantWholeReport(t, stored, run)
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
			madeAnew := []string{".compat."}
			for i := range run.Members {
				madeAnew = append(madeAnew, fmt.Sprintf(".members[%d].compat.combination.", i))
			}
			wantWholeReport(t, Read(t, name, "report.json"), run, madeAnew...)
			run.Trials = open(t, name).Trials // not those of a report that the log may end with
			wantWholeReport(t, Read(t, name, "report.json"), run, madeAnew...)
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
		wantAllValues(t, stored, written(t, reports.FleetJSON, fleet))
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
		today := written(t, reports.ScanJSON, openScan(t, name))
		wantAllValues(t, Read(t, name, "scan.json"), today, ".not_known", ".next")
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

// No command reads findings, but a report has them in the same shape.
func TestFindingsOpenWhole(t *testing.T) {
	for _, name := range RunsWith(t, "findings.json") {
		stored := Read(t, name, "findings.json")
		converted, err := oldkeys.ConvertJSON(stored)
		var findings struct{ Workloads []reports.Compat }
		if err := errors.Join(err, json.Unmarshal(converted, &findings)); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		wantAllValues(t, stored, written(t, reports.FindingsJSON, findings.Workloads))
	}
}

func TestReplaysOpenWhole(t *testing.T) {
	for _, name := range RunsWith(t, "replay.json") {
		stored := Read(t, name, "replay.json")
		var result replay.Result
		if err := json.Unmarshal(stored, &result); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		wantAllValues(t, stored, written(t, reports.ReplayJSON, result))
	}
}

// The nulls and duplicates that later releases wrote for old readers are no values to keep.
func TestOnlyValuesWithoutASuccessorAreRetired(t *testing.T) {
	for name, path := range map[string]string{
		"c28e9f3/tune":   ".result.sigma_ln",
		"aa55a5f1/tune":  ".result.evidence[1].safe_limit.stall.line",
		"12e0d0f4/stall": "",
		"17c5b4cd/leak":  "",
		"17c5b4cd/tune":  "",
	} {
		run, err := reports.ReadJSON(Read(t, name, "report.json"))
		if err != nil {
			t.Fatal(err)
		}
		hasKey := bytes.Contains(written(t, reports.JSON, run), []byte(`"retired"`))
		if wantsKey := path != ""; hasKey != wantsKey || (run.Retired[path] != nil) != wantsKey {
			t.Errorf("%s: the retired values are %v, want %q among them", name, run.Retired, path)
		}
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
