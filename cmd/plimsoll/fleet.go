package main

import (
	"context"
	"errors"
	"io"
	"maps"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/arguments"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/fleet"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

const fleetHelp = `

With a folder of scenario files, or with -l, it tests several workloads, all within --max-time (docs/weekly.md).
With -l and --entry it tests them as one application, and loads only the workload of --entry (docs/kubernetes.md).`

// takeFleets lets c take a folder or a selector, for which it calls run instead of its own RunE.
func (a *app) takeFleets(c *cobra.Command, o *sessionOptions, each *session.Config, run func(context.Context, fleet.Config, event.Listener) (*fleet.Result, error)) {
	var config fleet.Config
	f, single := c.Flags(), c.RunE
	c.Long += fleetHelp
	f.StringVar(&each.Object, "entry", "", "with -l or a Compose file: the `workload` that gets the load, such as deploy/frontend or web. It then calls the other workloads")
	f.StringSliceVar(&each.Keep, "keep", nil, "with --entry: `workloads` that are copied, but keep their requests and limits")
	f.StringVarP(&config.Selector, "selector", "l", "", "test the workloads of the namespace that have these `labels`, such as team=shop")
	tunes := f.Lookup("resume") != nil
	if tunes {
		f.BoolVarP(&config.AllNamespaces, "all-namespaces", "A", false, "test the workloads of all namespaces")
	} else {
		f.Bool("resume", false, "with a folder or -l: continue with the workloads that the last run did not finish")
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		config.Resume, _ = f.GetBool("resume") // it exists
		scope := arguments.Scope{Arguments: args, Folder: o.folder, Tunes: tunes, Has: f.Changed}
		switch isFleet, err := scope.Choose(each, &config); {
		case err != nil:
			return usage(err)
		case !isFleet:
			return single(c, args)
		}
		if f.Changed("max-time") {
			config.MaxTime, _ = f.GetDuration("max-time") // it exists
		}
		o.outputs.Allowed = slices.Sorted(maps.Keys(a.fleetFormats()))
		if err := o.complete(each); err != nil {
			return err
		}
		return a.runFleet(o, each, func(listen event.Listener) (*fleet.Result, error) { return run(c.Context(), config, listen) })
	}
}

func (a *app) fleetFormats() map[string]func(io.Writer, reports.Fleet) error {
	text := reports.FleetText
	if a.settings.Verbose {
		text = reports.FleetVerbose
	}
	return map[string]func(io.Writer, reports.Fleet) error{
		"table": func(w io.Writer, f reports.Fleet) error { return printed(a, w, f, text) },
		"json":  reports.FleetJSON, "yaml": reports.AsYAML(reports.FleetJSON), "markdown": reports.FleetMarkdown, "html": reports.FleetHTML,
		"csv": reports.FleetCSV,
	}
}

// runFleet is runSession for a fleet.
func (a *app) runFleet(o *sessionOptions, each *session.Config, run func(event.Listener) (*fleet.Result, error)) error {
	each.Reports, each.Version, each.LookupEnv = a.reports(), version(), a.lookupEnv
	each.Prompt = a.prompt
	each.Typed = a.typed
	view := a.newView(&o.servers)
	each.OnReply = view.replies()
	result, err := run(event.All(o.servers.Listen, view.listen))
	view.end()
	o.servers.Close([]byte("The run has ended. The terminal names its report."))
	if result == nil {
		return err
	}
	report := result.Report
	report.Resume = a.resumeLine
	apply, does := fleet.HowToApply(*result)
	if o.outputs.stdout() == "table" {
		report.Apply = apply
		report.ApplyDoes = does
	}
	accepted := each.Cluster.DryRun && report.Count(reports.FleetError) == 0
	if j := report.Judgement(); j == trial.Fail || err == nil && !accepted {
		err = errors.Join(judged(j), err)
	}
	view.keep("")
	formats := a.fleetFormats()
	err = errors.Join(err, writeFiles(o.outputs.Given, report, formats), formats[o.outputs.stdout()](a.Out, report))
	if result.Dir == "" {
		return err
	}
	a.notice("Report: " + filepath.Join(result.Dir, fleet.PageName))
	if apply != report.Apply {
		a.notice("Next: " + apply + "   # " + does)
	}
	if fleet.Unfinished(report) {
		a.notice("The same command with --resume goes on with the workloads that are not finished.")
	}
	return err
}
