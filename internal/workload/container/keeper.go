package container

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload/container/inside"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/loadgen/remote"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// OwnProgram is the path of Plimsoll in its own image.
	OwnProgram = "/plimsoll"
	// loadShares, four times the default, keep the load on time while a service wants all CPUs.
	loadShares = 4096
)

// whole is all that the engine's machine has.
func (e *Engine) whole() scenarios.Resources {
	return scenarios.Resources{CPULimit: scenarios.MilliCPU(1000 * e.info.NCPU), MemoryLimit: scenarios.Bytes(e.info.MemTotal) / scenarios.MiB * scenarios.MiB}
}

// startKeeper starts the container that sends the load and the probes. It ends when its input does, so a killed run sends no load. Its
// limits are the whole machine, and serve only to be read back.
func (p *Project) startKeeper(ctx context.Context) (err error) {
	config := &container.Config{Image: p.ownImage(), Cmd: []string{"agent", "keep"}, OpenStdin: true, StdinOnce: true, AttachStdin: true,
		Labels: map[string]string{keeperLabel: "true"}}
	host := &container.HostConfig{Resources: limits(p.whole()), CapDrop: []string{"ALL"}}
	host.CPUShares = loadShares
	networks := map[string][]string{}
	for name := range p.source.Networks {
		networks[p.named(name)] = nil
	}
	if len(p.source.Services.Filter(func(s types.ServiceConfig) bool { return s.NetworkMode == "host" })) > 0 {
		networks = map[string][]string{"host": nil}
	}
	if p.keeper, err = p.create(ctx, "load", config, host, networks); err != nil {
		return p.withLimitsRemedy(err)
	}
	attached, err := p.api.ContainerAttach(ctx, p.keeper, client.ContainerAttachOptions{Stream: true, Stdin: true, Stdout: true, Stderr: true})
	if err != nil { // Podman prepares the container here, and the client drops its reason. A start gives it again.
		if _, reason := p.api.ContainerStart(ctx, p.keeper, client.ContainerStartOptions{}); reason != nil {
			return p.withLimitsRemedy(fmt.Errorf("the engine can't start plimsoll's own container: %w", reason))
		}
		return fmt.Errorf("attach to plimsoll's own container: %w", err)
	}
	p.lifeline = newStream(attached.HijackedResponse)
	if _, err := p.api.ContainerStart(ctx, p.keeper, client.ContainerStartOptions{}); err != nil {
		return p.withLimitsRemedy(err)
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	defer context.AfterFunc(ctx, p.lifeline.end)()
	var greeting inside.Greeting
	if err := json.NewDecoder(p.lifeline).Decode(&greeting); err != nil {
		return fmt.Errorf("plimsoll's own container does not answer: %w", errors.Join(err, p.lifeline.Close()))
	}
	p.Machine = greeting.Machine
	p.info.SwapLimit = p.info.SwapLimit || greeting.NoSwap // on cgroup v2, Podman reports no such limit, but sets one
	return enforced(p.whole(), greeting.Cgroup)
}

// keeperLost is nil while the keeper runs. Without it, every service would seem to be never Ready.
func (p *Project) keeperLost() error {
	select {
	case <-p.lifeline.done:
		return errors.New("the connection to the engine broke, or plimsoll's own container was stopped")
	default:
		return nil
	}
}

const limitsRemedy = "\n  A rootless engine needs cgroup v2, with the controllers cpu and memory delegated to your user (docs/docker.md)." +
	"\n  Or use an engine that runs as root"

// withLimitsRemedy is for an engine that refuses limits instead of ignoring them.
func (e *Engine) withLimitsRemedy(err error) error {
	rootfulPodman := e.podman && !slices.Contains(e.info.SecurityOptions, "name=rootless") // on cgroup v2 it reports no quota, but sets one
	if (e.info.CPUCfsQuota || rootfulPodman) && e.info.MemoryLimit {
		return err
	}
	return fmt.Errorf("%w%s", err, limitsRemedy)
}

// enforced refuses an engine that did not put the limits into the container's cgroup.
func enforced(asked scenarios.Resources, got observer.Sample) error {
	switch {
	case got.CPULimit == nil || trial.OtherCPULimit(asked.CPULimit, *got.CPULimit) != "":
		return errors.New("the container engine ignores CPU limits, so no test would mean anything" + limitsRemedy)
	case got.MemoryLimit == nil || observer.OtherMemoryLimit(asked.MemoryLimit, *got.MemoryLimit) != "":
		return errors.New("the container engine ignores memory limits, so no test would mean anything" + limitsRemedy)
	}
	return nil
}

// Load is a loadgen.Generator that runs inside the engine.
func (p *Project) Load(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
	_, agent, err := p.exec(context.WithoutCancel(ctx), p.keeper, true, OwnProgram, "agent", "load")
	if err != nil {
		return loadgen.Result{}, fmt.Errorf("start the load in the engine: %w", err)
	}
	return remote.Host{Name: "a container in the engine", Version: p.Version}.RunOver(ctx, plan, agent)
}

// refusal runs a command in a container, and returns why it failed; "" if it ended with code 0.
func (p *Project) refusal(ctx context.Context, id string, command ...string) string {
	run, output, err := p.exec(ctx, id, false, command...)
	if err != nil {
		return err.Error()
	}
	defer context.AfterFunc(ctx, output.end)()
	_, _ = io.Copy(io.Discard, output) // the code tells
	said := output.Close()
	for {
		switch state, err := p.api.ExecInspect(ctx, run, client.ExecInspectOptions{}); {
		case err != nil:
			return err.Error()
		case state.Running:
			sleep.For(ctx, look)
		case state.ExitCode == 0:
			return ""
		case said != nil:
			return said.Error()
		default:
			return fmt.Sprintf("exit code %d", state.ExitCode)
		}
	}
}
