package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/workload/local"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/oracle/judge"
	"github.com/plimsoll/plimsoll/trial"
)

// service runs trials on one service. They are judged without the tuner.
type service struct {
	scenarios.File
	local *local.Local
	// flags tell plimsoll how File differs from the one on disk.
	flags []string
}

func open(path string, slower int) (*service, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	file, err := scenarios.Read(path, text, scenarios.Environment{Dir: filepath.Dir(path), LookupEnv: os.LookupEnv})
	if err != nil {
		return nil, err
	}
	s := &service{File: file}
	if slower > 1 {
		s.slowDown(slower)
	}
	s.local, err = local.New(s.File, local.Options{})
	return s, err
}

// slowDown fits the rates and SLOs to a machine that is so many times slower.
func (s *service) slowDown(times int) {
	rate := s.scenario(s.Tuning.Confirm).PeakRate() / float64(times)
	s.File, s.flags = s.WithPeak(rate), []string{"--rate", fmt.Sprintf("%g/s", rate)}
	for i := range s.SLOs {
		slo := &s.SLOs[i]
		if slo.Time > 0 {
			slo.Time *= time.Duration(times)
			slo.Text = fmt.Sprintf("p%.4g < %v", 100*slo.Quantile, slo.Time)
		}
		s.flags = append(s.flags, "--slo", slo.Text)
	}
}

func (s *service) scenario(name string) scenarios.Scenario {
	i := slices.IndexFunc(s.Scenarios, func(x scenarios.Scenario) bool { return x.Name == name })
	return s.Scenarios[i]
}

// trial runs one, on the replicas of the last trial if warm. One that can't be judged is run again, up to five times.
func (s *service) trial(ctx context.Context, under trial.Settings, scenario scenarios.Scenario, warm bool) (pass bool, why string, o trial.Observation, err error) {
	file := s.File
	file.Scenarios = []scenarios.Scenario{scenario}
	slos := append(slices.Clone(file.SLOs), scenario.SLOs...)
	runner := runner.Runner{
		Workload: s.local, File: file,
		Watch: func(targets func() []observer.Target) runner.Watching { return observer.Start(targets(), local.Read) },
		Load: func(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
			plan.TightestSLO = scenarios.TightestSLO(slos) // how late hits may be sent
			return loadgen.Run(ctx, plan)
		},
	}
	for range 5 {
		o, err = runner.RunTrial(ctx, trial.Step{Purpose: trial.Probe, Settings: under, Scenario: scenario.Name, Fresh: !warm, Whole: true})
		if err = errors.Join(err, ctx.Err()); err != nil {
			return false, "", o, err
		}
		var known bool
		if pass, known, why = judge.Judge(slos, o); known {
			return pass, why, o, nil
		}
	}
	return false, "", o, fmt.Errorf("five trials could not be judged: %s", why)
}

// leastPassing finds the least place at which so many trials pass, while one at the next lower place fails. It begins at 0, and goes up or
// down by stride, then by twice as much, until one fails and one passes.
func leastPassing(stride, agree int, try func(place int) (bool, error)) (int, error) {
	passed, failed := map[int]int{}, map[int]bool{}
	var broken error
	passes := func(place, times int) bool {
		for broken == nil && !failed[place] && passed[place] < times {
			pass, err := try(place)
			broken = err
			if pass {
				passed[place]++
			} else {
				failed[place] = true
			}
		}
		return !failed[place]
	}
	low, high := -stride, 0
	if passes(high, 1) {
		for ; broken == nil && passes(low, 1); stride *= 2 {
			low, high = low-2*stride, low
		}
	} else {
		for low, high = 0, stride; broken == nil && !passes(high, 1); stride *= 2 {
			low, high = high, high+2*stride
		}
	}
	for broken == nil && high-low > 1 {
		if middle := low + (high-low)/2; passes(middle, agree) {
			high = middle
		} else {
			low = middle
		}
	}
	for broken == nil && !passes(high, agree) { // it had passed once, by chance
		high++
	}
	return high, broken
}
