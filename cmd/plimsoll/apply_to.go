package main

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/plimsoll/plimsoll/internal/apply/gitops"
	"github.com/plimsoll/plimsoll/internal/session/fleet"
)

func registerApplyTo(flags *pflag.FlagSet, to *gitops.Config) {
	flags.StringVar(&to.Path, "to", "", "edit the Git checkout in this `folder`, or one file of it, instead of the cluster")
	flags.BoolVar(&to.DryRun, "dry-run", false, "with --to: print the diff, and change nothing")
	flags.BoolVar(&to.Bind, "bind", false,
		"with --to: record in Git that the folder is for the cluster and namespace of this result, "+
			"so that its values may fall")
	flags.BoolVar(&to.PullRequest, "pull-request", false, "with --to: push a branch and open a pull request, and leave the checkout as it is")
	flags.StringVar(&to.OneBranch, "branch", "",
		"with --to: commit each workload to one branch of this `name`, and leave the files as they are "+
			"(default with --pull-request, for a scan or learned traffic: PREFIX/all-workloads)")
	flags.StringVar(&to.Remote, "remote", "origin", "the Git `remote` of a pull request")
	flags.StringVar(&to.Base, "base", "", "the target `branch` of the pull request (default: the remote's default branch)")
	flags.StringVar(&to.BranchPrefix, "branch-prefix", "plimsoll", "name the pull request's branch `prefix`/NAMESPACE/KIND-NAME")
	flags.Float64Var(&to.Noise, "noise", gitops.DefaultNoise, "open no pull request if each value changes by less than this `percent`")
	flags.Float64Var(&to.MinSaving, "min-saving", gitops.DefaultMinSaving,
		"with --branch for many workloads: commit values only if they save this `amount` a month, or remove a risk; "+
			"0 takes all")
	flags.IntVar(&to.MaxChanges, "max-changes", 0,
		"with --branch: change only this `number` of workloads, first those at risk, then those that save most")
	flags.StringVar(&to.Chart, "chart", "", "with --to: the `folder` of the Helm chart, if the checkout does not have it")
	flags.StringArrayVar(&to.Values, "values", nil, "with --to: a `file` of Helm values; can be repeated")
	flags.StringArrayVar(&to.SetFlags.Set, "set", nil,
		"with --to: a Helm value as `KEY=VALUE`, beside those that the test got; can be repeated")
	flags.StringArrayVar(&to.SetFlags.SetString, "set-string", nil,
		"with --to: like --set, but the value in `KEY=VALUE` stays a string")
	flags.StringVar(&to.Release, "release", "", "with --to: the `name` of the Helm release, if it can't be derived from the workload's name")
}

// checkApplyTo refuses flags that would have no effect: above all --dry-run on a cluster.
func checkApplyTo(c *cobra.Command, to gitops.Config, args []string) error {
	for _, name := range []string{"to", "dry-run", "pull-request", "branch", "max-changes", "chart", "values", "set",
		"set-string", "release", "bind"} {
		if c.Flags().Changed(name) && to.Path == "" {
			return fmt.Errorf("--%s needs --to with a folder", name)
		}
	}
	for _, name := range []string{"remote", "base", "branch-prefix", "noise"} {
		ofBranch := name == "noise" && to.OneBranch != ""
		if c.Flags().Changed(name) && !to.PullRequest && !ofBranch {
			return fmt.Errorf("--%s needs --pull-request", name)
		}
	}
	if !(to.MinSaving >= 0) || c.Flags().Changed("min-saving") && !to.PullRequest && to.OneBranch == "" {
		return errors.New("--min-saving needs an amount of 0 or more, and --branch or --pull-request")
	}
	if len(args) > 1 && to.Path == "" {
		return fmt.Errorf("%d reports need --to; a cluster gets one at a time", len(args))
	}
	return nil
}

func (a *app) applyTo(c *cobra.Command, to gitops.Config, results fleet.Results) error {
	to.Namespace = c.Flags().Lookup("namespace").Value.String()
	to.Namesakes, to.Judged, to.OfMany = results.Namesakes(), results.Judged, results.AreOfMany()
	if results.InBulk && to.PullRequest {
		to.OneBranch = cmp.Or(to.OneBranch, results.Branch(to.BranchPrefix, to.Namespace))
	}
	if to.MaxChanges < 0 || to.MaxChanges > 0 && to.OneBranch == "" {
		return usage(errors.New("--max-changes needs a number above 0, and --branch"))
	}
	if len(results.Reports)+len(results.Untested) == 0 {
		a.notice("Nothing to change: no workload gets new values.")
	}
	to.BindCommand = a.typed.Bind()
	to.LookupEnv, to.Out, to.Say = a.lookupEnv, a.Out, a.notice
	return gitops.Apply(c.Context(), to, results.Reports, results.Untested...)
}
