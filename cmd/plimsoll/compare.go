package main

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

func (a *app) compareCommand() *cobra.Command {
	var format string
	var otherMachine bool
	c := &cobra.Command{
		Use:   "compare BEFORE [AFTER]",
		Short: "Compare two reports, and separate real changes from noise",
		Long: `Compares two reports as "plimsoll check --baseline" does, and runs nothing.
Name a run by its folder, report.json or run.plimsoll. Without AFTER it takes
the latest. A change within the noise shows as ~.

Exits 1 if a figure is worse by more than its noise, and 3 if the two can't be
compared: they come from different kinds of machine, from different loads, or
have no scenario in common.`,
		Example: `  plimsoll compare baseline.json                  with the latest run
  plimsoll compare monday.json tuesday.json -o markdown`,
		Args: cobra.RangeArgs(1, 2),
		RunE: func(_ *cobra.Command, args []string) error {
			if len(args) == 1 {
				latest, err := a.reports().LatestReport(a.notice)
				if err != nil {
					return err
				}
				args = append(args, latest)
			}
			return a.compare(args[0], args[1], format, otherMachine)
		},
	}
	c.Flags().StringVarP(&format, "output", "o", "table", "`format`: "+strings.Join(slices.Sorted(maps.Keys(a.compareFormats())), ", "))
	c.Flags().BoolVar(&otherMachine, "allow-other-machine", false, "compare even if the reports were measured on different kinds of machine")
	return c
}

func (a *app) compare(before, after, format string, otherMachine bool) error {
	write, ok := a.compareFormats()[format]
	if !ok {
		return usage(fmt.Errorf("--output: %q given; allowed: %s", format, strings.Join(slices.Sorted(maps.Keys(a.compareFormats())), ", ")))
	}
	old, err := reportdir.ReadBaseline(before)
	if err != nil {
		return err
	}
	now, err := reportdir.ReadBaseline(after)
	if err != nil {
		return err
	}
	switch {
	case old.Simulated != now.Simulated:
		return usage(errors.New("one run was simulated and the other was real, so they can't be compared"))
	case baseline.OtherLoad(old.Goal, now.Goal) != "":
		return fmt.Errorf("the two runs were measured under different loads: %s", baseline.OtherLoad(old.Goal, now.Goal))
	case !old.Simulated && !otherMachine && baseline.OtherMachine(old.Machine, now.Machine) != "":
		return fmt.Errorf("the two runs were measured on different kinds of machine: %s; --allow-other-machine compares them",
			baseline.OtherMachine(old.Machine, now.Machine))
	}
	was, is := reportdir.Comparable(old), reportdir.Comparable(now)
	all := baseline.Compare(was, is)
	if len(all.Differences) == 0 {
		return errors.New("the two runs have no complete trial of the same scenario")
	}
	if err := write(a.Out, all.Differences); err != nil {
		return err
	}
	for _, note := range all.Notes {
		fmt.Fprintf(a.Err, "note: %s\n", printable.Line(note))
	}
	switch {
	case slices.ContainsFunc(all.Differences, func(d baseline.Difference) bool { return d.Worse }):
		return judged(trial.Fail)
	case len(all.Gone) > 0:
		return fmt.Errorf("container %s of %s is missing, so its figures are not compared", strings.Join(all.Gone, ", "), before)
	}
	return nil
}

func (a *app) compareFormats() map[string]func(io.Writer, []baseline.Difference) error {
	return map[string]func(io.Writer, []baseline.Difference) error{
		"table": func(w io.Writer, all []baseline.Difference) error { return printed(a, w, all, reports.Differences) },
		"json":  reports.DifferencesJSON, "yaml": reports.AsYAML(reports.DifferencesJSON), "markdown": reports.DifferencesMarkdown,
	}
}
