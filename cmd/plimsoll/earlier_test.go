package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/test/earlier"
	"github.com/plimsoll/plimsoll/trial"
)

func TestEarlierFlagsAreTaken(t *testing.T) {
	root := (&app{}).rootCommand()
	for line := range strings.Lines(string(earlier.Read(t, "a5042d0a", "flags.txt"))) {
		command, flag, _ := strings.Cut(strings.TrimSpace(line), " --")
		if c, rest, err := root.Find(strings.Fields(command)); err != nil || len(rest) > 0 || c.Flag(flag) == nil {
			t.Errorf("%s --%s is gone; keep it, and deprecate it", command, flag)
		}
	}
}

func TestEarlierInputsAreTaken(t *testing.T) {
	t.Chdir(t.TempDir())
	earlier.Copy(t, "a5042d0a/tune", "tune", "scenarios.yaml", "report.json")
	earlier.Copy(t, "a5042d0a/capacity", "capacity", "report.json")
	earlier.Copy(t, "a5042d0a/replay", "replay", "hpa.yaml", "rate.csv")
	earlier.Copy(t, "a5042d0a/findings", "findings", "hpa.yaml", "web.yaml")
	for line, says := range map[string]string{
		"check tune/scenarios.yaml --baseline tune/report.json":                           "nothing got worse",
		"replay -f replay/hpa.yaml --csv replay/rate.csv --capacity capacity/report.json": "never over capacity",
		"compat -f findings -o json":                                                      `"rule": "R7"`,
	} {
		if got := plimsoll(t, nil, strings.Fields(line)...); !strings.Contains(got.Out, says) {
			t.Errorf("%s: %+v", line, got)
		}
	}
}

// Its workloads are done, so none is tested again.
func TestEarlierFleetIsResumed(t *testing.T) {
	t.Chdir(t.TempDir())
	earlier.Copy(t, "a5042d0a/fleet/tests", "tests", "api.yaml", "web.yaml")
	earlier.Copy(t, "a5042d0a/fleet", "plimsoll-report/fleet/2026-12-26-093254", "fleet.json")
	got := plimsoll(t, nil, "check", "tests", "--resume", "-y", "-o", "json")
	now, err := reports.ReadFleet([]byte(got.Out))
	if err != nil || got.Code != 0 {
		t.Fatalf("%v: %+v", err, got)
	}
	was, _ := reports.ReadFleet(earlier.Read(t, "a5042d0a/fleet", "fleet.json"))
	if diff := cmp.Diff(was.Rows, now.Rows); diff != "" || now.Spent > was.Spent/10 {
		t.Errorf("after %v of trials (-want +got):\n%s", now.Spent, diff)
	}
}

// An empty value would leave its key out of the JSON. The ramp never ran at the printed values.
func TestResultWithALeakKeepsItsKeys(t *testing.T) {
	t.Chdir(t.TempDir())
	earlier.Copy(t, "c28e9f3/leak", ".", "scenarios.yaml")
	got := plimsoll(t, nil, "tune", "-o", "json")
	var report struct{ Result trial.Result }
	if err := json.Unmarshal([]byte(got.Out), &report); err != nil || got.Code != 3 {
		t.Fatalf("%v, exit code %d: %s", err, got.Code, got.Err)
	}
	r := report.Result
	if r.Covered == "" || strings.Contains(r.Covered, "ramp") || r.NotCovered == "" || !strings.Contains(strings.Join(r.Warnings, ""), "leak") {
		t.Errorf("covered %q, not covered %q, warnings %q", r.Covered, r.NotCovered, r.Warnings)
	}
}
