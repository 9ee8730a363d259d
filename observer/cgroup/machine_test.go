package cgroup

import (
	"testing"
	"time"
)

func TestMachineCPULeavesOutIdleTimeAndGuests(t *testing.T) {
	busy, cores := machineCPU([]byte("cpu  100 20 30 9000 500 1 2 47 11 0\ncpu0 1 1 1 1 1 1 1 1 0 0\ncpu1 1 1 1 1 1 1 1 1 0 0\nctxt 5\n"))
	if busy == nil || *busy != 2*time.Second || cores != 2 {
		t.Errorf("busy %v of %d cores", busy, cores)
	}
	if busy, _ := machineCPU(nil); busy != nil {
		t.Errorf("busy %v without a file", *busy)
	}
}
