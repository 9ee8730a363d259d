package sidecar

import (
	"maps"
	"net/netip"
	"slices"

	"github.com/plimsoll/plimsoll/observer"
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
		g.contacts[c.To] = true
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
	contacts := l.logOf(t).contacts
	all = slices.SortedFunc(maps.Keys(contacts), netip.AddrPort.Compare)
	slices.Reverse(all) // an address comes with its port first
	return all, contacts != nil
}
