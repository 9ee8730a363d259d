package sidecar

import (
	"context"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// addContacts keeps them for the life of the Pod.
func (g *log) addContacts(r row) {
	if g.contacts == nil && r.Connections != nil && r.Closed != nil {
		g.contacts = map[netip.AddrPort]bool{}
	}
	if g.contacts == nil {
		return
	}
	for _, c := range r.Connections {
		hasAnswered := !c.Waiting || c.Sent+c.Received > 0 // a connection waits, with no data, while it is being opened
		g.contacts[c.To] = g.contacts[c.To] || hasAnswered
	}
	for _, peer := range r.Lingering {
		g.contacts[peer] = true
	}
	for _, address := range r.Closed {
		g.contacts[netip.AddrPortFrom(address, 0)] = true
	}
}

// Contacts are all that t's Pod has connected to. Those with port 0 had a connection that has ended, and may have opened it themselves.
// known is false if its sidecar has not reported both kinds.
func (l *Logs) Contacts(t observer.Target) (all []netip.AddrPort, known bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := contactsOf(l.logOf(t))
	return c.All, c.Known
}

// Contacts holds what the sidecars have seen of the connections of their Pods.
type Contacts struct {
	// All are the peers as Logs.Contacts has them, and Reached are those of them that have answered.
	All, Reached []netip.AddrPort
	Hosts        Hosts
	// Known is false if no sidecar has reported connections.
	Known bool
}

// contactsOf returns the contacts in these logs.
func contactsOf(logs ...*log) Contacts {
	c := Contacts{Hosts: Hosts{}}
	hasAnswered := map[netip.AddrPort]bool{}
	for _, g := range logs {
		c.Known = c.Known || g.contacts != nil
		for peer, answered := range g.contacts {
			hasAnswered[peer] = hasAnswered[peer] || answered
		}
		for name, addresses := range g.hosts {
			c.Hosts[name] = lists.AppendNew(c.Hosts[name], addresses...)
		}
	}
	c.All = slices.SortedFunc(maps.Keys(hasAnswered), netip.AddrPort.Compare)
	slices.Reverse(c.All) // an address comes with its port first
	c.Reached = slices.DeleteFunc(slices.Clone(c.All), func(peer netip.AddrPort) bool { return !hasAnswered[peer] })
	return c
}

// AllContacts returns the contacts of all Pods whose logs are followed. It may be called while Pods are replaced.
func (l *Logs) AllContacts() Contacts {
	l.mu.Lock()
	defer l.mu.Unlock()
	return contactsOf(slices.Collect(maps.Values(l.logs))...)
}

// readTime is how long ReadContacts reads a log.
const readTime = time.Second

// ReadContacts returns the contacts of t's Pod from the whole log of its sidecar. That log is not followed while an
// init container keeps the Pod from starting.
func (l *Logs) ReadContacts(ctx context.Context, t observer.Target) Contacts {
	ctx, cancel := context.WithTimeout(ctx, readTime)
	defer cancel()
	var g log
	l.Follow(ctx, t.Pod, l.SidecarOf(t.Container), func(text []byte) { g.add(text, time.Now()) })
	return contactsOf(&g)
}

// addHosts keeps each address that a name has had, for the life of the Pod.
func (g *log) addHosts(r row) {
	if r.Hosts == nil {
		return
	}
	if g.hosts == nil {
		g.hosts = Hosts{}
	}
	for name, addresses := range *r.Hosts {
		g.hosts[name] = lists.AppendNew(g.hosts[name], addresses...)
	}
}

// namePeers replaces the addresses among the places of the row's connections by their host names. Those are the same
// in both versions of a check, and tell the reader more.
func (g *log) namePeers(r row) {
	for _, c := range r.Readings {
		if c.Sample == nil || c.Sample.Runtime == nil || c.Sample.Runtime.Inventory == nil {
			continue
		}
		peers := c.Sample.Runtime.Inventory.Places[trial.ConnectionLeak]
		for _, name := range slices.Sorted(maps.Keys(g.hosts)) {
			for _, address := range g.hosts[name] {
				for i := range peers {
					peers[i].Name = strings.Replace(peers[i].Name, " "+address.String()+":", " "+name+":", 1)
				}
			}
		}
	}
}

// Relay returns the newest state of the relay in t's Pod, and the start of its sidecar by this machine's clock. The
// state is the zero value until a row has one.
func (l *Logs) Relay(t observer.Target) (state RelayState, started time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	g := l.logOf(t)
	if n := len(g.rows); n > 0 && g.rows[n-1].Relay != nil {
		state = *g.rows[n-1].Relay
	}
	return state, g.began
}
