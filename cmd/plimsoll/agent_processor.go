package main

import (
	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/loadgen/wire"
)

func (a *app) agentProcessorCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "processor",
		Short: "Write the model of this node's processor to standard output",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return wire.NewRowWriter(unmuted(a.Out)).Write([]byte(runlog.ThisMachine().CPU))
		},
	}
}
