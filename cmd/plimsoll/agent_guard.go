package main

import (
	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/loadgen/wire"
)

// agentGuardCommand restores a workload if the run that works on it dies. It runs in a Pod, with rights of its own.
func (a *app) agentGuardCommand() *cobra.Command {
	var config cluster.Config
	var run string
	c := &cobra.Command{
		Use:   "guard deploy/NAME",
		Short: "Restore a workload if the run that works on it dies",
		Args:  cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			rows := wire.NewRowWriter(unmuted(a.Out))
			return config.Guard(c.Context(), args[0], run, func() error { return rows.Write([]byte("watching")) }, a.notice)
		},
	}
	c.Flags().StringVar(&run, "run", "", "the run to wait for (default: whichever works on it)")
	registerKubectl(c.Flags(), &config)
	return c
}
