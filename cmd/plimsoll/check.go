package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/apply/gitops"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/arguments"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/fleet"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
)

func (a *app) checkCommand() *cobra.Command {
	var o sessionOptions
	config := session.CheckConfig{MakeDiff: gitops.Diff}
	var failOn []string
	c := &cobra.Command{
		Use:   "check [MANIFESTS] [deploy/NAME] | FILE | FOLDER",
		Short: "Test whether a workload meets its SLOs at its current limits",
		Long: `Tests whether a workload holds its load at the requests and limits that it has. It changes none of them.

With deploy/NAME (also sts, ds, rollout) it runs one short load test (a trial) on a copy that gets no live traffic.
The trial takes about a minute. If memory grows, a leak test follows. Give --path and --rate for realistic traffic.
The copy uses the workload's real database (docs/safety.md).

A new version gets the same traffic as the base version, and fails only for what it changes (docs/releases.md).
With only a scenario file, it runs every scenario. --baseline, a saved run of an earlier check or tune, shows what got
worse since. After a long trial at a constant rate (a soak), it warns if memory or response times kept growing.

Exit codes: 0 passed · 1 an SLO was missed, a limit was used up, a container was killed, a new version leaks,
or a measurement is significantly worse than in the baseline · 3 it could not be measured or compared, memory is
about to run out, or production needs more than the test.`,
		Example: `  plimsoll check deploy/web --path /orders --rate 300/s              a quick test
  plimsoll check k8s/ --set-image app=shop/web:2                     does the next release fit its values?
  plimsoll check k8s/ --before ../main --diff values.diff            what does my branch change?
  plimsoll check k8s/ deploy/web --with db,job/migrate               with a database of its own
  plimsoll check -f scenarios.yaml --baseline baseline.json          the stage before production`,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := o.complete(&config.Config); err != nil {
				return err
			}
			return a.runSession(&o, &config.Config, func(listen event.Listener) (*session.Result, error) {
				return session.Check(c.Context(), config, a.ask, listen)
			})
		},
	}
	f := c.Flags()
	f.StringVar(&config.Baseline, "baseline", "", "compare with this `run` of check or tune (its folder, report.json or run.plimsoll)")
	f.StringVar(&config.Before, "before", "",
		"the `checkout` of the base version, or its scenario file; "+
			"none judges a release alone (default for a release: the deployed version)")
	f.StringArrayVar(&config.BeforeImages, "before-image", nil,
		"the `image` of the base version, written as CONTAINER=IMAGE; can be repeated")
	f.StringVar(&config.Diff, "diff", "",
		"if a release needs higher values, search for them, and write the diff of its manifests to this `file`")
	f.StringSliceVar(&failOn, "fail-on", nil, "also fail on these `findings`: too-large (a CPU or memory setting is more than twice the peak usage)")
	f.BoolVar(&config.OtherMachine, "allow-other-machine", false, "compare even if the reports were measured on different kinds of machine")
	f.DurationVar(&config.MaxTime, "max-time", 0, "time limit for all trials (default per workload: 25m, "+
		"or more for long scenarios; for a Job, tuning.budget.time)")
	pull := &config.PullRequest
	f.StringVar(&pull.Target, "target-branch", "",
		"in the job of a pull request: count only the workload.hosts that the scenario file has in this `commit`")
	f.StringVar(&pull.Labels, "labels", "", "the `labels` of the pull request, with commas between them")
	f.StringVar(&pull.HostsLabel, "hosts-label", "",
		"if --labels has this `label`, the pull request's own workload.hosts count too")
	registerMaxDuration(c.Flags(), &config.Config)
	o.register(c, &config.Config, checkFormats())
	a.takeFleets(c, &o, &config.Config, func(ctx context.Context, which fleet.Config, listen event.Listener) (*fleet.Result, error) {
		return fleet.Check(ctx, which, config, a.ask, listen)
	})
	c.Long += dockerHelp
	takeDocker(c, &config.Config)
	takeRelease(c, &config.Config)
	a.takeArguments(c, &o, &config.Config, arguments.TestMany)
	c.PreRunE = func(*cobra.Command, []string) error {
		for _, rule := range failOn {
			if config.FailOnTooLarge = true; rule != string(baseline.TooLarge) {
				return usage(fmt.Errorf("--fail-on: %q given; allowed: %s", rule, baseline.TooLarge))
			}
		}
		return nil
	}
	o.registerHeaders(c.Flags())
	shortenHelp(c, "file", "path", "rate", "slo", "output", "max-time", "set-image", "baseline", "before", "with",
		"dry-run", "yes")
	return c
}
