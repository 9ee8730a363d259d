package main

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/plimsoll/plimsoll/internal/session"
)

// warnOfRepeats names each flag that takes one value, and has got several. Scripts override a flag that way, so it is
// no error. The values may be secret.
func (a *app) warnOfRepeats(c *cobra.Command) {
	again := pflag.NewFlagSet("", pflag.ContinueOnError)
	again.AddFlagSet(c.Flags())
	first, warned := map[string]string{}, map[string]bool{}
	_ = again.ParseAll(a.args, func(f *pflag.Flag, value string) error { // they were parsed before
		earlier, repeated := first[f.Name]
		switch {
		case !takesOne(f, value):
		case !repeated:
			first[f.Name] = value
		case earlier != value && !warned[f.Name]:
			a.notice("warning: --" + f.Name + " takes one value, so only the last counts")
			warned[f.Name] = true
		}
		return nil
	})
}

func takesOne(f *pflag.Flag, value string) bool {
	if f.Name == "file" && f.Value.Type() == "func" {
		_, isCompose := session.ParseDocker(value)
		return !isCompose
	}
	return slices.Contains([]string{"string", "int", "int64", "uint16", "float64", "duration"}, f.Value.Type())
}
