package connections

import (
	"encoding/binary"
	"errors"
	"net/netip"

	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// Numbers of include/uapi/linux/tcp_metrics.h.
const (
	getMetrics           = 1
	metricsV4, metricsV6 = 1, 2
)

// Closed are the addresses with which this network namespace had a TCP connection that has ended, whichever side opened it. The kernel
// remembers them to tune later connections, so a connection shows here that was too short for Opened.
func Closed() (all []netip.Addr, err error) {
	var family uint16
	err = askGeneric(unix.GENL_ID_CTRL, unix.CTRL_CMD_GETFAMILY, 0, func(kind uint16, value []byte) {
		if kind == unix.CTRL_ATTR_FAMILY_ID && len(value) >= 2 {
			family = binary.NativeEndian.Uint16(value)
		}
	}, nl.NewRtAttr(unix.CTRL_ATTR_FAMILY_NAME, nl.ZeroTerminated("tcp_metrics")))
	if err != nil || family == 0 {
		return nil, errors.Join(err, errors.ErrUnsupported)
	}
	all = []netip.Addr{}
	err = askGeneric(int(family), getMetrics, unix.NLM_F_DUMP, func(kind uint16, value []byte) {
		if address, ok := netip.AddrFromSlice(value); ok && (kind == metricsV4 || kind == metricsV6) {
			all = append(all, address.Unmap())
		}
	})
	return all, err
}

// askGeneric sends a command of generic netlink, and calls read for each attribute of the replies.
func askGeneric(family int, command uint8, flags int, read func(kind uint16, value []byte), arguments ...*nl.RtAttr) error {
	request := nl.NewNetlinkRequest(family, flags)
	request.AddRawData([]byte{command, 1, 0, 0}) // genlmsghdr, of version 1
	for _, a := range arguments {
		request.AddRawData(a.Serialize())
	}
	return request.ExecuteIter(unix.NETLINK_GENERIC, 0, func(message []byte) bool {
		attributes, _ := nl.ParseRouteAttr(message[min(unix.GENL_HDRLEN, len(message)):]) // the kernel wrote them
		for _, a := range attributes {
			read(a.Attr.Type, a.Value)
		}
		return true
	})
}
