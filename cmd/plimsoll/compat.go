package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/manifest"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

type compatOptions struct {
	// Files may be directories, or "-" for standard input; none: a live cluster.
	Files  []string
	Output string
	// Run is a saved search whose recommended settings are judged; empty: the workload's own.
	Run string
	// Hits is the name of hits per second in the custom-metrics API.
	Hits string
	// WithVPA makes a VPA in Off mode if there is none, and waits up to Wait for its recommendation.
	WithVPA bool
	Wait    time.Duration
	Flags   *genericclioptions.ConfigFlags
}

// compatOutputs has the default first.
func compatOutputs() []string { return []string{"table", "wide", "json", "yaml", "markdown", "name"} }

func (a *app) compatCommand() *cobra.Command {
	o := compatOptions{Flags: kubernetes.Flags()}
	o.Flags.CacheDir = nil // its default is the user's own
	c := &cobra.Command{
		Use:   "compat [deploy/NAME] [FILE ...]",
		Short: "Find conflicts with HPA, VPA, KEDA, disruption budgets and quotas",
		Long: `Finds settings that conflict with the HPA, VPA, KEDA, disruption budgets and quotas of a
workload. Each finding says why, and what to do; -o markdown and -o json add the YAML
that fixes it. Nothing is changed; only --with-vpa makes a VPA, and deletes it again.

To check a pull request, give manifests instead of a workload: -f takes files, directories, or -
for standard input. With --run it checks the limits that a search found, and suggests
autoscalers that fit them.

Exit codes: 0 no error found · 1 errors found · 2 a wrong flag or a mistake in a file ·
3 no error found, but an important object could not be read.`,
		Example: `  plimsoll compat deploy/web -n shop
  plimsoll compat web.yaml hpa.yaml
  helm template chart | plimsoll compat -f - -o markdown
  plimsoll compat deploy/web --run plimsoll-report/latest -o markdown`,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			var workloads []string
			for _, arg := range args {
				if isFile(arg) {
					o.Files = append(o.Files, arg)
				} else {
					workloads = append(workloads, arg)
				}
			}
			if len(workloads) > 1 {
				return usage(fmt.Errorf("%q is not a file, and only one workload can be checked at a time", workloads[1]))
			}
			return a.compat(c.Context(), o, workloads)
		},
	}
	f := c.Flags()
	f.StringArrayVarP(&o.Files, "filename", "f", nil, "`file`, directory or - (standard input) with manifests; can be repeated")
	f.StringVarP(&o.Output, "output", "o", compatOutputs()[0], "`format`: "+strings.Join(compatOutputs(), ", "))
	f.StringVar(&o.Run, "run", "", "check the values of this `run` of tune (its folder, report.json or run.plimsoll)")
	f.StringVar(&o.Hits, "hits-metric", autoscaling.HitsMetric, "with --run: `name` of the custom metric for requests per second")
	f.BoolVar(&o.WithVPA, "with-vpa", false, "with --run: compare with the VPA's recommendation; creates a temporary VPA in Off mode if you have none")
	f.DurationVar(&o.Wait, "vpa-wait", 3*time.Minute, "with --with-vpa: how long to wait for the VPA's recommendation")
	o.Flags.AddFlags(f)
	return c
}

