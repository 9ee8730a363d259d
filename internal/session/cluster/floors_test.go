package cluster

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Under assumed traffic no value ends below what the live Pods use.
func TestFloors(t *testing.T) {
	f := floors{seen: []trial.Range{{Container: "app", Resource: trial.CPU, Min: 300}, {Container: "app", Resource: trial.Memory, Min: 90 << 20}}}
	goal, err := f.within(trial.Goal{Limits: []trial.Searched{
		{Limit: trial.Limit{Container: "app", Resource: trial.CPU}, Min: 50, Max: 4000},
		{Limit: trial.Limit{Container: "app", Resource: trial.Memory}, Min: 16 << 20, Max: 64 << 20},
		{Limit: trial.Limit{Container: "proxy", Resource: trial.CPU}, Min: 50, Max: 4000},
	}})
	if err != nil || goal.Limits[0].Min != 300 || goal.Limits[1].Min != 64<<20 || goal.Limits[2].Min != 50 {
		t.Errorf("%v: limits %+v", err, goal.Limits)
	}
	low := trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: 20, CPULimit: 400}}, {Container: "proxy", Resources: scenarios.Resources{CPURequest: 10, CPULimit: 50}}}
	if got := goal.Allowed(low); got[0].CPURequest != 300 || got[1].CPURequest != 10 {
		t.Errorf("requests %v and %v", got[0].CPURequest, got[1].CPURequest)
	}

	result := trial.Result{Outcome: trial.Derived, Verified: true, Settings: trial.Settings{{Container: "app",
		Resources: scenarios.Resources{CPURequest: 300, CPULimit: 0, MemoryRequest: 50 << 20, MemoryLimit: 80 << 20}}}}
	f.raise(&result)
	want := scenarios.Resources{CPURequest: 300, CPULimit: 0, MemoryRequest: 90 << 20, MemoryLimit: 90 << 20}
	if diff := cmp.Diff(want, result.Settings[0].Resources); diff != "" || result.Verified || result.Outcome != trial.NotConfirmed || len(result.Warnings) != 1 {
		t.Errorf("%+v\n%s", result, diff)
	}

	// The live Pods use a little more than at the start: the requests follow, and the limits are still those that were tested.
	result = trial.Result{Outcome: trial.Derived, Verified: true, Settings: trial.Settings{{Container: "app",
		Resources: scenarios.Resources{CPURequest: 299, CPULimit: 400, MemoryRequest: 90<<20 - 1, MemoryLimit: 120 << 20}}}}
	f.raise(&result)
	want = scenarios.Resources{CPURequest: 300, CPULimit: 400, MemoryRequest: 90 << 20, MemoryLimit: 120 << 20}
	if diff := cmp.Diff(want, result.Settings[0].Resources); diff != "" || !result.Verified || result.Outcome != trial.Derived || len(result.Warnings) > 0 {
		t.Errorf("%+v\n%s", result, diff)
	}
}
