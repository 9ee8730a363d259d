package policy

import (
	"slices"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Scheduled returns a copy of the containers' settings s, with an unnamed placeholder container appended. The
// placeholder requests the CPU and memory that the scheduler reserves for the Pod beyond the requests in s, so that the
// sum of all requests is the Pod's true reservation. On Fargate, that reservation is a whole machine.
func Scheduled(x trial.Reserved, s trial.Settings) trial.Settings {
	isSidecar := func(c trial.ContainerSettings) bool { return slices.Contains(x.Sidecars, c.Container) }
	cpu, memory := slices.DeleteFunc(slices.Clone(s), isSidecar).Requested()
	allCPU, allMemory := s.Requested()
	rest := scenarios.Resources{
		CPURequest:    max(x.Beside.CPURequest, x.Least.CPURequest-cpu, x.Own.CPURequest-allCPU),
		MemoryRequest: max(x.Beside.MemoryRequest, x.Least.MemoryRequest-memory, x.Own.MemoryRequest-allMemory),
	}
	if x.Fargate {
		machineCPU, machineMemory := fargateMachine(allCPU+rest.CPURequest, allMemory+rest.MemoryRequest)
		rest = scenarios.Resources{CPURequest: machineCPU - allCPU, MemoryRequest: machineMemory - allMemory}
	}
	return append(slices.Clone(s), trial.ContainerSettings{Resources: rest})
}

// fargateMachine returns the smallest Fargate machine that holds these requests, or the requests themselves if no
// machine does. The sizes are from the Amazon EKS User Guide, "Understand Fargate Pod configuration details".
func fargateMachine(cpu scenarios.MilliCPU, memory scenarios.Bytes) (scenarios.MilliCPU, scenarios.Bytes) {
	const (
		gib        = scenarios.GiB
		forKubelet = 256 * scenarios.MiB
	)
	for _, size := range []struct {
		cpu               scenarios.MilliCPU
		least, most, step scenarios.Bytes
	}{
		{250, gib / 2, gib / 2, gib},
		{250, gib, 2 * gib, gib},
		{500, gib, 4 * gib, gib},
		{1000, 2 * gib, 8 * gib, gib},
		{2000, 4 * gib, 16 * gib, gib},
		{4000, 8 * gib, 30 * gib, gib},
		{8000, 16 * gib, 60 * gib, 4 * gib},
		{16000, 32 * gib, 120 * gib, 8 * gib},
	} {
		for offered := size.least; offered <= size.most; offered += size.step {
			if size.cpu >= cpu && offered >= memory+forKubelet {
				return size.cpu, offered
			}
		}
	}
	return cpu, memory
}
