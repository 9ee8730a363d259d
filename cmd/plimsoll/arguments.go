package main

import (
	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/arguments"
)

// takeArguments puts what the arguments of c hold into config, and passes on the arguments that are not manifests. It
// must be the last function that wraps c.RunE, so that it runs first. o is nil for init.
func (a *app) takeArguments(c *cobra.Command, o *sessionOptions, config *session.Config, command arguments.Command) {
	run := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		f := c.Flags()
		line := arguments.Line{
			Command: command, Arguments: args, AfterDash: len(afterDash(c)), Files: config.Docker.Files, Stdin: a.In,
			Selects: f.Changed("selector") || f.Changed("all-namespaces"),
			IsForOne: config.Release.Given() ||
				(o != nil && (f.Changed("with") || arguments.FlagForOneWorkload(f.Changed) != "")),
		}
		if f.Changed("ci") {
			line.Command = arguments.InitPipeline
		}
		meaning, err := arguments.Interpret(line)
		if err != nil {
			return err
		}
		for _, notice := range meaning.Notices {
			a.notice(notice)
		}
		config.Release.Manifests = meaning.Manifests
		config.File = meaning.File
		config.URL = meaning.URL
		config.Docker.Files = meaning.OtherFiles
		config.Piped = meaning.Piped
		if meaning.Workload != "" { // else Object has the value of --entry
			config.Object = meaning.Workload
		}
		if o != nil {
			o.folder = meaning.Folder
		}
		return run(c, meaning.OtherArguments)
	}
}

// afterDash returns the arguments that follow "--".
func afterDash(c *cobra.Command) []string {
	if dash := c.ArgsLenAtDash(); dash >= 0 {
		return c.Flags().Args()[dash:]
	}
	return nil
}
