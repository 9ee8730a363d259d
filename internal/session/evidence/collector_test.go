package evidence

import (
	"context"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const mib, week = 1 << 20, 7 * 24 * time.Hour

var appMemory = trial.Limit{Container: "app", Resource: trial.Memory}

func memoryUse(kind trial.LiveKind, amount int64) []trial.LiveUse {
	return []trial.LiveUse{{Limit: appMemory, Kind: kind, Amount: amount * mib, Covers: week, Source: "it"}}
}

// livePods is a fake workload whose Pods use 400Mi. It counts the commands that run in the Pods.
type livePods struct {
	testbed.Deployed
	peaksRead, heapsRead int
}

func (p *livePods) LiveUse(context.Context) ([]trial.LiveUse, error) {
	return memoryUse(trial.LiveUsage, 400), nil
}

func (p *livePods) LivePeaks(context.Context) ([]trial.LiveUse, error) {
	p.peaksRead++
	return memoryUse(trial.LivePeak, 420), nil
}

func (p *livePods) LiveHeaps(_ context.Context, container string) ([]live.Heap, error) {
	p.heapsRead++
	return []live.Heap{{Container: container, Covers: week, Data: 30 * mib, Size: 300 * mib}}, nil
}

func TestALiveJVMIsAskedOnceATrialHasFoundIt(t *testing.T) {
	pods := &livePods{}
	today := trial.Settings{{Container: "app", Resources: scenarios.Resources{MemoryLimit: scenarios.GiB}}}
	goal := trial.Goal{Before: today, Limits: []trial.Searched{{Limit: appMemory}}}
	collector := NewCollector(Source{}, Tested{Goal: goal, Deployed: pods, Version: trial.Release{Deployed: true}})
	collector.ReadBeforeTrials(t.Context(), runlog.Tune)
	heap := &trial.Heap{Share: 0.75, Fillable: true}
	collector.Live.AddTrial(trial.Observation{Programs: []trial.Program{{Container: "app", Heap: heap}}})
	for _, c := range []struct {
		purpose      trial.Purpose
		peaks, heaps int
	}{{trial.Begin, 2, 1}, {trial.Probe, 2, 1}, {trial.Confirm, 3, 2}} {
		collector.ReadAfterTrial(t.Context(), trial.Step{Purpose: c.purpose})
		if pods.peaksRead != c.peaks || pods.heapsRead != c.heaps {
			t.Errorf("after the %s: %+v", c.purpose, pods)
		}
	}
}
