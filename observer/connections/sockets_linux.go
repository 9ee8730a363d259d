package connections

import (
	"encoding/binary"
	"errors"
	"net/netip"
	"slices"

	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// States of a TCP socket (include/net/tcp_states.h).
const (
	established = 1
	synSent     = 2
	timeWait    = 6
	listen      = 10
)

// Sizes and numbers of include/uapi/linux/inet_diag.h.
const (
	requestSize = 56 // inet_diag_req_v2
	messageSize = 72 // inet_diag_msg
	infoType    = 2  // INET_DIAG_INFO: tcp_info follows
)

// Opened are the TCP connections that were opened in this network namespace, not accepted.
func (s *Sockets) Opened() ([]Connection, error) { return s.outgoingIn(1<<established | 1<<synSent) }

// Lingering returns the peers of the connections that this network namespace has opened, and closed within the last
// minute. Such a connection may have been too short for Opened. It is missing here if the peer closed it first.
func (s *Sockets) Lingering() ([]netip.AddrPort, error) {
	all, err := s.outgoingIn(1 << timeWait)
	peers := lists.Map(all, func(c Connection) netip.AddrPort { return c.To })
	slices.SortFunc(peers, netip.AddrPort.Compare)
	return slices.Compact(peers), err
}

// outgoingIn returns the outgoing connections whose state has its bit set in states. It asks for the listening sockets
// last, because a server may begin to listen and accept a client while the kernel lists the connections.
func (s *Sockets) outgoingIn(states uint32) ([]Connection, error) {
	connections, err := socketsIn(states)
	listeners, listenersErr := socketsIn(1 << listen)
	return s.outgoing(append(connections, listeners...)), errors.Join(err, listenersErr)
}

// socketsIn returns the TCP sockets whose state has its bit set in states.
func socketsIn(states uint32) (all []entry, _ error) {
	var errs []error
	for _, family := range []byte{unix.AF_INET, unix.AF_INET6} {
		request := make([]byte, requestSize)
		request[0], request[1], request[2] = family, unix.IPPROTO_TCP, 1<<(infoType-1)
		binary.NativeEndian.PutUint32(request[4:], states)
		dump := nl.NewNetlinkRequest(unix.SOCK_DIAG_BY_FAMILY, unix.NLM_F_DUMP)
		dump.AddRawData(request)
		errs = append(errs, dump.ExecuteIter(unix.NETLINK_SOCK_DIAG, unix.SOCK_DIAG_BY_FAMILY, func(message []byte) bool {
			if e, ok := decode(message); ok {
				all = append(all, e)
			}
			return true
		}))
	}
	return all, errors.Join(errs...)
}

// entry is a socket.
type entry struct {
	Connection
	state byte
	from  netip.AddrPort
}

// outgoing leaves out those that a listening socket accepted.
func (s *Sockets) outgoing(all []entry) []Connection {
	if s.served == nil {
		s.served = map[uint16]bool{}
	}
	for _, e := range all {
		if e.state == listen {
			s.served[e.from.Port()] = true
		}
	}
	var out []Connection
	for _, e := range all {
		if e.state != listen && !s.served[e.from.Port()] {
			out = append(out, e.Connection)
		}
	}
	return out
}

// decode reads an inet_diag_msg with its attributes.
func decode(message []byte) (entry, bool) {
	if len(message) < messageSize {
		return entry{}, false
	}
	e := entry{state: message[1]}
	address := func(at int) netip.Addr {
		if message[0] == unix.AF_INET {
			return netip.AddrFrom4([4]byte(message[at:]))
		}
		return netip.AddrFrom16([16]byte(message[at:])).Unmap()
	}
	e.from = netip.AddrPortFrom(address(8), binary.BigEndian.Uint16(message[4:]))
	e.To = netip.AddrPortFrom(address(24), binary.BigEndian.Uint16(message[6:]))
	e.Inode = binary.NativeEndian.Uint32(message[68:])
	e.Waiting = e.state == synSent
	attributes, err := nl.ParseRouteAttr(message[messageSize:])
	if err != nil {
		return entry{}, false
	}
	for _, a := range attributes {
		if a.Attr.Type == infoType && e.state == established && len(a.Value) >= infoSize {
			i := infoOf(a.Value)
			e.Sent, e.Received, e.Waiting = i.requests, i.replies, i.waits()
		}
	}
	return e, true
}

// info is a part of tcp_info (include/uapi/linux/tcp.h). Times are in ms ago.
type info struct {
	sent, received, acknowledged uint32
	// unacknowledged packets, and those with data that were sent and received. apart counts acknowledgements without data, except for that
	// of the connection.
	unacknowledged, requests, replies, apart uint32
}

const infoSize = 160 // since Linux 4.6

func infoOf(b []byte) info {
	field := func(at int) uint32 { return binary.NativeEndian.Uint32(b[at:]) }
	return info{sent: field(44), received: field(52), acknowledged: field(56),
		unacknowledged: field(24), requests: field(156), replies: field(152), apart: field(140) - field(152) - 1}
}

// keepAlive is the least time after which anybody asks whether an idle connection is still there, in ms.
const keepAlive = 1000

// waits tells whether something was sent after the last data came. The kernel's clock ticks every 1 to 10 ms, so a busy connection may have
// both at the same time.
func (i info) waits() bool {
	if i.sent != i.received {
		return i.sent < i.received
	}
	return i.unacknowledged > 0 || i.replies == 0 && i.requests > 0 ||
		i.acknowledged < i.received && i.received-i.acknowledged < keepAlive || // that of the request
		i.received < keepAlive && i.requests > 2 && 2*i.apart > i.requests // the peer takes so long for its replies that it acknowledges apart
}
