package container

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/loadgen/wire"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// startSidecar starts the container that reads the cgroup of a measured service, as in a Pod. It joins the service's namespaces, and not
// the reverse, so that the service stays process 1. SYS_PTRACE lets it see the mounts of a process of any user there, and
// DAC_OVERRIDE read its runtime.
func (p *Project) startSidecar(ctx, running context.Context, s *service, id string) error {
	if s.measuredAs == "" {
		return nil
	}
	config := &container.Config{Image: p.ownImage(), User: "0:0", Cmd: []string{"agent", "sidecar", "--process-1", s.measuredAs}}
	host := &container.HostConfig{PidMode: container.PidMode("container:" + id), CapDrop: []string{"ALL"}, CapAdd: []string{"SYS_PTRACE", "DAC_OVERRIDE"},
		ReadonlyRootfs: true, Privileged: s.Privileged, SecurityOpt: withoutSeccompProfile(s.SecurityOpt)} // AppArmor hides processes of another profile
	sidecar, err := p.create(ctx, "sidecar-"+s.Name, config, host, map[string][]string{"container:" + id: nil})
	if err == nil {
		_, err = p.api.ContainerStart(ctx, sidecar, client.ContainerStartOptions{})
	}
	p.update(s, func(i *instance) { i.sidecar = sidecar })
	if err != nil && ctx.Err() == nil && sleep.For(running, 2*settling) { // nothing can join a container that has ended
		return fmt.Errorf("start the container that reads its metrics: %w", err)
	}
	return nil
}

// follow implements sidecar.Logs.Follow.
func (p *Project) follow(ctx context.Context, pod observer.Pod, _ string, each func(row []byte)) {
	for next, more := int64(0), true; more; more = sleep.For(ctx, time.Second) {
		for line := range p.lines(ctx, pod.ContainerID, false, client.ContainerLogsOptions{Follow: true}) {
			if row, is, err := wire.ParseRow(line); is && err == nil && row.Number >= next {
				each(row.Content)
				next = row.Number + 1
			}
		}
	}
}

func (p *Project) awaitSidecars(ctx context.Context) error {
	return p.Logs.AwaitReadable(ctx, func() []observer.Target { return workload.Targets(p.Instances()) })
}

// serviceAt is nil for an address outside of the project.
func (p *Project) serviceAt(address netip.Addr) *service {
	found, _ := lists.Find(p.services, func(s *service) bool {
		return !address.IsLoopback() && slices.Contains(p.instanceOf(s).addresses, address.Unmap())
	})
	return found
}

// WatchPeers sees nobody if several services are measured: the entry always waits for the others, which explains no failure.
func (p *Project) WatchPeers(context.Context) func(from, to time.Time) []trial.Peer {
	if len(p.measured()) > 1 {
		return nil
	}
	ready := time.Now()
	return func(from, to time.Time) []trial.Peer {
		peers := p.Logs.Peers(p.Instances()[0].Target, ready, from, to)
		for i, peer := range peers {
			if at, err := netip.ParseAddrPort(peer.Address); err == nil && p.serviceAt(at.Addr()) != nil {
				peers[i].Address = fmt.Sprintf("%s:%d", p.serviceAt(at.Addr()).Name, at.Port())
			}
		}
		return peers
	}
}

// Calls are the connections that the measured services have opened to other services.
func (p *Project) Calls() (all []trial.Call) {
	for n, s := range p.measured() {
		peers, _ := p.Logs.Contacts(targetOf(s, p.instanceOf(s)))
		for _, peer := range peers {
			to := p.serviceAt(peer.Addr())
			if to == nil || to == s {
				continue
			}
			// Either side may have opened a connection that was only seen after its end.
			_, needed := s.DependsOn[to.Name]
			call := trial.Call{From: s.Name, To: to.Name, Shared: to.measuredAs == ""}
			if (peer.Port() != 0 || needed || n == 0) && !slices.Contains(all, call) {
				all = append(all, call)
			}
		}
	}
	return all
}
