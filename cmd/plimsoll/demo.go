package main

import (
	"context"

	"github.com/spf13/cobra"

	example "github.com/plimsoll/plimsoll"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/demo"
	"github.com/plimsoll/plimsoll/internal/session/event"
)

func (a *app) demoCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "demo",
		Short: "Tune a bundled example service, in about five minutes",
		Long: `Starts a small HTTP service on this machine, tests it under load, and ends with
its requests and limits. It needs no cluster and no file.

It sets real limits with a cgroup of Linux, or else with Docker or Podman. Without
either, it simulates the service and says so. On a busy machine it lowers the load.
It runs the scenarios.yaml at the top of Plimsoll's source code.`,
		Example: `  plimsoll demo
  systemd-run --user --scope -p Delegate=yes plimsoll demo   real limits without root`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return a.demo(c.Context()) },
	}
}

// demo tunes the bundled service with the bundled scenario file.
func (a *app) demo(ctx context.Context) error {
	var config session.TuneConfig
	config.Text = example.Scenarios
	a.resumeLine = "plimsoll demo" // it begins anew
	return a.runSession(&sessionOptions{}, &config.Config, func(listen event.Listener) (*session.Result, error) {
		return demo.Run(ctx, config, a.ask, listen)
	})
}
