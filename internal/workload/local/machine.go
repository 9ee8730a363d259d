package local

import (
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/observer/cgroup"
)

// ReadWithMachine is Read for trials, which have to know whether others took the CPU.
func ReadWithMachine(t observer.Target) (observer.Sample, error) {
	return cgroup.ReadWithMachine(t.Cgroup)
}
