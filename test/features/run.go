package features

import (
	"io/fs"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/reports"
)

// ReportDir is plimsoll's default.
const ReportDir = "plimsoll-report"

// Run runs plimsoll in the folder that has the feature's files. The place adds flags, and fills in Outcome.Created.
func (f Feature) Run(t *testing.T, plimsoll func(args ...string) *exec.Cmd, flags ...string) Outcome {
	t.Helper()
	args := []string{f.Subcommand(), "-f", FileName}
	if f.Folder {
		args = []string{f.Subcommand(), "."}
	}
	if strings.Contains(f.slo, "query:") {
		args = append(args, "--prometheus-url", startPrometheus(t))
	}
	args = slices.Concat(args, f.Flags, flags)
	o := finish(t, plimsoll(args...))
	if f.again == nil {
		return o
	}
	t.Log(o.Printed)
	skipIfBusy(t, o)
	return finish(t, plimsoll(f.again(t, args, o.Printed)...))
}

func finish(t *testing.T, run *exec.Cmd) Outcome {
	t.Helper()
	run.Env = append(run.Environ(), SecretName+"="+SecretValue)
	printed, err := run.CombinedOutput()
	if run.ProcessState == nil {
		t.Fatal(err)
	}
	report := newestReport(filepath.Join(run.Dir, ReportDir))
	return Outcome{Code: run.ProcessState.ExitCode(), Printed: string(printed), Report: report}
}

// newestReport is empty if there is none, as after a refusal.
func newestReport(dir string) (report reports.Run) {
	var newest time.Time
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Name() != reportdir.ReportName {
			return err
		}
		if saved, err := reportdir.Read(path); err == nil && saved.Run.Started.After(newest) {
			report, newest = saved.Run, saved.Run.Started
		}
		return nil
	})
	return report
}

// pasteNext lets a shell read the line that the first run has suggested.
func pasteNext(t *testing.T, _ []string, printed string) []string {
	t.Helper()
	next := regexp.MustCompile(`(?m)^Next: plimsoll (.*--resume.*)$`).FindStringSubmatch(printed)
	if next == nil {
		t.Fatal("it suggests no command with --resume")
	}
	words, err := exec.CommandContext(t.Context(), "sh", "-c", `printf '%s\n' `+next[1]).Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(words)), "\n")
}

func compareWithLatest(_ *testing.T, args []string, _ string) []string {
	return append(args, "--baseline", filepath.Join(ReportDir, "latest"))
}
