package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// tune runs the built program, as a user would.
func tune(ctx context.Context, s *service, name string) (*tuned, error) {
	dir := filepath.Join(".cache", "oracle", name+"-report")
	if err := os.RemoveAll(dir); err != nil {
		return nil, err // an older result would pass for this one's if the search ends without
	}
	args := append([]string{"tune", "-f", scenarioFile(name), "--report-dir", dir}, s.flags...)
	args = append(args, "--memory-limit", "lowest", "--stall", "0s") // the sweep finds what the load alone needs
	cmd := exec.CommandContext(ctx, filepath.Join("bin", "plimsoll"), args...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // so that it ends the service
	began := time.Now()
	err := cmd.Run()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		return nil, err
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	text, err := os.ReadFile(filepath.Join(dir, "latest", "report.json"))
	if err != nil {
		return nil, err
	}
	var report struct {
		Result trial.Result  `json:"result"`
		Trials []trial.Trial `json:"trials"`
	}
	if err := json.Unmarshal(text, &report); err != nil {
		return nil, err
	}
	t := &tuned{At: began, Took: time.Since(began), Trials: len(report.Trials), Result: report.Result}
	if len(report.Trials) > 0 {
		t.Cores = cores(report.Trials[len(report.Trials)-1].Observation)
	}
	return t, nil
}

// soakAgain runs the soak at the printed settings once more, with nothing in the page cache.
func (s *service) soakAgain(ctx context.Context, r trial.Result) (soak, error) {
	if err := os.WriteFile("/proc/sys/vm/drop_caches", []byte("3"), 0); err != nil {
		return soak{}, err
	}
	now := soak{At: time.Now()}
	pass, why, o, err := s.trial(ctx, r.Under(), s.scenario(s.Tuning.Confirm), false)
	now.Passed, now.Why, now.Cores = pass, why, cores(o)
	if !pass {
		now.Failed = &o
	}
	if err == nil {
		fmt.Printf("  later soak: %s\n", verdict(pass, why))
	}
	return now, err
}
