package session

import (
	"testing"

	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestCarriedOverFromCompose(t *testing.T) {
	part := func(name string, memory scenarios.Bytes) trial.Result {
		return trial.Result{Verified: true, Settings: trial.Settings{{Container: name, Resources: scenarios.Resources{MemoryLimit: memory}}},
			Evidence: []trial.Evidence{{Limit: trial.Limit{Container: name, Resource: trial.Memory}, Need: 1}}}
	}
	report := reports.Run{Goal: trial.Goal{Application: &trial.Application{Workloads: []trial.Workload{{Name: "web"}, {Name: "cart"}}}},
		Result: &trial.Step{Result: &trial.Result{Verified: true, Parts: []trial.Result{part("web", 100), part("cart", 200)}}}}
	cpu, memory := trial.Limit{Container: "app", Resource: trial.CPU}, trial.Limit{Container: "app", Resource: trial.Memory}
	goal := trial.Goal{Before: trial.Settings{{Container: "proxy"}, {Container: "app"}}, Limits: []trial.Searched{{Limit: cpu, Max: 4000}, {Limit: memory}}}
	got, err := carriedOver("report.json", report, "cart", goal)
	if err != nil || got.Under().Limit(memory) != 200 || got.Under().Limit(cpu) != 4000 || got.Settings[0].MemoryLimit != 0 || got.Evidence[0].Limit != memory {
		t.Errorf("%+v, %v", got, err)
	}
	if _, err := carriedOver("report.json", report, "mail", goal); err == nil {
		t.Error("a workload without a service of its name got values")
	}
}
