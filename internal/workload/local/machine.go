package local

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/internal/process"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/observer/cgroup"
)

// TrialReader returns Read for trials, which have to know the runtime, and whether others took the CPU. It is for one goroutine at a time.
func TrialReader() func(observer.Target) (observer.Sample, error) {
	runtimes := map[observer.Cgroup]*process.Reader{}
	return func(t observer.Target) (observer.Sample, error) {
		s, err := cgroup.ReadWithMachine(t.Cgroup)
		pids, _ := os.ReadFile(filepath.Join(cmp.Or(t.Cgroup.Memory, t.Cgroup.Unified), "cgroup.procs")) // then the runtime is not known
		runtimes[t.Cgroup] = cmp.Or(runtimes[t.Cgroup], new(process.Reader))
		s.Runtime = runtimes[t.Cgroup].Read(strings.Fields(string(pids)), s.MemoryLimit)
		return s, err
	}
}
