package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/session/subject"
)

// readTyped keeps the flags of c as the user has typed them. It names each flag that takes one value, and has got
// several. Scripts override a flag that way, so it is no error. The values may be secret.
func (a *app) readTyped(c *cobra.Command) {
	a.typed = subject.CommandLine{Command: c.Name(), Arguments: c.Flags().Args()}
	again := pflag.NewFlagSet("", pflag.ContinueOnError)
	again.AddFlagSet(c.Flags())
	first, warned := map[string]string{}, map[string]bool{}
	_ = again.ParseAll(a.args, func(f *pflag.Flag, value string) error { // they were parsed before
		if takesOne(f) {
			a.typed.Flags = a.typed.Flags.Without(f.Name)
		}
		option := shell.Option{Name: f.Name, Value: value}
		if f.Value.Type() == "bool" {
			option.Value = f.Value.String()
			option.IsBare = option.Value == "true"
		}
		a.typed.Flags = append(a.typed.Flags, option)
		for name, value := range placesOf(f, value) {
			switch earlier, repeated := first[name]; {
			case !repeated:
				first[name] = value
			case earlier != value && !warned[name]:
				a.notice("warning: --" + name + " takes one value, so only the last counts")
				warned[name] = true
			}
		}
		return nil
	})
	if line := a.typed.Again(); line != "" {
		a.resumeLine = line + " --resume"
	}
}

// placesOf are the flag or its keys, as far as a later value would replace this one.
func placesOf(f *pflag.Flag, value string) map[string]string {
	places := map[string]string{}
	if takesOne(f) {
		places[f.Name] = value
	} else if f.Value.Type() == "stringToString" {
		for pair := range strings.SplitSeq(value, ",") {
			key, value, _ := strings.Cut(pair, "=")
			places[f.Name+" "+key] = value
		}
	}
	return places
}

// takesOne reports whether a later value of the flag replaces an earlier one. Package arguments warns of a repeated -f.
func takesOne(f *pflag.Flag) bool {
	return slices.Contains([]string{"string", "int", "int64", "uint", "uint16", "float64", "duration"}, f.Value.Type())
}
