package cgroup

import (
	"testing"
	"time"

	"github.com/prometheus/procfs"
)

func TestMachineCPULeavesOutIdleTimeAndGuests(t *testing.T) {
	total := procfs.CPUStat{User: 1, Nice: 0.2, System: 0.3, Idle: 90, Iowait: 5, IRQ: 0.01, SoftIRQ: 0.02,
		Steal: 0.47, Guest: 0.11}
	busy, cores := machineCPU(procfs.Stat{CPUTotal: total, CPU: map[int64]procfs.CPUStat{0: {}, 1: {}}})
	if busy == nil || *busy != 2*time.Second || cores != 2 {
		t.Errorf("busy %v of %d cores", busy, cores)
	}
	if busy, _ := machineCPU(procfs.Stat{}); busy != nil {
		t.Errorf("busy %v without a file", *busy)
	}
}
