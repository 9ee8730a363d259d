package session

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/opener"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// checkOn runs a check of the simulated service, after change has had its way with the testbed.
func checkOn(t *testing.T, c CheckConfig, change func(*testbed.Testbed)) (*Result, error) {
	t.Helper()
	c.File, c.Reports, c.MaxTime = "testdata/simulated.yaml", reportdir.Dir(t.TempDir()), time.Hour
	s, check := newSession(c.Config, nil, nil), &check{CheckConfig: c}
	tested, err := s.Read(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if c.Baseline != "" {
		earlier, err := reportdir.ReadBaseline(c.Baseline)
		if check.earlier = &earlier; err != nil {
			t.Fatal(err)
		}
	}
	bed := opener.Simulate(tested.File)
	change(bed)
	return s.runOn(t.Context(), bed, &tested, check)
}

// A baseline of another kind of machine measures nothing, unless it is allowed.
func TestBaselineOfAnotherMachine(t *testing.T) {
	here := trial.Machine{OS: "linux", Arch: "amd64", CPU: "A CPU", Cores: 2, Kernel: "6.1"}
	asReal := func(b *testbed.Testbed) { b.Simulated, b.Machine = false, func() trial.Machine { return here } }
	first, err := checkOn(t, CheckConfig{}, asReal)
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		change func(*trial.Machine)
		fits   bool
	}{
		"the same":        {func(*trial.Machine) {}, true},
		"a newer kernel":  {func(m *trial.Machine) { m.Kernel = "9.9.9" }, true},
		"a processor":     {func(m *trial.Machine) { m.CPU = "Another CPU" }, false},
		"a core more":     {func(m *trial.Machine) { m.Cores++ }, false},
		"not known":       {func(m *trial.Machine) { m.CPU = "" }, false},
		"an architecture": {func(m *trial.Machine) { m.Arch = "another" }, false},
	} {
		t.Run(name, func(t *testing.T) {
			report, there := first.Report, filepath.Join(t.TempDir(), "baseline.json")
			c.change(&report.Machine)
			var text bytes.Buffer
			if err := errors.Join(reports.JSON(&text, report), os.WriteFile(there, text.Bytes(), 0o644)); err != nil {
				t.Fatal(err)
			}
			_, err := checkOn(t, CheckConfig{Baseline: there}, asReal)
			if (err == nil) != c.fits || err != nil && (fault.KindOf(err) != fault.NotMeasured || !strings.Contains(err.Error(), "another kind of machine")) {
				t.Errorf("%v; fits: %v", err, c.fits)
			}
			if result, err := checkOn(t, CheckConfig{Baseline: there, OtherMachine: true}, asReal); err != nil || result.Report.Check.Differences == nil {
				t.Errorf("allowed: %v", err)
			}
		})
	}
}

// An instrument that breaks in the third trial costs neither the other two nor their report, and the workload is restored.
func TestCheckWithABrokenInstrument(t *testing.T) {
	result, err := checkOn(t, CheckConfig{}, func(b *testbed.Testbed) {
		b.Runner = &breaking{Runner: b.Runner, after: 2}
		b.Close = func() error { return fault.NotRestored(errors.New("left")) }
	})
	if result == nil || fault.KindOf(err) != fault.Restore {
		t.Fatalf("%v: %+v", err, result)
	}
	if result.Judgement != trial.Inconclusive || len(result.Report.Trials) != 2 || !strings.Contains(result.Report.Check.Why, "no space left") {
		t.Errorf("%+v", result.Report.Check)
	}
}

// breaking is a runner that fails after some trials.
type breaking struct {
	trial.Runner
	after int
}

func (b *breaking) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	if b.after--; b.after < 0 {
		return trial.Observation{}, errors.New("no space left")
	}
	return b.Runner.RunTrial(ctx, step)
}

// A first answer is promised within 90 s, of which setting up and the start of the service take a third.
func TestFirstAnswerIsQuick(t *testing.T) {
	text := scenarios.InitObject(scenarios.Workload{Object: "deploy/web", Namespace: "shop", Replicas: 3, Port: 8080, Containers: []scenarios.Container{{Name: "app"}}},
		scenarios.Guess{Path: "/healthz", Rate: 150, SLOs: scenarios.GuessedSLOs()})
	file, err := scenarios.Read("web.plimsoll.yaml", text, scenarios.Environment{})
	if err != nil {
		t.Fatal(err)
	}
	first := check{CheckConfig: CheckConfig{Config: Config{Object: "deploy/web"}}}
	if e := first.plan().Expect(trial.NewGoal(file.OnePod())); e.Trials != 1 || e.Time > time.Minute {
		t.Errorf("%d trials in %v", e.Trials, e.Time)
	}
}
