package main

import (
	"context"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/arguments"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/fleet"
	"github.com/plimsoll/plimsoll/internal/sizing/choices"
)

func (a *app) tuneCommand() *cobra.Command {
	var o sessionOptions
	config := session.TuneConfig{Config: session.Config{FallsBack: true}}
	c := &cobra.Command{
		Use:   "tune [MANIFESTS] [deploy/NAME] | docker://IMAGE | FILE | FOLDER",
		Short: "Find the CPU and memory requests and limits for a workload",
		Long: `Load-tests a workload, and finds its CPU and memory requests and limits. Each value has headroom, and covers
what the live Pods need. docs/values.md says how each value is chosen, and when today's limit stays.

Each trial is a short load test of one limit, which watches response times, OOM kills and throttling. Then every
scenario runs on new Pods, at exactly the limits that are printed.

With deploy/NAME (also sts, ds, rollout) it tests a copy that gets no live traffic, and deletes it at the end.
The copy uses the workload's real database (docs/safety.md). It runs cat in the live Pods, unless --exec=false.
With job/NAME or cronjob/NAME each trial is one run of a copy, which does the work again (docs/workers.md).
If it can't test a workload, it prints untested values from past usage, and exits with code 3.

With -n, -l or -A and no workload, it learns the traffic of each workload there, shows one plan, and asks once.`,
		Example: `  plimsoll tune deploy/web                             on a copy, which gets no live traffic
  plimsoll tune k8s/ --path /orders --rate 50/s        a service that is not deployed yet
  plimsoll tune deploy/web --set-image app=shop/web:2  the next release
  plimsoll tune deploy/web --rate 5x                   a launch at five times production's peak
  plimsoll tune -n shop --max-time 6h                  a whole namespace, in one night`,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := o.complete(&config.Config); err != nil {
				return err
			}
			return a.runSession(&o, &config.Config, func(listen event.Listener) (*session.Result, error) {
				return session.Tune(c.Context(), config, a.ask, listen)
			})
		},
	}
	f := c.Flags()
	registerSearch(f, &config)
	o.registerHeaders(f)
	f.BoolVar(&config.CloneVolumes, "clone-volumes", false, "give the copy a clone of each PVC, not an empty volume")
	registerMaxDuration(f, &config.Config)
	o.register(c, &config.Config, formatNames())
	registerCoexistence(f, &config.Cluster.Coexistence)
	a.takeFleets(c, &o, &config.Config, func(ctx context.Context, which fleet.Config, listen event.Listener) (*fleet.Result, error) {
		return fleet.Tune(ctx, which, config, a.ask, listen)
	})
	takeChoices(c, &config.Config)
	c.Long += dockerHelp
	takeDocker(c, &config.Config)
	takeRelease(c, &config.Config)
	a.takeArguments(c, &o, &config.Config, arguments.TestMany)
	shortenHelp(c, "file", "path", "rate", "slo", "output", "max-time", "all-namespaces", "resume",
		"set-image", "with", "raise-only", "memory-limit", "dry-run", "yes")
	return c
}

func registerSearch(f *pflag.FlagSet, config *session.TuneConfig) {
	f.BoolVar(&config.Resume, "resume", false, "continue the latest unfinished run of tune")
	f.StringVar(&config.From, "from", "", "retest the values of this `run` of tune (its folder, report.json or run.plimsoll), which takes only a few trials")
	f.StringVar((*string)(&config.Start), "start", "", "`limits` of the first trial: ample (the highest allowed), current, or conservative (100m and 50Mi) (default: from the scenario file)")
	f.IntVar(&config.MaxTrials, "max-trials", 0,
		"most trials to run, not counting the short ones that confirm the result (default: from the scenario file)")
	f.DurationVar(&config.MaxTime, "max-time", 0, "time limit for all trials (default: from the scenario file)")
}

// takeChoices registers the flags that say how values are sized, and gives config those that the user has passed.
func takeChoices(c *cobra.Command, config *session.Config) {
	f := c.Flags()
	for _, choice := range choices.All() {
		switch choice.Type {
		case "bool":
			f.Bool(choice.Name, choice.Default == "true", choice.Usage)
		case "duration":
			f.Duration(choice.Name, 0, choice.Usage)
		default:
			f.String(choice.Name, choice.Default, choice.Usage)
		}
	}
	c.PreRun = func(*cobra.Command, []string) {
		config.Choices = choices.Given{}
		for _, choice := range choices.All() {
			if f.Changed(choice.Name) {
				config.Choices[choice.Name] = f.Lookup(choice.Name).Value.String()
			}
		}
	}
}
