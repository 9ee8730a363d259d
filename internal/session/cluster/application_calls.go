package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// calls finds out from the sidecars where the copies connect to during one trial.
type calls struct {
	*application
	watch runner.GroupWatch

	mu sync.Mutex
	// hosts has each address as it was when a copy first used it.
	hosts map[netip.AddrPort]copies.Host
	seen  []trial.Call
}

// strayCall is a connection between a copy and a live workload that has a copy too.
type strayCall struct {
	from    deployed.Target
	host    copies.Host
	address string
}

func (s strayCall) Error() string {
	return fmt.Sprintf("the copy of %s calls %s, which is the live %s %s", s.from, s.address, s.host.Kind, s.host.Name)
}

func (s strayCall) withRemedy() error {
	return fault.WithRemedy(s, fault.Remedy{Flag: "--selector", Text: "\n" +
		"  It bypasses its hosts file: it may have an IP address, a resolver of its own or a registry.\n" +
		"  Give it the short name of the Service, with workload.copy_patch in " + s.from.Object + ".plimsoll.yaml.\n" +
		"  Or leave the called workload out of -l, so that it stays shared (docs/kubernetes.md)"})
}

// look returns a strayCall if there is one. blind names a member whose sidecars can't see connections.
func (c *calls) look(ctx context.Context) (blind string, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.hosts == nil {
		c.hosts = map[netip.AddrPort]copies.Host{}
	}
	read := sync.OnceValues(func() (map[string]copies.Host, error) { return c.copies.Hosts(ctx) })
	for i, m := range c.group {
		peers, known := c.members[i].counters.Contacts(m.Instances())
		if !known {
			blind = m.Name
		}
		for _, peer := range peers {
			if _, known := c.hosts[peer]; !known {
				all, err := read()
				if err != nil {
					return "", err
				}
				if c.hosts[peer], known = all[peer.String()]; !known {
					c.hosts[peer] = all[peer.Addr().String()]
				}
			}
			if err := c.add(i, peer); err != nil {
				return "", err
			}
		}
	}
	return blind, nil
}

// add records that member from had a connection with peer, which has no port if that connection was only seen after its end.
func (c *calls) add(from int, peer netip.AddrPort) error {
	host, address := c.hosts[peer], peer.String()
	if peer.Port() == 0 {
		address = peer.Addr().String()
	}
	record := func(call trial.Call) {
		if call.From = c.group[from].Name; call.From != call.To && !slices.Contains(c.seen, call) {
			c.seen = append(c.seen, call)
		}
	}
	switch {
	case host.Live:
		return strayCall{c.members[from].workload.Original(), host, address}.withRemedy()
	case peer.Addr().IsLoopback(), peer.Port() == 0 && host.Kind != "Service": // the other side may have opened it
		return nil
	case len(host.Workloads) == 0:
		record(trial.Call{To: cmp.Or(host.Name, address), Shared: true})
		c.hasShared = c.hasShared || !copies.IsOfCluster(peer)
	}
	for _, to := range host.Workloads {
		record(trial.Call{To: c.group[to].Name})
	}
	return nil
}

// awaitStray is an alarm: a rare request may take a way that the light load did not.
func (c *calls) awaitStray(ctx context.Context) error {
	for sleep.For(ctx, time.Second) {
		if _, err := c.look(ctx); errors.As(err, new(strayCall)) { // the next look repeats a list that failed
			return err
		}
	}
	return nil
}

const (
	// The light load has a tenth of the rate, between these two, and lasts lightFor.
	leastLight, mostLight = 1.0, 5.0
	lightFor              = 6 * time.Second
	// rowWithin is the time until the sidecars have reported its last request.
	rowWithin = 2 * time.Second
)

// afterLightLoad sends a few requests before the first load of a run, and goes on only if they stayed among the copies.
func (c *calls) afterLightLoad(send runner.LoadFunc) runner.LoadFunc {
	return func(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
		if c.idle != nil {
			return runner.AfterAnswers(send, c.group.Exits)(ctx, plan)
		}
		light, began, rate := plan, time.Now(), min(max(plan.Scenario.PeakRate()/10, leastLight), mostLight)
		light.OnStart, light.OnSecond = func(at time.Time) { began = at }, func(loadgen.Second) {}
		light.Scenario.Warmup, light.Scenario.Stages = 0, []scenarios.Stage{{From: rate, To: rate, For: lightFor}}
		result, err := send(ctx, light)
		if err != nil || !result.Complete {
			return result, err
		}
		if !sleep.For(ctx, rowWithin) {
			return result, nil
		}
		blind, err := c.look(ctx)
		if blind != "" {
			err = fmt.Errorf("the sidecar of %s can't see its connections, as in a sandbox such as gVisor, so its calls may go to live Pods; "+
				"leave it out of -l", blind)
		}
		if err != nil {
			return loadgen.Result{}, err
		}
		for _, member := range c.watch.Members {
			c.idle = append(c.idle, runner.IdleTraffic(member.Series(), began.Add(time.Second), began.Add(lightFor))) // after the handshakes
		}
		c.members[0].notice("✓ no copy calls a live workload that has a copy")
		return send(ctx, plan)
	}
}

// unreached names the members that the load of o hardly reached, as far as is known.
func (a *application) unreached(o trial.Observation) (names []string) {
	for i, idle := range a.idle {
		// A worker without a Service gets its load through a queue.
		called := !a.copies.HasTwin(i) || slices.ContainsFunc(o.Calls, func(c trial.Call) bool { return !c.Shared && c.To == a.group[i].Name })
		if i > 0 && len(o.Seconds) > 0 && (!called || !runner.Reached(a.group[i].Observation(o).Containers, idle)) {
			names = append(names, a.group[i].Name)
		}
	}
	return names
}
