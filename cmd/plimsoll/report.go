package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/operator/archive"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
)

func (a *app) reportCommand() *cobra.Command {
	var o outputs
	var kubectl cluster.Config
	var latest string
	c := &cobra.Command{
		Use:   "report [RUN]",
		Short: "Print the result of a saved run again, in any format",
		Long: `Prints the result of the latest tune, check, capacity or envelope, and rewrites its
report.html and report.json. RUN names another run, by its folder, run.plimsoll or report.json.
Given a report.json, it rewrites nothing. A run that was killed is reported as far as it got.

With run/NAME it fetches the report of a LoadTestRun from the cluster, and
writes it into a new folder.

If the latest run has no data for a format, an earlier run is used: the newest tune
or envelope for -o patch, and the newest capacity or envelope for -o keda.`,
		Example: `  plimsoll report                                       the latest run
  plimsoll report --verbose                             also why each value was chosen
  plimsoll report --latest tune -o json                 the latest tune, whatever ran after it
  plimsoll report plimsoll-report/2026-12-17-114700     an earlier run
  plimsoll report -o patch > patch.yaml                 what kubectl patch takes
  plimsoll report -o markdown -o junit=junit.xml`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if err := o.validate(); err != nil {
				return err
			}
			if latest != "" && len(args) > 0 {
				return usage(errors.New("--latest and RUN can't be combined; leave out one"))
			}
			if name := loadTestRun(args); name != "" {
				return a.reportFromCluster(c.Context(), kubectl, name, o)
			}
			path, err := a.savedRun(args, runlog.Command(latest), o)
			if err != nil {
				return err
			}
			saved, err := reportdir.Read(path)
			if err != nil {
				return err
			}
			if len(args) > 0 || latest != "" { // the next command would take the latest
				saved.Run.Saved.Folder = filepath.ToSlash(saved.Path)
			}
			return a.reportAgain(saved, o)
		},
	}
	o.register(c.Flags(), slices.Sorted(maps.Keys(a.formats(""))))
	c.Flags().StringVar(&latest, "latest", "", "print the latest run of this `command`: tune, check, capacity or envelope")
	registerKubectl(c.Flags(), &kubectl)
	return c
}

func (a *app) reportAgain(s reportdir.Saved, o outputs) error {
	if command := s.Command(); !o.fit(command) {
		return usage(fmt.Errorf("--output: %s is a run of \"plimsoll %s\", which has only these formats: %s", s.Path, command, strings.Join(formatsOf(command), ", ")))
	}
	if s.Repair != nil {
		a.notice(fmt.Sprintf("%s: read without its last %d bytes: %s", s.Path, s.Repair.Dropped, s.Repair.Reason))
	}
	if a.runDir = filepath.Dir(s.Path); !s.IsLog { // a report may be a baseline among the user's own files
		return a.deliver(s.Run, o, nil)
	}
	return a.deliver(s.Run, o, func(folder string, run reports.Run) error { return reportdir.SaveAgain(folder, run, a.notice) })
}

// loadTestRun is the name in run/NAME, or as kubectl prints it; "" for anything else, and for a path that exists.
func loadTestRun(args []string) string {
	if len(args) == 0 {
		return ""
	}
	kind, name, _ := strings.Cut(args[0], "/")
	if _, err := os.Stat(args[0]); err == nil || strings.Contains(name, "/") || !slices.Contains([]string{"run", "ltr", "loadtestrun", "loadtestrun.plimsoll.dev"}, kind) {
		return ""
	}
	return name
}

func (a *app) reportFromCluster(ctx context.Context, kubectl cluster.Config, name string, o outputs) error {
	client, err := kubectl.Connect(ctx)
	if err != nil {
		return err
	}
	report, err := archive.Report(ctx, client, name)
	if err != nil {
		return err
	}
	if a.runDir, err = a.reports().New(); err != nil {
		return err
	}
	report.Saved.Folder = filepath.ToSlash(a.runDir)
	return a.deliver(report, o, a.reports().Save)
}

// savedRun is the named run, else the newest of the command, else the newest that has the outputs.
func (a *app) savedRun(args []string, command runlog.Command, o outputs) (string, error) {
	switch command {
	case "":
	case runlog.Tune, runlog.Check, runlog.Capacity, runlog.Envelope:
		return a.reports().LatestLogOf(command)
	default:
		return "", usage(fmt.Errorf("--latest: %q given; allowed: tune, check, capacity, envelope", command))
	}
	if len(args) > 0 {
		return args[0], nil
	}
	if path, err := a.reports().LatestLog(a.notice, o.fit); err == nil {
		return path, nil
	}
	return a.reports().LatestLog(func(string) {}, func(runlog.Command) bool { return true }) // to say which formats it has
}

func formatsOf(command runlog.Command) []string {
	switch command {
	case runlog.Tune:
		return formatNames()
	case runlog.Envelope:
		return envelopeFormats()
	case runlog.Capacity:
		return capacityFormats()
	}
	return checkFormats()
}

// fit is true if the results of command have all formats that are given.
func (o outputs) fit(command runlog.Command) bool {
	o.Allowed = formatsOf(command)
	return o.validate() == nil
}
