package runlog

import (
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/plimsoll/plimsoll/internal/input/packed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// fullTrial is a trial in which every field is set.
func fullTrial(number int) trial.Trial {
	var tr trial.Trial
	f := filler{next: int64(number) * 1000}
	f.fill(reflect.ValueOf(&tr).Elem())
	tr.Number = number
	return tr
}

func fullHeader() Header {
	var header Header
	(&filler{}).fill(reflect.ValueOf(&header).Elem())
	header.Format = formatVersion
	return header
}

var resultStep = trial.Step{Reason: "every limit converged", Result: &trial.Result{
	Outcome: trial.Derived, Why: "confirmed", Verified: true, Covered: "2m0s at up to 50 hits/s on fresh replicas",
	Settings: trial.Settings{{Container: "app", Resources: scenarios.Resources{CPULimit: 250, MemoryLimit: 96 * scenarios.MiB}}},
}}

// written makes a log with trials and returns its path and bytes.
func written(t testing.TB, trials ...trial.Trial) (path string, b []byte) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "report", "run.plimsoll")
	l, err := Create(path, fullHeader())
	if err != nil {
		t.Fatal(err)
	}
	for _, tr := range trials {
		if err := l.Append(tr); err != nil {
			t.Fatal(err)
		}
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if b, err = os.ReadFile(path); err != nil {
		t.Fatal(err)
	}
	return path, b
}

