package main

import (
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/kubernetes/sidecar"
	"github.com/plimsoll/plimsoll/loadgen/wire"
)

func (a *app) agentSidecarCommand() *cobra.Command {
	var options sidecar.Options
	var relay string
	var job, first bool
	var await int
	c := &cobra.Command{
		Use:   "sidecar CONTAINER...",
		Short: "Write the metrics of other containers of this Pod to standard output, once a second",
		Args:  cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, containers []string) error {
			if err := json.Unmarshal([]byte(relay), &options.Relay); err != nil {
				return usage(fmt.Errorf("--relay: %w", err))
			}
			switch {
			case await > 0:
				return sidecar.Await(c.Context(), await)
			case first:
				return sidecar.RunInEngine(c.Context(), containers[0], wire.NewRowWriter(unmuted(a.Out)).Write)
			case job:
				return sidecar.RunForJob(c.Context(), containers, options, wire.NewRowWriter(unmuted(a.Out)).Write)
			}
			return sidecar.Run(c.Context(), containers, options, wire.NewRowWriter(unmuted(a.Out)).Write)
		},
	}
	c.Flags().BoolVar(&options.Connections, "connections", false, "also write the connections that the Pod has opened")
	c.Flags().StringArrayVar(&options.LookUp, "look-up", nil, "also write the addresses of this `host`")
	c.Flags().StringVar(&relay, "relay", "{}", "relay connections and stall them once, as this `JSON` says")
	c.Flags().BoolVar(&job, "job", false, "also write the first and the last sample of containers that end")
	c.Flags().BoolVar(&first, "process-1", false, "read the container of process 1, outside a Pod")
	c.Flags().IntVar(&await, "await", 0, "only wait until this `number` of sidecars with --job or --relay are ready")
	return c
}
