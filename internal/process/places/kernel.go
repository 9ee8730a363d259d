package places

import (
	"encoding/binary"
	"encoding/hex"
	"net/netip"
	"os"
	"path"
	"regexp"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/trial"
)

// This file reads what the kernel shows of a process in /proc, whatever its runtime is.

// mostEntries of a folder in /proc are read.
const mostEntries = 200_000

// socket is a line of /proc/net/tcp.
type socket struct {
	local, peer netip.AddrPort
	state       string
}

// The states of a socket, as /proc/net/tcp writes them.
const established, listening = "01", "0A"

var (
	openFilesLimit = regexp.MustCompile(`Max open files +(\d+)`)
	// serial matches a word with a digit, which tells threads or folders of one kind apart.
	serial = regexp.MustCompile(`[[:xdigit:]]{8,}|\d+`)
)

// OfProcesses returns the descriptors, threads and connections of the processes with these folders in /proc, or nil if
// none can be read. Open connections of clients are left out, because they follow the load. descriptorLimit is the sum
// of descriptors at which the fullest process would reach its limit.
func OfProcesses(dirs []string) (all map[trial.LeakKind]Amounts, descriptorLimit float64) {
	descriptors, threads, connections := Amounts{}, Amounts{}, Amounts{}
	sockets := socketsOf(dirs[0])
	served := map[uint16]bool{}
	for _, s := range sockets {
		served[s.local.Port()] = served[s.local.Port()] || s.state == listening
	}
	var fullest float64
	for _, dir := range dirs {
		targets := linksIn(dir + "/fd")
		for _, target := range targets {
			s, isTCP := sockets[target]
			switch {
			case !isTCP:
				descriptors.add(kindOfFile(target), "", 1)
			case !served[s.local.Port()]:
				connections.add("connections to "+s.peer.String(), "", 1)
				descriptors.add("connections to "+s.peer.String(), "", 1)
			case s.state != established:
				descriptors.add("sockets that clients have closed", "", 1)
			}
		}
		if found := openFilesLimit.FindStringSubmatch(content(dir + "/limits")); found != nil {
			limit, _ := strconv.ParseFloat(found[1], 64) // the pattern has only digits
			fullest = max(fullest, float64(len(targets))/max(limit, 1))
		}
		for _, thread := range namesIn(dir + "/task") {
			name := strings.TrimSpace(content(dir + "/task/" + thread + "/comm"))
			threads.add("threads named "+serial.ReplaceAllString(name, "N"), "", 1)
		}
	}
	if fullest == 0 {
		return nil, 0
	}
	return map[trial.LeakKind]Amounts{
		trial.DescriptorLeak: descriptors, trial.ThreadLeak: threads, trial.ConnectionLeak: connections,
	}, descriptors.Sum() / fullest
}

// kindOfFile describes the target of a descriptor without its name, which may be that of a user's data.
func kindOfFile(target string) string {
	if strings.HasPrefix(target, "/") {
		return "files in " + serial.ReplaceAllString(path.Dir(target), "N")
	}
	kind, detail, _ := strings.Cut(target, ":")
	if kind == "anon_inode" {
		kind = strings.Trim(detail, "[]")
	}
	return "of the kind " + kind
}

// listeningAddresses returns the addresses on loopback at which the process with this folder in /proc listens.
func listeningAddresses(dir string) (all []netip.AddrPort) {
	sockets := socketsOf(dir)
	for _, target := range linksIn(dir + "/fd") {
		switch s := sockets[target]; {
		case s.state == listening && s.local.Addr().IsUnspecified():
			all = append(all, netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), s.local.Port()))
		case s.state == listening && s.local.Addr().IsLoopback():
			all = append(all, s.local)
		}
	}
	return all
}

// socketsOf returns the TCP sockets in the network of a process, by the targets of their descriptors.
func socketsOf(dir string) map[string]socket {
	const local, peer, state, inode = 1, 2, 3, 9
	all := map[string]socket{}
	for line := range strings.Lines(content(dir+"/net/tcp") + content(dir+"/net/tcp6")) {
		if f := strings.Fields(line); len(f) > inode && f[inode] != "0" {
			all["socket:["+f[inode]+"]"] = socket{addressIn(f[local]), addressIn(f[peer]), f[state]}
		}
	}
	return all
}

// addressIn reads an address of /proc/net/tcp, which has groups of four bytes in the order of the machine.
func addressIn(text string) netip.AddrPort {
	host, portText, _ := strings.Cut(text, ":")
	raw, _ := hex.DecodeString(host) // the heading gives no valid address
	for at := 0; at+4 <= len(raw); at += 4 {
		binary.NativeEndian.PutUint32(raw[at:], binary.BigEndian.Uint32(raw[at:]))
	}
	address, _ := netip.AddrFromSlice(raw)
	port, _ := strconv.ParseUint(portText, 16, 16)
	return netip.AddrPortFrom(address.Unmap(), uint16(port))
}

// linksIn returns the targets of the links in a folder. A target that is a folder ends with a slash, so that the target
// counts for itself and not for its parent. A link may be gone by the time it is read.
func linksIn(folder string) (targets []string) {
	for _, name := range namesIn(folder) {
		target, err := os.Readlink(folder + "/" + name)
		if _, notFolder := os.Lstat(folder + "/" + name + "/"); notFolder == nil {
			target += "/"
		}
		if err == nil {
			targets = append(targets, target)
		}
	}
	return targets
}

// namesIn returns the names in a folder, or nil if its process has ended.
func namesIn(folder string) []string {
	f, err := os.Open(folder)
	if err != nil {
		return nil
	}
	defer f.Close()
	names, _ := f.Readdirnames(mostEntries) // those before an error still count
	return names
}

// content returns a file of /proc, or "" if its process has ended.
func content(file string) string {
	data, _ := os.ReadFile(file)
	return string(data)
}
