package screen

import (
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestTrials(t *testing.T) {
	cpu, memory := trial.Limit{Container: "app", Resource: trial.CPU}, trial.Limit{Container: "app", Resource: trial.Memory}
	at := func(cpu scenarios.MilliCPU) trial.Settings {
		return trial.Settings{{Container: "app", Resources: scenarios.Resources{CPULimit: cpu, MemoryLimit: 512 * scenarios.MiB}}}
	}
	slo, err := scenarios.ParseSLO("p99 < 50ms")
	if err != nil {
		t.Fatal(err)
	}
	goal := trial.Goal{Before: at(1000), Replicas: 2, SLOs: map[string][]scenarios.SLO{"short": {slo}},
		Limits: []trial.Searched{{Limit: cpu, Min: 10, Max: 2000}, {Limit: memory, Min: int64(16 * scenarios.MiB), Max: int64(512 * scenarios.MiB)}}}
	used := trial.Observation{Containers: []trial.ContainerUse{{Container: "app", CPU: new(0.2), WorkingSet: new(64 * scenarios.MiB)}}}
	probe := func(from, to int64) trial.Step {
		return trial.Step{Purpose: trial.Probe, Scenario: "short", Settings: at(scenarios.MilliCPU(to)), Change: &trial.Change{Limit: cpu, From: from, To: to}, Reason: "210m is too little, 440m is enough"}
	}
	search := Trials{Title: "tuning web", Goal: goal, Budget: time.Hour, Searches: true, Ended: []trial.Trial{
		{Number: 1, Step: trial.Step{Purpose: trial.Begin, Scenario: "short", Settings: at(2000)}, Observation: used, Verdict: trial.Verdict{Judgement: trial.Pass, Why: "every SLO met"}, Elapsed: time.Minute},
	}}
	failed := trial.Trial{Number: 2, Step: probe(2000, 300), Observation: used, Verdict: trial.Verdict{Judgement: trial.Fail, Mode: trial.CPUPegged, Why: "p99 was 120 ms, allowed 50 ms", Culprit: &cpu}, Elapsed: time.Minute}

	running := runner.Progress{Step: probe(300, 360), Phase: runner.Starting, Planned: time.Minute}
	events := []tea.Msg{Progress{noon, running}, failed, Progress{noon, running}}
	frames(t, "trials-starting", search, events...)
	running.Phase = runner.Loading
	running.Containers = []trial.ContainerUse{{Container: "app", CPULimit: 360, MemoryLimit: 512 * scenarios.MiB}, {Container: "app", Replica: 1, CPULimit: 360, MemoryLimit: 512 * scenarios.MiB}}
	for i := range 40 {
		share := float64(i+1) / 40
		second := trial.Second{At: time.Duration(i+1) * time.Second, Offered: 200 * share, Throughput: 199 * share, P50: new(3 * time.Millisecond), P99: new(time.Duration(share * 40e6)),
			Containers: []trial.ContainerSecond{{CPU: new(0.33 * share), Throttled: new(0.2 * share), Memory: new(70 * scenarios.MiB)}, {}}}
		if i == 20 { // the other replica is read by a kubelet, which is slower
			second.Containers[1] = trial.ContainerSecond{CPU: new(0.1), Memory: new(65 * scenarios.MiB)}
		}
		running.Second = &second
		events = append(events, Progress{noon.Add(time.Duration(i) * time.Second), running})
	}
	frames(t, "trials-loading", search, append(events, Notice("the reader started again\n"))...)

	load := running
	load.Step, load.Containers = trial.Step{Scenario: "short"}, nil
	frames(t, "load", Trials{Title: "load on http://127.0.0.1:8080", Goal: goal}, append(events[3:43:43], Progress{noon, load})...)
}

func TestStopKey(t *testing.T) {
	stopped := false
	_, do := Trials{Stop: func() { stopped = true }}.Update(tea.KeyPressMsg{Code: 'c', Mod: tea.ModCtrl})
	if do == nil || do() != nil || !stopped {
		t.Error("Ctrl-C does not stop the run")
	}
}
