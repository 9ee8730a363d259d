package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/workload/local"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/expect"
	"github.com/plimsoll/plimsoll/trial"
)

// folder holds the programs and the scenario files of one test.
type folder string

// newFolder links the programs into a folder and copies a scenario file beside them.
func newFolder(t *testing.T, scenarioFile string) folder {
	t.Helper()
	w, err := local.New(scenarios.File{}, local.Options{})
	if errors.Is(err, local.ErrNoCgroup) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for name, source := range map[string]string{"plimsoll": "cmd/plimsoll", "demoservice": "demo"} {
		if err := os.Symlink(built.Program(t, source), filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile(filepath.Join("testdata", scenarioFile))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "scenarios.yaml"), text, 0o644); err != nil {
		t.Fatal(err)
	}
	return folder(dir)
}

// plimsoll is the program with its reports in dir of the folder.
func (f folder) plimsoll(ctx context.Context, dir string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, filepath.Join(string(f), "plimsoll"), append(args, "--report-dir", dir)...)
	cmd.Dir = string(f)
	return cmd
}

// finish runs a command to its end and returns its exit code and all it printed.
func finish(t *testing.T, cmd *exec.Cmd) (code int, printed string) {
	t.Helper()
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	err := cmd.Run()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), out.String()
}

// report is the part of report.json that these tests look at.
type report struct {
	Result trial.Result  `json:"result"`
	Trials []trial.Trial `json:"trials"`
}

func (f folder) report(t *testing.T, dir string) report {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(string(f), dir, "latest", "report.json"))
	if err != nil {
		t.Fatal(err)
	}
	var r report
	if err := json.Unmarshal(text, &r); err != nil {
		t.Fatal(err)
	}
	return r
}

// shortSearch reads the report of a search that had a budget of so many trials, and fails unless the search ran as it should.
func (f folder) shortSearch(t *testing.T, trials, code int, printed string) report {
	t.Helper()
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("plimsoll printed:\n%s", printed)
		}
	})
	r := f.report(t, "reports")
	expect.ShortSearch(t, trials, code, r.Result, r.Trials)
	return r
}

// changed is how many limits differ between two settings.
func changed(a, b trial.Settings) int {
	n := 0
	for i := range a {
		if a[i].CPULimit != b[i].CPULimit {
			n++
		}
		if a[i].MemoryLimit != b[i].MemoryLimit {
			n++
		}
	}
	return n
}

// contains fails where text lacks one of the parts.
func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
}

// replace changes the scenario file.
func (f folder) replace(t *testing.T, pairs ...string) {
	t.Helper()
	path := filepath.Join(string(f), "scenarios.yaml")
	text, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, []byte(strings.NewReplacer(pairs...).Replace(string(text))), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}
