package main

import (
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/apply/gitops"
	"github.com/plimsoll/plimsoll/internal/apply/incluster"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/fleet"
	"github.com/plimsoll/plimsoll/trial"
)

func (a *app) applyCommand() *cobra.Command {
	var yes, wait bool
	var timeout time.Duration
	var config cluster.Config
	var to gitops.Config
	c := &cobra.Command{
		Use:   "apply [RUN...]",
		Short: "Apply new requests and limits to the cluster, or write them into Git",
		Long: `Shows how the requests and limits of the workload would change, asks, and changes them. Then it follows the
rollout, and undoes it if the new Pods do not become Ready, are OOM-killed, or log that a heap ran out.

It takes the latest tune or envelope, or RUN: a folder, report.json or run.plimsoll. It refuses a result that:
  - did not pass its final trials, or was tested with a path or rate that plimsoll guessed
  - comes from past usage without a load test, unless you add --allow untested
  - comes from another image, or is older than 30 days
  - conflicts with an autoscaler or a heap size
A result lowers values only in the cluster and namespace that it has measured (docs/releases.md).

With --to it edits a Git checkout instead, and needs no cluster: plain manifests, a Kustomize overlay, Helm values, a Flux
HelmRelease or an Argo CD Application. It renders the manifests before and after the edit, and refuses
an edit that would also change something else.
The values in a folder only rise until --bind has recorded, once, which cluster and namespace the folder is for.
After a tune of several workloads, or given a fleet.json or a scan.json, --to applies all their results.
--branch then makes one branch with a commit for each workload, and with --pull-request one pull request.
-n selects the workloads of one namespace.
A change that you reverted, or whose pull request you closed, is not repeated.

Exit codes: 0 changed, or nothing to change · 1 the new Pods failed, and it was undone · 2 bad input ·
3 refused, or the end of the rollout is not known · 4 it could not be undone.`,
		Example: `  plimsoll apply
  plimsoll apply plimsoll-report/2026-12-17-114700/report.json --yes
  plimsoll apply --context production                     raise what staging has shown to be too low
  plimsoll apply --to ../deploy/overlays/prod --dry-run
  plimsoll apply --to ../deploy/overlays/prod --bind       after a tune in production; needed once
  plimsoll apply --to ../deploy --pull-request
  plimsoll apply plimsoll-report/scan/latest --to ../deploy --branch new-sizes --allow untested`,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			if err := checkApplyTo(c, to, args); err != nil {
				return usage(err)
			}
			if timeout <= 0 {
				return usage(errors.New("--timeout must be above 0; --wait=false does not follow the rollout"))
			}
			results, err := fleet.Searches(a.reports(), args, a.notice)
			if err == nil {
				results, err = results.In(*config.Kubectl.Namespace, config.Allow)
			}
			if err == nil {
				results, err = results.Allowed(config.Allow, a.notice)
			}
			if err != nil {
				return err
			}
			if to.Allow = config.Allow; to.Path != "" {
				return a.applyTo(c, to, results)
			}
			if len(results.Untested) > 0 || len(results.Reports) == 0 {
				return usage(errors.New("the values of a scan or a fleet need --to; a cluster gets one run at a time"))
			}
			if err := checkApplyTo(c, to, results.Reports); err != nil { // a fleet has several
				return usage(err)
			}
			if !wait {
				timeout = 0
			}
			r := a.request(config, yes)
			err = incluster.Apply(c.Context(), incluster.Config{
				Kubectl: r.Kubectl, Allow: r.Allow, Patience: timeout, Confirm: r.Confirm, Say: r.Tell.Notice,
			}, results.Reports[0])
			if errors.Is(err, incluster.ErrUndone) {
				return errors.Join(judged(trial.Fail), err)
			}
			return err
		},
	}
	c.Flags().BoolVarP(&yes, "yes", "y", false, "apply without asking for confirmation")
	c.Flags().StringSliceVar(&config.Allow, "allow", nil,
		"skip these safety `checks`: cluster (lower the values of a workload that was not measured), "+
			"image (tested with another image), "+
			"age (result older than 30 days), resources (changed since the test), autoscalers (conflict with an autoscaler), "+
			"heap (may outgrow the memory limit), untested (values without a load test). "+
			"With --to: derived (the chart computes other fields from the resources), "+
			"containers (a container that no trial ran at these values shares them, such as a migration), "+
			"readers (a tool such as Jsonnet may read the edited file), generated (a build writes the edited file), "+
			"ignored (Git ignores the edited file), "+
			"declined (reverted before, or in a closed pull request), below-test (less than a load test has confirmed), "+
			"early (a request falls on less than a week of history, or within four weeks of a raise)")
	c.Flags().BoolVar(&wait, "wait", true, "follow the rollout, and undo it if it fails")
	c.Flags().DurationVar(&timeout, "timeout", incluster.DefaultRolloutTimeout, "how long the rollout may make no progress before it is undone")
	registerApplyTo(c.Flags(), &to)
	registerKubectl(c.Flags(), &config)
	return c
}
