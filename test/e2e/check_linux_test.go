package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

// baseline is a folder with the report.json of a check of the good service, or skips where the machine is too busy for one.
func newBaseline(t *testing.T) (folder, string) {
	t.Helper()
	f := newFolder(t, "check.yaml")
	var code int
	var printed string
	for range 3 {
		code, printed = finish(t, f.plimsoll(t.Context(), "baseline", "check"))
		switch code {
		case 0:
			return f, filepath.Join("baseline", "latest", "report.json")
		case 3:
			if !tier.Busy(printed) {
				t.Fatalf("the baseline was not measured, and not for a busy machine:\n%s", printed)
			}
			t.Logf("no baseline yet:\n%s", printed)
		default:
			t.Fatalf("the baseline: exit code %d\n%s", code, printed)
		}
	}
	tier.SkipBusy(t, printed)
	return "", ""
}

// expect runs a check against the baseline. On a machine that is busy with other things a check may be unable to measure,
// and says so; that is no other answer, and the test skips.
func (f folder) expect(t *testing.T, baseline string, code int, parts ...string) {
	t.Helper()
	got, printed := finish(t, f.plimsoll(t.Context(), "reports", "check", "--baseline", baseline))
	if got == 3 && code != 3 && tier.Busy(printed) {
		tier.SkipBusy(t, printed)
	}
	if got != code {
		t.Errorf("exit code %d, want %d\n%s", got, code, printed)
	}
	contains(t, printed, parts...)
}

// One baseline, and checks of the same service, of one that needs more CPU, and of one that leaks.
func TestCheckAgainstABaseline(t *testing.T) {
	tier.Integration(t)
	f, baseline := newBaseline(t)
	file := filepath.Join(string(f), "scenarios.yaml")
	good, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		service, flags string
		code           int
		says           []string
	}{
		{"the same", "", 0, []string{"The limits hold", "CPU per request"}},
		{"more CPU per request", "-cpu-extra, '0.3', ", 1, []string{"worse than the baseline", "app CPU per request"}},
		{"a leak", "-leak-per-hit, 32KiB, ", 1, []string{"The check failed", "Next: "}},
	} {
		t.Run(c.service, func(t *testing.T) {
			if c.service != "more CPU per request" {
				tier.E2E(t)
			}
			changed := strings.Replace(string(good), "-cache,", c.flags+"-cache,", 1)
			if err := os.WriteFile(file, []byte(changed), 0o644); err != nil {
				t.Fatal(err)
			}
			f.expect(t, baseline, c.code, c.says...)
		})
	}
}

// A service that prints its own secret and is killed with it in its last lines: the lines are in the report, the secret in no
// output of the check.
func TestCheckKeepsSecretsOfTheService(t *testing.T) {
	tier.Integration(t)
	t.Parallel() // nothing is measured
	const planted = "planted-7f3a9c"
	f := newFolder(t, "check.yaml")
	f.replace(t, "80Mi", "16Mi", "command: [./demoservice, -cpu-per-hit, 2.6ms, -cache, 32MiB]",
		`command: [sh, -c, 'echo "the token is $API_TOKEN"; exec ./demoservice -cpu-per-hit 2.6ms -cache 32MiB']`+"\n      env: {API_TOKEN: "+planted+"}",
		"path: /work}", "path: /work, headers: {Authorization: Bearer "+planted+"}}")
	args := []string{"check"}
	for _, format := range []string{"annotations", "html", "json", "junit", "load-performance", "markdown", "openmetrics", "table"} {
		args = append(args, "-o", format+"=reports/out."+format)
	}
	if err := os.Mkdir(filepath.Join(string(f), "reports"), 0o755); err != nil {
		t.Fatal(err)
	}
	code, printed := finish(t, f.plimsoll(t.Context(), "reports", args...))
	if code != 1 || strings.Contains(printed, planted) {
		t.Errorf("exit code %d, want 1\n%s", code, printed)
	}
	var written []string
	for _, pattern := range []string{"out.*", "latest/*"} {
		files, err := filepath.Glob(filepath.Join(string(f), "reports", pattern))
		if err != nil {
			t.Fatal(err)
		}
		written = append(written, files...)
	}
	if len(written) != 11 { // with the run log
		t.Errorf("%d files, want 11: %v", len(written), written)
	}
	for _, file := range written {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(content), planted) {
			t.Errorf("the secret is in %s", file)
		}
		if filepath.Base(file) == "report.json" && !strings.Contains(string(content), "the token is ") {
			t.Errorf("what the service printed is not in the report, so this shows nothing:\n%s", printed)
		}
	}
}

// A generator that gets no CPU most of the time measures nothing, and says so.
func TestCheckOfAStarvedGeneratorIsNotMeasured(t *testing.T) {
	tier.Integration(t)
	t.Parallel() // nothing is measured
	f := newFolder(t, "check.yaml")
	cmd := f.plimsoll(t.Context(), "reports", "check")
	var printed strings.Builder
	cmd.Stdout, cmd.Stderr = &printed, &printed
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	starved := make(chan struct{})
	go func() {
		defer close(starved)
		starve(cmd, done)
	}()
	_ = cmd.Wait() // its exit code is looked at below
	close(done)
	<-starved
	if code := cmd.ProcessState.ExitCode(); code != 3 {
		t.Errorf("exit code %d, want 3\n%s", code, printed.String())
	}
	contains(t, printed.String(), "could not be measured")
}

// starve lets a process run for one tenth of the time.
func starve(cmd *exec.Cmd, done <-chan struct{}) {
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for i := 0; ; i++ {
		select {
		case <-done:
			return
		case <-tick.C:
		}
		signal := syscall.SIGSTOP
		if i%10 == 0 {
			signal = syscall.SIGCONT
		}
		if err := cmd.Process.Signal(signal); err != nil {
			return // it has ended
		}
	}
}
