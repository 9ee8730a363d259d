package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// nobody is a user without rights on every Linux.
const nobody = 65534

// The binary alone runs the demo in an empty folder, twice, as a user who can't set limits: simulated, and said so at the start
// and in the result.
func TestDemoAsOrdinaryUser(t *testing.T) {
	t.Parallel() // nothing is measured
	if os.Getuid() != 0 {
		t.Skip("only root can run a program as another user")
	}
	dir, err := os.MkdirTemp("/tmp", "plimsoll-demo-") // t.TempDir is closed to others
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	program := filepath.Join(dir, "plimsoll")
	text, err := os.ReadFile(built.Program(t, "cmd/plimsoll"))
	if err == nil {
		err = os.WriteFile(program, text, 0o755)
	}
	if err == nil {
		err = os.Chown(dir, nobody, nobody)
	}
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		cmd := exec.Command(program, "demo")
		cmd.Dir, cmd.Env = dir, []string{"HOME=" + dir}
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
		code, printed := finish(t, cmd)
		if code != 0 || strings.Count(printed, "SIMULATED") != 2 {
			t.Errorf("exit code %d\n%s", code, printed)
		}
	}
	runs, err := filepath.Glob(filepath.Join(dir, "plimsoll-report", "20*", "report.html"))
	if err != nil || len(runs) != 2 {
		t.Errorf("two runs left %v, %v", runs, err)
	}
}

// With a cgroup the demo's service is the program itself, under real limits: one trial of the example file.
func TestExampleNeedsNoOtherProgram(t *testing.T) {
	tier.Integration(t)
	f := newFolder(t, "../../../scenarios.yaml")
	if err := os.Remove(filepath.Join(string(f), "demoservice")); err != nil {
		t.Fatal(err)
	}
	code, printed := finish(t, f.plimsoll(t.Context(), "reports", "tune", "--max-trials", "1", "--stall", "0s"))
	if r := f.shortSearch(t, 1, code, printed); r.Trials[0].Observation.Load == nil || r.Trials[0].Observation.Load.Outcomes["ok"] == 0 {
		if tier.Busy(printed) {
			tier.SkipBusy(t, printed)
		}
		t.Error("no request was answered")
	}
}
