package cgroup

import (
	"bytes"
	"time"
)

// tick is the unit of /proc/stat (USER_HZ).
const tick = 10 * time.Millisecond

// machineCPU reads /proc/stat: the time that all CPUs were not idle, with what a hypervisor stole, and their number. nil: not known.
//
//	cpu  user nice system idle iowait irq softirq steal guest guest_nice
func machineCPU(stat []byte) (busy *time.Duration, cores int) {
	for line := range bytes.Lines(stat) {
		switch words := bytes.Fields(line); {
		case len(words) < 9 || !bytes.HasPrefix(words[0], []byte("cpu")):
		case len(words[0]) > len("cpu"):
			cores++
		default:
			busy = new(time.Duration)
			for _, i := range []int{1, 2, 3, 6, 7, 8} {
				part := duration(number(words[i]), tick)
				if part == nil {
					return nil, 0
				}
				*busy += *part
			}
		}
	}
	return busy, cores
}

// waited is how long the present threads of a cgroup of version 1, which has no pressure files, have waited for a CPU. nil: not known.
//
//	https://docs.kernel.org/scheduler/sched-stats.html#proc-pid-schedstat
func waited(folder string) (sum *time.Duration) {
	for thread := range bytes.FieldsSeq(content(folder, "tasks")) {
		words := bytes.Fields(content("/proc/"+string(thread), "schedstat"))
		if len(words) < 2 {
			continue // it has ended
		}
		if wait := duration(number(words[1]), time.Nanosecond); wait != nil {
			if sum == nil {
				sum = new(time.Duration)
			}
			*sum += *wait
		}
	}
	return sum
}
