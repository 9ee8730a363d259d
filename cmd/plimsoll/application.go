package main

import (
	"errors"
	"fmt"

	"github.com/spf13/pflag"

	"github.com/plimsoll/plimsoll/internal/session"
)

// chooseApplication checks the flags of a run with --entry, which c has as its Object.
func chooseApplication(f *pflag.FlagSet, args []string, selector string, c *session.Config) error {
	switch {
	case selector == "" || c.Object == "":
		return usage(errors.New("an application needs both -l and --entry, as in: -l app.kubernetes.io/part-of=shop --entry deploy/frontend"))
	case len(args) > 0:
		return usage(fmt.Errorf("%q and --entry given; name the entry's scenario file with --file", args[0]))
	}
	for _, name := range []string{"before", "from", "coexistence"} {
		if f.Changed(name) {
			return usage(fmt.Errorf("--%s is for one workload; leave out it or --entry", name))
		}
	}
	c.Selector = selector
	return nil
}
