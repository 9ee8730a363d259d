package main

import (
	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/opener"
)

func (a *app) restoreCommand() *cobra.Command {
	var config cluster.Config
	var everywhere bool
	c := &cobra.Command{
		Use:   "restore [deploy/NAME ... | docker://]",
		Short: "Restore workloads that a killed run left changed",
		Long: `Restores what a killed run left changed, and deletes what it left behind. The original
settings are in an annotation of each object; nothing else is needed. If somebody else
has changed a field since, it stays as it is, and restore says so. A run that is still
alive is left alone.

Without a name it does so for the whole namespace. The next tune of a workload
does the same for that workload.

Without a name it also removes what killed runs left in Docker or Podman.
With docker:// it does only that.`,
		Example: `  plimsoll restore deploy/web -n shop
  plimsoll restore -A                   all namespaces`,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			if err := validateRestore(config); err != nil {
				return err
			}
			return opener.Restore(c.Context(), config, args, everywhere, func(text string) { printLines(a.Out, text) })
		},
	}
	registerRestore(c.Flags(), &config)
	registerLoadNamespace(c.Flags(), &config.Load)
	c.Flags().BoolVarP(&everywhere, "all-namespaces", "A", false, "look in all namespaces")
	return c
}
