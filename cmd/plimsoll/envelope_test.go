package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
)

func TestEnvelopeSimulated(t *testing.T) {
	file, dir := changedModel(t, "seed: 7", "seed: 8"), t.TempDir()
	flags := []string{"envelope", file, "--report-dir", dir, "--peak", "1000/s", "--cpu", "250m,1"}
	whole := plimsoll(t, nil, flags...)
	for _, part := range []string{"The cheapest for 1000/s: ", "500/s", "2000/s", "IF 1 OF 3 ZONES FAILS", "soak passed", "add a replica"} {
		if whole.Code != 0 || !strings.Contains(whole.Out, part) || strings.Contains(whole.Out, "warning") {
			t.Fatalf("%q is wanted: %+v", part, whole)
		}
	}
	for format, part := range map[string]string{"patch": "  replicas: ", "hpa": "kind: HorizontalPodAutoscaler", "markdown": "- Proof: ",
		"html": "Rate over replicas of ", "json": `"holds_with_one_zone_less"`} {
		if got := plimsoll(t, nil, "report", "--report-dir", dir, "-o", format); got.Code != 0 || !strings.Contains(got.Out, part) {
			t.Errorf("%s: %+v", format, got)
		}
	}

	path := filepath.Join(dir, "latest", reportdir.LogName)
	log, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, log[:len(log)/8], 0o644) // as after a kill
	}
	if err != nil {
		t.Fatal(err)
	}
	cut, err := runlog.Open(path)
	if err != nil || len(cut.Trials) == 0 {
		t.Fatalf("%d trials are left: %v", len(cut.Trials), err)
	}
	if got := plimsoll(t, nil, "report", "--report-dir", dir); !strings.Contains(got.Out, "run the same command with --resume") {
		t.Errorf("the report of a killed run: %+v", got)
	}
	if got := plimsoll(t, nil, append(flags, "--resume", "--peak", "900/s")...); got.Code != 2 || !strings.Contains(got.Err, "another peak") {
		t.Errorf("resumed for another peak: %+v", got)
	}
	got := plimsoll(t, nil, append(flags, "--resume")...)
	resumed, err := runlog.Open(path)
	if got.Code != 0 || err != nil || resumed.Header.RunID != cut.Header.RunID || len(resumed.Trials) <= len(cut.Trials) {
		t.Errorf("resumed: %v, %+v", err, got)
	}
}

func TestEnvelopeRefusesBadFlags(t *testing.T) {
	file := changedModel(t, "seed: 7", "seed: 8")
	for flags, says := range map[string]string{
		"--live": "only a copy", "--cpu 500m": "two CPU sizes", "--cpu 1,lots": `"lots" given`, "--cpu 1,900": "outside of", "--zones 1": "2 or more",
		"--max-replicas 1": "2 to 200", "--headroom 10": "like 10%", "--headroom NaN%": "from 0% to 200%", "--container db": `no container "db"`,
		"--peak 100/s --max-rate 100/s": "below the peak", "--resume": "has no run of",
	} {
		args := append([]string{"envelope", file, "--report-dir", t.TempDir()}, strings.Fields(flags)...)
		if got := plimsoll(t, nil, args...); got.Code != 2 || !strings.Contains(got.Err, says) {
			t.Errorf("%s: %+v", flags, got)
		}
	}
}
