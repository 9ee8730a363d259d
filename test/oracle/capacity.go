package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// rateStep is the ratio of neighbouring rates.
const rateStep = 1.05

// capacity of one Pod, by a sweep and by "plimsoll capacity".
type capacity struct {
	Swept float64       `json:"swept_hits_per_second"`
	Found float64       `json:"found_hits_per_second"`
	Why   string        `json:"why"`
	Took  time.Duration `json:"took_ns"`
}

// highestRate that passes at the limits of the file, for a minute too. It begins at start, which changes only how long it takes.
func (s *service) highestRate(ctx context.Context, start float64) (float64, error) {
	rate := func(place int) float64 { return start * math.Pow(rateStep, -float64(place)) }
	place, err := leastPassing(4, 2, func(place int) (bool, error) { return s.takes(ctx, rate(place), start/2, 12*time.Second) })
	for err == nil {
		var held bool
		if held, err = s.takes(ctx, rate(place), start/2, time.Minute); held {
			break
		}
		place++
	}
	return rate(place), err
}

// takes reports whether new replicas, once warm, pass at a rate in one of two trials. They are warm when they pass at the low rate: it
// also lets them finish what a rate that was too high has left behind.
func (s *service) takes(ctx context.Context, rate, low float64, length time.Duration) (pass bool, err error) {
	at := func(rate float64, length time.Duration, warm bool) (bool, string, error) {
		pass, why, _, err := s.trial(ctx, trial.NewGoal(s.File).Before, scenarios.Scenario{Name: "rate", Kind: scenarios.Soak,
			Warmup: 5 * time.Second, Stages: []scenarios.Stage{{From: rate, To: rate, For: 5*time.Second + length}}}, warm)
		return pass, why, err
	}
	for n := 0; n < 2 && !pass && err == nil; n++ {
		for m, calm := 0, false; m < 5 && !calm && err == nil; m++ {
			calm, _, err = at(low, 12*time.Second, n+m > 0)
		}
		if err == nil {
			var why string
			pass, why, err = at(rate, length, true)
			fmt.Printf("  %s for %v: %s\n", units.Rate(rate), length, verdict(pass, why))
		}
	}
	return pass, err
}

// findCapacity runs the built program, as a user would.
func findCapacity(ctx context.Context, path string) (c capacity, err error) {
	dir, err := os.MkdirTemp("", "capacity")
	if err != nil {
		return c, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	out := filepath.Join(dir, "report.json")
	program := exec.CommandContext(ctx, filepath.Join("bin", "plimsoll"), "capacity", path, "--report-dir", dir, "-o", "json="+out)
	program.Stdout, program.Stderr = os.Stdout, os.Stderr
	program.Cancel = func() error { return program.Process.Signal(os.Interrupt) }
	began := time.Now()
	ran := program.Run()
	c.Took = time.Since(began)
	text, err := os.ReadFile(out)
	if err != nil {
		return c, errors.Join(ran, err)
	}
	var report struct {
		Capacity struct {
			Hits *float64 `json:"hits_per_second_per_pod"`
			Why  string   `json:"why"`
		} `json:"capacity"`
	}
	if err := json.Unmarshal(text, &report); err != nil {
		return c, err
	}
	c.Why = report.Capacity.Why
	if report.Capacity.Hits == nil {
		return c, errors.Join(ran, errors.New(c.Why))
	}
	c.Found = *report.Capacity.Hits
	return c, nil
}