func (a *app) compat(ctx context.Context, o compatOptions, args []string) error {
	if !slices.Contains(compatOutputs(), o.Output) {
		return usage(fmt.Errorf("output: %q given; allowed: %s", o.Output, strings.Join(compatOutputs(), ", ")))
	}
	if len(args) == 0 && len(o.Files) == 0 {
		return usage(errors.New(`nothing to look at; name a workload ("deploy/web") or give manifests with -f`))
	}
	if o.WithVPA && (o.Run == "" || len(o.Files) > 0) {
		return usage(errors.New("--with-vpa compares what a search recommends with a VPA of the cluster: it needs --run, and no -f"))
	}
	var measured *autoscaling.Measured
	if o.Run != "" {
		var err error
		if measured, err = reportdir.ReadMeasured(o.Run); err != nil {
			return err
		}
	}
	snapshots, err := a.snapshots(ctx, o, args)
	if err != nil {
		return err
	}
	all := make([]reports.Compat, 0, len(snapshots))
	for _, s := range snapshots {
		all = append(all, reports.Compat{Report: autoscaling.Evaluate(s, measured), Combination: autoscaling.Combine(s, measured, o.Hits)})
	}
	var withVPA error
	if o.WithVPA && all[0].Combination != nil {
		all[0].Combination.Compared, withVPA = cluster.Config{Kubectl: o.Flags}.CompareWithVPA(ctx, args[0], snapshots[0], measured, o.Wait, a.notice)
	}
	if err := a.writeFindings(o.Output, all); err != nil {
		return errors.Join(withVPA, err)
	}
	return errors.Join(withVPA, compatError(all))
}

// snapshots come from the manifests, else from the live workload.
func (a *app) snapshots(ctx context.Context, o compatOptions, args []string) ([]autoscaling.Snapshot, error) {
	if len(o.Files) == 0 {
		client, err := connect(ctx, o.Flags)
		if err != nil {
			return nil, err
		}
		s, err := snapshot.Read(ctx, client, client.Namespace, args[0])
		return []autoscaling.Snapshot{s}, err
	}
	set, err := manifest.Read(o.Files, a.In)
	if err != nil {
		return nil, usage(err)
	}
	objects, warnings, err := snapshot.Checked(set)
	if err != nil {
		return nil, usage(err)
	}
	for _, warning := range warnings {
		a.notice("warning: " + warning)
	}
	all, err := snapshot.FromObjects(objects)
	if err != nil {
		return nil, usage(fmt.Errorf("%s: %w", strings.Join(o.Files, ", "), err))
	}
	if len(args) == 0 {
		return all, nil
	}
	wanted := slices.DeleteFunc(all, func(s autoscaling.Snapshot) bool { return !named(s.Workload.Ref, args[0]) })
	if len(wanted) == 0 {
		return nil, usage(fmt.Errorf("%s: no %q in %s", strings.Join(o.Files, ", "), args[0], units.Count(len(objects), "object")))
	}
	return wanted, nil
}

// named takes names as kubectl does: web, deploy/web, deployments/web.
func named(r autoscaling.Ref, text string) bool {
	kind, name, ok := strings.Cut(text, "/")
	if !ok {
		return text == r.Name
	}
	short := map[string]string{"deploy": "deployment", "sts": "statefulset", "ds": "daemonset", "rs": "replicaset", "ro": "rollout"}
	kind = strings.ToLower(kind)
	if long := short[kind]; long != "" {
		kind = long
	}
	return name == r.Name && strings.TrimSuffix(kind, "s") == strings.TrimSuffix(strings.ToLower(r.Kind), "s")
}

func (a *app) writeFindings(format string, all []reports.Compat) error {
	switch format {
	case "json":
		return reports.FindingsJSON(a.Out, all)
	case "yaml":
		return reports.AsYAML(reports.FindingsJSON)(a.Out, all)
	case "name":
		return reports.FindingsName(a.Out, all)
	case "wide":
		return reports.FindingsWide(a.Out, all, newTerminal(a.Out, a.settings, a.lookupEnv).style)
	case "markdown":
		return reports.FindingsMarkdown(a.Out, all)
	}
	if a.settings.Verbose {
		return reports.FindingsVerbose(a.Out, all, newTerminal(a.Out, a.settings, a.lookupEnv).style)
	}
	return reports.FindingsText(a.Out, all, newTerminal(a.Out, a.settings, a.lookupEnv).style)
}

// compatError is the exit code: errors outweigh what could not be read.
func compatError(all []reports.Compat) error {
	doubtful := false
	for _, c := range all {
		if c.Worst() == autoscaling.Error {
			return judged(trial.Fail)
		}
		doubtful = doubtful || c.Inconclusive()
	}
	if doubtful {
		return errors.New("not everything that matters could be read; see \"not fully checked\"")
	}
	return nil
}
