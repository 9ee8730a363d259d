package places

import (
	"os"
	"path"
	"regexp"
	"strings"

	"github.com/prometheus/procfs"

	"github.com/plimsoll/plimsoll/internal/process/proc"
	"github.com/plimsoll/plimsoll/trial"
)

// This file reads what the kernel shows of a process in /proc, whatever its runtime is.

// mostDescriptors of a process are read.
const mostDescriptors = 200_000

// serial matches a word with a digit, which tells threads or folders of one kind apart.
var serial = regexp.MustCompile(`[[:xdigit:]]{8,}|\d+`)

// OfProcesses returns the descriptors, threads and connections of the processes with these folders in /proc, or nil if
// none can be read. Open connections of clients are left out, because they follow the load. descriptorLimit is the sum
// of descriptors at which the fullest process would reach its limit.
func OfProcesses(dirs []string) (all map[trial.LeakKind]Amounts, descriptorLimit float64) {
	descriptors, threads, connections := Amounts{}, Amounts{}, Amounts{}
	sockets, _ := proc.TCP(dirs[0]) // without them, connections count as sockets of any kind
	served := map[uint16]bool{}
	for _, s := range sockets {
		served[s.Local.Port()] = served[s.Local.Port()] || s.State == proc.Listening
	}
	var fullest float64
	for _, dir := range dirs {
		targets := descriptorTargets(dir)
		for _, target := range targets {
			s, isTCP := sockets[proc.SocketInode(target)]
			switch {
			case !isTCP:
				descriptors.add(kindOfFile(target), "", 1)
			case !served[s.Local.Port()]:
				connections.add("connections to "+s.Peer.String(), "", 1)
				descriptors.add("connections to "+s.Peer.String(), "", 1)
			case s.State != proc.Established:
				descriptors.add("sockets that clients have closed", "", 1)
			}
		}
		if limits, err := proc.Read(dir, procfs.Proc.Limits); err == nil {
			fullest = max(fullest, float64(len(targets))/float64(max(limits.OpenFiles, 1)))
		}
		tasks, _ := proc.Read(dir, allThreads) // the process may have ended
		for _, thread := range tasks {
			if name, err := thread.Comm(); err == nil {
				threads.add("threads named "+serial.ReplaceAllString(name, "N"), "", 1)
			}
		}
	}
	if fullest == 0 {
		return nil, 0
	}
	return map[trial.LeakKind]Amounts{
		trial.DescriptorLeak: descriptors, trial.ThreadLeak: threads, trial.ConnectionLeak: connections,
	}, descriptors.Sum() / fullest
}

func allThreads(p procfs.Proc) (procfs.Procs, error) { return procfs.AllThreads(p.PID) }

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

// descriptorTargets returns what the descriptors of the process with this folder in /proc lead to. A target that is a
// folder ends with a slash, so that the target counts for itself and not for its parent. procfs can't tell folders from
// files, and reads any number of descriptors.
func descriptorTargets(dir string) (targets []string) {
	folder, err := os.Open(dir + "/fd")
	if err != nil {
		return nil
	}
	defer folder.Close()
	names, _ := folder.Readdirnames(mostDescriptors) // those before an error still count
	for _, name := range names {
		link := dir + "/fd/" + name
		target, err := os.Readlink(link)
		if _, notFolder := os.Lstat(link + "/"); notFolder == nil {
			target += "/"
		}
		if err == nil { // the descriptor may be closed by now
			targets = append(targets, target)
		}
	}
	return targets
}
