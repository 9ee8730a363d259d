package policy

import (
	"cmp"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const mi = 1 << 20

func figure(mib float64) Figure { return Figure{Amount: mib * mi, Trial: 1} }

func live(kind trial.LiveKind, mib int64) []trial.LiveUse {
	return []trial.LiveUse{{Kind: kind, Amount: mib * mi, Source: "live Pod web-1"}}
}

// today has a request of 512Mi, and a limit of 2Gi.
func today() trial.Goal {
	return trial.Goal{Tuning: scenarios.Tuning{Headroom: scenarios.Headroom{CPU: 0.2, Memory: 0.2}},
		Before: trial.Settings{{Container: "app", Resources: scenarios.Resources{MemoryRequest: 512 * mi, MemoryLimit: 2048 * mi}}}}
}

var memory = trial.Searched{Limit: trial.Limit{Container: "app", Resource: trial.Memory}, Min: 16 * mi, Max: 4096 * mi}

func TestTheLargestFloorWins(t *testing.T) {
	jvm := func(share float64, lean bool) *trial.Heap {
		return &trial.Heap{Share: share, SmallShare: 0.5, Fillable: true, Lean: lean}
	}
	node := &trial.Heap{Share: 0.5, Least: 259 * mi}
	// The container needs and uses 100Mi, unless a row says otherwise.
	for name, c := range map[string]struct {
		facts          Facts
		request, limit int64
		source         trial.FloorSource
	}{
		"tested":                     {Facts{}, 110, 120, trial.FromTest},
		"files and forks":            {Facts{Files: 25 * mi, Shared: 8 * mi}, 118, 153, trial.FromTest},
		"a soak within the headroom": {Facts{Level: figure(108)}, 110, 120, trial.FromTest},
		"a soak above it":            {Facts{Level: figure(150)}, 110, 180, trial.FromTest},
		"two failures":               {Facts{Failures: []Failure{{Value: 120 * mi}, {Value: 150 * mi}}}, 110, 235, trial.FromFailure}, // 150 × 1.25²
		"the least allowed":          {Facts{Need: figure(5), Used: figure(5)}, 9, 16, trial.FromBounds},
		"the most allowed":           {Facts{Need: figure(4000)}, 110, 4096, trial.FromTest},
		"an earlier result":          {Facts{Earlier: 118 * mi}, 110, 118, trial.FromEarlier},
		"memory has not settled":     {Facts{Keep: "a leak"}, 512, 2048, trial.FromToday},

		"a live Pod holds more":      {Facts{Live: live(trial.LiveHeld, 150)}, 110, 180, trial.FromProduction},
		"the traffic is assumed":     {Facts{Live: live(trial.LiveUsage, 150)}, 150, 180, trial.FromProduction},
		"and the usage is not known": {Facts{Live: live(trial.LiveUnknown, 0)}, 512, 512, trial.FromProduction},
		"a peak":                     {Facts{Live: live(trial.LivePeak, 300)}, 110, 360, trial.FromProduction},
		"page cache raises nothing":  {Facts{Live: live(trial.LivePeak, 2048)}, 110, 2048, trial.FromToday},
		"a kill at today's limit":    {Facts{Live: live(trial.LiveKilled, 2048)}, 110, 4096, trial.FromProduction},
		"at a much lower limit":      {Facts{Live: live(trial.LiveKilled, 64)}, 110, 164, trial.FromProduction},
		"which was raised since":     {Facts{Live: live(trial.LiveKilled, 1500)}, 110, 2048, trial.FromToday},
		"the past is unknown":        {Facts{Live: live(trial.LiveUnseen, 0)}, 110, 2048, trial.FromToday},
		"a cache":                    {Facts{Live: live(trial.LiveCache, 200)}, 220, 360, trial.FromConfigured}, // (200 + 100) × 1.2
		"a tmpfs":                    {Facts{Live: live(trial.LiveTmpfs, 200)}, 110, 360, trial.FromConfigured},

		"the heap of Node.js excuses nothing": {Facts{Heap: node, Live: live(trial.LivePeak, 1000)}, 110, 1200, trial.FromProduction},
		"that of a JVM explains it":           {Facts{Heap: jvm(0.75, false), LiveData: figure(20), Rest: figure(125), Live: live(trial.LiveUsage, 1500)}, 588, 600, trial.FromHeap},
		"or only a part":                      {Facts{Heap: jvm(0.75, false), LiveData: figure(20), Rest: figure(125), Live: live(trial.LivePeak, 1786)}, 1040, 1200, trial.FromProduction}, // (1786 − 1536) × 1.2 / 0.25

		"G1":                      {Facts{Heap: jvm(0.75, false), LiveData: figure(20), Rest: figure(125)}, 588, 600, trial.FromHeap}, // 150 / 0.25; 450 + 137.5
		"a lean heap":             {Facts{Heap: jvm(0.75, true), LiveData: figure(20), Rest: figure(125)}, 188, 600, trial.FromHeap},  // 50 + 137.5
		"much live data":          {Facts{Heap: jvm(0.25, false), LiveData: figure(100), Rest: figure(100)}, 360, 1000, trial.FromHeap},
		"a small JVM":             {Facts{Heap: jvm(0.75, false), LiveData: figure(20), Rest: figure(100)}, 230, 240, trial.FromHeap}, // it takes half
		"more may have less room": {Facts{Heap: jvm(0.75, false), LiveData: figure(20), Rest: figure(100), Failures: []Failure{{Value: 240 * mi}}}, 470, 480, trial.FromHeap},
	} {
		t.Run(name, func(t *testing.T) {
			f := c.facts
			if f.Searched = memory; f.Need.Amount == 0 {
				f.Need = figure(100)
			}
			if f.Used.Amount == 0 {
				f.Used = figure(100)
			}
			got := Size(today(), f)
			if got.Request.Amount != c.request*mi || got.Limit.Amount != c.limit*mi || got.Limit.Floors[0].Source != c.source {
				t.Errorf("%dMi and %dMi, want %dMi and %dMi by %s: %+v", got.Request.Amount/mi, got.Limit.Amount/mi, c.request, c.limit, c.source, got)
			}
		})
	}
}

func TestProductionAboveTheBoundsIsUnmet(t *testing.T) {
	for mib, unmet := range map[int64]bool{4000: false, 4200: true} {
		limit := Size(today(), Facts{Searched: memory, Need: figure(100), Live: live(trial.LiveHeld, mib)}).Limit
		if why := Unmet(today(), memory, limit); (why != "") != unmet {
			t.Errorf("%dMi: %q", mib, why)
		}
	}
}

func TestAContainerWithoutALimitGetsNoneWithoutEvidence(t *testing.T) {
	goal := today()
	goal.Before[0].MemoryLimit, goal.Tuning.QoS = 0, scenarios.Guaranteed
	for name, c := range map[string]struct {
		live  []trial.LiveUse
		limit int64
	}{
		"the past is unknown":             {live(trial.LiveUnseen, 0), 0},
		"a LimitRange gives the Pods one": {append(live(trial.LiveUnseen, 0), live(trial.LiveLimit, 700)...), 700},
		"a peak":                          {live(trial.LivePeak, 300), 360},
		"a peak above the bounds":         {live(trial.LivePeak, 9000), 0},
	} {
		f := Facts{Searched: memory, Need: figure(100), Used: figure(100), Live: c.live}
		if got := Size(goal, f); got.Limit.Amount != c.limit*mi || got.Request.Amount != cmp.Or(c.limit, 110)*mi || StaysUnlimited(goal, f) != (c.limit == 0) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestAJobThatEndsFarSoonerThanItsRealRunsIsNamed(t *testing.T) {
	for name, c := range map[string]struct {
		took, real time.Duration
		limit      scenarios.MilliCPU
		named      bool
	}{
		"it found no work":       {2500 * time.Millisecond, 40 * time.Minute, 1000, true},
		"half the work":          {20 * time.Minute, 40 * time.Minute, 1000, false},
		"today's limit slows it": {2 * time.Minute, 40 * time.Minute, 50, false},
		"a matter of seconds":    {time.Second, 5 * time.Second, 0, false},
		"it has never run":       {time.Second, 0, 0, false},
	} {
		goal := trial.Goal{Job: &scenarios.Job{LastRun: c.real}, Before: trial.Settings{{Container: "app", Resources: scenarios.Resources{CPULimit: c.limit}}}}
		run := trial.Observation{Window: c.took, Job: &trial.JobRun{}, Containers: []trial.ContainerUse{{Container: "app", CPU: new(1.0)}}}
		if why := ShorterRun(goal, trial.Trial{Observation: run}); (why != "") != c.named {
			t.Errorf("%s: %q", name, why)
		}
	}
}

func TestASlowStartDoesNotHideAnIdleJob(t *testing.T) {
	generous := trial.Trial{Observation: trial.Observation{Window: time.Second, Job: &trial.JobRun{Overhead: time.Minute}}}
	for lastRun, named := range map[time.Duration]bool{62 * time.Second: false, 3 * time.Minute: true} {
		if why := ShorterRun(trial.Goal{Job: &scenarios.Job{LastRun: lastRun}}, generous); (why != "") != named {
			t.Errorf("after a real run of %v: %q", lastRun, why)
		}
	}
}

func TestAJobWithoutADeadlineKeepsItsCPUAndAllFloors(t *testing.T) {
	goal, cpu := today(), trial.Searched{Limit: trial.Limit{Container: "app", Resource: trial.CPU}, Min: 50, Max: 4000}
	goal.Job, goal.Before[0].CPURequest, goal.Before[0].CPULimit = &scenarios.Job{}, 200, 200
	got := Size(goal, Facts{Searched: cpu, Need: Figure{Amount: 500}, Live: []trial.LiveUse{{Kind: trial.LiveUsage, Amount: 400}}}).Tested
	if got.Amount != 200 || len(got.Floors) != 2 || got.Floors[0].Amount != 600 || Unmet(goal, cpu, got) != "" {
		t.Errorf("%+v; unmet: %q", got, Unmet(goal, cpu, got))
	}
}

func TestAWarmCPURequestHasItsOwnHeadroom(t *testing.T) {
	for name, c := range map[string]struct {
		headroom      *float64
		live, request int64
	}{
		"a file without the key": {nil, 0, 480},
		"a generated file":       {new(0.05), 0, 420},
		"none":                   {new(0.0), 0, 400},
		"the live Pods use more": {new(0.05), 600, 630},
	} {
		goal := today()
		goal.Limits = []trial.Searched{{Limit: trial.Limit{Container: "app", Resource: trial.CPU}, Min: 50, Max: 4000}}
		goal.Before[0].CPURequest, goal.Before[0].CPULimit = 1000, 2000
		goal.Tuning.QoS, goal.Tuning.CPURequest, goal.Tuning.Headroom.CPURequest = scenarios.Keep, scenarios.WarmUsage, c.headroom
		got := Size(goal, Facts{Searched: goal.Limits[0], Warm: &trial.WarmUse{P95: 0.4, AtPeak: 0.4}, Live: []trial.LiveUse{{Kind: trial.LiveUsage, Amount: c.live}}})
		if got.Request.Amount != c.request || got.Limit.Amount != 2000 {
			t.Errorf("%s: %+v", name, got)
		}
		used, request := float64(max(c.live, 400))/1000, scenarios.MilliCPU(c.request)
		if ExceedsRequest(goal, request, 1.15*used) || !ExceedsRequest(goal, request, 1.25*used) {
			t.Errorf("%s: a check should name 25%% more usage, and not 15%%", name)
		}
	}
}
