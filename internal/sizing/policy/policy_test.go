package policy

import (
	"cmp"
	"slices"
	"strings"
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

// seen returns the production that facts without a container stand for.
func seen(facts []trial.LiveUse) Production { return ProductionOf(trial.Limit{}, facts) }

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
	ofJVM := func(facts ...[]trial.LiveUse) Evidence {
		return Evidence{
			Heap: jvm(0.75, false), LiveData: figure(20), Rest: figure(125), Production: seen(slices.Concat(facts...)),
		}
	}
	measured := func(data, beside int64) []trial.LiveUse {
		return slices.Concat(live(trial.LiveHeapData, data), live(trial.LiveHeapSize, 1400),
			live(trial.LiveBesideHeap, beside))
	}
	soak := SoakUse{Amount: 100 * mi}
	aDay := trial.LiveUse{Kind: trial.LivePeak, Amount: 250 * mi, Covers: EnoughPast}
	// The container needs and uses 100Mi, unless a row says otherwise.
	for name, c := range map[string]struct {
		facts          Evidence
		request, limit int64
		source         trial.FloorSource
	}{
		"tested":                     {Evidence{}, 110, 120, trial.FromTest},
		"files and forks":            {Evidence{Files: 25 * mi, Shared: 8 * mi}, 118, 153, trial.FromTest},
		"a soak within the headroom": {Evidence{Level: figure(108)}, 110, 120, trial.FromTest},
		"a soak above it":            {Evidence{Level: figure(150)}, 110, 180, trial.FromTest},
		// 150 × 1.25²
		"two failures": {
			Evidence{Failures: []Failure{{Value: 120 * mi}, {Value: 150 * mi}}}, 110, 235, trial.FromFailure},
		"the least allowed":      {Evidence{Need: figure(5), Used: figure(5)}, 9, 16, trial.FromBounds},
		"the most allowed":       {Evidence{Need: figure(4000)}, 110, 4096, trial.FromTest},
		"an earlier result":      {Evidence{Earlier: 118 * mi}, 110, 118, trial.FromEarlier},
		"memory has not settled": {Evidence{WhyKept: "a leak"}, 512, 2048, trial.FromToday},

		"a live Pod holds more": {
			Evidence{Production: seen(live(trial.LiveHeld, 150))}, 110, 180, trial.FromProduction},
		"the traffic is assumed": {
			Evidence{Production: seen(live(trial.LiveUsage, 150))}, 150, 180, trial.FromProduction},
		"and the usage is not known": {
			Evidence{Production: seen(live(trial.LiveUnknown, 0))}, 512, 512, trial.FromProduction},
		"a peak": {
			Evidence{Production: seen(live(trial.LivePeak, 300))}, 110, 360, trial.FromProduction},
		"page cache raises nothing": {
			Evidence{Production: seen(live(trial.LivePeak, 2048))}, 110, 2048, trial.FromToday},
		"a kill at today's limit": {
			Evidence{Production: seen(live(trial.LiveKilled, 2048))}, 110, 4096, trial.FromProduction},
		"at a much lower limit": {
			Evidence{Production: seen(live(trial.LiveKilled, 64))}, 110, 164, trial.FromProduction},
		"or resized in place": {
			Evidence{Production: seen(append(live(trial.LiveKilled, 64), live(trial.LiveLimit, 3000)...))},
			110, 3000, trial.FromToday},
		"which was raised since": {
			Evidence{Production: seen(live(trial.LiveKilled, 1500))}, 110, 2048, trial.FromToday},
		"the past is unknown": {Evidence{Production: seen(live(trial.LiveUnseen, 0))}, 110, 2048, trial.FromToday},
		"a cache": {Evidence{Production: seen(live(trial.LiveCache, 200))},
			220, 360, trial.FromConfigured}, // (200 + 100) × 1.2
		"a tmpfs": {Evidence{Production: seen(live(trial.LiveTmpfs, 200))}, 110, 360, trial.FromConfigured},

		"a working set raises nothing": {
			Evidence{Production: seen(live(trial.LiveHeld, 1990))}, 110, 2048, trial.FromToday},
		"samples get more room": {
			Evidence{Production: seen(live(trial.LiveSampled, 300))}, 110, 450, trial.FromProduction},
		"an eviction": {
			Evidence{Production: seen(live(trial.LiveEvicted, 1000))}, 512, 1200, trial.FromProduction},
		"the test is lighter": {Evidence{Soak: soak, Production: seen(live(trial.LiveUsage, 200))},
			512, 2048, trial.FromToday},
		"but a day is known": {Evidence{Soak: soak, Production: seen(append(live(trial.LiveUsage, 200), aDay))},
			200, 300, trial.FromProduction},

		"the heap of Node.js holds all": {Evidence{Heap: node, Production: seen(live(trial.LivePeak, 700))},
			110, 1400, trial.FromProduction},
		"an unmeasured JVM": {ofJVM(live(trial.LiveUsage, 1500)),
			1640, 2000, trial.FromProduction}, // 1500 / 0.75
		"garbage is excused": {ofJVM(live(trial.LiveUsage, 1500), measured(30, 100)),
			588, 600, trial.FromHeap},
		"what is beside the heap is not": {ofJVM(live(trial.LivePeak, 1786), measured(30, 250)),
			1040, 1200, trial.FromProduction}, // 250 × 1.2 / 0.25
		"nor is live data": {ofJVM(live(trial.LivePeak, 1600), measured(300, 100)),
			888, 1000, trial.FromProduction}, // 300 × 2.5 / 0.75
		"which does not enlarge the heap": {ofJVM(live(trial.LivePeak, 1600), measured(1400, 100)),
			1675, 2048, trial.FromToday},
		"a heap above its known share is not excused": {
			Evidence{
				Heap: jvm(0.25, false), Production: seen(append(live(trial.LiveUsage, 1500), measured(30, 100)...)),
			},
			1500, 2048, trial.FromToday},

		// 150 / 0.25; 450 + 137.5
		"G1": {Evidence{Heap: jvm(0.75, false), LiveData: figure(20), Rest: figure(125)}, 588, 600, trial.FromHeap},
		// 50 + 137.5
		"a lean heap": {
			Evidence{Heap: jvm(0.75, true), LiveData: figure(20), Rest: figure(125)}, 188, 600, trial.FromHeap},
		"much live data": {
			Evidence{Heap: jvm(0.25, false), LiveData: figure(100), Rest: figure(100)}, 360, 1000, trial.FromHeap},
		// it takes half
		"a small JVM": {
			Evidence{Heap: jvm(0.75, false), LiveData: figure(20), Rest: figure(100)}, 230, 240, trial.FromHeap},
		"more may have less room": {Evidence{Heap: jvm(0.75, false), LiveData: figure(20), Rest: figure(100),
			Failures: []Failure{{Value: 240 * mi}}}, 470, 480, trial.FromHeap},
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
		goal := today()
		goal.Before[0].MemoryLimit = 0
		limit := Size(goal,
			Evidence{Searched: memory, Need: figure(100), Production: seen(live(trial.LiveUsage, mib))}).Limit
		if why := Unmet(goal, memory, limit); (why != "") != unmet {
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
		f := Evidence{Searched: memory, Need: figure(100), Used: figure(100), Production: seen(c.live)}
		if got := Size(goal, f); got.Limit.Amount != c.limit*mi || got.Request.Amount != cmp.Or(c.limit, 110)*mi || StaysUnlimited(goal, f) != (c.limit == 0) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestTodaysLimitOfAReleaseIsThatOfItsManifests(t *testing.T) {
	goal := today()
	goal.Before[0].MemoryRequest = 128 * scenarios.MiB
	goal.Before[0].MemoryLimit = 160 * scenarios.MiB
	deployed := seen(append(live(trial.LiveUnseen, 0), live(trial.LiveLimit, 1024)...))
	f := Evidence{Searched: memory, Need: figure(200), Used: figure(200), Production: deployed}
	for manifests, want := range map[string]int64{"": 1024, "k8s": 240} {
		goal.Release = &trial.Release{Manifests: manifests, Deployed: true}
		if got := Size(goal, f).Limit; got.Amount != want*mi {
			t.Errorf("with the manifests %q, got %+v, want %dMi", manifests, got, want)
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
	got := Size(goal, Evidence{Searched: cpu, Need: Figure{Amount: 500},
		Production: seen([]trial.LiveUse{{Kind: trial.LiveUsage, Amount: 400}})}).Tested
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
		got := Size(goal, Evidence{Searched: goal.Limits[0], Warm: &trial.WarmUse{P95: 0.4, AtPeak: 0.4},
			Production: seen([]trial.LiveUse{{Kind: trial.LiveUsage, Amount: c.live}})})
		if got.Request.Amount != c.request || got.Limit.Amount != 2000 {
			t.Errorf("%s: %+v", name, got)
		}
		used, request := float64(max(c.live, 400))/1000, scenarios.MilliCPU(c.request)
		if ExceedsRequest(goal, request, 1.15*used) || !ExceedsRequest(goal, request, 1.25*used) {
			t.Errorf("%s: a check should name 25%% more usage, and not 15%%", name)
		}
	}
}

func TestALighterTestLowersNoCPURequest(t *testing.T) {
	goal := today()
	goal.Limits = []trial.Searched{{Limit: trial.Limit{Container: "app", Resource: trial.CPU}, Min: 50, Max: 4000}}
	goal.Before[0].CPURequest = 1000
	goal.Tuning.QoS, goal.Tuning.CPURequest = scenarios.Keep, scenarios.WarmUsage
	// The soak used 100m at 100 requests a second.
	for name, c := range map[string]struct {
		live    trial.LiveUse
		request int64
	}{
		"a little more":                   {trial.LiveUse{Amount: 125}, 150},
		"twice as much":                   {trial.LiveUse{Amount: 200}, 1000},
		"in a history of a day":           {trial.LiveUse{Amount: 200, Covers: EnoughPast}, 240},
		"as much, at a third of the rate": {trial.LiveUse{Amount: 100, Rate: 33}, 1000},
		"nearly idle":                     {trial.LiveUse{Amount: 50, Rate: 5}, 120},
	} {
		c.live.Kind = trial.LiveUsage
		f := Evidence{Searched: goal.Limits[0], Production: seen([]trial.LiveUse{c.live})}
		f.Warm, f.Soak = &trial.WarmUse{P95: 0.1, AtPeak: 0.1}, SoakUse{Amount: 100, Rate: 100}
		if got := Size(goal, f).Request; got.Amount != c.request {
			t.Errorf("%s: %+v, want %dm", name, got, c.request)
		}
	}
}

func TestAJobWhoseRunsWereNotMeasuredKeepsItsMemory(t *testing.T) {
	goal := today()
	goal.Job = &scenarios.Job{}
	unmeasured := append(live(trial.LiveUnseen, 0), live(trial.LiveUnknown, 0)...)
	got := Size(goal, Evidence{Searched: memory, Need: figure(100), Used: figure(100), Production: seen(unmeasured)})
	if got.Request.Amount != 512*mi || got.Limit.Amount != 2048*mi {
		t.Errorf("%+v", got)
	}
}

func TestAJobThatDoesAPartOfTheWorkIsLighter(t *testing.T) {
	generous := trial.Trial{Observation: trial.Observation{Window: 9600 * time.Millisecond, Job: &trial.JobRun{}}}
	for lastRun, lighter := range map[time.Duration]bool{12 * time.Second: false, 28 * time.Second: true} {
		if why := LighterRun(trial.Goal{Job: &scenarios.Job{LastRun: lastRun}}, generous); (why != "") != lighter {
			t.Errorf("after a real run of %v: %q", lastRun, why)
		}
	}
}

func TestUnknownUsageLowersNoCPULimit(t *testing.T) {
	cpu := trial.Searched{Limit: trial.Limit{Container: "app", Resource: trial.CPU}, Min: 10, Max: 4000}
	for _, limit := range []scenarios.MilliCPU{0, 500, 8000} { // none, within the bounds, and above them
		goal := today()
		goal.Limits, goal.Tuning.QoS = []trial.Searched{cpu}, scenarios.Burstable
		goal.Before[0].CPULimit = limit
		got := Size(goal, Evidence{
			Searched: cpu, Need: Figure{Amount: 15, Trial: 1}, Production: seen(live(trial.LiveUnknown, 0)),
		})
		if got.Limit.Amount != int64(limit) {
			t.Errorf("today %v: %+v", limit, got)
		}
	}
}

func TestNoRequestIsBelowWhatTheOwnersAskFor(t *testing.T) {
	for _, request := range []scenarios.Bytes{1024 * mi, 2048 * mi} {
		g, f := asking(scenarios.LowestLimit), uses100(nil)
		g.Before[0].MemoryRequest, g.Before[0].MemoryLimit = request, 2048*mi
		g.Minimums = []trial.Minimum{{Limit: memory.Limit, Amount: 700 * mi, Why: "an annotation"}}
		got := Size(g, f)
		if got.Request.Amount != 700*mi || got.Limit.Why() != "an annotation" || LeastSafe(g, f).Least > 121*mi {
			t.Errorf("from %v: %+v", request, got)
		}
	}
}

func TestAThrowawayDatabaseLowersNothing(t *testing.T) {
	g := asking(scenarios.LowestLimit)
	g.Release = &trial.Release{New: true, Throwaway: []string{"sts/db"}}
	got := Size(g, uses100(nil))
	if got.Request.Amount != 512*mi || got.Limit.Amount != 2048*mi || !strings.Contains(got.Limit.Why(), "throwaway") {
		t.Errorf("got %+v", got)
	}
	g.Release.Throwaway = nil
	if got := Size(g, uses100(nil)); got.Request.Amount >= 512*mi {
		t.Errorf("the request stays without a throwaway database too: %+v", got)
	}
}
