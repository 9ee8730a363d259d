package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/kubernetes/preflight"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

type preflightOptions struct {
	cluster.Config
	File, Output string
	Yes          bool
}

type preflightJSON struct {
	preflight.Report
	Missing []preflight.Missing `json:"missing"`
}

func (a *app) preflightCommand() *cobra.Command {
	var o preflightOptions
	c := &cobra.Command{
		Use:   "preflight [deploy/NAME | FILE]",
		Short: "Check the permissions, metrics and quotas that a run needs in a cluster",
		Long: `Asks the cluster whether a run can do what it needs. It changes nothing, unless you
add --setup. It checks RBAC, metrics, nodes, quotas and LimitRanges, and looks for
autoscalers, GitOps controllers and webhooks that act on the workload.

If something is missing, it says what the result will lack, and which rule of
deploy/rbac.yaml to grant.

Exit codes: 0 a run can do all it needs · 1 it cannot, see "missing" · 2 a wrong flag
or a mistake in a file · 3 the cluster does not answer.`,
		Example: `  plimsoll preflight deploy/web -n shop
  plimsoll preflight scenarios.yaml -o json
  plimsoll preflight -n shop --setup    for --live: once for a namespace, as an administrator`,
		Args: cobra.MaximumNArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			args, err := takeFile(args, &o.File)
			if err != nil {
				return err
			}
			return a.preflight(c.Context(), o, args)
		},
	}
	f := c.Flags()
	f.StringVarP(&o.File, "file", "f", "", "scenario `file` of a workload in a cluster")
	f.StringVarP(&o.Output, "output", "o", "table", "`format`: table or json")
	f.BoolVar(&o.Setup, "setup", false, "create the ServiceAccounts and roles that --live and --metrics reader need; asks for confirmation")
	f.BoolVarP(&o.Yes, "yes", "y", false, "with --setup: do not ask for confirmation")
	f.StringVar(&o.Image, "image", "", imageHelp)
	f.StringVar(&o.PodTemplate, "pod-template", "", podTemplateHelp)
	listUnder(clusterFlags, f, "image", "pod-template")
	registerLoadPlace(f, &o.Load)
	registerKubectl(f, &o.Config)
	return c
}

func (a *app) preflight(ctx context.Context, o preflightOptions, args []string) error {
	if o.Output != "table" && o.Output != "json" {
		return usage(fmt.Errorf("output: %q given; allowed: table, json", o.Output))
	}
	file, err := a.preflightFile(o.File, args)
	if err != nil {
		return usage(err)
	}
	report, err := cluster.Preflight(ctx, a.request(o.Config, o.Yes), file)
	if err != nil {
		return err
	}
	if o.Output == "json" {
		return errors.Join(writeJSON(a.Out, preflightJSON{report, report.Missing()}), preflightError(report))
	}
	return errors.Join(writePreflight(a.Out, report), preflightError(report))
}

// preflightFile is the scenario file at path, or one with no more than the object in args, if that.
func (a *app) preflightFile(path string, args []string) (scenarios.File, error) {
	if path == "" {
		return scenarios.File{Workload: scenarios.Workload{Kind: scenarios.Kubernetes, Object: strings.Join(args, "")}}, nil
	}
	file, _, err := a.readFile(path)
	switch {
	case err != nil:
	case len(args) == 1:
		err = errors.New("give a file or a workload, not both")
	case file.Workload.Kind != scenarios.Kubernetes:
		err = fmt.Errorf("%s: a %s workload is not in a cluster", path, file.Workload.Kind)
	}
	return file, err
}

func preflightError(r preflight.Report) error {
	if r.Ready() {
		return nil
	}
	return judged(trial.Fail)
}
