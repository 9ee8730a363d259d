package container

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/moby/moby/client"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/container/compose"
	"github.com/plimsoll/plimsoll/internal/workload/container/inside"
)

const (
	// look is the pause between two questions to the engine, and healthPause that between two health checks, which cost the service CPU.
	look, healthPause = 50 * time.Millisecond, 500 * time.Millisecond
	// probeFor is how long one process probes. Nothing can end it earlier.
	probeFor = 3 * time.Second
	// answerAfter is Docker's default for the time that a health check may take.
	answerAfter = 30 * time.Second
	// sigkill is the exit code of a container that may have been killed for its memory.
	sigkill = 137
)

var loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// AwaitReady starts the services in waves: each begins when all that it depends on are ready. Many programs exit if a neighbour is
// missing, and rely on a restart. So one that exits joins the next wave, as long as others become ready.
func (p *Project) AwaitReady(ctx context.Context) (slowest time.Duration, ready bool, err error) {
	everReady := map[*service]bool{}
	for progress := true; progress; {
		wave := slices.DeleteFunc(slices.Clone(p.services), func(s *service) bool { return p.isUp(s) || p.waits(s) })
		if err := errors.Join(each(wave, func(s *service) error { return p.start(ctx, s) }), ctx.Err(), p.keeperLost()); err != nil {
			return 0, false, err
		}
		progress = false
		for _, s := range wave {
			if exit := p.instanceOf(s).exit; p.isUp(s) {
				progress, everReady[s] = progress || !everReady[s], true
			} else if exit == nil || exit.Reason == workload.OOMKilled || exit.Code == sigkill {
				return 0, false, nil
			}
		}
	}
	if slices.ContainsFunc(p.services, func(s *service) bool { return !p.isUp(s) }) {
		return 0, false, nil
	}
	return slices.Max(slices.Collect(maps.Values(p.Startups()))), true, p.awaitSidecars(ctx)
}

// isUp is also true for a service that was killed after it was ready: the trial judges that.
func (p *Project) isUp(s *service) bool {
	now := p.instanceOf(s)
	return now.ready && (now.exit == nil || now.exit.Reason != workload.ExitedError || now.exit.Code == sigkill)
}

func (p *Project) waits(s *service) bool {
	return slices.ContainsFunc(p.services, func(other *service) bool { _, needed := s.DependsOn[other.Name]; return needed && !p.isUp(other) })
}

// start returns when the new container of s is ready, has ended, or has had its time.
func (p *Project) start(ctx context.Context, s *service) error {
	if err := p.discard(ctx, s); err != nil {
		return err
	}
	if s.NetworkMode == "host" && p.refusal(ctx, p.keeper, p.probe(s, loopback, "", 0)...) == "" {
		return fault.BadInput(errors.New("another program listens on its port in the host's network, and would get the requests. Stop it for the test"))
	}
	id, err := p.createService(ctx, s)
	p.update(s, func(i *instance) { i.id = id })
	if err == nil {
		_, err = p.api.ContainerStart(ctx, id, client.ContainerStartOptions{})
	}
	if err != nil {
		return err
	}
	began, running := time.Now(), p.watchExit(s, id)
	addresses, err := p.addressesOf(ctx, s, id)
	if p.update(s, func(i *instance) { i.started, i.addresses = began, addresses }); err != nil {
		return err
	}
	sidecar := make(chan error, 1)
	go func() { sidecar <- p.startSidecar(ctx, running, s, id) }()
	waiting, cancel := context.WithTimeout(ctx, p.Workload.Startup)
	defer cancel()
	defer context.AfterFunc(running, cancel)()
	refusal, took := p.secrets.Foreign(p.awaitReady(waiting, s)), time.Since(began)
	p.update(s, func(i *instance) {
		done := s.measuredAs == "" && i.exit != nil && i.exit.Reason == workload.Completed
		i.ready, i.refusal, i.startup = refusal == "" || done, refusal, took
	})
	return <-sidecar
}

// addressesOf is empty if the container has ended.
func (p *Project) addressesOf(ctx context.Context, s *service, id string) (all []netip.Addr, err error) {
	if s.NetworkMode == "host" {
		return []netip.Addr{loopback}, nil
	}
	found, err := p.api.ContainerInspect(ctx, id, client.ContainerInspectOptions{})
	if err != nil {
		return nil, err
	}
	for name, n := range found.Container.NetworkSettings.Networks {
		if n.IPAddress.IsValid() && strings.HasPrefix(name, p.named("")) {
			all = append(all, n.IPAddress)
		}
	}
	slices.SortFunc(all, netip.Addr.Compare)
	return all, nil
}

// awaitReady returns why the service was not ready when ctx was done; "" if it was. It waits for a port too, because the health checks
// of databases pass while they are being set up.
func (p *Project) awaitReady(ctx context.Context, s *service) string {
	now := p.instanceOf(s)
	if compose.Ends(p.source, s.Name) || len(now.addresses) == 0 {
		<-ctx.Done()
		return "it has not finished successfully"
	}
	if why := p.awaitPort(ctx, s, now.addresses[0]); why != "" || s.healthCheck() == nil || !compose.Awaited(p.source, s.Name, "service_healthy") {
		return why
	}
	if why := p.repeat(ctx, healthPause, now.id, s.healthCheck()...); why != "" {
		return "its health check fails: " + why
	}
	return ""
}

// probe is the command that waits for a port of s at this address, or for its answer at path.
func (p *Project) probe(s *service, address netip.Addr, path string, wait time.Duration) []string {
	probe, ports := inside.Probe{Path: path, Interval: p.Workload.Readiness.Interval, Timeout: p.Workload.Readiness.Timeout, For: wait}, s.ports()
	if s == p.services[0] {
		ports = []int{p.Workload.Port}
	}
	for _, port := range ports {
		probe.Addresses = append(probe.Addresses, netip.AddrPortFrom(address, uint16(port)).String())
	}
	text, _ := json.Marshal(probe) // only strings and numbers
	return []string{OwnProgram, "agent", "probe", string(text)}
}

func (p *Project) awaitPort(ctx context.Context, s *service, address netip.Addr) (why string) {
	path, waiting := "", ctx
	switch {
	case s == p.services[0]:
		path = p.Workload.Readiness.HTTPPath
	case len(s.ports()) == 0 || s.deaf:
		return ""
	case !s.listens:
		limited, cancel := context.WithTimeout(ctx, p.Workload.Startup/2)
		defer cancel()
		waiting = limited
	}
	why = p.repeat(waiting, look, p.keeper, p.probe(s, address, path, probeFor)...)
	if s.listens, s.deaf = s.listens || why == "", why != "" && ctx.Err() == nil; s.deaf {
		p.Say("service " + s.Name + " opens none of its ports, so trials do not wait for them. If it is only slow, raise workload.startup")
		return ""
	}
	if why != "" && path == "" {
		why += " (it has to listen on 0.0.0.0, not on localhost)"
	}
	return why
}

// repeat runs a command in a container until it succeeds. If ctx is done first, it returns the last refusal.
func (p *Project) repeat(ctx context.Context, between time.Duration, id string, command ...string) string {
	last := "no answer"
	for more := true; more; more = sleep.For(ctx, between) {
		attempt, cancel := context.WithTimeout(ctx, answerAfter)
		why := p.refusal(attempt, id, command...)
		if cancel(); why == "" {
			return ""
		} else if ctx.Err() == nil {
			last = why
		}
	}
	return last
}
