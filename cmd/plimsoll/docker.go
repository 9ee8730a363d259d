package main

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/arguments"
)

const dockerHelp = `

With docker://IMAGE or a Compose file it tests in Docker or Podman, and needs no cluster (docs/docker.md).`

// registerFiles adds -f. A scenario file is its last value, and Compose files are all of them.
func registerFiles(f *pflag.FlagSet, c *session.Config, help string) {
	f.FuncP("file", "f", help, func(file string) error { c.File, c.Docker.Files = file, append(c.Docker.Files, file); return nil })
}

// takeDocker lets c take an image or a Compose file. It moves that argument and its flags into config.Docker.
func takeDocker(c *cobra.Command, config *session.Config) {
	f, run := c.Flags(), c.RunE
	flags := arguments.Docker{TakesApplications: f.Lookup("entry") != nil}
	if !flags.TakesApplications {
		f.String("entry", "", "with a Compose file: the `service` that gets the load")
	}
	f.StringVar(&flags.Service, "service", "",
		"with a Compose file: the `service` that gets the load, and the only one that is measured")
	f.Uint16Var(&flags.Port, "port", 0,
		"with an image or a Compose file: the `port` inside the container (default: the only port that it declares)")
	f.StringSliceVar(&config.Docker.With, "with", nil,
		"bring these `dependencies` along: workloads and Jobs of the manifests, manifests for tests, "+
			"or Compose services")
	f.StringSliceVar(&config.Docker.Without, "without", nil, "with a Compose file: do not start these `services`")
	f.StringSliceVar(&config.Docker.Empty, "empty", nil, "with a Compose file: mounted `folders` or external volumes that start empty, instead of as a copy")
	if f.Lookup("file") == nil {
		registerFiles(f, config, "a Compose `file`, which can be repeated; with --ci, the scenario file of the job")
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		flags.Entry, _ = f.GetString("entry") // it exists
		flags.Has = f.Changed
		isStage := f.Changed("ci") && !f.Changed("weekly") // which reads a scenario file, as a test does
		flags.IsInit = c.Name() == "init" && !isStage
		flags.IsCommand = c.ArgsLenAtDash() == 0
		if err := flags.Choose(args, config); err != nil {
			return usage(err)
		}
		return run(c, args)
	}
}
