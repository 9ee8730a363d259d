package owners

import (
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestATestOfMemoryKeepsTheConfirmedCPU(t *testing.T) {
	annotations := map[string]string{}
	confirm := func(r trial.Resource, values scenarios.Resources) {
		isR := func(l trial.Limit, _ string) bool { return l.Resource == r }
		settings := trial.Settings{{Container: "app", Resources: values}}
		annotations[ConfirmedKey] = ConfirmedText(annotations, settings, isR)
	}
	confirm(trial.CPU, scenarios.Resources{CPURequest: 900})
	confirm(trial.CPU, scenarios.Resources{CPURequest: 400})
	confirm(trial.Memory, scenarios.Resources{CPURequest: 50, MemoryRequest: scenarios.GiB})
	d, err := Read(Workload{Object: Place{Annotations: annotations}})
	if got, _ := d.Confirmed.Of("app"); err != nil || got.CPURequest != 400 || got.MemoryRequest != scenarios.GiB {
		t.Errorf("got %+v and %v", got, err)
	}
}
