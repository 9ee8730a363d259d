package e2e

import (
	"bufio"
	"bytes"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/expect"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// A search that is cut off by its budget: every step moves one limit at most, the kill at 50Mi is in the report with
// the container's last output, and both reports are there.
func TestTuneChangesOneLimitPerTrial(t *testing.T) {
	f := newFolder(t, "two-containers.yaml")
	code, printed := finish(t, f.plimsoll(t.Context(), "reports", "tune", "--max-trials", "4"))
	r := f.shortSearch(t, 4, code, printed)
	expectKillOfWeb(t, r)
	contains(t, printed, "web memory", "CONTAINER", "report.html")
	for i, tr := range r.Trials[1:] {
		if n := changed(r.Trials[i].Step.Settings, tr.Step.Settings); n > 1 {
			t.Errorf("trial %d changed %d limits", tr.Number, n)
		}
	}
	if _, err := os.Stat(filepath.Join(string(f), "reports", "latest", "report.html")); err != nil {
		t.Error(err)
	}
}

// By default only the request falls. No trial has to fail for that.
func TestALimitAboveItsRequestStays(t *testing.T) {
	tier.Integration(t)
	f := newFolder(t, "two-containers.yaml")
	f.replace(t, "resources: {", "resources: {requests: {memory: 256Mi}, ", "start: conservative", "start: ample",
		"  memory_limit: lowest\n  pile_up: {stall: 0s}\n", "")
	code, printed := finish(t, f.plimsoll(t.Context(), "reports", "tune"))
	if code != 0 && tier.Busy(printed) {
		tier.SkipBusy(t, printed)
	}
	if code != 0 {
		t.Fatalf("exit code %d\n%s", code, printed)
	}
	r := f.report(t, "reports")
	expect.KeptLimit(t, r.Result, 256*scenarios.MiB, 512*scenarios.MiB)
	for _, tried := range r.Trials {
		if p := tried.Step.Purpose; p == trial.Probe || p == trial.Burst || len(tried.Observation.Kills) > 0 {
			t.Errorf("trial %d is a %s, with the kills %+v", tried.Number, p, tried.Observation.Kills)
		}
	}
}

// expectKillOfWeb fails where no trial shows that web was killed at 50Mi. It skips where every trial was doubtful: on a
// machine that gives the generator no CPU for a second, too few hits are sent to need 50Mi.
func expectKillOfWeb(t *testing.T, r report) {
	t.Helper()
	judged := false
	for _, tr := range r.Trials {
		judged = judged || tr.Verdict.Judgement != trial.Inconclusive
		for _, kill := range tr.Observation.Kills {
			if kill.Container == "web" && (kill.Kind == trial.OOMKill || kill.Kind == trial.OOMAtStart) {
				return
			}
		}
	}
	if !judged && tier.Busy(r.Trials[0].Verdict.Why) {
		tier.SkipBusy(t, r.Trials[0].Verdict.Why)
	}
	t.Errorf("no kill of web was seen in %d trials; the first: %s", len(r.Trials), r.Trials[0].Verdict.Why)
}

// The first interrupt ends the trial and still reports; a resume runs it again and loses nothing.
func TestInterruptReportsAndResumes(t *testing.T) {
	tier.Integration(t)
	t.Parallel() // nothing is measured
	f := newFolder(t, "two-containers.yaml")
	cmd := f.plimsoll(t.Context(), "reports", "tune")
	var said bytes.Buffer
	pipe, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stdout = io.Discard
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(io.TeeReader(pipe, &said))
	interrupted := false
	for lines.Scan() {
		if strings.HasPrefix(lines.Text(), "  1  first limits") && !interrupted {
			interrupted = true
			if err := cmd.Process.Signal(os.Interrupt); err != nil {
				t.Fatal(err)
			}
		}
	}
	_ = cmd.Wait() // its exit code is looked at below
	if code := cmd.ProcessState.ExitCode(); !interrupted || code != 3 {
		t.Fatalf("exit code %d, want 3\n%s", code, said.String())
	}
	r := f.report(t, "reports")
	if r.Result.Outcome != trial.Interrupted || len(r.Trials) == 0 {
		t.Errorf("outcome %s after %d trials, want interrupted", r.Result.Outcome, len(r.Trials))
	}
	code, printed := finish(t, f.plimsoll(t.Context(), "reports", "tune", "--resume", "--max-trials", "3"))
	if again := f.shortSearch(t, 3, code, printed); len(again.Trials) <= len(r.Trials) || !reflect.DeepEqual(again.Trials[0], r.Trials[0]) {
		t.Errorf("the resumed search does not go on from the %d trials of before:\n%s", len(r.Trials), printed)
	}
}

// A second interrupt quits at once. The sidecar ignores SIGTERM for a minute, so the first interrupt can't end the run
// before the second one comes.
func TestSecondInterruptQuits(t *testing.T) {
	tier.Integration(t)
	t.Parallel() // nothing is measured
	const (
		sidecar  = `[sleep, "600"]`
		stubborn = `[sh, -c, 'trap "" TERM; touch started; exec sleep 600']`
	)
	f := newFolder(t, "two-containers.yaml")
	f.replace(t, sidecar, stubborn, "startup: 20s", "startup: 20s\n  stop_grace: 1m")
	cmd := f.plimsoll(t.Context(), "reports", "tune")
	pipe, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	interrupt := func() {
		if err := cmd.Process.Signal(os.Interrupt); err != nil {
			t.Fatal(err)
		}
	}
	awaitFile(t, filepath.Join(string(f), "started"))
	interrupt()
	var said bytes.Buffer
	for lines := bufio.NewScanner(io.TeeReader(pipe, &said)); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "stopping: ") {
			time.Sleep(60 * time.Millisecond) // two in one instant count as one
			interrupt()
		}
	}
	_ = cmd.Wait() // its exit code is looked at below
	if code := cmd.ProcessState.ExitCode(); code != 4 || !strings.Contains(said.String(), "\nquit. ") {
		t.Errorf("exit code %d, want 4 and the advice after a quit\n%s", code, said.String())
	}
	f.replace(t, stubborn, sidecar)
	// The next start cleans up.
	code, printed := finish(t, f.plimsoll(t.Context(), "reports", "tune", "--max-trials", "1"))
	f.shortSearch(t, 1, code, printed)
}

