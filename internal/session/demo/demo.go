// Package demo tunes the bundled example service, wherever this machine can set limits.
package demo

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/workload/container"
	"github.com/plimsoll/plimsoll/internal/workload/local"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// A demo on a busy machine starts again after mostBusy spoilt trials, with half the rate of its file. Its SLO on latency is looser too,
// because a generator may be late by a tenth of that SLO.
const (
	mostBusy   = 2
	gentleRate = "100/s"
)

func gentleSLOs() []string { return []string{"p99 < 1s", "errors < 0.1%", "throttled < 10%"} }

var errTooBusy = errors.New("the machine is too busy for this load")

// Run tunes the demo service in a cgroup, or else in a container engine. Without either, it tunes a model.
func Run(ctx context.Context, c session.TuneConfig, ask session.Ask, listen event.Listener) (*session.Result, error) {
	if result, err := tuneGently(ctx, c, ask, listen, trial.Trial.OnBusyMachine); !errors.Is(err, local.ErrNoCgroup) {
		return result, err
	}
	c.ChangeWorkload = moveIntoEngine
	result, err := tuneGently(ctx, c, ask, listen, trial.Trial.OnBusyMachine)
	if result != nil || ctx.Err() != nil || fault.KindOf(err) == fault.Restore {
		return result, err
	}
	const text = "The demo service is simulated, because no limits can be set here:\n  %v\n  %v"
	listen.Notice(fmt.Sprintf(text, local.ErrNoCgroup, err))
	c.ChangeWorkload = simulate
	return session.Tune(ctx, c, ask, listen)
}

// tuneGently is session.Tune, but asks for less on a busy machine, so that it still ends with values.
func tuneGently(ctx context.Context, c session.TuneConfig, ask session.Ask, listen event.Listener,
	busy func(trial.Trial) bool,
) (*session.Result, error) {
	spoilt := 0
	result, err := session.Tune(ctx, c, ask, event.All(listen, func(e event.Event) error {
		if ended, ok := e.(event.TrialEnded); ok && busy(ended.Trial) {
			if spoilt++; spoilt == mostBusy {
				return errTooBusy
			}
		}
		return nil
	}))
	if !errors.Is(err, errTooBusy) || fault.KindOf(err) == fault.Restore || ctx.Err() != nil {
		return result, err
	}
	c.Rate = gentleRate
	c.SLOs = gentleSLOs()
	listen.Notice(fmt.Sprintf("The machine is busy, so the demo starts again with less load: %s, and %s", c.Rate, strings.Join(c.SLOs, ", ")))
	return session.Tune(ctx, c, ask, listen)
}

// moveIntoEngine runs the demo service from Plimsoll's own image.
func moveIntoEngine(w *scenarios.Workload) {
	c := &w.Containers[0]
	w.Kind, w.Image, w.Port = scenarios.Docker, container.OwnImage, 8080
	c.Command = slices.Concat([]string{container.OwnProgram}, c.Command[1:], []string{"-host", "0.0.0.0"})
	c.Env = []scenarios.Variable{{Name: "PORT", Value: scenarios.NewSecret(strconv.Itoa(w.Port))}}
}

// simulate replaces the demo service by a model that has its needs. demo/demoservice has the arithmetic.
func simulate(w *scenarios.Workload) {
	w.Kind = scenarios.Simulated
	w.Simulated = &scenarios.SimulatedService{
		CPUPerHit:    1550 * time.Microsecond,
		StartupCPU:   200 * time.Millisecond,
		MemoryBase:   13 * scenarios.MiB,
		MemoryPerHit: 128 * scenarios.KiB,
		MemoryCache:  64 * scenarios.MiB,
		Noise:        0.05,
		Seed:         1,
	}
}
