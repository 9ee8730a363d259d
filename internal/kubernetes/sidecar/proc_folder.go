package sidecar

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"

	"github.com/prometheus/procfs"

	"github.com/plimsoll/plimsoll/internal/process/proc"
	"github.com/plimsoll/plimsoll/scenarios"
)

// procFolder is where /proc is mounted. Every user may read the files that its methods read (proc(5)).
type procFolder string

// of returns the folder of the process with this ID.
func (p procFolder) of(pid string) string { return filepath.Join(string(p), pid) }

// terminationLog matches a mount that the kubelet gives every container: the file pods/UID/containers/NAME/RANDOM of
// the kubelet's own folder.
var terminationLog = regexp.MustCompile(`/containers/([^/]+)/[0-9a-f]{8}$`)

// byContainer returns the IDs of the processes, by the name of their container.
func (p procFolder) byContainer() map[string][]string {
	all := map[string][]string{}
	entries, _ := os.ReadDir(string(p)) // then no process is in sight, and the rows say so
	for _, e := range entries {
		if _, err := strconv.Atoi(e.Name()); err != nil {
			continue
		}
		var containers []string
		mounts, _ := proc.Read(p.of(e.Name()), procfs.Proc.MountInfo) // the process may have ended
		for _, m := range mounts {
			if found := terminationLog.FindStringSubmatch(m.Root); found != nil {
				containers = append(containers, found[1])
			}
		}
		if len(containers) == 1 { // a process that sees the files of the node has those of many containers
			all[containers[0]] = append(all[containers[0]], e.Name())
		}
	}
	return all
}

// user returns the user and the group of a process, or nil if the process has ended.
func (p procFolder) user(pid string) *User {
	status, err := proc.Read(p.of(pid), procfs.Proc.NewStatus)
	if err != nil {
		return nil
	}
	return &User{int64(status.UIDs[0]), int64(status.GIDs[0])}
}

// mappedOf is how many processes are asked for their mapped files. The workers of a server all map the same.
const mappedOf = 8

// mostMapped returns the largest amount of mapped files that one of the processes has in memory.
func (p procFolder) mostMapped(pids []string) (most scenarios.Bytes) {
	for _, pid := range pids[:min(len(pids), mappedOf)] {
		status, _ := proc.Read(p.of(pid), procfs.Proc.NewStatus) // a process that has ended maps nothing
		most = max(most, scenarios.Bytes(status.RssFile))
	}
	return most
}

// received returns the bytes that all interfaces but the loopback have received, or nil if that is not known.
func (p procFolder) received() *scenarios.Bytes {
	mount, err := procfs.NewFS(string(p))
	if err != nil {
		return nil
	}
	interfaces, err := mount.NetDev()
	delete(interfaces, "lo")
	if err != nil || len(interfaces) == 0 {
		return nil
	}
	return new(scenarios.Bytes(interfaces.Total().RxBytes))
}
