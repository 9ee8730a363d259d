package counters

import (
	"context"
	"net/netip"
	"time"

	"github.com/plimsoll/plimsoll/internal/kubernetes/sidecar"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
)

// CanStall reports whether the Pods under test have a sidecar that can be told to make a stall.
func (c *Counters) CanStall(ctx context.Context) bool {
	return c.sidecars != nil && c.sidecars.agent.MaySignal(ctx)
}

// Relay makes the sidecar of the next Pods stand in for these dependencies, and stall them for so long. After that,
// each may get so many connections. Without dependencies, the next Pods have no relay. It returns why the cluster
// refuses such Pods, or "" if it does not. The source must be the sidecar.
func (c *Counters) Relay(ctx context.Context, relayed []copies.Dependency, length time.Duration, connections int,
) (refusal string) {
	relay := sidecar.Relay{Length: length, Connections: connections, Signal: copies.StallSignal}
	for i, d := range relayed {
		for _, port := range d.Ports {
			relay.Routes = append(relay.Routes, sidecar.Route{
				Listen: netip.AddrPortFrom(copies.RelayAddress(i), port), To: netip.AddrPortFrom(d.Address, port),
			})
		}
	}
	c.sidecars.agent.Relay = relay
	c.sidecars.relayed = relayed
	c.stale = true
	return c.sidecars.addToPods(ctx)
}

// RelayState returns what the relay in the first Pod under test has done so far, and when its sidecar started.
func (c *Counters) RelayState() (state sidecar.RelayState, started time.Time) {
	if targets := c.sidecars.targets(); len(targets) > 0 {
		state, started = c.sidecars.logs.Relay(targets[0])
	}
	return state, started
}

// AllContacts returns what the sidecars have seen of the connections of the Pods under test, with the addresses of the
// names in LookUp. Nothing is known with another source.
func (c *Counters) AllContacts() sidecar.Contacts {
	if c.sidecars == nil {
		return sidecar.Contacts{}
	}
	return c.sidecars.logs.AllContacts()
}

// ReadContacts is AllContacts for the first Pod under test, even if that Pod has never started. The source must be the
// sidecar.
func (c *Counters) ReadContacts(ctx context.Context) sidecar.Contacts {
	if targets := c.sidecars.targets(); len(targets) > 0 && targets[0].Pod.Name != "" {
		return c.sidecars.logs.ReadContacts(ctx, targets[0])
	}
	return sidecar.Contacts{}
}
