package main

import (
	"errors"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/plimsoll/plimsoll/internal/session"
)

const dockerHelp = `

With docker://IMAGE or a Compose file it tests in Docker or Podman, and needs no cluster (docs/docker.md).`

// registerFiles adds -f. A scenario file is its last value, and Compose files are all of them.
func registerFiles(f *pflag.FlagSet, c *session.Config, help string) {
	f.FuncP("file", "f", help, func(file string) error { c.File, c.Docker.Files = file, append(c.Docker.Files, file); return nil })
}

// takeDocker lets c take an image or a Compose file. It moves that argument and its flags into config.Docker.
func takeDocker(c *cobra.Command, config *session.Config) {
	var service string
	var port uint16
	f, run := c.Flags(), c.RunE
	onlyForCompose := f.Lookup("entry") == nil
	if onlyForCompose {
		f.String("entry", "", "with a Compose file: the `service` that gets the load")
	}
	f.StringVar(&service, "service", "", "with a Compose file: the `service` that gets the load, and the only one that is measured")
	f.Uint16Var(&port, "port", 0, "with an image or a Compose file: the `port` inside the container (default: the only port that it declares)")
	f.StringSliceVar(&config.Docker.With, "with", nil, "with a Compose file: also start these `services`")
	f.StringSliceVar(&config.Docker.Without, "without", nil, "with a Compose file: do not start these `services`")
	f.StringSliceVar(&config.Docker.Empty, "empty", nil, "with a Compose file: mounted `folders` or external volumes that start empty, instead of as a copy")
	if f.Lookup("file") == nil {
		registerFiles(f, config, "a Compose `file`; can be repeated")
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		d, file, is := session.ChooseDocker(append(slices.Clone(args), "")[0], config.Docker.Files)
		d.With, d.Without, d.Empty = config.Docker.With, config.Docker.Without, config.Docker.Empty
		entry, _ := f.GetString("entry") // it exists
		switch is = is && len(args) <= 1 && c.ArgsLenAtDash() != 0; {
		case !is && (service != "" || port != 0 || onlyForCompose && entry != ""):
			return usage(errors.New("--service, --entry and --port need a Compose file or docker://IMAGE as the argument"))
		case len(d.With)+len(d.Without)+len(d.Empty) > 0 && (!is || d.Image != ""), c.Name() == "init" && file != "":
			return usage(errors.New("--with, --without, --empty and the -f of init are for Compose files"))
		case !is:
			return run(c, args)
		case !d.Given():
			return usage(errors.New("name an image, as in docker://shop/web:dev"))
		case d.Image != "" && entry+service != "", entry != "" && service != "":
			return usage(errors.New("a Compose file takes either --entry or --service, and an image takes neither"))
		case f.Changed("selector"), f.Changed("keep") && entry == "":
			return usage(errors.New("choose Compose services with --service, or with --entry and --keep"))
		}
		d.Service, d.All, d.Port = entry+service, entry != "", int(port)
		config.Docker, config.Object, config.File = d, "", file
		return run(c, args)
	}
}
