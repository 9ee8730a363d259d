package kill

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/workload/local"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/built"
)

// place is a folder with the programs, the scenario file and the reports of one test. Its programs are found nowhere
// else, so what runs from it is the test's own.
type place string

// newPlace makes a folder with plimsoll and the demo service. It skips if no cgroup can be made.
func newPlace(t *testing.T) place {
	t.Helper()
	workload, err := local.New(scenarios.File{}, local.Options{})
	if errors.Is(err, local.ErrNoCgroup) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := workload.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	p := place(t.TempDir())
	// Copies, so that whatever runs from the folder is of this test.
	p.copy(t, built.Program(t, "cmd/plimsoll"), "plimsoll")
	p.copy(t, built.Program(t, "demo"), "demoservice")
	p.copy(t, "testdata/scenarios.yaml", "scenarios.yaml")
	// A start that finds a file in place of its report directory clears what was left, and ends.
	p.copy(t, "testdata/scenarios.yaml", "occupied")
	t.Cleanup(func() { p.startAgain(t) })
	return p
}

func (p place) copy(t *testing.T, from, to string) {
	t.Helper()
	content, err := os.ReadFile(from)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(string(p), to), content, 0o755); err != nil {
		t.Fatal(err)
	}
}

func (p place) log() string { return filepath.Join(string(p), "reports", "latest", "run.plimsoll") }

// tune is a search in the folder that goes on where the last one was killed.
func (p place) tune(arguments ...string) *exec.Cmd {
	arguments = append([]string{"tune", "--report-dir", "reports"}, arguments...)
	if _, err := runlog.Open(p.log()); err == nil { // else killed before anything was recorded, or not begun
		arguments = append(arguments, "--resume")
	}
	cmd := exec.Command(filepath.Join(string(p), "plimsoll"), arguments...)
	cmd.Dir = string(p)
	return cmd
}

// kill starts a search and kills it some time after. killed is false where the search had come to its end by then.
func (p place) kill(t *testing.T, after time.Duration) (pid int, killed bool) {
	t.Helper()
	cmd := p.tune()
	var said bytes.Buffer
	cmd.Stdout, cmd.Stderr = &said, &said
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	bell := time.AfterFunc(after, func() { _ = cmd.Process.Kill() }) // fails only where it has ended
	err := cmd.Wait()
	if !bell.Stop() {
		return cmd.Process.Pid, true
	}
	if contents, problem := runlog.Open(p.log()); problem != nil || contents.Result == nil {
		t.Fatalf("the search ended without a result before the kill at %v: %v\n%s", after, err, said.String())
	}
	if err := os.Remove(p.log()); err != nil {
		t.Fatal(err)
	}
	return cmd.Process.Pid, false
}

// startAgain starts plimsoll, which clears what killed runs left. It does not run a trial: it can't make a report directory.
func (p place) startAgain(t *testing.T) {
	t.Helper()
	cmd := exec.Command(filepath.Join(string(p), "plimsoll"), "tune", "--report-dir", "occupied")
	cmd.Dir = string(p)
	out, err := cmd.CombinedOutput()
	if exit := (*exec.ExitError)(nil); !errors.As(err, &exit) || exit.ExitCode() != 2 {
		t.Fatalf("the start after a kill ended with %v, want exit code 2\n%s", err, out)
	}
}

// finish resumes the search until it has so many trials or comes to its end before.
func (p place) finish(t *testing.T, trials int) (code int) {
	t.Helper()
	cmd := p.tune("--max-trials", strconv.Itoa(trials))
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	t.Logf("the resumed search printed:\n%s", out)
	return cmd.ProcessState.ExitCode()
}

// processes are those that run a program of the folder.
func (p place) processes(t *testing.T) []string {
	t.Helper()
	programs, err := filepath.Glob("/proc/[0-9]*/exe")
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	for _, link := range programs {
		// A process may end meanwhile, and a zombie has no program.
		if program, err := os.Readlink(link); err == nil && strings.HasPrefix(program, string(p)+"/") {
			found = append(found, fmt.Sprintf("%s (%s)", filepath.Base(filepath.Dir(link)), filepath.Base(program)))
		}
	}
	return found
}

// cgroupsOf are the cgroups that the run with that process ID made, in every hierarchy.
func cgroupsOf(t *testing.T, pid int) []string {
	t.Helper()
	name := fmt.Sprintf("plimsoll-%d-", pid)
	var found []string
	err := filepath.WalkDir("/sys/fs/cgroup", func(dir string, entry fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return nil // other tests make and remove cgroups meanwhile
		case err != nil:
			return err
		case entry.IsDir() && strings.HasPrefix(entry.Name(), name):
			found = append(found, dir)
			return fs.SkipDir
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}
