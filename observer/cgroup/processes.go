package cgroup

import (
	"strings"

	"github.com/prometheus/procfs"

	"github.com/plimsoll/plimsoll/internal/process/proc"
	"github.com/plimsoll/plimsoll/scenarios"
)

// mostProcesses are asked each second. Of more, these stand for all.
const mostProcesses = 32

// anonOfProcesses adds up the anonymous memory of the processes in a cgroup; nil if none could be read.
func anonOfProcesses(folder string) *scenarios.Bytes {
	pids := strings.Fields(string(content(folder, "cgroup.procs")))
	var sum, read int64
	for _, pid := range pids[:min(len(pids), mostProcesses)] {
		status, err := proc.Read("/proc/"+pid, procfs.Proc.NewStatus)
		if err == nil && status.RssAnon > 0 { // the process may have ended, and a zombie has a status without memory
			sum += int64(status.RssAnon)
			read++
		}
	}
	if read == 0 {
		return nil
	}
	if len(pids) > mostProcesses {
		sum = sum * int64(len(pids)) / read
	}
	return new(scenarios.Bytes(sum))
}
