package autoscaling

import (
	"testing"

	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestReservedBeside(t *testing.T) {
	cpu := func(m scenarios.MilliCPU) scenarios.Resources { return scenarios.Resources{CPURequest: m} }
	s := Snapshot{Workload: Workload{Containers: []Container{{Name: "migrate", Role: Init, Resources: cpu(1000)}, {Name: "app", Role: App, Resources: cpu(1000)}}}}
	s.Pods = []Pod{{Containers: append([]Container{{Name: "mesh", Role: Sidecar, Resources: cpu(100)}}, s.Workload.Containers...)}}
	for request, want := range map[scenarios.MilliCPU]scenarios.MilliCPU{20: 1100, 1500: 1600} {
		own := trial.Settings{{Container: "app", Resources: cpu(request)}}
		if got, _ := policy.Scheduled(ReservedBeside(own, s), own).Requested(); got != want {
			t.Errorf("a request of %v reserves %v, want %v", request, got, want)
		}
	}
}
