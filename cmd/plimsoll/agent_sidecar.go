package main

import (
	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/kubernetes/sidecar"
	"github.com/plimsoll/plimsoll/loadgen/wire"
)

func (a *app) agentSidecarCommand() *cobra.Command {
	var connections bool
	c := &cobra.Command{
		Use:   "sidecar CONTAINER...",
		Short: "Write the metrics of other containers of this Pod to standard output, once a second",
		Args:  cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, containers []string) error {
			return sidecar.Run(c.Context(), containers, connections, wire.NewRowWriter(unmuted(a.Out)).Write)
		},
	}
	c.Flags().BoolVar(&connections, "connections", false, "also write the connections that the Pod has opened")
	return c
}
