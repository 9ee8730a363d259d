package cgroup

import (
	"bytes"
	"time"

	"github.com/prometheus/procfs"

	"github.com/plimsoll/plimsoll/internal/process/proc"
)

// machineCPU returns the time that all CPUs were not idle, with what a hypervisor stole, and their number. busy is nil
// if stat has no CPU.
func machineCPU(stat procfs.Stat) (busy *time.Duration, cores int) {
	if len(stat.CPU) == 0 {
		return nil, 0
	}
	cpu := stat.CPUTotal
	seconds := cpu.User + cpu.Nice + cpu.System + cpu.IRQ + cpu.SoftIRQ + cpu.Steal
	return new(time.Duration(seconds * float64(time.Second)).Round(time.Millisecond)), len(stat.CPU)
}

// waited is how long the present threads of a cgroup of version 1, which has no pressure files, have waited for a CPU. nil: not known.
//
//	https://docs.kernel.org/scheduler/sched-stats.html#proc-pid-schedstat
func waited(folder string) (sum *time.Duration) {
	for thread := range bytes.FieldsSeq(content(folder, "tasks")) {
		stat, err := proc.Read("/proc/"+string(thread), procfs.Proc.Schedstat)
		if err != nil {
			continue // the thread has ended
		}
		if sum == nil {
			sum = new(time.Duration)
		}
		*sum += time.Duration(stat.WaitingNanoseconds)
	}
	return sum
}
