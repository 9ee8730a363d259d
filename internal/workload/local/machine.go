package local

import (
	"cmp"

	"github.com/plimsoll/plimsoll/internal/process"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/observer/cgroup"
)

// TrialReader returns Read for trials, which have to know the runtime, and whether others took the CPU. It is for one goroutine at a time.
func TrialReader() func(observer.Target) (observer.Sample, error) {
	runtimes := map[observer.Cgroup]*process.Reader{}
	return func(t observer.Target) (observer.Sample, error) {
		s, err := cgroup.ReadWithMachine(t.Cgroup)
		runtimes[t.Cgroup] = cmp.Or(runtimes[t.Cgroup], new(process.Reader))
		s.Runtime = runtimes[t.Cgroup].Read(process.IDs(t.Cgroup), s.MemoryLimit)
		return s, err
	}
}