func TestRoundTrip(t *testing.T) {
	path := filepath.Join(t.TempDir(), "run.plimsoll")
	l, err := Create(path, fullHeader())
	if err != nil {
		t.Fatal(err)
	}
	trials := []trial.Trial{fullTrial(1), {Number: 2}, fullTrial(3)}
	for _, tr := range trials {
		if err := l.Append(tr); err != nil {
			t.Fatal(err)
		}
	}
	if err := l.AppendResult(resultStep); err != nil {
		t.Fatal(err)
	}
	if err := l.AppendCoexistence([]byte(`{"judgement":"pass"}`)); err != nil {
		t.Fatal(err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	got, err := Open(path)
	if err != nil {
		t.Fatal(err)
	}
	want := Contents{Header: fullHeader(), Trials: trials, Result: &resultStep, Coexistence: []byte(`{"judgement":"pass"}`)}
	// Secret has no exported field and is never saved: it must come back empty.
	if diff := cmp.Diff(want, got, cmp.Comparer(func(a, b scenarios.Secret) bool { return a.Reveal() == b.Reveal() })); diff != "" {
		t.Errorf("what was read is not what was written (-written +read):\n%s", diff)
	}
	if got.Trials[1].Observation.Load != nil || got.Trials[1].Step.Change != nil {
		t.Error("a nil pointer did not stay nil")
	}
}

// A trial that comes after a verdict on coexistence makes it one on other limits; a result of the same trials does not.
func TestVerdictOnCoexistence(t *testing.T) {
	path, _ := written(t, fullTrial(1))
	l, _, err := Resume(path)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	has := func() bool {
		t.Helper()
		c, err := Open(path)
		if err != nil {
			t.Fatal(err)
		}
		return len(c.Coexistence) > 0
	}
	if err := l.AppendCoexistence(nil); err == nil {
		t.Error("an empty verdict was written")
	}
	for _, step := range []struct {
		name string
		do   func() error
		want bool
	}{
		{"result", func() error { return l.AppendResult(resultStep) }, false},
		{"verdict", func() error { return l.AppendCoexistence([]byte("{}")) }, true},
		{"the same result", func() error { return l.AppendResult(resultStep) }, true},
		{"another trial", func() error { return l.Append(trial.Trial{Number: 2}) }, false},
	} {
		if err := step.do(); err != nil || has() != step.want {
			t.Errorf("after %s: %v, a verdict %v", step.name, err, has())
		}
	}
	if err := l.AppendCoexistence([]byte("{}")); err != nil {
		t.Fatal(err)
	}
	var damage *damageError
	if _, err := Open(path); !errors.As(err, &damage) {
		t.Errorf("a verdict without a result is read: %v", err)
	}
}

func TestSecretsAreNotSaved(t *testing.T) {
	const canary = "hunter2-canary"
	header := fullHeader()
	header.File.Traffic.Hits = []scenarios.Hit{{
		Headers: []scenarios.Variable{{Name: "Authorization", Value: scenarios.NewSecret(canary), Marked: true}},
		Body:    scenarios.NewSecret(canary),
		Data:    &scenarios.Data{Rows: [][]string{{canary}}},
	}}
	header.File.Workload.Containers[0].Env = []scenarios.Variable{{Name: "TOKEN", Value: scenarios.NewSecret(canary)}}
	path := filepath.Join(t.TempDir(), "run.plimsoll")
	l, err := Create(path, header)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(b), canary) {
		t.Error("the log holds a secret")
	}
}

func TestCreateNeverOverwrites(t *testing.T) {
	path, before := written(t, fullTrial(1))
	if _, err := Create(path, fullHeader()); !errors.Is(err, ErrExists) {
		t.Errorf("Create over a log: %v, want ErrExists", err)
	}
	if after, _ := os.ReadFile(path); string(after) != string(before) {
		t.Error("Create changed the log that was there")
	}
}

func TestOneWriter(t *testing.T) {
	path, before := written(t, fullTrial(1))
	l, _, err := Resume(path)
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := Resume(path); !errors.Is(err, ErrLocked) {
		t.Errorf("second Resume: %v, want ErrLocked", err)
	}
	if after, _ := os.ReadFile(path); string(after) != string(before) {
		t.Error("the log was changed while locked")
	}
	if _, err := Open(path); err != nil {
		t.Errorf("a reader must not need the lock: %v", err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	l, _, err = Resume(path)
	if err != nil {
		t.Fatalf("Resume after Close: %v", err)
	}
	l.Close()
}

func TestTrialsInOrder(t *testing.T) {
	path, _ := written(t, fullTrial(1))
	l, c, err := Resume(path)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for _, number := range []int{0, 1, 3} {
		if err := l.Append(trial.Trial{Number: number}); err == nil {
			t.Errorf("trial %d was appended after %d", number, len(c.Trials))
		}
	}
	if err := l.AppendResult(trial.Step{}); err == nil {
		t.Error("a step without a result was appended")
	}
	if err := l.Append(trial.Trial{Number: 2}); err != nil {
		t.Error(err)
	}
}

func TestResultIsSupersededByTrials(t *testing.T) {
	path, _ := written(t, fullTrial(1))
	for _, number := range []int{2, 3} {
		l, _, err := Resume(path)
		if err != nil {
			t.Fatal(err)
		}
		if err := l.AppendResult(resultStep); err != nil {
			t.Fatal(err)
		}
		if c, err := Open(path); err != nil || c.Result == nil {
			t.Fatalf("result %v, error %v; want the result", c.Result, err)
		}
		if err := l.Append(trial.Trial{Number: number}); err != nil {
			t.Fatal(err)
		}
		if c, err := Open(path); err != nil || c.Result != nil {
			t.Fatalf("result %v, error %v; want none after trial %d", c.Result, err, number)
		}
		l.Close()
	}
}

func TestFutureFormat(t *testing.T) {
	encoded, err := encode(payload{Header: &Header{Format: formatVersion + 1, Plimsoll: "v9.0.0"}})
	if err != nil {
		t.Fatal(err)
	}
	record, err := frame(0, encoded)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "run.plimsoll")
	if err := os.WriteFile(path, record, 0o600); err != nil {
		t.Fatal(err)
	}
	for name, open := range map[string]func() error{
		"Open":   func() error { _, err := Open(path); return err },
		"Resume": func() error { _, _, err := Resume(path); return err },
	} {
		if err := open(); !errors.Is(err, errNewerFormat) || !strings.Contains(err.Error(), "v9.0.0") {
			t.Errorf("%s of a future log: %v", name, err)
		}
	}
}

func TestExtraTrialsAndReport(t *testing.T) {
	path, _ := written(t, fullTrial(1))
	l, _, err := Resume(path)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	report := func() error { return l.AppendReport([]byte("{}")) }
	for _, step := range []struct {
		name          string
		do            func() error
		trials, extra int
		report        string
	}{
		{"an extra trial", func() error { return l.AppendExtra(fullTrial(2)) }, 1, 1, ""},
		{"the report", report, 1, 1, "{}"},
		{"a second extra trial", func() error { return l.AppendExtra(fullTrial(3)) }, 1, 2, ""},
		{"the report", report, 1, 2, "{}"},
		{"a result", func() error { return l.AppendResult(resultStep) }, 1, 2, ""},
		{"the report", report, 1, 2, "{}"},
		{"a trial of the search", func() error { return l.Append(fullTrial(2)) }, 2, 0, ""},
	} {
		if err := step.do(); err != nil {
			t.Fatalf("%s: %v", step.name, err)
		}
		c, err := Open(path)
		if err != nil || len(c.Trials) != step.trials || len(c.Extra) != step.extra || string(c.Report) != step.report {
			t.Errorf("after %s: %d trials, %d extra, report %q, error %v", step.name, len(c.Trials), len(c.Extra), c.Report, err)
		}
	}
}

// logOf writes these records, whatever they hold.
func logOf(t *testing.T, records ...any) (path string, b []byte) {
	t.Helper()
	for i, p := range records {
		encoded, err := packed.Encode(p)
		if err != nil {
			t.Fatal(err)
		}
		record, err := frame(uint32(i), encoded)
		if err != nil {
			t.Fatal(err)
		}
		b = append(b, record...)
	}
	path = filepath.Join(t.TempDir(), "run.plimsoll")
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
	return path, b
}

func TestALogThatWentOnInANewerFormatIsRead(t *testing.T) {
	path, _ := logOf(t, payload{Header: &Header{Format: 1}}, payload{Trial: &trial.Trial{Number: 1}},
		map[string]int{"format_version": 2}, payload{Trial: &trial.Trial{Number: 2}})
	c, err := Open(path)
	if err != nil || len(c.Trials) != 2 || c.Header.Command != Tune {
		t.Errorf("%d trials of %q in format %d, error %v", len(c.Trials), c.Header.Command, c.Header.Format, err)
	}
}

func TestReplaceKeepsTheLogOpen(t *testing.T) {
	path, _ := written(t, fullTrial(1))
	l, contents, err := Resume(path)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	contents.Header.FileSHA256 = "another"
	if err := errors.Join(l.Replace(contents.Header, contents.Trials), l.Append(fullTrial(2))); err != nil {
		t.Fatal(err)
	}
	if got, err := Open(path); err != nil || got.Header.FileSHA256 != "another" || len(got.Trials) != 2 {
		t.Errorf("%v: the hash %q and %d trials", err, got.Header.FileSHA256, len(got.Trials))
	}
	if _, _, err := Resume(path); !errors.Is(err, ErrLocked) {
		t.Errorf("the new file is not locked: %v", err)
	}
}
