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
	var o sessionOptions
	var config session.TuneConfig
	c := &cobra.Command{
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
		RunE: func(c *cobra.Command, _ []string) error { return a.demo(c.Context(), &o, &config) },
	}
	a.oldDemoFlags(c, &o, &config)
	return c
}

func (a *app) demo(ctx context.Context, o *sessionOptions, config *session.TuneConfig) error {
	if err := o.outputs.validate(); err != nil {
		return err
	}
	if config.File == "" {
		config.Text = example.Scenarios
	}
	a.resumeLine = "plimsoll demo" // it begins anew
	return a.runSession(o, &config.Config, func(listen event.Listener) (*session.Result, error) {
		return demo.Run(ctx, *config, a.ask, listen)
	})
}
