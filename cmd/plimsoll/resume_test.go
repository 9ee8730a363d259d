package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// A budget given as a flag holds for the resumed search too, until another is given; the log goes on without a gap.
func TestResumeKeepsBudget(t *testing.T) {
	dir := t.TempDir()
	tune := func(more ...string) ran {
		return plimsoll(t, nil, append([]string{"tune", "-f", "testdata/simulated.yaml", "--report-dir", dir}, more...)...)
	}
	if first := tune("--max-trials", "3"); first.Code != 0 || trialsIn(t, dir) != 3 {
		t.Fatalf("exit code %d after %d trials\n%s", first.Code, trialsIn(t, dir), first.Out)
	}
	if again := tune("--resume"); again.Code != 0 || trialsIn(t, dir) != 3 {
		t.Errorf("resumed without a budget: exit code %d after %d trials, want the 3 of before\n%s", again.Code, trialsIn(t, dir), again.Out)
	}
	if more := tune("--resume", "--max-trials", "6"); more.Code != 0 || trialsIn(t, dir) != 5 {
		t.Errorf("resumed with a larger budget: exit code %d after %d trials, want 5\n%s", more.Code, trialsIn(t, dir), more.Out)
	}
}

// trialsIn are those that count against the budget.
func trialsIn(t *testing.T, dir string) int {
	t.Helper()
	contents, err := runlog.Open(filepath.Join(dir, "latest", "run.plimsoll"))
	if err != nil {
		t.Fatal(err)
	}
	return tuner.Counted(contents.Trials)
}

