package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/store/reportdir"
)

func copyOfFile(t *testing.T, from, folder, name string) string {
	t.Helper()
	data, err := os.ReadFile(from)
	if err == nil {
		err = os.WriteFile(filepath.Join(folder, name), data, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(folder, name)
}

// simulatedRun returns the report directory, and the two files of its run.
func simulatedRun(t *testing.T, command string) (dir, report, log string) {
	t.Helper()
	dir = t.TempDir()
	if got := plimsoll(t, nil, command, "testdata/simulated.yaml", "--report-dir", dir); got.Code != 0 {
		t.Fatalf("%+v", got)
	}
	return dir, filepath.Join(dir, "latest", reportdir.ReportName), filepath.Join(dir, "latest", reportdir.LogName)
}

func TestEveryNameOfARunWorksAlike(t *testing.T) {
	dir, report, log := simulatedRun(t, "tune")
	_, otherReport, _ := simulatedRun(t, "check")
	other, id := filepath.Dir(otherReport), savedIn(t, dir).RunID
	compat := func(path string) ran {
		return plimsoll(t, nil, "compat", "-f", "testdata/compat/clean-alone.yaml", "-o", "json", "--run", path)
	}
	for name, path := range map[string]string{
		"report":                    report,
		"log":                       log,
		"folder":                    filepath.Dir(log),
		"folder with only a report": filepath.Dir(copyOfFile(t, report, t.TempDir(), reportdir.ReportName)),
		"folder with only a log":    filepath.Dir(copyOfFile(t, log, t.TempDir(), reportdir.LogName)),
		"report beside another run": copyOfFile(t, report, other, "monday"),
		"log beside another run":    copyOfFile(t, log, other, "tuesday"),
	} {
		t.Run(name, func(t *testing.T) {
			for _, args := range [][]string{{"compare", report}, {"tune", "testdata/simulated.yaml", "--from"}} {
				if got := plimsoll(t, nil, append(args, path, "--report-dir", t.TempDir())...); got.Code != 0 {
					t.Errorf("%v: %+v", args, got)
				}
			}
			if got, want := compat(path), compat(log); got != want || got.Code == 2 {
				t.Errorf("compat: %+v\nwant %+v", got, want)
			}
			// Only a run that was read can be refused as simulated.
			for _, args := range [][]string{{"apply"}, {"verify", "--prometheus-url", "svc/none.none:9090"}} {
				if got := plimsoll(t, nil, append(args, path, "--kubeconfig", "testdata/none")...); got.Code != 2 || !strings.Contains(got.Err, "not about a workload in a cluster") {
					t.Errorf("%v: %+v", args, got)
				}
			}
			var printed struct {
				RunID string `json:"run_id"`
			}
			got := plimsoll(t, nil, "report", path, "-o", "json")
			if err := json.Unmarshal([]byte(got.Out), &printed); err != nil || got.Code != 0 || printed.RunID != id {
				t.Errorf("report: exit code %d, run %q, want %q: %v %s", got.Code, printed.RunID, id, err, got.Err)
			}
		})
	}
}

func TestADirectoryNamesItsSearchAfterACheck(t *testing.T) {
	dir, _, _ := simulatedRun(t, "tune")
	for _, args := range [][]string{{"check", "--report-dir", dir}, {"tune", "--from", dir, "--report-dir", t.TempDir()}} {
		if got := plimsoll(t, nil, append(args, "testdata/simulated.yaml")...); got.Code != 0 {
			t.Errorf("%v: %+v", args, got)
		}
	}
	if baseline, err := reportdir.ReadBaseline(dir); err != nil || baseline.Check == nil {
		t.Errorf("the baseline is not the newest run: %v", err)
	}
}

func TestALogOrAFolderAsBaseline(t *testing.T) {
	_, _, log := simulatedRun(t, "check")
	for _, path := range []string{log, filepath.Dir(log)} {
		dir := t.TempDir()
		got := plimsoll(t, nil, "check", "testdata/simulated.yaml", "--baseline", path, "--report-dir", dir)
		if got.Code != 0 || len(savedIn(t, dir).Check.Differences) == 0 {
			t.Errorf("%s: %+v", path, got)
		}
	}
}

func TestReportWritesNothingBesideAReport(t *testing.T) {
	_, report, _ := simulatedRun(t, "check")
	own := t.TempDir()
	got := plimsoll(t, nil, "report", copyOfFile(t, report, own, "baseline.json"))
	if files, _ := os.ReadDir(own); got.Code != 0 || len(files) != 1 || strings.Contains(got.Out, "Report: ") {
		t.Errorf("%v: %+v", files, got)
	}
}

func TestSavedRunsThatDoNotFit(t *testing.T) {
	dir, report, log := simulatedRun(t, "capacity")
	data, err := os.ReadFile(log)
	if err != nil {
		t.Fatal(err)
	}
	for says, args := range map[string][]string{
		"has no report.json":     {"report", t.TempDir()},
		"not a run log":          {"report", saveFile(t, filepath.Join(t.TempDir(), "run.plimsoll"), "")},
		"is damaged":             {"compare", saveFile(t, filepath.Join(dir, "cut.plimsoll"), string(data[:len(data)-1])), report},
		`"plimsoll capacity"`:    {"compat", "-f", "testdata/compat/clean-alone.yaml", "--run", report},
		"has only these formats": {"report", "--report-dir", dir, "-o", "yaml"},
	} {
		if got := plimsoll(t, nil, args...); got.Code != 2 || !strings.Contains(got.Err, says) {
			t.Errorf("%v: want exit code 2 and %q: %+v", args, says, got)
		}
	}
}
