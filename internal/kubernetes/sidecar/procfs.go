package sidecar

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/scenarios"
)

// procfs is where /proc is mounted. Every user may read the files that its methods read (proc(5)).
type procfs string

func (p procfs) path(pid, name string) string { return filepath.Join(string(p), pid, name) }

// content is empty if the file can't be read: its process may have ended.
func content(path string) string {
	data, _ := os.ReadFile(path)
	return string(data)
}

// terminationLog is a mount that the kubelet gives every container: the file pods/UID/containers/NAME/RANDOM of its own folder.
var terminationLog = regexp.MustCompile(`(?m)^\d+ \d+ \S+ \S*/containers/([^/\s]+)/[0-9a-f]{8} `)

// byContainer returns the IDs of the processes, by the name of their container.
func (p procfs) byContainer() map[string][]string {
	all := map[string][]string{}
	entries, _ := os.ReadDir(string(p)) // then no process is in sight, and the rows say so
	for _, e := range entries {
		if _, err := strconv.Atoi(e.Name()); err != nil {
			continue
		}
		// A process that sees the files of the node has those of many containers.
		if found := terminationLog.FindAllStringSubmatch(content(p.path(e.Name(), "mountinfo")), 2); len(found) == 1 {
			all[found[0][1]] = append(all[found[0][1]], e.Name())
		}
	}
	return all
}

// status returns the first number of a line in the status of a process.
func status(text, name string) (n int64, ok bool) {
	_, rest, _ := strings.Cut(text, "\n"+name+":")
	line, _, _ := strings.Cut(rest, "\n")
	words := strings.Fields(line)
	if len(words) == 0 {
		return 0, false
	}
	n, err := strconv.ParseInt(words[0], 10, 64)
	return n, err == nil
}

// user is nil if the process has ended.
func (p procfs) user(pid string) *User {
	text := content(p.path(pid, "status"))
	uid, hasUser := status(text, "Uid")
	gid, hasGroup := status(text, "Gid")
	if !hasUser || !hasGroup {
		return nil
	}
	return &User{uid, gid}
}

// mappedOf is how many processes are asked for their mapped files. The workers of a server all map the same.
const mappedOf = 8

func (p procfs) mostMapped(pids []string) (most scenarios.Bytes) {
	for _, pid := range pids[:min(len(pids), mappedOf)] {
		kib, _ := status(content(p.path(pid, "status")), "RssFile")
		most = max(most, scenarios.Bytes(kib)*scenarios.KiB)
	}
	return most
}

// received adds up the bytes of all interfaces but the loopback; nil: not known.
func (p procfs) received() (sum *scenarios.Bytes) {
	for line := range strings.Lines(content(p.path("self", "net/dev"))) {
		name, counters, _ := strings.Cut(line, ":")
		words := strings.Fields(counters)
		if len(words) == 0 || strings.TrimSpace(name) == "lo" {
			continue
		}
		n, err := strconv.ParseInt(words[0], 10, 64)
		if err != nil {
			return nil
		}
		if sum == nil {
			sum = new(scenarios.Bytes)
		}
		*sum += scenarios.Bytes(n)
	}
	return sum
}
