package ranking

import (
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestOvercommit(t *testing.T) {
	running := func(name string, pods int, request, limit scenarios.Bytes) Workload {
		c := Container{Name: "app", Resources: scenarios.Resources{MemoryRequest: request, MemoryLimit: limit}}
		return Workload{Name: name, Replicas: pods, Containers: []Container{c}}
	}
	proposal := func(name string, request, newRequest, limit, newLimit int64) trial.Proposal {
		l := trial.Limit{Container: "app", Resource: trial.Memory}
		return trial.Proposal{Name: name, Values: []trial.ProposedValue{
			{Limit: l, Setting: trial.RequestSetting, Now: request, New: newRequest},
			{Limit: l, Setting: trial.LimitSetting, Now: limit, New: newLimit},
		}}
	}
	r := Reading{NodeMemory: new(scenarios.Bytes(4000)), Workloads: []Workload{
		running("web", 2, 500, 1000), running("only-a-limit", 1, 200, 200), running("open", 3, 200, 0),
		running("by-a-limit-range", 1, 200, 800), running("idle", 0, 900, 0),
	}}
	proposals := []trial.Proposal{
		proposal("web", 500, 100, 1000, 1000), proposal("only-a-limit", 0, 0, 200, 400),
		proposal("open", 200, 100, 0, 0), proposal("by-a-limit-range", 0, 100, 0, 0),
	}
	// The requests fall from 2000 to 1000, and the limits rise from 3000 to 3200.
	o := OvercommitOf(r, proposals)
	got := [4]float64{*o.Today.OverNodes, *o.New.OverNodes, *o.OverShrunkNodes, *o.New.OverRequests}
	if got != [4]float64{0.75, 0.8, 1.6, 3200.0 / 700} || o.New.Unlimited != 3 {
		t.Errorf("%v, and %d without a limit", got, o.New.Unlimited)
	}
	if o := OvercommitOf(r, nil); o.New != nil || o.OverShrunkNodes != nil {
		t.Errorf("without values: %+v", o)
	}
	r.NodeMemory = nil
	if o := OvercommitOf(r, proposals); o.Today.OverNodes != nil || o.OverShrunkNodes != nil {
		t.Errorf("without nodes: %+v", o)
	}
}
