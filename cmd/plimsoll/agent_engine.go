package main

import (
	"encoding/json"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/workload/container/inside"
)

// agentEngineCommands run in plimsoll's own container of a container engine.
func (a *app) agentEngineCommands() []*cobra.Command {
	return []*cobra.Command{{
		Use:   "keep",
		Short: "Describe the machine and this container's limits, and run until standard input ends",
		Args:  cobra.NoArgs,
		RunE:  func(c *cobra.Command, _ []string) error { return inside.Keep(c.Context(), a.In, unmuted(a.Out)) },
	}, {
		Use:   "owners ORIGINAL COPY",
		Short: "Give each file of a copy the owner of its original",
		Args:  cobra.ExactArgs(2),
		RunE:  func(_ *cobra.Command, args []string) error { return inside.CopyOwners(args[0], args[1]) },
	}, {
		Use:   "probe JSON",
		Short: "Wait until a service is Ready",
		Args:  cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			var probe inside.Probe
			if err := json.Unmarshal([]byte(args[0]), &probe); err != nil {
				return usage(err)
			}
			return probe.Await(c.Context())
		},
	}}
}
