package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/scenarios"
)

type app struct {
	streams
	lookupEnv func(string) (string, bool)
	settings  settings
	// runDir is the folder of this run, with its log and reports.
	runDir string
	// args are as the user has typed them, and typed has them parsed.
	args  []string
	typed subject.CommandLine
	// resumeLine is the command that finishes this one; it may be empty.
	resumeLine string
}

// run is the whole program: it runs the command in args and returns the exit code.
func run(ctx context.Context, args []string, s streams, lookupEnv func(string) (string, bool)) int {
	s = s.muted(lookupEnv)
	a := &app{streams: s, lookupEnv: lookupEnv, args: args}
	root := a.rootCommand()
	root.SetArgs(append([]string{}, args...)) // nil would mean os.Args
	root.SetIn(s.In)
	root.SetOut(s.Out)
	root.SetErr(s.Err)
	err := root.ExecuteContext(kubernetes.WithNotice(ctx, a.notice))
	if text := textOf(err); text != "" {
		if _, is := errors.AsType[scenarios.Errors](err); !is { // these begin with file and line, for editors
			text = "plimsoll: " + text
		}
		printLines(s.Err, text)
	}
	return int(codeOf(err))
}

func (a *app) rootCommand() *cobra.Command {
	cobra.EnableCommandSorting = false // the help keeps the order of this function
	root := &cobra.Command{
		Use:         "plimsoll",
		Annotations: map[string]string{cobra.CommandDisplayNameAnnotation: calledAs(os.Args[0])},
		Version:     versionLine(),
		Short:       "Find CPU and memory requests and limits, from history and by load tests",
		Long: `Plimsoll finds the CPU and memory requests and limits that workloads need:
by load-testing a temporary copy, and from their past usage.`,
		Example: `  plimsoll demo                                  see it work, on this machine
  plimsoll check k8s/ --before ../main           would my branch leak, or outgrow its limits?
  plimsoll tune k8s/ --path /orders --rate 50/s  requests and limits for a new service
  plimsoll tune deploy/web -n shop               new requests and limits, from a copy of web
  plimsoll scan -n shop                          find waste and risks; changes nothing`,
		SilenceErrors: true,
		SilenceUsage:  true,
		Args: func(c *cobra.Command, args []string) error {
			if len(args) > 0 {
				return unknownCommand(c, args[0])
			}
			return nil
		},
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	root.SetVersionTemplate("{{.Version}}\n")
	root.SetUsageFunc(a.printUsage)
	root.SetFlagErrorFunc(flagError)
	root.CompletionOptions.HiddenDefaultCmd = true
	a.settings.register(root)
	root.PersistentPreRunE = func(c *cobra.Command, _ []string) error {
		err := a.settings.load(c, a.lookupEnv)
		a.readTyped(c)
		return err
	}
	add := func(title string, commands ...*cobra.Command) {
		root.AddGroup(&cobra.Group{ID: title, Title: title})
		for _, c := range commands {
			c.GroupID, c.Args = title, usageArgs(c.Args)
			root.AddCommand(c)
		}
	}
	add("Start here, in this order", a.checkCommand(), a.tuneCommand(), a.applyCommand(), a.verifyCommand())
	add("Instead of tune", a.capacityCommand(), a.envelopeCommand())
	add("In production", a.scanCommand(), a.watchCommand())
	add("Scenario files", a.initCommand(), a.validateCommand())
	add("Results", a.reportCommand(), a.compareCommand(), a.commentCommand())
	add("Clusters", a.preflightCommand(), a.compatCommand(), a.replayCommand(), a.imageCommand(), a.restoreCommand(), a.operatorCommand())
	add("More", a.demoCommand(), a.loadCommand(), a.versionCommand())
	root.AddCommand(a.agentCommand(), a.jobCommand(), a.optionsCommand())
	hideFlags(root)
	return root
}

// calledAs is what a person types: a plugin of kubectl has another name
// (https://krew.sigs.k8s.io/docs/developer-guide/develop/best-practices/).
func calledAs(path string) string {
	if rest, plugin := strings.CutPrefix(filepath.Base(path), "kubectl-"); plugin {
		return "kubectl " + rest
	}
	return "plimsoll"
}

// usageArgs makes a wrong number of arguments a usage error.
func usageArgs(check cobra.PositionalArgs) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if err := check(c, args); err != nil {
			if len(args) > 0 && check(c, args[:1]) != nil && check(c, nil) == nil { // cobra would call it an unknown command
				err = fmt.Errorf("%s takes no argument, and %q is given", c.CommandPath(), args[0])
			}
			return usage(fmt.Errorf("%w; see %q", err, c.CommandPath()+" --help"))
		}
		return nil
	}
}
