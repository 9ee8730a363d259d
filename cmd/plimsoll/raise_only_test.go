package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/scenarios"
)

// tunedValues returns the values that tune confirms for a scenario file.
func tunedValues(t *testing.T, file string, flags ...string) scenarios.Resources {
	t.Helper()
	dir := t.TempDir()
	got := plimsoll(t, nil, append([]string{"tune", "-f", file, "--report-dir", dir}, flags...)...)
	if got.Code != 0 {
		t.Fatalf("%q: %+v", flags, got)
	}
	return latestLog(t, dir).Result.Result.Settings[0].Resources
}

func latestLog(t *testing.T, dir string) runlog.Contents {
	t.Helper()
	log, err := runlog.Open(filepath.Join(dir, "latest", "run.plimsoll"))
	if err != nil {
		t.Fatal(err)
	}
	return log
}

// --raise-only gives each value the larger of today's and of what plain tune gives.
func TestRaiseOnlyRaisesNoFurtherThanTune(t *testing.T) {
	const asSaved = `requests: {cpu: "1", memory: 512Mi}`
	for requests, today := range map[string]scenarios.Resources{
		"requests: {cpu: 900m, memory: 500Mi}": {CPURequest: 900, MemoryRequest: 500 * scenarios.MiB},
		"requests: {cpu: 500m, memory: 256Mi}": {CPURequest: 500, MemoryRequest: 256 * scenarios.MiB},
		"requests: {cpu: 100m, memory: 16Mi}":  {CPURequest: 100, MemoryRequest: 16 * scenarios.MiB},
	} {
		file := changedModel(t, asSaved, requests)
		plain, got := tunedValues(t, file), tunedValues(t, file, "--raise-only")
		want := scenarios.Resources{
			CPURequest: max(plain.CPURequest, today.CPURequest), CPULimit: 1000,
			MemoryRequest: max(plain.MemoryRequest, today.MemoryRequest), MemoryLimit: 512 * scenarios.MiB,
		}
		if got != want {
			t.Errorf("%s: got %+v, want %+v", requests, got, want)
		}
	}
}

func TestRaiseOnlyAddsNoLimit(t *testing.T) {
	file := changedModel(t, `limits: {cpu: "1", memory: 512Mi}`, "")
	if got := tunedValues(t, file, "--raise-only"); got.CPULimit != 0 || got.MemoryLimit != 0 {
		t.Errorf("got %+v", got)
	}
}

func TestAResumedSearchOnlyRaisesIfItWasBegunSo(t *testing.T) {
	dir := cutLog(t, 1, "--raise-only")
	if got := tuneModel(t, dir, "--resume"); got.Code != 0 {
		t.Fatalf("%+v", got)
	}
	if got := latestLog(t, dir).Result.Result.Settings[0]; got.CPURequest != 1000 {
		t.Errorf("got %+v", got)
	}
	got := tuneModel(t, cutLog(t, 1), "--resume --raise-only")
	if got.Code != 2 || !strings.Contains(got.Err, "leave out --raise-only") {
		t.Errorf("%+v", got)
	}
}
