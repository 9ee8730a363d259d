package pods

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// result of one command. Its folder also has what it printed, and its report.
type result struct {
	Took time.Duration `json:"took_ns"`
	// Estimate is that of the plan; 0: there was none.
	Estimate time.Duration `json:"estimate_ns"`
	// Load is the mean of the machine's load average.
	Load float64 `json:"machine_load"`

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

// measure runs plimsoll in dir and saves the result, unless it was interrupted or the machine let it judge nothing.
func measure(t *testing.T, cmd *exec.Cmd, dir string) {
	printed, err := os.Create(filepath.Join(dir, "printed.txt"))
	must(t, err)
	defer printed.Close()
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, printed, printed
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // so that it cleans up
	began, load := time.Now(), watchLoad()
	ended := cmd.Run()
	r := result{Took: time.Since(began), Load: load()}

	text, err := os.ReadFile(printed.Name())
	must(t, err)
	if m := planned.FindSubmatch(text); m != nil {
		r.Estimate, err = time.ParseDuration(string(m[1]) + string(m[2]))
		must(t, err)
	}
	report, err := os.ReadFile(filepath.Join(dir, "plimsoll-report", "latest", "report.json"))
	if err == nil {
		err = json.Unmarshal(report, &r)
	}
	if err != nil || len(r.Trials) == 0 || r.Result.Outcome == trial.Interrupted || r.Trials[len(r.Trials)-1].Verdict.Judgement == trial.Inconclusive {
		t.Errorf("%v: %v\n%s", cmd.Args, errors.Join(ended, err), text)
		return
	}
	saved, err := json.Marshal(r)
	must(t, err)
	must(t, os.WriteFile(filepath.Join(dir, "result.json"), saved, 0o644))
}

// watchLoad reads the load average until mean is called.
func watchLoad() (mean func() float64) {
	tick, stop, done := time.NewTicker(5*time.Second), make(chan struct{}), make(chan float64)
	go func() {
		defer tick.Stop()
		for sum, n := 0.0, 0.0; ; {
			select {
			case <-stop:
				done <- sum / max(n, 1)
				return
			case <-tick.C:
				var load float64
				text, _ := os.ReadFile("/proc/loadavg") // Sscan fails then
				if _, err := fmt.Sscan(string(text), &load); err == nil {
					sum, n = sum+load, n+1
				}
			}
		}
	}()
	return func() float64 { close(stop); return <-done }
}
