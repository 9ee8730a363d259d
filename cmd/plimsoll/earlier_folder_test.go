package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/test/earlier"
)

// inEarlierFolder goes to a new folder with the scenario file of c28e9f3, and these files of its search in plimsoll-report.
func inEarlierFolder(t *testing.T, files ...string) {
	t.Chdir(t.TempDir())
	earlier.Copy(t, "c28e9f3/tune", ".", "scenarios.yaml")
	earlier.Copy(t, "c28e9f3/tune", "plimsoll-report", files...)
}

// typed runs a command line, which has to succeed.
func typed(t *testing.T, line string) ran {
	t.Helper()
	got := plimsoll(t, nil, strings.Fields(line)...)
	if got.Code != 0 {
		t.Fatalf("plimsoll %s: exit code %d\n%s%s", line, got.Code, got.Out, got.Err)
	}
	return got
}

func stored(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("plimsoll-report", path))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// kept fails unless some file in the folder of a run begins with data.
func kept(t *testing.T, what string, data []byte) {
	t.Helper()
	paths, _ := filepath.Glob("plimsoll-report/2*/*")
	for _, path := range paths {
		if now, _ := os.ReadFile(path); bytes.HasPrefix(now, data) {
			return
		}
	}
	t.Errorf("%s is in none of %v", what, paths)
}

func TestReportOfAnEarlierFolder(t *testing.T) {
	inEarlierFolder(t, reportdir.LogName, reportdir.ReportName)
	for line, want := range map[string]string{
		"report":                              "342m  342m passed",
		"report plimsoll-report/run.plimsoll": "74Mi  74Mi passed",
		"report -o wide":                      " 11  confirming soak",
		"report -o yaml":                      "    recommended: 342\n",
		"report -o name":                      "simulated/web\n",
		"report -o csv":                       "app,CPU limit,1000,342,\"trials 1–3, 8–11\",100m: CPU pegged (trial 2)\n",
		"report -o openmetrics":               `setting="limit",stage="recommended"} 0.342`,
		"compare plimsoll-report/report.json plimsoll-report/report.json -o yaml": "- metric: p50 response time\n",
	} {
		if got := typed(t, line); !strings.Contains(got.Out, want) || strings.Contains(got.Err, "stays as it is") {
			t.Errorf("%s: want %q in\n%s%s", line, want, got.Out, got.Err)
		}
	}
	report := string(stored(t, reportdir.ReportName))
	if !strings.Contains(report, `"recommended": 342`) || !strings.Contains(report, `".result.sigma_ln": 0.042`) {
		t.Error("report.json lacks today's keys, or the old values")
	}
}

func TestAFullerReportIsNotReplaced(t *testing.T) {
	for why, report := range map[string][]byte{
		"another run": earlier.Read(t, "c28e9f3/check", reportdir.ReportName),
		".advice[0]":  bytes.Replace(earlier.Read(t, "c28e9f3/tune", reportdir.ReportName), []byte(`"advice": null`), []byte(`"advice": [{"why": "x"}]`), 1),
	} {
		inEarlierFolder(t, reportdir.LogName)
		if err := os.WriteFile("plimsoll-report/report.json", report, 0o644); err != nil {
			t.Fatal(err)
		}
		if got := typed(t, "report"); !strings.Contains(got.Err, why) || !bytes.Equal(stored(t, reportdir.ReportName), report) {
			t.Errorf("report.json was replaced, or %q is not said:\n%s", why, got.Err)
		}
	}
}

func TestResumeKeepsAFullerReport(t *testing.T) {
	inEarlierFolder(t)
	typed(t, "tune")
	report := bytes.Replace(stored(t, reportdir.ReportName), []byte("{"), []byte(`{"remark": "reviewed",`), 1)
	if err := os.WriteFile("plimsoll-report/latest/report.json", report, 0o644); err != nil {
		t.Fatal(err)
	}
	typed(t, "tune --resume")
	if !bytes.Equal(stored(t, "latest/report.1.json"), report) {
		t.Error("report.1.json is not the report from before --resume")
	}
}

func TestPathsAtTheTopLeadToTheNewestRun(t *testing.T) {
	inEarlierFolder(t, reportdir.LogName, reportdir.ReportName)
	newest := func(files ...string) {
		t.Helper()
		for _, file := range files {
			info, err := os.Lstat("plimsoll-report/" + file)
			if err != nil || !info.Mode().IsRegular() || !bytes.Equal(stored(t, file), stored(t, "latest/"+file)) {
				t.Errorf("%s is not a file with that of the newest run: %v", file, err)
			}
		}
	}
	typed(t, "tune --from plimsoll-report/report.json")
	newest(reportdir.LogName, reportdir.ReportName, reportdir.PageName)
	kept(t, "the earlier log", earlier.Read(t, "c28e9f3/tune", reportdir.LogName))
	kept(t, "the earlier report", earlier.Read(t, "c28e9f3/tune", reportdir.ReportName))
	search := stored(t, reportdir.LogName)

	earlier.Copy(t, "c28e9f3/check", ".", reportdir.ReportName)
	keepEarlierTraffic(t, "scenarios.yaml")
	typed(t, "check --baseline report.json")
	typed(t, "report plimsoll-report/run.plimsoll -o helm-values")
	newest(reportdir.ReportName, reportdir.PageName)
	if folders, _ := filepath.Glob("plimsoll-report/2*"); len(folders) != 3 || !bytes.Equal(stored(t, reportdir.LogName), search) {
		t.Errorf("want a folder for each of three runs, and the log of the search at the top: %v", folders)
	}
}
