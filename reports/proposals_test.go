package reports

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/golden"
	"github.com/plimsoll/plimsoll/trial"
)

// proposed saves i dollars. Every tenth is at risk, every seventh is worth a test, and every hundredth has no values.
func proposed(i int) trial.Proposal {
	const mib = int64(scenarios.MiB)
	cpu := trial.Limit{Container: "app", Resource: trial.CPU}
	memory := trial.Limit{Container: "app", Resource: trial.Memory}
	value := func(l trial.Limit, setting string, now, next int64, basis trial.Basis, why string) trial.ProposedValue {
		return trial.ProposedValue{Limit: l, Setting: setting, Now: now, New: next, RestsOn: basis, Why: why}
	}
	p := trial.Proposal{Namespace: fmt.Sprint("team-", i/10), Kind: "Deployment", Name: fmt.Sprint("service-", i)}
	p.Replicas, p.Made, p.Saving, p.Currency = 1+i%3, began, new(float64(i)), "$"
	p.Values = []trial.ProposedValue{
		value(cpu, "request", 1000, 210, trial.OnProduction, "at the p95 of 14 days, a Pod used 200m, plus 5%"),
		value(cpu, "limit", 2000, 2000, trial.OnToday, "kept: a lower limit would save nothing"),
		value(memory, "request", 512*mib, 300*mib, trial.OnProduction, "at its peak in 14 days, a Pod used 300Mi"),
		value(memory, "limit", 1024*mib, 600*mib, trial.OnProduction, "a Pod reached 300Mi in a sample"),
	}
	for l, unit := range map[trial.Limit]int64{cpu: 1, memory: mib} {
		history := trial.UsageHistory{Limit: l, Step: 3 * time.Hour, End: began, Most: make([]*int64, 112)}
		for step := range history.Most {
			if step/4 != 5 { // a gap
				history.Most[step] = new(unit * int64(160+20*(step%8)))
			}
		}
		p.History = append(p.History, history)
	}
	slices.SortFunc(p.History, func(a, b trial.UsageHistory) int { return cmp.Compare(a.Resource, b.Resource) })
	if i%10 == 0 {
		p.Risks, p.Injected = []string{"app uses 95% of its memory limit"}, []string{"istio-proxy"}
	}
	if i%7 == 0 {
		p.WorthATest = []trial.TestReason{{Kind: trial.ForHeap, Text: "the heap of app follows its memory limit"}}
		p.TestCouldSave = new(float64(i) / 2)
	}
	if i%100 == 0 {
		p.Values, p.Saving, p.Missing = trial.UnchangedValues(p.Today(), ""), nil, "no day of its usage is known"
	}
	return p
}

func TestAWarningPutsNoWorkloadAtRisk(t *testing.T) {
	r := scannedWith(1, 10)
	r.Proposals[0].Warnings = []string{"a weekly peak may be missing"}
	var page strings.Builder
	if err := writeScanPage(&page, r); err != nil {
		t.Fatal(err)
	}
	risky, warned := strings.Count(page.String(), " data-risky"), strings.Count(page.String(), "a weekly peak")
	if risky != 1 || warned != 2 {
		t.Errorf("%d at risk, want 1; %d warnings, want one above the table and one in its row", risky, warned)
	}
}

func scannedWith(numbers ...int) ranking.Ranking {
	r := scanned(false)
	r.Proposals, r.Saved = lists.Map(numbers, proposed), "plimsoll-report/scan/latest/scan.json"
	r.Overcommit = ranking.OvercommitOf(r.Reading, r.Proposals)
	return r
}

func written(t *testing.T, format func(io.Writer, ranking.Ranking) error, r ranking.Ranking) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := format(&b, r); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestProposalsOfAScan(t *testing.T) {
	r := scannedWith(70, 3, 100)
	golden.Check(t, "testdata/proposals.txt", written(t, scanFormats()["txt"], r))
	golden.Check(t, "testdata/proposals.csv", written(t, ScanCSV, r))
	if read, err := ReadScan(written(t, ScanJSON, r)); err != nil || !reflect.DeepEqual(read, r.Proposals) {
		t.Errorf("scan.json gives %+v: %v", read, err)
	}
	if _, err := ReadScan([]byte(`{"scan_format": 2}`)); err == nil || !strings.Contains(err.Error(), "upgrade") {
		t.Errorf("a newer format: %v", err)
	}
}

