package main

import (
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/runlog"
	"github.com/plimsoll/plimsoll/internal/runs"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
)

func (a *app) applyCommand() *cobra.Command {
	var yes bool
	var config cluster.Config
	c := &cobra.Command{
		Use:   "apply [REPORT.json]",
		Short: "Put the requests and limits that a tune found on the workload in the cluster",
		Long: `Shows how the requests and limits of the workload would change, asks, and changes them.

It takes the latest search, unless you name a report. A soak must have confirmed the values, with traffic that you
have set: a health check does less than your service.`,
		Example: `  plimsoll apply
  plimsoll apply plimsoll-report/2026-12-17-114700/report.json --yes`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				search, err := a.reports().LatestLog(a.notice, runlog.Tune)
				if err != nil {
					return err
				}
				args = []string{filepath.Join(filepath.Dir(search), runs.ReportName)}
			}
			return cluster.Apply(c.Context(), a.request(config, yes), args[0])
		},
	}
	c.Flags().BoolVarP(&yes, "yes", "y", false, "do it without asking")
	registerKubectl(c.Flags(), &config)
	return c
}
