package session

import (
	"context"
	"errors"
	"maps"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// livePods answers with one reading after the other; nil is a failure.
type livePods struct {
	deployed
	readings [][]trial.LiveUse
	peaks    []trial.LiveUse
	age      time.Duration
}

func (p *livePods) LiveUse(context.Context) ([]trial.LiveUse, error) {
	next := p.readings[0]
	if p.readings = p.readings[1:]; next == nil {
		return nil, errors.New("forbidden")
	}
	return next, nil
}

func (p *livePods) LivePeaks(context.Context) ([]trial.LiveUse, error) {
	if p.peaks == nil {
		return nil, errors.New("no cat")
	}
	return p.peaks, nil
}

const mib, week = 1 << 20, 7 * 24 * time.Hour

var appCPU, appMemory = trial.Limit{Container: "app", Resource: trial.CPU}, trial.Limit{Container: "app", Resource: trial.Memory}

func memoryOf(mib scenarios.Bytes) trial.Settings {
	return trial.Settings{{Container: "app", Resources: scenarios.Resources{MemoryLimit: mib * scenarios.MiB}}}
}

func memoryUse(kind trial.LiveKind, amount int64, covers time.Duration) []trial.LiveUse {
	return []trial.LiveUse{{Limit: appMemory, Kind: kind, Amount: amount * mib, Covers: covers, Source: "it"}}
}

func reading(millicores, memory int64, age time.Duration) []trial.LiveUse {
	return append(memoryUse(trial.LiveUsage, memory, age), trial.LiveUse{Limit: appCPU, Kind: trial.LiveUsage, Amount: millicores, Covers: age})
}

// liveRun has read all that pods answer. Today's memory limit is 1Gi.
func liveRun(t *testing.T, pods livePods, change func(*run)) *run {
	goal := trial.Goal{Before: memoryOf(1024), Limits: []trial.Searched{{Limit: appCPU}, {Limit: appMemory}}}
	r := &run{session: &session{}, bed: &testbed{goal: goal, deployed: &pods, age: pods.age}}
	if change != nil {
		change(r)
	}
	for r.readProduction(t.Context()); len(pods.readings) > 0; {
		r.readLiveUse(t.Context())
	}
	return r
}

func TestWhatProductionTellsThePolicy(t *testing.T) {
	assumed := func(r *run) { r.bed.file.Traffic.Assumed = []string{scenarios.AssumedRate} }
	ignored := func(r *run) { r.Uncompared = true }
	known := func(uses ...trial.LiveUse) func(*run) { return func(r *run) { r.bed.known = uses } }
	vpa := func(target scenarios.Bytes, age time.Duration) func(*run) {
		return func(r *run) {
			r.bed.around = &autoscaling.Snapshot{VPAs: []autoscaling.VPA{{Created: time.Now().Add(-age),
				Recommendations: []autoscaling.Recommendation{{Container: "app", Target: autoscaling.Amounts{Memory: target * scenarios.MiB}}}}}}
		}
	}
	// With the reading none, a warning says that the usage was not compared.
	none, spike := [][]trial.LiveUse{{}}, [][]trial.LiveUse{reading(70, 50, week), reading(900, 392, week), reading(90, 60, week), nil}
	cache, uncapped := memoryUse(trial.LiveCache, 64, 0)[0], memoryUse(trial.LiveUnseen, 0, 0)[0]
	type facts map[string]int64 // in millicores or Mi
	for name, c := range map[string]struct {
		pods       livePods
		change     func(*run)
		want       facts
		warnings   int
		onlyTested bool
	}{
		"a spike counts for the limit alone": {livePods{readings: spike}, nil, facts{"cpu usage": 90, "memory usage": 60, "memory held": 392}, 0, true},
		"the CPU of a start":                 {livePods{readings: [][]trial.LiveUse{reading(900, 50, time.Minute)}}, nil, facts{"memory usage": 50, "memory held": 50}, 0, true},
		"assumed traffic":                    {livePods{readings: spike}, assumed, facts{"cpu usage": 900, "memory usage": 392, "memory held": 392}, 0, true},
		"assumed, and unread":                {livePods{readings: [][]trial.LiveUse{nil}}, assumed, facts{"cpu unknown": 0, "memory unknown": 0}, 1, true},
		"unread":                             {livePods{readings: [][]trial.LiveUse{nil}}, nil, facts{}, 1, true},
		"ignored":                            {livePods{readings: [][]trial.LiveUse{reading(70, 900, week)}, age: week}, ignored, facts{}, 1, true},

		"a peak of a week":      {livePods{readings: none, peaks: memoryUse(trial.LivePeak, 158, week), age: week}, nil, facts{"memory peak": 158}, 1, false},
		"young Pods":            {livePods{readings: none, peaks: memoryUse(trial.LivePeak, 158, time.Hour), age: week}, nil, facts{"memory peak": 158, "memory unseen": 0}, 1, false},
		"no cat":                {livePods{readings: [][]trial.LiveUse{memoryUse(trial.LiveLimit, 2048, week)}, age: week}, nil, facts{"memory unseen": 0, "memory limit": 2048}, 1, false},
		"a new workload":        {livePods{readings: none, peaks: memoryUse(trial.LivePeak, 158, time.Hour), age: time.Hour}, nil, facts{"memory peak": 158}, 1, true},
		"a kill":                {livePods{readings: [][]trial.LiveUse{memoryUse(trial.LiveKilled, 1024, 0)}}, nil, facts{"memory killed": 1024}, 1, true},
		"an old VPA":            {livePods{readings: none, age: week}, vpa(460, week), facts{"memory peak": 400}, 1, false},
		"a VPA of many Pods":    {livePods{readings: none, age: week}, func(r *run) { vpa(460, week)(r); r.bed.goal.Pods = 20 }, facts{"memory peak": 400, "memory unseen": 0}, 1, false},
		"a new VPA":             {livePods{readings: none, age: week}, vpa(460, time.Hour), facts{"memory peak": 400, "memory unseen": 0}, 1, false},
		"a VPA's least target":  {livePods{readings: none, peaks: memoryUse(trial.LivePeak, 20, week), age: week}, vpa(250, week), facts{"memory peak": 20}, 1, false},
		"which beats no source": {livePods{readings: none, age: week}, vpa(250, week), facts{"memory peak": 217}, 1, false},

		"a cache without a size":       {livePods{readings: none}, known(uncapped), facts{"memory unseen": 0, "memory unknown": 0}, 1, false},
		"whose process tells the size": {livePods{readings: none, peaks: memoryUse(trial.LivePeak, 9, 0)}, known(uncapped, cache), facts{"memory cache": 64, "memory peak": 9}, 1, true},
	} {
		t.Run(name, func(t *testing.T) {
			r, got := liveRun(t, c.pods, c.change), facts{}
			for _, use := range r.liveFacts() {
				if use.Resource == trial.Memory {
					use.Amount /= mib
				}
				got[string(use.Resource)+" "+string(use.Kind)] = use.Amount
			}
			if !maps.Equal(got, c.want) {
				t.Errorf("got %v, want %v", got, c.want)
			}
			result := trial.Result{Settings: memoryOf(512)}
			if r.finishLive(nil, recommended{&result}); len(result.Warnings) != c.warnings || result.OnlyTested != c.onlyTested {
				t.Errorf("only tested: %v; warnings: %q", result.OnlyTested, result.Warnings)
			}
		})
	}
}

func TestAResumedSearchLearnsOfTheLivePods(t *testing.T) {
	for ignored, want := range map[bool]int{false: 3, true: 0} { // usage, held, and the peak of a Pod that is gone
		r := liveRun(t, livePods{readings: [][]trial.LiveUse{memoryUse(trial.LiveUsage, 400, week)}}, func(r *run) { r.Uncompared = ignored })
		r.contents.Trials = []trial.Trial{{Observation: trial.Observation{Live: memoryUse(trial.LivePeak, 500, week)}}}
		got := r.resumedTrials()[0].Observation.Live
		if len(got) != want || want > 0 && (got[0].Amount != 400*mib || got[2].Amount != 500*mib) || len(r.contents.Trials[0].Observation.Live) != 1 {
			t.Errorf("ignored %v: the search sees %+v, and the log has %+v", ignored, got, r.contents.Trials[0].Observation.Live)
		}
	}
}

func TestALimitThatProductionOutgrowsIsNotConfirmed(t *testing.T) {
	heap := []trial.Evidence{{Limit: appMemory, Floors: []trial.Floor{{Source: trial.FromHeap}}}}
	uses := livePods{readings: [][]trial.LiveUse{memoryUse(trial.LiveUsage, 400, week)}}
	for name, c := range map[string]struct {
		pods      livePods
		result    trial.Result
		confirmed bool
	}{
		"above":                 {uses, trial.Result{Settings: memoryOf(120)}, false},
		"below":                 {uses, trial.Result{Settings: memoryOf(480)}, true},
		"a heap":                {uses, trial.Result{Settings: memoryOf(120), Evidence: heap}, true},
		"a peak above":          {livePods{readings: uses.readings, peaks: memoryUse(trial.LivePeak, 600, week)}, trial.Result{Settings: memoryOf(480)}, false},
		"a late kill":           {livePods{readings: [][]trial.LiveUse{memoryUse(trial.LiveKilled, 1024, 0)}}, trial.Result{Settings: memoryOf(1024), Evidence: heap}, false},
		"lowered, past unknown": {livePods{readings: uses.readings, age: week}, trial.Result{Settings: memoryOf(480)}, false},
		"kept, past unknown":    {livePods{readings: uses.readings, age: week}, trial.Result{Settings: memoryOf(1024)}, true},
	} {
		c.result.Verified = true
		if liveRun(t, c.pods, nil).finishLive(nil, recommended{&c.result}); c.result.Verified != c.confirmed {
			t.Errorf("%s: %+v", name, c.result)
		}
	}
}

func TestALighterTestIsNamed(t *testing.T) {
	soak := trial.Trial{Step: trial.Step{Purpose: trial.Confirm}, Verdict: trial.Verdict{Judgement: trial.Pass},
		Observation: trial.Observation{Containers: []trial.ContainerUse{{Container: "app", CPU: new(0.1)}}}}
	for millicores, want := range map[int64]bool{140: false, 900: true} {
		r := liveRun(t, livePods{readings: [][]trial.LiveUse{reading(millicores, 50, week)}}, nil)
		if text := r.lighter(appCPU, []trial.Trial{soak}, &trial.Result{}); (text != "") != want {
			t.Errorf("100m in the test, %dm in production: %q", millicores, text)
		}
	}
}
