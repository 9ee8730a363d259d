package reports

import (
	"bytes"
	"errors"
	"io"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/golden"
	"github.com/plimsoll/plimsoll/trial"
)

// searchFinding is a search that ended with these requests for the container app.
func searchFinding(verified bool, cpu scenarios.MilliCPU, memory scenarios.Bytes) Run {
	return Run{Trials: make([]trial.Trial, 7), Result: &trial.Step{Result: &trial.Result{Verified: verified, Why: "a soak passed",
		Settings: trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: cpu, CPULimit: cpu, MemoryRequest: memory, MemoryLimit: 2 * memory}}}}}}
}

// fixtureFleet has a confirmed workload, one that failed, and one without traffic.
func fixtureFleet() Fleet {
	f := Fleet{Version: "1.0.0", Command: "tune", Started: began, Folder: "tests", Budget: time.Hour, Spent: 25 * time.Minute, Unread: []string{"usage: forbidden"},
		Rows: []FleetRow{{State: FleetPassed, Done: true, Runs: "web-1", Reported: true}, {State: FleetFailed, Done: true, Why: "it fails with generous limits"},
			{State: FleetNotTested, Why: "no real traffic"}}}
	for i, w := range scannedWithVPA().Reading.Workloads {
		r := &f.Rows[i]
		r.Namespace, r.Kind, r.Name, r.Prices = w.Namespace, w.Kind, w.Name, scenarios.DefaultPrices()
		r.SetScanned(w)
	}
	f.Rows[0].SetRun(searchFinding(true, 300, 192*scenarios.MiB))
	return f
}

func TestAFleetPassesOnlyIfEachDueWorkloadDoes(t *testing.T) {
	for notDue, want := range map[bool]trial.Judgement{true: trial.Pass, false: trial.Inconclusive} {
		f := Fleet{Rows: []FleetRow{{State: FleetPassed}, {State: FleetNotTested, NotDue: notDue}}}
		if got := f.Judgement(); got != want {
			t.Errorf("%+v gives %s, want %s", f.Rows, got, want)
		}
	}
}

func fleetFormats() map[string]func(io.Writer, Fleet) error {
	return map[string]func(io.Writer, Fleet) error{"json": FleetJSON, "md": FleetMarkdown, "html": FleetHTML,
		"txt": func(w io.Writer, f Fleet) error { return FleetText(w, f, nil) }}
}

func TestFleet(t *testing.T) {
	for suffix, format := range fleetFormats() {
		var b bytes.Buffer
		if err := format(&b, fixtureFleet()); err != nil {
			t.Fatal(err)
		}
		if suffix != "html" { // its styles are no news
			golden.Check(t, "testdata/fleet."+suffix, b.Bytes())
			continue
		}
		for _, part := range []string{`href="./web-1/report.html"`, "700m 256Mi", "200m 128Mi", "271m 250Mi", "300m 192Mi", "$278", "no real traffic"} {
			if !strings.Contains(b.String(), part) {
				t.Errorf("the page lacks %q", part)
			}
		}
	}
}

func TestFleetSaving(t *testing.T) {
	for name, c := range map[string]struct {
		run  Run
		want *float64
	}{
		"less":          {searchFinding(true, 300, 192*scenarios.MiB), new(278.25)}, // 40 · (0.4 · 17 + 0.0625 · 2.5)
		"more":          {searchFinding(true, 800, 256*scenarios.MiB), new(-68.0)},  // 40 · −0.1 · 17
		"not confirmed": {searchFinding(false, 300, 192*scenarios.MiB), nil},
	} {
		row := FleetRow{Prices: scenarios.DefaultPrices()}
		row.SetScanned(scanned(false).Reading.Workloads[0])
		row.Containers = append(row.Containers, FleetContainer{Name: "injected", Requested: scenarios.Resources{CPURequest: 100, MemoryRequest: scenarios.GiB}})
		row.SetRun(c.run)
		if !cmp.Equal(row.Saving, c.want) || (row.Containers[0].Tested == nil) != (c.want == nil) || row.Containers[1].Tested != nil {
			t.Errorf("%s: %s, containers %+v", name, cmp.Diff(c.want, row.Saving), row.Containers)
		}
	}
}

func TestReadFleet(t *testing.T) {
	var b bytes.Buffer
	if err := FleetJSON(&b, fixtureFleet()); err != nil {
		t.Fatal(err)
	}
	if got, err := ReadFleet(b.Bytes()); err != nil || !cmp.Equal(got, fixtureFleet()) {
		t.Errorf("%v\n%s", err, cmp.Diff(fixtureFleet(), got))
	}
	if _, err := ReadFleet([]byte(`{"run_id": "a"}`)); !errors.Is(err, ErrNoFleet) {
		t.Errorf("the report of one run: %v", err)
	}
	if _, err := ReadFleet([]byte(`{"fleet_format": 3}`)); err == nil || !strings.Contains(err.Error(), "upgrade") {
		t.Errorf("a later format: %v", err)
	}
}

func TestHostileFleetStaysText(t *testing.T) {
	f := fixtureFleet()
	spoil(reflect.ValueOf(&f).Elem())
	f.Apply = "" // it is a command of plimsoll, which Markdown shows as code
	for suffix, format := range fleetFormats() {
		var b bytes.Buffer
		if err := format(&b, f); err != nil {
			t.Fatal(err)
		}
		for _, acts := range map[string][]string{"json": {"<img", "\x1b"}, "html": {"<img"}, "md": {"<img", "\x1b", "::"}, "txt": {"\x1b", "\r"}}[suffix] {
			if strings.Contains(b.String(), acts) {
				t.Errorf("%s holds %q", suffix, acts)
			}
		}
	}
}
