package trial

import (
	"fmt"

	"github.com/plimsoll/plimsoll/scenarios"
)

// quotaStep is what runc rounds a CPU quota up to under the systemd cgroup driver, which most clusters use: systemd takes whole
// percents of a core.
const quotaStep scenarios.MilliCPU = 10

// Steps are the amounts of which a search tries and recommends multiples. 0 allows every value.
type Steps struct {
	CPU    scenarios.MilliCPU `json:"cpu_millicores"`
	Memory scenarios.Bytes    `json:"memory_bytes"`
}

// clusterSteps give values that people write, and that every node enforces as they are written.
func clusterSteps() Steps { return Steps{CPU: quotaStep, Memory: scenarios.MiB} }

// of returns the step in millicores or bytes, 1 at least.
func (s Steps) of(r Resource) int64 {
	if r == CPU {
		return max(int64(s.CPU), 1)
	}
	return max(int64(s.Memory), 1)
}

// Down returns the largest multiple of the step that does not exceed value.
func (s Steps) Down(r Resource, value int64) int64 { return value - value%s.of(r) }

// Up returns the least multiple of the step that is not below value.
func (s Steps) Up(r Resource, value int64) int64 { return s.Down(r, value+s.of(r)-1) }

// RoundUp returns the next round value (see Resource.RoundUp) that is a multiple of the step.
func (s Steps) RoundUp(r Resource, x float64) int64 { return s.Up(r, r.RoundUp(x)) }

// narrowed moves both bounds inwards to a step. Bounds with no step between them stay: the user asked for such a value.
func (s Steps) narrowed(l Searched) Searched {
	if least, most := s.Up(l.Resource, l.Min), s.Down(l.Resource, l.Max); least <= most {
		l.Min, l.Max = least, most
	}
	return l
}

// roundedUp is true if a node made the quota in force out of limit by rounding it up.
func roundedUp(limit, inForce scenarios.MilliCPU) bool {
	return inForce > limit && int64(inForce) == clusterSteps().Up(CPU, int64(limit))
}

// OtherCPULimit says how the CPU limit in force differs from the limit under test; "" if it is that limit, or that limit rounded up
// to the next 10m. 0 is "not set".
func OtherCPULimit(limit, inForce scenarios.MilliCPU) string {
	switch {
	case inForce == limit || roundedUp(limit, inForce):
		return ""
	case inForce == 0:
		return fmt.Sprintf("its node does not enforce its CPU limit of %v; a kubelet sets no quota with cpuCFSQuota: false, "+
			"or for a Guaranteed Pod with whole cores under cpuManagerPolicy: static", limit)
	}
	return fmt.Sprintf("its CPU limit was %v instead of %v", inForce, limit)
}
