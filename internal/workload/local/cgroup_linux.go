package local

import (
	"fmt"

	"github.com/plimsoll/plimsoll/internal/process/proc"
	"github.com/plimsoll/plimsoll/observer"
)

// CgroupOf returns the cgroup that a process is in.
func CgroupOf(pid int) (observer.Cgroup, error) {
	unified, v1, err := hierarchiesOf(proc.Folder(pid))
	if err != nil {
		return observer.Cgroup{}, fmt.Errorf("find the cgroup of process %d: %w", pid, err)
	}
	if hasV1(v1) {
		return observer.Cgroup{Version: 1, CPU: v1["cpu"].own, CPUAcct: v1["cpuacct"].own, Memory: v1["memory"].own}, nil
	}
	if unified.root == "" {
		return observer.Cgroup{}, ErrNoCgroup
	}
	return observer.Cgroup{Version: 2, Unified: unified.own}, nil
}
