package pods

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/support/machine"
	"github.com/plimsoll/plimsoll/trial"
)

// result of one command. Its folder also has what it printed, and its report.
type result struct {
	Took time.Duration `json:"took_ns"`
	// Estimate is that of the plan; 0: there was none.
	Estimate time.Duration `json:"estimate_ns"`
	Exit     int           `json:"exit_code"`
	// Load and MostLoad are the mean and the highest of the machine's load average.
	Load     float64 `json:"machine_load"`
	MostLoad float64 `json:"machine_load_max"`
	// Hold is nil in other steps.
	Hold *holding `json:"hold,omitempty"`
	// Stall is nil in other steps.
	Stall *stallRecord `json:"stall,omitempty"`
	// Rise is nil in other steps.
	Rise *riseRecord `json:"rise,omitempty"`
	// LiveVisits are those of a live version that shared its database with a search; nil in other steps.
	LiveVisits *visits `json:"live_visits,omitempty"`
	// Busy is the share of the machine's CPU that was in use beside a neighbour.
	Busy     float64   `json:"busy_ratio,omitempty"`
	Rollouts *rollouts `json:"rollouts,omitempty"`
	// KRR and VPA are the values from the history that ran beside a search.
	KRR trial.Settings `json:"krr,omitempty"`
	VPA trial.Settings `json:"vpa,omitempty"`
	// Scan is what Plimsoll makes of the same history without a test.
	Scan *trial.Proposal `json:"scan,omitempty"`

	Goal   trial.Goal    `json:"goal"`
	Result trial.Result  `json:"result"`
	Trials []trial.Trial `json:"trials"`
}

func (s service) folder(step string) string { return filepath.Join(*state, s.name, step) }

// result is nil if the step has not ended yet.
func (s service) result(t *testing.T, step string) (r *result) {
	text, err := os.ReadFile(filepath.Join(s.folder(step), "result.json"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	must(t, errors.Join(err, json.Unmarshal(text, &r)))
	return r
}

var planned = regexp.MustCompile(`takes +about (\d+) (m|s)`)

// run runs plimsoll in dir, and keeps there what it prints.
func run(t *testing.T, cmd *exec.Cmd, dir string) (result, []byte) { return launch(t, cmd, dir)() }

// launch is run without the wait.
func launch(t *testing.T, cmd *exec.Cmd, dir string) (wait func() (r result, printed []byte)) {
	out, err := os.Create(filepath.Join(dir, "printed.txt"))
	must(t, err)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, out, out
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // so that it cleans up
	must(t, errors.Join(cmd.Start(), out.Close()))
	began, load := time.Now(), machine.WatchLoad()
	return func() (r result, printed []byte) {
		_ = cmd.Wait() // the exit code tells
		r = result{Took: time.Since(began), Exit: cmd.ProcessState.ExitCode()}
		r.Load, r.MostLoad = load()

		printed, err = os.ReadFile(out.Name())
		must(t, err)
		if m := planned.FindSubmatch(printed); m != nil {
			r.Estimate, err = time.ParseDuration(string(m[1]) + string(m[2]))
			must(t, err)
		}
		return r, printed
	}
}

func reportIn(dir string) string {
	return filepath.Join(dir, "plimsoll-report", "latest", "report.json")
}

// readReport fails if the command did not come to its own end.
func (r *result) readReport(dir string) error {
	text, err := os.ReadFile(reportIn(dir))
	if err == nil {
		err = json.Unmarshal(text, r)
	}
	if err == nil && (len(r.Trials) == 0 || r.Result.Outcome == trial.Interrupted) {
		err = errors.New("interrupted, or no trial ran")
	}
	return err
}

// save ends a step. Another run may read the result at any time.
func (r *result) save(t *testing.T, dir string) {
	text, err := json.Marshal(r)
	must(t, err)
	path := filepath.Join(dir, "result.json")
	must(t, os.WriteFile(path+".new", text, 0o644))
	must(t, os.Rename(path+".new", path))
}
