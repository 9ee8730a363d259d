package fleet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// model is the scenario file of a simulated service. Its search takes some minutes of virtual time.
func model(name string) string {
	return `version: 1
workload:
  kind: simulated
  name: ` + name + `
  containers: [{name: app, resources: {requests: {cpu: "1", memory: 512Mi}, limits: {cpu: "1", memory: 512Mi}}}]
  simulated: {cpu_per_hit: 4ms, memory_base: 40Mi, memory_per_hit: 256Ki, seed: 7}
traffic: {hits: [{name: work, path: /work}]}
scenarios:
  - {name: ramp, kind: ramp, warmup: 3s, stages: [{to: 50/s, for: 3s}, {to: 50/s, for: 10s}]}
  - {name: soak, kind: soak, rate: 50/s, warmup: 4s, for: 30s}
slos: [p90 < 100ms]
tuning: {budget: {trials: 40, time: 1h}}
`
}

// place is a folder of scenario files, with a report directory. It counts the trials of each workload in the latest call.
type place struct {
	folder string
	each   session.Config
	trials map[string]int
}

func newPlace(t *testing.T, files map[string]string) *place {
	p := &place{folder: t.TempDir(), each: session.Config{Reports: reportdir.Dir(t.TempDir())}}
	for name, text := range files {
		p.write(t, name, text)
	}
	return p
}

func (p *place) write(t *testing.T, name, text string) {
	t.Helper()
	path := filepath.Join(p.folder, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
		t.Fatal(err)
	}
}

// counter calls after, which may be nil, when a trial has ended.
func (p *place) counter(after func()) event.Listener {
	name := ""
	p.trials = map[string]int{}
	return func(e event.Event) error {
		switch e := e.(type) {
		case event.Began:
			name = e.Report.File.Workload.Name
		case event.TrialEnded:
			if p.trials[name]++; after != nil {
				after()
			}
		}
		return nil
	}
}

