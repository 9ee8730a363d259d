package loadgen

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/plimsoll/plimsoll/internal/process/proc"
	"github.com/plimsoll/plimsoll/scenarios"
)

func readProcessCounters() processCounters {
	u := processCounters{at: time.Now()}
	var usage unix.Rusage
	if unix.Getrusage(unix.RUSAGE_SELF, &usage) == nil {
		u.cpu = time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
		u.peak = scenarios.Bytes(usage.Maxrss) * scenarios.KiB
	}
	if groups, err := proc.Read(proc.Self, procfs.Proc.Cgroups); err == nil {
		u.periods, u.throttled = readThrottling(cpuStatFiles(groups))
	}
	u.runDelay = readRunDelay()
	return u
}

// cpuStatFiles returns where the cpu.stat of these cgroups may be. Version 1 comes first: if both are mounted, only one
// has the cpu controller. Without a cgroup namespace the path is the host's, and only the mount's root is visible.
func cpuStatFiles(groups []procfs.Cgroup) []string {
	var files []string
	for _, g := range groups {
		if slices.Contains(g.Controllers, "cpu") {
			files = slices.Insert(files, 0, "/sys/fs/cgroup/cpu"+g.Path+"/cpu.stat", "/sys/fs/cgroup/cpu/cpu.stat")
		} else if g.HierarchyID == 0 {
			files = append(files, filepath.Join("/sys/fs/cgroup", g.Path, "cpu.stat"), "/sys/fs/cgroup/cpu.stat")
		}
	}
	return files
}

// Without a CPU quota the kernel counts no periods: both are nil.
func readThrottling(files []string) (periods, throttled *int64) {
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			continue
		}
		return counterIn(text, "nr_periods"), counterIn(text, "nr_throttled")
	}
	return nil, nil
}

func counterIn(text []byte, name string) *int64 {
	for line := range bytes.Lines(text) {
		fields := bytes.Fields(line)
		if len(fields) == 2 && string(fields[0]) == name {
			if n, err := strconv.ParseInt(string(fields[1]), 10, 64); err == nil {
				return &n
			}
		}
	}
	return nil
}

// readRunDelay sums the nanoseconds that threads spent on a run queue (kernel.org,
// Documentation/scheduler/sched-stats.rst). Threads that have ended are missing.
func readRunDelay() *time.Duration {
	var sum *time.Duration
	threads, _ := procfs.AllThreads(os.Getpid()) // without them, the delay stays unknown
	for _, thread := range threads {
		if stat, err := thread.Schedstat(); err == nil { // the thread may have ended
			sum = cmp.Or(sum, new(time.Duration))
			*sum += time.Duration(stat.WaitingNanoseconds)
		}
	}
	return sum
}
