package main

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/plimsoll/plimsoll/internal/session"
)

const dockerHelp = `

With docker://IMAGE or a Compose file it tests containers of its own in Docker or Podman, and needs no cluster
(docs/docker.md).`

// everyValue remembers all values of a flag that keeps only its last.
type everyValue struct {
	pflag.Value
	all []string
}

func (v *everyValue) Set(value string) error {
	v.all = append(v.all, value)
	return v.Value.Set(value)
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
	var choices session.Docker
	f.StringSliceVar(&choices.With, "with", nil, "with a Compose file: also start these `services`")
	f.StringSliceVar(&choices.Without, "without", nil, "with a Compose file: do not start these `services`")
	f.StringSliceVar(&choices.Empty, "empty", nil, "with a Compose file: mounted `folders` or external volumes that start empty, instead of as a copy")
	files := &everyValue{}
	if f.Lookup("file") == nil {
		f.StringP("file", "f", "", "with a Compose file: a further Compose `file`; can be repeated")
		check := c.Args
		c.Args = func(c *cobra.Command, args []string) error { return check(c, slices.Concat(args, files.all)) }
	}
	files.Value, f.Lookup("file").Value = f.Lookup("file").Value, files
	c.RunE = func(c *cobra.Command, args []string) error {
		d, is := session.ParseDocker(append(slices.Clone(args), "")[0])
		if len(args) == 0 && strings.HasPrefix(config.File, session.ImageScheme) {
			args, files.all = []string{config.File}, nil
			d, is = session.ParseDocker(config.File)
		}
		if is || len(args) == 0 {
			if config.File = d.TakeFiles(files.all); len(args) == 0 && d.Given() {
				args, is = []string{d.Compose}, true
			}
		}
		chooses := len(choices.With)+len(choices.Without)+len(choices.Empty) > 0
		entry, _ := f.GetString("entry") // it exists
		switch is = is && len(args) == 1 && c.ArgsLenAtDash() != 0; {
		case !is && (service != "" || port != 0 || onlyForCompose && entry != ""):
			return usage(errors.New("--service, --entry and --port need a Compose file or docker://IMAGE as the argument"))
		case chooses && (!is || d.Image != ""), c.Name() == "init" && f.Changed("file") && (!is || config.File != ""):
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
		d.With, d.Without, d.Empty = choices.With, choices.Without, choices.Empty
		config.Docker, config.Object = d, ""
		return run(c, args)
	}
}
