package sidecar

import (
	"net"
	"net/netip"
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/process/proc"
	"github.com/plimsoll/plimsoll/observer/connections"
)

// dnsPort is that of a peer which is no dependency.
const dnsPort = 53

// lookForBypass returns the connections that the Pod has opened, and the peers outside the Pod to which another process
// than this one is connected. A connection counts if it was open both before and after this process listed its own
// sockets, because the relay may open or close one at any time.
func lookForBypass(sockets *connections.Sockets) (opened []connections.Connection, direct []netip.AddrPort) {
	earlier, _ := sockets.Opened() // the first trial has shown that they can be read
	ofOthers := map[uint32]bool{}
	for _, c := range earlier {
		ofOthers[c.Inode] = true
	}
	own, _ := proc.SocketInodes(proc.Self) // a process may always read its own descriptors
	for _, inode := range own {
		delete(ofOthers, inode)
	}
	opened, _ = sockets.Opened()
	inPod := podAddresses()
	for _, c := range opened {
		isOutside := !c.To.Addr().IsLoopback() && !slices.Contains(inPod, c.To.Addr())
		if ofOthers[c.Inode] && isOutside && c.To.Port() != dnsPort {
			direct = lists.AppendNew(direct, c.To)
		}
	}
	return opened, direct
}

// podAddresses returns the addresses of the Pod's network interfaces.
func podAddresses() (all []netip.Addr) {
	addresses, _ := net.InterfaceAddrs() // a connection to the Pod itself then counts as a bypass
	for _, address := range addresses {
		if prefix, err := netip.ParsePrefix(address.String()); err == nil {
			all = append(all, prefix.Addr())
		}
	}
	return all
}
