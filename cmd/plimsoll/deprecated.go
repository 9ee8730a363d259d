package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/plimsoll/plimsoll/internal/apply/incluster"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Flags of earlier versions. They do what they did, or its safe successor, and name the new way. The help leaves them out;
// docs/upgrade.md lists them.

// deprecate hides the flags that add gives to c. If one is given, the command first says newWay.
func (a *app) deprecate(c *cobra.Command, newWay string, add func(*pflag.FlagSet)) {
	old := pflag.NewFlagSet("", pflag.ContinueOnError)
	add(old)
	old.VisitAll(func(f *pflag.Flag) {
		f.Hidden = true
		c.Flags().AddFlag(f)
		before(c, func() error {
			if f.Changed {
				a.notice(fmt.Sprintf("warning: --%s is deprecated: %s", f.Name, newWay))
			}
			return nil
		})
	})
}

// before lets c run step first.
func before(c *cobra.Command, step func() error) {
	run := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if err := step(); err != nil {
			return err
		}
		return run(c, args)
	}
}

// oldClusterFlags are those of check and tune.
func (a *app) oldClusterFlags(c *cobra.Command, config *session.Config) {
	var onCopy bool
	a.deprecate(c, "a copy is tested unless you give --live", func(f *pflag.FlagSet) { f.BoolVar(&onCopy, "on-copy", false, "") })
	a.deprecate(c, "it has no effect, because a change of limits always starts new Pods; leave it out",
		func(f *pflag.FlagSet) { f.Bool("in-place", true, "") })
	before(c, func() error {
		if onCopy && config.Cluster.Live {
			return usage(errors.New("--on-copy and --live can't be combined; leave out one"))
		}
		return nil
	})
}

// oldSearchFlags are those of tune and demo.
func (a *app) oldSearchFlags(c *cobra.Command, config *session.TuneConfig) {
	var overwrite bool
	a.deprecate(c, "every run gets a folder of its own, so nothing is overwritten; leave it out",
		func(f *pflag.FlagSet) { f.BoolVar(&overwrite, "overwrite", false, "") })
	before(c, func() error {
		if config.Start == "relaxed" {
			a.notice("warning: --start relaxed is deprecated: it is now --start ample")
			config.Start = scenarios.Ample
		}
		if overwrite && config.Resume {
			return usage(errors.New("--resume and --overwrite can't be combined; leave out --overwrite"))
		}
		return nil
	})
}

// oldApplyFlag lets tune do what "plimsoll apply" does, once it has confirmed limits and restored everything.
func (a *app) oldApplyFlag(c *cobra.Command, config *session.TuneConfig) {
	var apply bool
	tune := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if apply && config.Cluster.Coexistence.Mode == "suggested" {
			return usage(errors.New("--apply and --coexistence suggested can't be combined: the limits would be tested with other autoscalers than they get"))
		}
		if err := tune(c, args); err != nil || !apply || a.runDir == "" { // a dry run has no folder
			return err
		}
		return a.applyAfterTune(c.Context(), config.Config)
	}
	a.deprecate(c, `run "plimsoll apply" after the search`, func(f *pflag.FlagSet) { f.BoolVar(&apply, "apply", false, "") })
}

// applyAfterTune does nothing outside a cluster.
func (a *app) applyAfterTune(ctx context.Context, config session.Config) error {
	path := filepath.Join(a.runDir, reportdir.ReportName)
	if report, err := reportdir.ReadReport(path); err != nil || report.File.Workload.Kind != scenarios.Kubernetes {
		return err
	}
	return applyInCluster(ctx, a.request(config.Cluster, config.Yes), path, incluster.DefaultRolloutTimeout)
}

// oldDemoFlags are those that demo had of tune.
func (a *app) oldDemoFlags(c *cobra.Command, o *sessionOptions, config *session.TuneConfig) {
	a.deprecate(c, `"plimsoll tune" has this flag`, func(f *pflag.FlagSet) {
		f.StringVarP(&config.File, "file", "f", "", "")
		registerSearch(f, config)
		o.outputs.register(f, formatNames())
	})
	a.oldSearchFlags(c, config)
}
