package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/fleet"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

const fleetHelp = `

With a folder of scenario files, or with -l, it tests several workloads, all within --max-time (docs/fleet.md).
With -l and --entry it tests them as one application, and loads only the workload of --entry (docs/application.md).`

// takeFleets lets c take a folder or a selector, for which it calls run instead of its own RunE.
func (a *app) takeFleets(c *cobra.Command, o *sessionOptions, each *session.Config, run func(context.Context, fleet.Config, event.Listener) (*fleet.Result, error)) {
	var config fleet.Config
	f, single := c.Flags(), c.RunE
	c.Long += fleetHelp
	f.StringVar(&each.Object, "entry", "", "with -l or a Compose file: the `workload` that gets the load, such as deploy/frontend or web. It then calls the other workloads")
	f.StringSliceVar(&each.Keep, "keep", nil, "with --entry: `workloads` that are copied, but keep their requests and limits")
	f.StringVarP(&config.Selector, "selector", "l", "", "test the workloads of the namespace that have these `labels`, such as team=shop")
	onlyFleetsResume := f.Lookup("resume") == nil
	if onlyFleetsResume {
		f.Bool("resume", false, "with a folder or -l: continue with the workloads that the last run did not finish")
	}
	tunes := !onlyFleetsResume
	if tunes {
		f.BoolVarP(&config.AllNamespaces, "all-namespaces", "A", false, "test the workloads of all namespaces")
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		named := lists.AppendNew([]string{each.File}, args...)
		named = slices.DeleteFunc(named, func(name string) bool { return name == "" })
		config.Resume, _ = f.GetBool("resume") // it exists
		oneRun := each.Docker.Given() || f.Changed("entry") || f.Changed("keep")
		if config.AllNamespaces && (oneRun || f.Changed("namespace")) {
			return usage(errors.New("-A tests each workload of all namespaces; leave it out, or -n, --entry and Compose"))
		}
		_, noDefaultFile := os.Stat(session.DefaultFile)
		config.WholeNamespace = tunes && f.Changed("namespace") && len(named) == 0 && noDefaultFile != nil
		if each.Docker.Given() {
			return single(c, nil)
		}
		if each.Release.Given() && !f.Changed("entry") {
			if f.Changed("selector") || config.AllNamespaces || o.folder != "" {
				return usage(errors.New("manifests and --set-image are for one workload; leave out -l, -A " +
					"and folders of scenario files"))
			}
			return single(c, args)
		}
		if f.Changed("entry") || f.Changed("keep") {
			if err := chooseApplication(f, args, config.Selector, each); err != nil {
				return err
			}
			return single(c, nil) // a check has nothing to resume, and starts over
		}
		selects := f.Changed("selector") || config.WholeNamespace || config.AllNamespaces
		switch isFleet := o.folder != "" || selects; {
		case !isFleet && config.Resume && onlyFleetsResume:
			return usage(errors.New("--resume continues a run of several workloads; name their folder or -l, or leave it out"))
		case !isFleet:
			return single(c, args)
		case f.Changed("selector") && config.Selector == "":
			return usage(errors.New("--selector is empty; write it like team=shop"))
		case len(named) > 1 || (len(named) == 1 && o.folder == ""):
			return usage(fmt.Errorf("%s given; several workloads are named by one folder of scenario files, by -l, or by both", strings.Join(named, " and ")))
		case len(named) == 1:
			config.Folder = named[0]
		}
		for _, name := range flagsForOneWorkload() {
			if f.Changed(name) {
				return usage(fmt.Errorf("--%s is for one workload; leave it out, or name one file", name))
			}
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

// flagsForOneWorkload returns the flags that a run of several workloads refuses.
func flagsForOneWorkload() []string {
	return []string{"path", "rate", "baseline", "before", "from", "apply", "clone-volumes"}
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
	view := a.newView(&o.servers)
	result, err := run(event.All(o.servers.Listen, view.listen))
	view.end()
	o.servers.Close([]byte("The run has ended. The terminal names its report."))
	if result == nil {
		return err
	}
	report := result.Report
	report.Resume = a.resumeLine
	apply, does := howToApply(*result)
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

// howToApply returns the command that applies the values of a fleet, and what it does. Both are empty without values.
func howToApply(result fleet.Result) (command, does string) {
	if result.Dir == "" {
		return "", ""
	}
	apply := "plimsoll apply" + shell.Flag("", filepath.Join(result.Dir, fleet.ReportName))[1:] + " --to ."
	switch confirmed := fleet.Confirmed(result.Report, result.Dir); {
	case len(fleet.Untested(result.Report)) > 0:
		return apply + " --branch new-sizes --allow untested",
			"in your Git checkout, commits each workload; without --allow, only the confirmed ones"
	case len(confirmed) == 0:
		return "", ""
	case fleet.IsLearned(result.Report):
		return apply + " --branch new-sizes", "in your Git checkout, commits each workload"
	}
	return apply + " --pull-request", "in your Git checkout, opens a pull request for each workload"
}