func (p *place) tune(t *testing.T, c Config) *Result {
	t.Helper()
	c.Folder = p.folder
	result, err := Tune(t.Context(), c, session.TuneConfig{Config: p.each}, nil, p.counter(nil))
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// expect compares the rows, like "a passed, b waiting", and that fleet.json has the same.
func expect(t *testing.T, r *Result, want string) {
	t.Helper()
	stored, err := read(filepath.Join(r.Dir, ReportName))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range []reports.Fleet{r.Report, stored} {
		var got []string
		for _, row := range f.Rows {
			got = append(got, row.Name+" "+string(row.State))
		}
		if strings.Join(got, ", ") != want {
			t.Fatalf("got %q, want %s\n%+v", got, want, f.Rows)
		}
	}
}

func TestOneFailureDoesNotStopTheOthers(t *testing.T) {
	p := newPlace(t, map[string]string{
		"a.yaml":               strings.Replace(model("a"), "slos:", "slo:", 1),
		"b.yaml":               strings.Replace(model("b"), "100ms", "1ms", 1),
		"c.yaml":               strings.Replace(model("c"), "traffic: {", "traffic: {assumed: [rate], ", 1),
		"d/scenarios.yml":      "\ufeff" + strings.ReplaceAll(model("d"), "\n", "\r\n"),
		"d/values.yaml":        "workload:\n  kind: Deployment\n",
		"d/deployment.yaml":    "apiVersion: apps/v1\nkind: Deployment\n{{ end }}",
		".git/x.plimsoll.yaml": "hidden",
	})
	r, err := Tune(t.Context(), Config{Folder: p.folder}, session.TuneConfig{Config: p.each}, nil, p.counter(nil))
	if fault.KindOf(err) != fault.Input {
		t.Errorf("the mistake in a.yaml gives %v", err)
	}
	expect(t, r, "a.yaml error, b failed, c not_tested, d passed")
	d := r.Report.Rows[3]
	report, err := reportdir.ReadReport(filepath.Join(r.Dir, d.Runs, reportdir.ReportName))
	if err != nil || p.trials["c"] > 0 || r.Report.Judgement() != trial.Fail {
		t.Fatalf("%v; trials %v, %s", err, p.trials, r.Report.Judgement())
	}
	if tested := d.Containers[0].Tested; *tested != report.Result.Result.Settings[0].Resources || *d.Saving <= 0 || r.Report.Rows[1].Containers[0].Tested != nil {
		t.Errorf("tested %+v, saving %v", tested, *d.Saving)
	}
}

func TestOneBudgetAndResume(t *testing.T) {
	p := newPlace(t, map[string]string{"a.yaml": model("a"), "b.yaml": model("b"), "c.yaml": model("c")})
	whole := p.tune(t, Config{})
	expect(t, whole, "a passed, b passed, c passed")
	budget := whole.Report.Spent / 3 * 8 / 5 // one search, and a part of the next

	short := p.tune(t, Config{MaxTime: budget})
	a, b, c := short.Report.Rows[0], short.Report.Rows[1], short.Report.Rows[2]
	if !a.Done || b.Done || b.Trials == 0 || c.State != reports.FleetWaiting || c.Trials > 0 || short.Report.Spent > budget || !Unfinished(short.Report) {
		t.Fatalf("spent %v of %v: %+v", short.Report.Spent, budget, short.Report.Rows)
	}

	resumed := p.tune(t, Config{Resume: true, MaxTime: time.Hour})
	expect(t, resumed, "a passed, b passed, c passed")
	if resumed.Dir != short.Dir || p.trials["a"] > 0 || b.Trials+p.trials["b"] != resumed.Report.Rows[1].Trials || Unfinished(resumed.Report) {
		t.Errorf("b had %d trials, and then there were %v: %+v", b.Trials, p.trials, resumed.Report.Rows)
	}

	p.write(t, "b.yaml", strings.ReplaceAll(model("b"), "50/s", "60/s"))
	if changed := p.tune(t, Config{Resume: true}); len(p.trials) != 1 || p.trials["b"] != changed.Report.Rows[1].Trials {
		t.Errorf("after a change of b.yaml: %v", p.trials)
	}
}

func TestInterruptedRunResumes(t *testing.T) {
	p := newPlace(t, map[string]string{"a.yaml": model("a"), "b.yaml": model("b"), "c.yaml": model("c")})
	if _, err := Tune(t.Context(), Config{Folder: p.folder, Resume: true}, session.TuneConfig{Config: p.each}, nil, nil); fault.KindOf(err) != fault.Input {
		t.Errorf("nothing to resume: %v", err)
	}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var ifKilled []byte
	each := session.TuneConfig{Config: p.each, Start: scenarios.Current}
	r, err := Tune(ctx, Config{Folder: p.folder}, each, nil, p.counter(func() {
		if p.trials["b"] == 3 {
			saved, _ := filepath.Glob(filepath.Join(string(p.each.Reports), "fleet", "2*", ReportName))
			ifKilled, _ = os.ReadFile(saved[0])
			interrupt()
		}
	}))
	if err != nil {
		t.Fatal(err)
	}
	expect(t, r, "a passed, b waiting, c waiting")
	if err := os.WriteFile(filepath.Join(r.Dir, ReportName), ifKilled, 0o644); err != nil {
		t.Fatal(err)
	}
	if r, err = Tune(t.Context(), Config{Folder: p.folder, Resume: true}, each, nil, p.counter(nil)); err != nil {
		t.Fatal(err)
	}
	expect(t, r, "a passed, b passed, c passed")
	if p.trials["a"] > 0 || p.trials["b"] != p.trials["c"]-3 {
		t.Errorf("trials after resuming: %v", p.trials)
	}
}

func TestCheck(t *testing.T) {
	p := newPlace(t, map[string]string{"a.yaml": strings.ReplaceAll(model("a"), "512Mi", "32Mi"), "b.yaml": model("b")})
	r, err := Check(t.Context(), Config{Folder: p.folder}, session.CheckConfig{Config: p.each}, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	expect(t, r, "a failed, b passed")
	if c := r.Report.Rows[1].Containers[0]; c.Tested == nil || *c.Tested != c.Requested {
		t.Errorf("%+v", c)
	}
	var all Results
	if err := all.add(r.Dir); err == nil || !strings.Contains(err.Error(), "nothing is applied") {
		t.Errorf("a check has something to apply: %v", err)
	}
	single := filepath.Join(r.Dir, r.Report.Rows[1].Runs, reportdir.ReportName)
	if err := all.add(single); err != nil || len(all.Reports) != 1 || all.Reports[0] != single {
		t.Errorf("the report of one workload is taken for a fleet: %v", err)
	}
}

func object(name, file string) member {
	f := scenarios.File{Workload: scenarios.Workload{Kind: scenarios.Kubernetes, Object: name}}
	return newMember(file, f, nil, nil)
}

func TestOrderIsThatOfAScan(t *testing.T) {
	r := batch{members: []member{object("deploy/stopped", "a"), object("deploy/unknown", "b"), object("deploy/small", "c"), object("sts/many", "d"), object("deploy/large", "e")}}
	r.nameObjects("shop")
	running := func(kind, name string, replicas int, request scenarios.MilliCPU, used *scenarios.MilliCPU) ranking.Workload {
		return ranking.Workload{Namespace: "shop", Kind: kind, Name: name, Replicas: replicas,
			Containers: []ranking.Container{{Name: "app", Resources: scenarios.Resources{CPURequest: request}, UsedCPU: used, UsedMemory: new(scenarios.MiB)}}}
	}
	used := new(scenarios.MilliCPU(100))
	sortByWaste(r.members, []ranking.Workload{running("Deployment", "unknown", 1, 9000, nil), running("Deployment", "small", 1, 200, used),
		running("Deployment", "large", 1, 2000, used), running("StatefulSet", "many", 40, 200, used), running("Deployment", "stranger", 1, 9000, used)})
	var got []string
	for _, m := range r.members {
		got = append(got, fmt.Sprint(m.row.Name, " ", m.row.Replicas))
	}
	if want := []string{"many 40", "large 1", "small 1", "unknown 1", "stopped 0"}; !slices.Equal(got, want) { // 4, 1.9 and 0.1 cores to spare
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTwoFilesForOneWorkload(t *testing.T) {
	r := batch{members: []member{object("deploy/web", "a.yaml"), object("sts/web", "b.yaml"), object("deployment/web", "c.yaml")}}
	r.nameObjects("shop")
	if len(r.members) != 2 || r.members[0].testable() || !strings.Contains(r.members[0].row.Why, "a.yaml and c.yaml") || !r.members[1].testable() {
		t.Errorf("%+v", r.members)
	}
}

// Whatever else happened, the row says that something may be left changed.
func TestNotRestoredIsAnError(t *testing.T) {
	for _, judgement := range []trial.Judgement{trial.Pass, trial.Fail, trial.Inconclusive} {
		var row reports.FleetRow
		conclude(&row, &session.Result{Judgement: judgement}, fault.NotRestored(errors.New("run plimsoll restore")), true, true)
		if row.State != reports.FleetError || row.Done || row.Why != "run plimsoll restore" {
			t.Errorf("%s: %+v", judgement, row)
		}
	}
}

func TestLater(t *testing.T) {
	p := newPlace(t, map[string]string{"search": "", "fleet/1/fleet.json": `{"fleet_format": 1, "command": "tune"}`,
		"fleet/2/fleet.json": `{"fleet_format": 1, "command": "check"}`})
	search, tuned := filepath.Join(p.folder, "search"), filepath.Join(p.folder, "fleet", "1", ReportName)
	for age, want := range map[time.Duration]string{time.Hour: tuned, -time.Hour: ""} {
		if err := os.Chtimes(search, time.Time{}, time.Now().Add(-age)); err != nil {
			t.Fatal(err)
		}
		if got := later(reportdir.Dir(p.folder), search); got != want {
			t.Errorf("after a search of the age %v: %q, want %q", age, got, want)
		}
	}
}

func TestCheckHasTimeForALongThirdScenario(t *testing.T) {
	const peak = "  - {name: peak, kind: spike, base: 20/s, peak: 50/s, at: 1m, for: 1m, total: 20m}\n"
	p := newPlace(t, map[string]string{"a.yaml": strings.Replace(model("a"), "slos:", peak+"slos:", 1)})
	for limit, want := range map[time.Duration]string{0: "a passed", 6 * time.Hour: "a passed", 15 * time.Minute: "a waiting"} {
		r, err := Check(t.Context(), Config{Folder: p.folder, MaxTime: limit}, session.CheckConfig{Config: p.each}, nil, p.counter(nil))
		if err != nil || (p.trials["a"] == 0) != (want == "a waiting") {
			t.Fatalf("within %v: %v, trials %v", limit, err, p.trials)
		}
		expect(t, r, want)
	}
	p.each.File = filepath.Join(p.folder, "a.yaml")
	if r, err := session.Check(t.Context(), session.CheckConfig{Config: p.each}, nil, nil); err != nil || r.Judgement != trial.Pass {
		t.Errorf("alone, it does not pass: %v", err)
	}
}
