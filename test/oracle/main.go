// Command oracle finds the least limits that pass, and the highest rate, by a sweep without the tuner's code, and compares them with
// what plimsoll recommends.
// It lowers each limit while the others are generous, until one passes two trials and a soak, and 5% less fails.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

func main() {
	services := flag.String("services", "", "folders of test/oracle/services, separated by commas; all if empty")
	capacities := flag.Bool("capacity", false, "compare \"plimsoll capacity\" instead of \"plimsoll tune\"")
	later := flag.Bool("soak", false, "run one later soak of each service at the tuned limits")
	limits := flag.String("limits", "", "sweep only these, such as app/memory,db/cpu, or none; all if empty")
	slower := flag.Int("slower", 1, "for a slow machine: divide the rates by this, and multiply the response times allowed")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	step := func(ctx context.Context, s *service, r *record) error { return compareLimits(ctx, s, r, *limits) }
	if *capacities {
		step = compareCapacity
	} else if *later {
		step = soakOnce
	}
	if err := run(ctx, *services, *slower, step); err != nil {
		fmt.Fprintf(os.Stderr, "oracle: %v\n", err)
		os.Exit(1)
	}
}

// run takes one step with each service, and prints the tables of all that were ever run.
func run(ctx context.Context, services string, slower int, step func(context.Context, *service, *record) error) error {
	all, err := filepath.Glob(scenarioFile("*"))
	if err != nil {
		return err
	}
	var failed error
	var records []record
	for _, file := range all {
		name := filepath.Base(filepath.Dir(file))
		r, err := recordOf(name)
		if err == nil && ctx.Err() == nil && chosen(services, name) {
			fmt.Printf("%s\n", name)
			err = stepOf(ctx, slower, step, &r)
		}
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("%s: %w", name, err))
		}
		records = append(records, r)
	}
	writeTables(os.Stdout, records)
	return failed
}

// chosen says whether name is in a comma-separated list. An empty list has all names.
func chosen(list, name string) bool {
	return list == "" || slices.Contains(strings.Split(list, ","), name)
}

func stepOf(ctx context.Context, slower int, step func(context.Context, *service, *record) error, r *record) (err error) {
	s, err := open(scenarioFile(r.Service), slower)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.local.Close(context.WithoutCancel(ctx)), r.save()) }()
	return step(ctx, s, r)
}

// compareLimits tunes, and sweeps each limit. An interrupted run goes on, but within the hour: the machine's speed changes.
func compareLimits(ctx context.Context, s *service, r *record, only string) error {
	limits := trial.NewGoal(s.File).Limits
	named := func(l trial.Searched) bool { return chosen(only, l.Container+"/"+string(l.Resource)) }
	if !slices.ContainsFunc(limits, named) && only != "none" {
		return fmt.Errorf("-limits: it has none of %q; allowed: CONTAINER/cpu, CONTAINER/memory, none", only)
	}
	toSweep := func(l trial.Searched) bool {
		return named(l) && r.leastOf(l.Limit) == 0
	}
	if r.Tuned != nil && r.NoLimit == "" && slices.ContainsFunc(limits, toSweep) && time.Since(r.Tuned.At) > time.Hour {
		r.Tuned, r.Least, r.Soaks = nil, nil, nil
	}
	if err := tuneOnce(ctx, s, r); err != nil {
		return err
	}
	if r.Tuned.Result.Settings == nil && r.NoLimit == "" {
		var err error
		if r.NoLimit, err = s.noLimit(ctx); err != nil {
			return err
		}
	}
	if r.NoLimit != "" {
		return nil
	}
	for _, limit := range limits {
		if !toSweep(limit) {
			continue
		}
		value, err := s.leastLimit(ctx, limit, r.needOf(limit))
		if err != nil {
			return err
		}
		r.Least = append(r.Least, least{limit.Limit, value})
	}
	return nil
}

func tuneOnce(ctx context.Context, s *service, r *record) (err error) {
	if r.Tuned == nil {
		r.Tuned, err = tune(ctx, s, r.Service)
	}
	return err
}

func soakOnce(ctx context.Context, s *service, r *record) error {
	if err := tuneOnce(ctx, s, r); err != nil || r.Tuned.Result.Settings == nil {
		return err
	}
	one, err := s.soakAgain(ctx, r.Tuned.Result)
	if err == nil {
		r.Soaks = append(r.Soaks, one)
	}
	return err
}

// compareCapacity does both anew, as only rates of the same hour can be compared.
func compareCapacity(ctx context.Context, s *service, r *record) error {
	found, err := findCapacity(ctx, scenarioFile(r.Service))
	if err != nil {
		return err
	}
	if found.Swept, err = s.highestRate(ctx, found.Found); err == nil {
		r.Capacity = &found
	}
	return err
}