// --resume goes on with the newest unfinished search of the same file: not with one that has an answer, not with that of
// another file, and not with a log that was killed before anything was in it.
func TestResumeFindsUnfinished(t *testing.T) {
	dir := cutLog(t, 2)
	tune := func(file string, more ...string) {
		t.Helper()
		if got := plimsoll(t, nil, append([]string{"tune", "-f", file, "--report-dir", dir}, more...)...); got.Code != 0 {
			t.Fatalf("%+v", got)
		}
	}
	tune("testdata/simulated.yaml")
	tune(changedModel(t, "seed: 7", "seed: 8"), "--start", "ample", "--max-trials", "3")
	if err := os.Mkdir(filepath.Join(dir, "2999-01-01-000000"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "2999-01-01-000000", "run.plimsoll"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	tune("testdata/simulated.yaml", "--resume")
	if to, err := os.Readlink(filepath.Join(dir, "latest")); to != "2026-01-01-000000" {
		t.Errorf("resumed %s, %v", to, err)
	}
	if result := resultIn(t, dir); result.Outcome != trial.Derived {
		t.Errorf("%+v", result)
	}
}

// The builds have the same version here, as all builds of an edited checkout have.
func TestResumeRefusesAnotherBuildUntilTheSearchIsBegunAgain(t *testing.T) {
	dir := cutLog(t, 2)
	folder := filepath.Join(dir, "2026-01-01-000000")
	log, contents, err := runlog.Resume(filepath.Join(folder, "run.plimsoll"))
	if err != nil {
		t.Fatal(err)
	}
	contents.Header.ProgramSHA256 = strings.Repeat("0", 64)
	if err := errors.Join(log.Replace(contents.Header, contents.Trials), log.Close()); err != nil {
		t.Fatal(err)
	}
	wantRefusal(t, tuneModel(t, dir, "--resume"), folder)
	for _, flags := range []string{"", "--resume"} {
		if got := tuneModel(t, dir, flags); got.Code != 0 || latestLog(t, dir).Header.RunID == contents.Header.RunID {
			t.Errorf("tune %s: want the new search: %+v", flags, got)
		}
	}
}

// cutLog runs a whole search and returns a report directory whose only log holds its first trials, as a kill leaves it.
func cutLog(t *testing.T, trials int, more ...string) string {
	t.Helper()
	whole := t.TempDir()
	if got := plimsoll(t, nil, append([]string{"tune", "-f", "testdata/simulated.yaml", "--report-dir", whole}, more...)...); got.Code != 0 {
		t.Fatalf("%+v", got)
	}
	return cutAfter(t, whole, trials)
}

// cutAfter does so with the latest run in whole.
func cutAfter(t *testing.T, whole string, trials int) string {
	t.Helper()
	contents, err := runlog.Open(filepath.Join(whole, "latest", "run.plimsoll"))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	log, err := runlog.Create(filepath.Join(dir, "2026-01-01-000000", "run.plimsoll"), contents.Header)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("2026-01-01-000000", filepath.Join(dir, "latest")); err != nil {
		t.Fatal(err)
	}
	for _, tr := range contents.Trials[:trials] {
		if err := log.Append(tr); err != nil {
			t.Fatal(err)
		}
	}
	if err := log.Close(); err != nil {
		t.Fatal(err)
	}
	return dir
}

// A log without a result, as a kill leaves it, is reported as far as it goes; so is one without a trial.
func TestReportUnfinished(t *testing.T) {
	for name, trials := range map[string]int{"no trial": 0, "two trials": 2} {
		t.Run(name, func(t *testing.T) {
			dir := cutLog(t, trials)
			if got := plimsoll(t, nil, "report", filepath.Join(dir, "latest", "run.plimsoll")); got.Code != 0 || got.Err != "" {
				t.Errorf("%+v", got)
			}
			for _, report := range []string{"report.html", "report.json"} {
				if _, err := os.Stat(filepath.Join(dir, "latest", report)); err != nil {
					t.Error(err)
				}
			}
		})
	}
}

// broken is a pipe that nobody reads.
type broken struct{}

func (broken) Write([]byte) (int, error) { return 0, syscall.EPIPE }

// The reports are written although the table could not be printed; where they cannot be, the table is printed.
func TestReportLosesNothing(t *testing.T) {
	dir := cutLog(t, 1)
	var errOut strings.Builder
	code := run(t.Context(), []string{"report", filepath.Join(dir, "latest", "run.plimsoll")},
		streams{In: strings.NewReader(""), Out: broken{}, Err: &errOut}, func(string) (string, bool) { return "", false })
	if code != 3 || !strings.Contains(errOut.String(), "print the result") {
		t.Errorf("exit code %d, %s", code, errOut.String())
	}
	savedIn(t, dir)
	for _, name := range []string{"report.html", "report.json"} {
		if err := os.Remove(filepath.Join(dir, "latest", name)); err != nil {
			t.Fatal(err)
		}
		if err := os.Mkdir(filepath.Join(dir, "latest", name), 0o755); err != nil { // in the way, for root too
			t.Fatal(err)
		}
	}
	got := plimsoll(t, nil, "report", filepath.Join(dir, "latest", "run.plimsoll"))
	if got.Code != 3 || strings.Count(got.Err, "write "+dir) != 2 || got.Out == "" {
		t.Errorf("%+v", got)
	}
	left, err := filepath.Glob(filepath.Join(dir, "latest", ".report*"))
	if err != nil || len(left) > 0 {
		t.Errorf("%v is left, %v", left, err)
	}
}

// A search that was killed goes on to the same result as one that was not.
func TestResumeEndsTheSame(t *testing.T) {
	whole, cut := cutLog(t, 0), cutLog(t, 3)
	for _, dir := range []string{whole, cut} {
		if got := plimsoll(t, nil, "tune", "-f", "testdata/simulated.yaml", "--report-dir", dir, "--resume"); got.Code != 0 {
			t.Fatalf("%+v", got)
		}
	}
	if a, b := resultIn(t, whole), resultIn(t, cut); !cmp.Equal(a.Settings, b.Settings) {
		t.Errorf("limits differ: %s", cmp.Diff(a.Settings, b.Settings))
	}
}

// An interrupted search reports the best limits that passed so far, unverified, and ends with 3.
func TestInterruptedSearchReportsBest(t *testing.T) {
	dir := cutLog(t, 2, "--start", "ample")
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	var out, errOut strings.Builder
	code := run(ctx, []string{"tune", "-f", "testdata/simulated.yaml", "--report-dir", dir, "--resume"},
		streams{In: strings.NewReader(""), Out: &out, Err: &errOut}, func(string) (string, bool) { return "", false })
	if code != 3 {
		t.Fatalf("exit code %d, want 3\n%s%s", code, out.String(), errOut.String())
	}
	r := resultIn(t, dir)
	if r.Outcome != trial.Interrupted || len(r.Settings) == 0 || r.Verified {
		t.Errorf("result %+v, want interrupted, with the limits that passed, not verified", r)
	}
}

// resultIn is the result in the report.json of a folder.
func resultIn(t *testing.T, dir string) trial.Result {
	t.Helper()
	r := savedIn(t, dir)
	if r.Result == nil {
		t.Fatalf("the report in %s has no result", dir)
	}
	return *r.Result.Result
}

// A search whose budget was spent goes on where a resume gives it more, instead of taking what it had for the answer.
func TestResumeWithMoreBudgetGoesOn(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "report")
	tune := func(more ...string) ran {
		return plimsoll(t, nil, append([]string{"tune", "-f", "testdata/simulated.yaml", "--report-dir", dir}, more...)...)
	}
	if spent := tune("--start", "ample", "--max-trials", "3"); spent.Code != 0 {
		t.Fatalf("exit code %d, want 0\n%s%s", spent.Code, spent.Out, spent.Err)
	}
	got := tune("--resume", "--max-trials", "40")
	if got.Code != 0 {
		t.Errorf("exit code %d, want 0\n%s%s", got.Code, got.Out, got.Err)
	}
	contents, err := runlog.Open(filepath.Join(dir, "latest", "run.plimsoll"))
	if err != nil {
		t.Fatal(err)
	}
	if len(contents.Trials) < 5 {
		t.Errorf("%d trials: the resumed search did not search", len(contents.Trials))
	}
}

// savedIn is the report.json of the latest run in dir.
func savedIn(t *testing.T, dir string) reports.Run {
	t.Helper()
	r, err := reportdir.ReadReport(filepath.Join(dir, "latest", "report.json"))
	if err != nil {
		t.Fatal(err)
	}
	return r
}