func TestHostileProposalsStayText(t *testing.T) {
	r := scannedWith(70, 100)
	spoil(reflect.ValueOf(&r.Proposals).Elem())
	formats := scanFormats()
	formats["csv"] = ScanCSV
	for suffix, acting := range map[string][]string{
		"html": {"<img"}, "md": {"<img", "\x1b", "::"}, "txt": {"\x1b", "\r"}, "csv": {"\x1b", "\r"},
	} {
		text := string(written(t, formats[suffix], r))
		for _, acts := range acting {
			if strings.Contains(text, acts) {
				t.Errorf("%s holds %q", suffix, acts)
			}
		}
	}
}

func TestOnlyTestedValuesAreCalledConfirmed(t *testing.T) {
	f := fixtureFleet()
	f.Rows = f.Rows[len(f.Rows)-1:]
	f.Rows[0].Values = new(proposed(3))
	var text strings.Builder
	if err := FleetText(&text, f, nil); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(text.String(), "210m 300Mi") || !strings.Contains(text.String(), "not tested; New is from") {
		t.Error(&text)
	}
	if row := newTeamRow(f.Rows[0].proposal()); row.Confirmed || row.Basis != "production" {
		t.Errorf("%+v", row)
	}
	if tested := ProposalOf(fixtureRun(), proposed(3)); !tested.Confirmed || tested.RestsOn() != trial.OnTest {
		t.Errorf("%+v", tested)
	}
}

func TestTheTeamsPageSortsAndFilters1500Rows(t *testing.T) {
	numbers := make([]int, 1500)
	for i := range numbers {
		numbers[i] = i + 1
	}
	p := open(t, browser(t), written(t, ScanHTML, scannedWith(numbers...)), 1440, false)
	expect := func(count int, first string) {
		t.Helper()
		shown := eval[[]string](t, p, `[...document.getElementById("workloads").tBodies]
			.filter((body) => body.offsetHeight > 0).map((body) => body.dataset.name)`)
		if len(shown) != count || !strings.HasSuffix(shown[0], "/"+first) {
			t.Fatalf("%d rows are shown, beginning with %q; want %d, and %s", len(shown), shown[:min(len(shown), 1)],
				count, first)
		}
	}
	click := func(selector string) { eval[bool](t, p, `document.querySelector("`+selector+`").click(), true`) }
	choose := func(id, value string) {
		eval[bool](t, p, fmt.Sprintf(`((c) => { c.value = %q; return c.dispatchEvent(new Event("input")) })`+
			`(document.getElementById(%q))`, value, id))
	}
	const saves = "#workloads > thead th:nth-child(8) button"
	expect(1500, "service-1")
	click(saves)
	expect(1500, "service-1499") // the saving of the last is not known
	click(saves)
	expect(1500, "service-1")
	click("#risky")
	expect(150, "service-10")
	click("#worth")
	expect(21, "service-70")
	choose("basis", "no values")
	expect(2, "service-700")
	choose("basis", "")
	choose("find", "TEAM-14 service-140")
	expect(2, "service-140")

	click("#workloads > tbody:not([hidden]) button")
	drawn := eval[[]string](t, p, `[...document.querySelectorAll("#workloads svg polyline:not(.grid)")]
		.filter((line) => line.getBoundingClientRect().width > 0).map((line) => line.getAttribute("class"))`)
	want := []string{"measured", "measured", "new request", "measured", "measured", "new limit", "new request"}
	if !slices.Equal(drawn, want) {
		t.Errorf("the open row draws %q", drawn)
	}
	p.check(t)
}

func TestAnAssumedResultAlsoOffersProductionsValues(t *testing.T) {
	r := fixtureRun()
	r.File.Traffic.Assumed = []string{scenarios.AssumedPath}
	r.Result.Result.Untested = new(proposed(1))
	text := strings.Join(strings.Fields(string(render(t, textOnly, r))), " ")
	for _, want := range []string{"From production alone, and not tested: ", "210m", "apply --allow untested"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing:\n%s", want, text)
		}
	}
}
