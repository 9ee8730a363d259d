package main

import (
	"encoding/json"
	"time"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/loadgen/wire"
	"github.com/plimsoll/plimsoll/observer/connections"
)

// mostConnections of a row, which has to fit into a line of the log.
const mostConnections = 5000

func (a *app) agentConnectionsCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "connections",
		Short: "Write the connections that were opened in this Pod to standard output, once a second",
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			var sockets connections.Sockets
			rows := wire.NewRowWriter(unmuted(a.Out))
			for range sleep.Ticks(c.Context(), time.Second) {
				all, err := sockets.Opened()
				if err != nil {
					return err
				}
				text, err := json.Marshal(all[:min(len(all), mostConnections)])
				if err == nil {
					err = rows.Write(text)
				}
				if err != nil {
					return err
				}
			}
			return nil
		},
	}
}
