package proc

//lint:file-ignore SA1019 procfs recommends netlink, which shows only the network of the caller, and not a container's

import (
	"errors"
	"io/fs"
	"maps"
	"net"
	"net/netip"
	"strconv"
	"strings"

	"github.com/prometheus/procfs"
)

// Socket is a TCP socket. An IPv4 address is never mapped into IPv6.
type Socket struct {
	Local, Peer netip.AddrPort
	State       uint64
}

// These are the states of a Socket that callers ask for (include/net/tcp_states.h in Linux).
const (
	Established = 1
	Listening   = 10
)

// TCP returns the TCP sockets in the network of the process with this folder, by inode.
func TCP(dir string) (map[uint32]Socket, error) {
	all, err := readTable(dir, procfs.FS.NetTCP)
	if err != nil {
		return nil, err
	}
	ipv6, err := readTable(dir, procfs.FS.NetTCP6)
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // a machine without IPv6 has no such table
		return nil, err
	}
	maps.Copy(all, ipv6)
	return all, nil
}

// readTable returns the sockets of one table that belong to a process. The other sockets have no inode.
func readTable(dir string, table func(procfs.FS) (procfs.NetTCP, error)) (map[uint32]Socket, error) {
	process, err := procfs.NewFS(dir) // the folder of a process has a folder net, as /proc itself has
	if err != nil {
		return nil, err
	}
	lines, err := table(process)
	if err != nil {
		return nil, err
	}
	all := map[uint32]Socket{}
	for _, l := range lines {
		if l.Inode != 0 {
			all[uint32(l.Inode)] = Socket{addrPort(l.LocalAddr, l.LocalPort), addrPort(l.RemAddr, l.RemPort), l.St}
		}
	}
	return all, nil
}

func addrPort(ip net.IP, port uint64) netip.AddrPort {
	address, _ := netip.AddrFromSlice(ip) // procfs gives 4 or 16 bytes
	return netip.AddrPortFrom(address.Unmap(), uint16(port))
}

// SocketInodes returns the inodes of the sockets that the process with this folder has open.
func SocketInodes(dir string) ([]uint32, error) {
	// procfs skips the descriptors that this user may not read. The link to the executable needs the same permission.
	if _, err := Read(dir, procfs.Proc.Executable); err != nil {
		return nil, err
	}
	targets, err := Read(dir, procfs.Proc.FileDescriptorTargets)
	var inodes []uint32
	for _, target := range targets {
		if inode := SocketInode(target); inode != 0 {
			inodes = append(inodes, inode)
		}
	}
	return inodes, err
}

// ListeningAddresses returns the addresses at which the process with this folder listens.
func ListeningAddresses(dir string) (all []netip.AddrPort) {
	sockets, _ := TCP(dir) // the process may have ended
	own, _ := SocketInodes(dir)
	for _, inode := range own {
		if s := sockets[inode]; s.State == Listening {
			all = append(all, s.Local)
		}
	}
	return all
}

// OnLoopback returns the address at which to reach a listener: 127.0.0.1 if that listener takes every address.
func OnLoopback(listener netip.AddrPort) netip.AddrPort {
	if listener.Addr().IsUnspecified() {
		return netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), listener.Port())
	}
	return listener
}

// SocketInode returns the inode in a descriptor's target such as "socket:[7]", or 0 if the target is no socket.
func SocketInode(target string) uint32 {
	number, isSocket := strings.CutPrefix(target, "socket:[")
	if !isSocket {
		return 0
	}
	inode, _ := strconv.ParseUint(strings.TrimSuffix(number, "]"), 10, 32) // the kernel writes only digits
	return uint32(inode)
}
