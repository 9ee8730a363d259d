package main

import (
	"context"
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
	c := &cobra.Command{
		Use:   "report [RUN]",
		Short: "Print the result of a saved run again, in any format",
		Long: `Prints the result of the latest tune, check or capacity, or of RUN: the folder of
a run, or its run.plimsoll. It also writes report.html and report.json there
again. A run that was killed is reported as far as it got.

With run/NAME it fetches the report of a LoadTestRun from the cluster, and
writes it into a new folder.

A format that the latest run does not have comes from the newest run that has
it: -o patch from the newest tune or envelope, and -o hpa from the newest capacity.`,
		Example: `  plimsoll report                                       the latest run
  plimsoll report plimsoll-report/2026-12-17-114700     an earlier one
  plimsoll report -o patch > patch.yaml                 what kubectl patch takes
  plimsoll report -o markdown -o junit=junit.xml`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if err := o.validate(); err != nil {
				return err
			}
			if name := loadTestRun(args); name != "" {
				return a.reportFromCluster(c.Context(), kubectl, name, o)
			}
			path, err := a.savedRun(args, o)
			if err != nil {
				return err
			}
			path = reportdir.OriginalLog(path)
			command, report, err := reportdir.ReadLog(path, a.notice)
			if err != nil {
				return err
			}
			if !o.fit(command) {
				return usage(fmt.Errorf("--output: %s is the log of \"plimsoll %s\"; allowed: %s", path, command, strings.Join(formatsOf(command), ", ")))
			}
			if a.runDir = filepath.Dir(path); len(args) > 0 { // the next command would take the latest
				report.Saved.Folder = filepath.ToSlash(a.runDir)
			}
			return a.deliver(report, o, func(folder string, run reports.Run) error { return reportdir.SaveAgain(folder, run, a.notice) })
		},
	}
	o.register(c.Flags(), slices.Sorted(maps.Keys(a.formats(""))))
	registerKubectl(c.Flags(), &kubectl)
	return c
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

// savedRun is the named run log, or the one in the named folder, else the newest that has the outputs.
func (a *app) savedRun(args []string, o outputs) (string, error) {
	if len(args) == 0 {
		return a.reports().LatestLog(a.notice, o.fit)
	}
	if info, err := os.Stat(args[0]); err == nil && info.IsDir() {
		return filepath.Join(args[0], reportdir.LogName), nil
	}
	return args[0], nil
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
