package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	example "github.com/plimsoll/plimsoll"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/workload/local"
	"github.com/plimsoll/plimsoll/scenarios"
)

func (a *app) demoCommand() *cobra.Command {
	var o sessionOptions
	var config session.TuneConfig
	c := &cobra.Command{
		Use:   "demo",
		Short: "Tune a bundled example service, in two minutes",
		Long: `Starts a small HTTP service on this machine, tests it under load, and ends with
its tested requests and limits. It needs no cluster and no file.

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

// demo is tune with the bundled file. Without a cgroup or a container engine it measures a model of the service.
func (a *app) demo(ctx context.Context, o *sessionOptions, config *session.TuneConfig) error {
	if err := o.outputs.validate(); err != nil {
		return err
	}
	run, began := session.Tune, false
	if config.File == "" {
		config.Text, run = example.Scenarios, session.Demo
	}
	search := func(listen event.Listener) (*session.Result, error) {
		result, err := run(ctx, *config, a.ask, listen)
		began = result != nil
		return result, err
	}
	if err := a.runSession(o, &config.Config, search); !errors.Is(err, local.ErrNoCgroup) {
		return err
	}
	why := local.ErrNoCgroup.Error()
	if config.DemoInEngine = config.File == ""; config.DemoInEngine {
		err := a.runSession(o, &config.Config, search)
		if began || ctx.Err() != nil || fault.KindOf(err) == fault.Restore {
			return err
		}
		why += fmt.Sprint("\n  ", err)
	}
	a.notice("The demo service is simulated, because no limits can be set here:\n  " + why)
	config.DemoInEngine = false
	config.Model = demoModel()
	return a.tune(ctx, o, config)
}

// demoModel has the needs of the demo service at its defaults; demo/demoservice has the arithmetic.
func demoModel() *scenarios.SimulatedService {
	return &scenarios.SimulatedService{
		CPUPerHit:    1550 * time.Microsecond,
		StartupCPU:   200 * time.Millisecond,
		MemoryBase:   13 * scenarios.MiB,
		MemoryPerHit: 128 * scenarios.KiB,
		MemoryCache:  64 * scenarios.MiB,
		Noise:        0.05,
		Seed:         1,
	}
}