// awaitFile returns when the file exists, and ends the test if that takes more than two minutes.
func awaitFile(t *testing.T, path string) {
	t.Helper()
	for began := time.Now(); time.Since(began) < 2*time.Minute; time.Sleep(20 * time.Millisecond) {
		if _, err := os.Stat(path); err == nil {
			return
		}
	}
	t.Fatalf("%s was not written", path)
}

// A full disk is an error that loses no trial: the log stays whole.
func TestDiskFull(t *testing.T) {
	tier.Integration(t)
	f := newFolder(t, "two-containers.yaml")
	disk := filepath.Join(string(f), "reports")
	if err := os.Mkdir(disk, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mount("tmpfs", disk, "tmpfs", 0, "size=16k"); err != nil {
		t.Skipf("a small disk can't be mounted: %v", err)
	}
	t.Cleanup(func() {
		if err := syscall.Unmount(disk, 0); err != nil {
			t.Error(err)
		}
	})
	began := time.Now()
	code, printed := finish(t, f.plimsoll(t.Context(), "reports", "tune", "--max-trials", "12"))
	if code != 3 || !strings.Contains(printed, "no space left on device") {
		t.Errorf("exit code %d after %v, want 3 and the kernel's message\n%s", code, time.Since(began), printed)
	}
	if _, err := runlog.Open(filepath.Join(disk, "latest", "run.plimsoll")); err != nil {
		t.Errorf("the log is not whole: %v", err)
	}
}

// A GOMEMLIMIT far above the limit that is found is pointed out after a soak with one that fits.
func TestRuntimeAdviceIsTested(t *testing.T) {
	tier.E2E(t)
	f := newFolder(t, "two-containers.yaml")
	f.replace(t, "command: [./demoservice]", "command: [./demoservice]\n      env: {GOMEMLIMIT: 2GiB}")
	code, printed := finish(t, f.plimsoll(t.Context(), "reports", "tune", "--start", "ample"))
	r := f.report(t, "reports")
	if !r.Result.Verified && tier.Busy(printed) {
		tier.SkipBusy(t, r.Result.Why)
	}
	if a := r.Result.Advice; code != 0 || len(a) != 1 || a[0].Setting != "GOMEMLIMIT" || a[0].Now != "2GiB" || a[0].Suggest == "" {
		t.Errorf("code %d, advice %+v\n%s", code, a, printed)
	}
	contains(t, printed, "a soak with GOMEMLIMIT", "set it yourself; a soak passed with it")
	log, err := runlog.Open(filepath.Join(string(f), "reports", "latest", "run.plimsoll"))
	if err != nil || len(log.Extra) == 0 || log.Extra[len(log.Extra)-1].Verdict.Judgement != trial.Pass {
		t.Errorf("the run log lacks that soak: %d extra trials, %v", len(log.Extra), err)
	}
}

// One request in 30,000 needs 60Mi, and no load of these trials holds one.
func TestARareRequestIsTested(t *testing.T) {
	tier.Integration(t)
	f := newFolder(t, "two-containers.yaml")
	f.replace(t, "[./demoservice]", "[./demoservice, -memory-per-hit=60MiB, -cache=1MiB, -cpu-per-hit=100ms]", "start: conservative", "start: ample",
		"[{name: work, path: /work}]", "[{name: usual, path: /healthz, weight: 30000}, {name: rare, path: /work}]")
	code, printed := finish(t, f.plimsoll(t.Context(), "reports", "tune"))
	if code != 0 && tier.Busy(printed) {
		tier.SkipBusy(t, printed)
	}
	r := f.report(t, "reports")
	if web := r.Result.Settings[0]; code != 0 || web.MemoryLimit < 2*60<<20 || len(r.Result.Warnings) > 0 {
		t.Fatalf("exit code %d with %+v\n%s", code, web, printed)
	}
	for _, tried := range r.Trials {
		if o := tried.Observation; tried.Step.Soak() && tried.Verdict.Judgement == trial.Pass && (o.Load.Kinds[1].ExtraOK < 20 || *o.Containers[0].CPU > 0.1) {
			t.Errorf("trial %d has %+v, and used %v cores", tried.Number, o.Load.Kinds[1], *o.Containers[0].CPU)
		}
	}
}
